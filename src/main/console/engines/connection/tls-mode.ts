/** Whether an address leaves TLS open, and whether a member then uses it. */
import { plaintextOptionsOf } from '#contract/engines'
import type { ConnectionConfig, EngineSpec } from '../engine'

/** The login of an engine that decides on TLS before it knows the user. */
export const ANY_USER = '*'

interface StatedTls {
  readonly tls: object | null
  readonly options?: ConnectionConfig['options']
}

export const hasNoTlsMode = ({ tls, options }: StatedTls): boolean =>
  tls === null && Object.keys(plaintextOptionsOf(options)).length === 0

/** True if the driver tries TLS by itself. The scheme of any other engine states a mode. */
export const negotiatesTls = (spec: EngineSpec, access: StatedTls): boolean =>
  ('parameter' in spec.tls || spec.startsPlain === true) && hasNoTlsMode(access)

export function usesTls(endpoint: string, { tls, auth, options, trust }: Omit<ConnectionConfig, 'tunnel'>): boolean {
  if (!hasNoTlsMode({ tls, options })) return tls !== null
  const kinds = [auth?.user ?? '', ANY_USER].map((login) => trust?.loginAt(endpoint, login))
  return trust?.trustedAt(endpoint) !== undefined && !kinds.includes('plaintext')
}
