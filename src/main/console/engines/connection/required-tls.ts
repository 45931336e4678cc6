/**
 * TLS for a server that rejects a login in plaintext, where the user has stated no mode. The certificate is not
 * verified. The connection's settings still say "no TLS", so a password is guarded as it is in plaintext.
 */
import { plaintextOptionsOf } from '#contract/engines'
import { t } from '#core/base'
import type { ConnectionConfig } from '../engine'
import { DriverError, reworded } from './errors'

interface Destination {
  readonly endpoint: string
  readonly access: Pick<ConnectionConfig, 'tls' | 'auth' | 'options'> & {
    readonly tunnel?: { readonly via: string } | null
  }
}

const UPGRADED_MAX = 10_000
/** The logins that have needed TLS, oldest first. They do not return to plaintext, whose rejection a server logs. */
const upgraded = new Set<string>()

const keyOf = ({ endpoint, access }: Destination): string =>
  JSON.stringify([access.tunnel?.via, endpoint, access.auth?.user])

export const hasNoTlsMode = ({
  tls,
  options,
}: {
  tls: object | null
  options?: ConnectionConfig['options']
}): boolean => tls === null && Object.keys(plaintextOptionsOf(options)).length === 0

const isUpgraded = (to: Destination): boolean => hasNoTlsMode(to.access) && upgraded.has(keyOf(to))

export const usesTls = (to: Destination): boolean => to.access.tls !== null || isUpgraded(to)

const offersNoTls = (error: unknown): error is DriverError =>
  error instanceof DriverError && error.connectionError.offersNoTls === true

/** Logs in as `usesTls` says, and once more with TLS if the server may have rejected the login for its lack. */
export async function withRequiredTls<Value>(
  to: Destination,
  mayWantTls: (error: unknown) => boolean,
  logIn: (isSecure: boolean) => Promise<Value>,
): Promise<Value> {
  if (!hasNoTlsMode(to.access)) return logIn(usesTls(to))
  if (isUpgraded(to))
    return logIn(true).catch((error: unknown) => {
      const hint = t`It required TLS before. If that has changed, add sslmode=disable to the address.`
      throw offersNoTls(error) ? new DriverError(reworded(error.connectionError, { hint })) : error
    })
  return logIn(false).catch(async (rejection: unknown) => {
    if (!mayWantTls(rejection)) throw rejection
    const value = await logIn(true).catch((error: unknown) => {
      throw offersNoTls(error) ? rejection : error
    })
    const [oldest = ''] = upgraded.add(keyOf(to))
    if (upgraded.size > UPGRADED_MAX) upgraded.delete(oldest)
    return value
  })
}
