/** Translates the options of a MongoDB connection string, whose names ignore case, to Quorate's parameters. Pure. */
import type { AddressParts, ConnectionConfig } from '../../engine'
import { canonicalHost } from '../../polling/membership'

export const SRV_SCHEME = 'mongodb+srv'

const NAMES: ReadonlyMap<string, readonly string[]> = new Map([
  ['authsource', ['auth-source']],
  ['authmechanism', ['auth-mechanism']],
  ['replicaset', ['replica-set']],
  ['tlscafile', ['ca']],
  ['tlscertificatekeyfile', ['certificate', 'key']],
])
const TLS_OPTIONS = /^(tls|ssl|tlsInsecure|tlsAllowInvalid(Certificates|Hostnames))$/i

/** True if the endpoint stands for the DNS name of a `mongodb+srv://` address. */
export const isSeedName = (endpoint: string, options: ConnectionConfig['options']): boolean =>
  canonicalHost(endpoint) === options?.['srv']?.toLowerCase()

export function translateParameters({ scheme, hosts, parameters }: AddressParts): AddressParts['parameters'] {
  const valueOf = (names: RegExp): string | undefined =>
    parameters.findLast(([name]) => names.test(name))?.[1].toLowerCase()
  const isSrv = scheme === SRV_SCHEME
  const impliesTls = isSrv || valueOf(/^tls./i) !== undefined
  const tls = valueOf(/^(tls|ssl)$/i) ?? (impliesTls ? 'true' : undefined)
  const verification =
    valueOf(/^tls(Insecure|AllowInvalidCertificates)$/i) === 'true'
      ? 'insecure'
      : valueOf(/^tlsAllowInvalidHostnames$/i) === 'true'
        ? 'verify-ca'
        : 'true'
  return [
    ...(isSrv ? [['srv', canonicalHost(hosts[0] ?? '')] as const] : []),
    ...parameters
      .filter(([name]) => !TLS_OPTIONS.test(name))
      .flatMap(([name, value]) => (NAMES.get(name.toLowerCase()) ?? [name]).map((each) => [each, value] as const)),
    // In pasted text, `tls` is only on or off. Its synonym keeps the mode.
    ...(tls === undefined ? [] : [['ssl', tls === 'true' ? verification : tls] as const]),
  ]
}
