/** Credentials of fictitious clusters, for tests. */
import { present } from '#core/base'
import { newAuthority, parseCredentials, readAuthority, type Authority, type Credentials } from './credentials'

export const anAuthority = (): Authority => present(readAuthority(newAuthority()), 'what was just made can be read')
const ours = anAuthority()

export function credentialsOf(
  kind: Credentials['kind'],
  name: string,
  { clusterId = 'c1', authority = ours } = {},
): Credentials {
  const parsed = parseCredentials(authority.issue({ clusterId, kind, name }))
  if (!parsed.ok) throw new Error(parsed.error.message)
  return parsed.value
}
