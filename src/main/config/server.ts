/** The section `server`. The flags of `quorate serve` share its parsers and rules. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { createSecureContext } from 'node:tls'
import * as v from 'valibot'
import { isLoopbackHost } from '#contract/loopback'
import { parseHostPort } from '#core/base'
import { checkKeys, converting, duration, optional, required, textFile, type Source } from './fields'

const MINUTE_MS = 60_000
const PROXIES_MAX = 100
const LISTEN_HINT = 'Specify an IP address and a port, such as 0.0.0.0:8443 or [::]:8443.'

/** Parses `HOST:PORT`, `HOST`, or `:PORT` for all IPv4 addresses. */
export function parseListen(text: string): { readonly host: string; readonly port: number | null } | Error {
  const address = parseHostPort(isIP(text) === 6 ? `[${text}]` : text.replace(/^:/, '0.0.0.0:'))
  const host = address?.host === 'localhost' ? '127.0.0.1' : (address?.host ?? '')
  return address === null || isIP(host) === 0 || host.includes('%') ? new Error(LISTEN_HINT) : { ...address, host }
}

/** Returns the URL with a path that ends in a slash. */
export function parsePublicUrl(text: string): string | Error {
  const url = URL.canParse(text) ? new URL(text) : null
  if (url === null || !/^https?:$/.test(url.protocol) || url.href !== url.origin + url.pathname)
    return new Error('Specify a URL without a login, query or fragment, such as https://ops.example/quorate/.')
  if (!/^(\/[\w.~-]+)*\/?$/.test(url.pathname))
    return new Error('The path may contain only letters, digits and the characters . _ ~ and -.')
  return url.href.replace(/\/?$/, '/')
}

export function parseNetwork(text: string): string | Error {
  const [, address = '', prefix = '0'] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? []
  return isIP(address) === 0 || Number(prefix) > (isIP(address) === 4 ? 32 : 128)
    ? new Error('Specify an IP address or a network, such as 10.0.0.0/24.')
    : text
}

/** Returns null if TLS can be served with this certificate and key. */
export function certificateMistake(cert: string, key: string): string | null {
  if (!cert.includes('-----BEGIN CERTIFICATE-----')) return 'The certificate file has no certificate in PEM format.'
  if (!key.includes('PRIVATE KEY-----')) return 'The key file has no private key in PEM format.'
  if (key.includes('ENCRYPTED')) return 'The key must not have a passphrase.'
  try {
    createSecureContext({ cert, key })
    if (new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) return null
  } catch (error) {
    const { code = 'unknown error' } = error as NodeJS.ErrnoException
    if (!code.includes('MISMATCH')) return `The certificate or its key cannot be used (${code}).`
  }
  return 'The key does not belong to the certificate.'
}

type ExposureKey = 'listen' | 'url' | 'tls' | 'behindProxy' | 'trustedProxies'

/**
 * Yields what is unsafe or missing in a combination of settings. `named` gives a setting's name as the user writes it.
 */
export function* exposureMistakes(
  { listen, url, tls, behindProxy, trustedProxies }: Partial<Record<ExposureKey, unknown>>,
  named: (key: ExposureKey) => string = (key) => key,
): Iterable<readonly [ExposureKey, string]> {
  const host = (listen as { readonly host?: unknown } | null | undefined)?.host
  if (typeof host === 'string' && !isLoopbackHost(host) && !tls && !behindProxy)
    yield [
      'listen',
      `An address other than loopback needs TLS (${named('tls')}), or a reverse proxy (${named('behindProxy')}).`,
    ]
  if (behindProxy && !url) yield ['behindProxy', `A server behind a proxy needs its public address (${named('url')}).`]
  if (trustedProxies && !behindProxy)
    yield ['trustedProxies', `Trusted proxies apply only with ${named('behindProxy')}.`]
}

const tlsSchema = (source: Source) =>
  v.pipe(
    v.strictObject({
      certFile: required(textFile(source), 'The certificate, followed by its intermediates, in PEM format.'),
      keyFile: required(textFile(source), 'The private key in PEM format, without a passphrase.'),
    }),
    converting((files: Readonly<Record<'certFile' | 'keyFile', { path: string; text: string }>>) => {
      const mistake = certificateMistake(files.certFile.text, files.keyFile.text)
      return mistake === null ? { certFile: files.certFile.path, keyFile: files.keyFile.path } : new Error(mistake)
    }),
  )

export const serverSection = (source: Source) =>
  v.pipe(
    v.strictObject({
      name: optional(v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(64)), 'The name of this server or site.'),
      listen: optional(
        v.pipe(v.string(LISTEN_HINT), converting(parseListen)),
        'The address and port. Default: a free port on 127.0.0.1.',
      ),
      url: optional(v.pipe(v.string(), converting(parsePublicUrl)), 'The address that people open, with its sub-path.'),
      tls: optional(tlsSchema(source), 'Serves HTTPS. SIGHUP reads the files again.'),
      behindProxy: optional(v.boolean(), 'A reverse proxy terminates TLS. Requires url.'),
      trustedProxies: optional(
        v.pipe(v.array(v.pipe(v.string(), converting(parseNetwork))), v.maxLength(PROXIES_MAX)),
        'The addresses or networks whose X-Forwarded-For is trusted. Default: loopback.',
      ),
      sessionLifetime: optional(
        duration({ minMs: MINUTE_MS, maxMs: 365 * 24 * 60 * MINUTE_MS }),
        'How long a browser stays signed in. Default: 12h.',
      ),
    }),
    checkKeys((entries) => exposureMistakes(entries)),
  )
