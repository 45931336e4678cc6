/** A cluster's address. It may hold a password by mistake, so no message quotes it. */
import * as v from 'valibot'
import type { TargetDraft } from '#contract/attaching'
import { givenEndpointSchema } from '#contract/engines'
import { messageWithHint } from '#contract/failure'
import { marked, type Marker } from '#contract/marks'
import { bySurface, isContainerAddress, joined, t, TextError } from '#core/base'
import { draftFromAddress, exampleAddress, parseAddress } from '../engines/attach/address'
import { isPemText } from '../engines/connection/tls'
import { ENGINES } from '../engines/driver-table'
import type { Engine } from '../engines/engine'
import { MEMBERS_MAX } from '../engines/limits'
import { converting, suggestion } from '#main/config/fields'

const CHARACTERS_MAX = 16 * 1024
const SCHEMES = ENGINES.map(({ id }) => id)
const HAS_SECRET = joined(
  t`Do not put a password or token in the address.`,
  bySurface(
    'Use user with passwordFile or passwordEnv, or tokenFile or tokenEnv.',
    t`Enter the secret in its own field.`,
  ),
)

export interface ClusterAddress {
  readonly engine: Engine
  readonly draft: TargetDraft
}

function parse(text: string): ClusterAddress | Error {
  if (isContainerAddress(text))
    return new TextError(
      t`List the services in the address, as in ENGINE://SERVICE:PORT, and specify the project in the compose key.`,
    )
  const address = parseAddress(text, ENGINES)
  if (address === null)
    return new TextError(t`Specify an address with a scheme, such as ${exampleAddress(ENGINES[0])}.`)
  const { credentials, parameters, scheme } = address
  const engine = ENGINES.find((each) => each === address.engine)
  if (
    (credentials !== null && (/:./s.test(credentials) || (engine?.hasLonePassword && !credentials.includes(':')))) ||
    parameters.some(([name, value]) => /pass|token/i.test(name) || value.includes('PRIVATE KEY'))
  )
    return new TextError(HAS_SECRET)
  if (engine === undefined)
    return new TextError(
      joined(t`The scheme is not supported.`, suggestion(scheme, SCHEMES) ?? t`Use one of ${SCHEMES.join(', ')}.`),
    )
  const draft = draftFromAddress(engine, address)
  if (!draft.ok) return new TextError(messageWithHint(draft.error))
  const { endpoints = [], ignored = [], password } = draft.value
  if (password !== undefined) return new TextError(HAS_SECRET)
  const invalid = endpoints.findIndex((endpoint) => !v.is(givenEndpointSchema, endpoint))
  if (invalid >= 0)
    return new TextError(t`Host number ${invalid + 1} in the address is not in the form HOST or HOST:PORT.`)
  if (endpoints.length === 0 || endpoints.length > MEMBERS_MAX)
    return new TextError(t`Specify 1 to ${MEMBERS_MAX} hosts.`)
  if (ignored.length === 0) return { engine, draft: draft.value }
  const names = ignored.map((name) => (/^[a-z_ ]{1,30}$/i.test(name) ? name : 'a parameter'))
  return new TextError(t`Quorate does not use ${names.join(', ')} in ${engine.name} addresses. Remove that part.`)
}

/** Parameters such as sslrootcert name files. */
const localIfNamingFile: Marker = (value) => {
  const address = typeof value === 'string' && value.length <= CHARACTERS_MAX ? parse(value) : null
  if (address === null || address instanceof Error) return null
  const { ca, certificate, key } = address.draft
  return [ca === 'system' ? null : ca, certificate, key].some((each) => each && !isPemText(each)) ? 'local' : null
}

export const clusterAddress = v.pipe(
  marked(v.string(), 'audited', 'address', localIfNamingFile),
  v.maxLength(CHARACTERS_MAX),
  converting(parse),
)
