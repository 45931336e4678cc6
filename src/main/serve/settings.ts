/** Derives the server's settings from the flags and the configuration file. A flag overrides the file. */
import path from 'node:path'
import { fail, ok, type Result } from '#core/base'
import type { Config } from '../config'
import { secretOf } from '../config/fields'
import { certificateMistake, exposureMistakes, parseListen, parseNetwork, parsePublicUrl } from '../config/server'
import type { Certificate } from '../listening'
import { readTextFile } from '../text-file'
import type { SignInSettings } from './auth/authenticator'
import type { Endpoint } from './endpoint'

/** As the user typed them. */
export interface EndpointFlags {
  readonly listen?: string | undefined
  readonly port?: number | undefined
  readonly url?: string | undefined
  readonly tlsCert?: string | undefined
  readonly tlsKey?: string | undefined
  readonly behindProxy?: boolean | undefined
  readonly trustedProxy?: readonly string[] | undefined
}

const FLAGS = {
  listen: '--listen',
  url: '--url',
  tls: '--tls-cert and --tls-key',
  behindProxy: '--behind-proxy',
  trustedProxies: '--trusted-proxy',
} as const
const LOOPBACK_NETWORKS = ['127.0.0.0/8', '::1']
const SESSION_LIFETIME_MS = 12 * 60 * 60_000
const PEM_BYTES_MAX = 1024 * 1024

export function resolveEndpoint(flags: EndpointFlags, section: Config['server'] = {}): Result<Endpoint, 'usage'> {
  const { tlsCert, tlsKey, behindProxy = section.behindProxy } = flags
  const listen = flags.listen === undefined ? section.listen : parseListen(flags.listen)
  if (listen instanceof Error) return fail('usage', `The value of ${FLAGS.listen} is not valid.`, listen.message)
  const url = flags.url === undefined ? section.url : parsePublicUrl(flags.url)
  if (url instanceof Error) return fail('usage', `The value of ${FLAGS.url} is not valid.`, url.message)
  const badProxy = flags.trustedProxy?.map(parseNetwork).find((each) => each instanceof Error)
  if (badProxy) return fail('usage', `The value of ${FLAGS.trustedProxies} is not valid.`, badProxy.message)
  if ((tlsCert === undefined) !== (tlsKey === undefined)) return fail('usage', `Specify both ${FLAGS.tls}.`)
  const tls = tlsCert && tlsKey ? { certFile: path.resolve(tlsCert), keyFile: path.resolve(tlsKey) } : section.tls
  const trustedProxies = flags.trustedProxy ?? section.trustedProxies
  const [mistake] = exposureMistakes({ listen, url, tls, behindProxy, trustedProxies }, (key) => FLAGS[key])
  if (mistake) return fail('usage', mistake[1])
  return ok({
    host: listen?.host ?? '127.0.0.1',
    port: flags.port ?? listen?.port ?? 0,
    url: url === undefined ? null : new URL(url),
    tls: tls ?? null,
    proxies: behindProxy ? (trustedProxies ?? LOOPBACK_NETWORKS) : null,
  })
}

export async function readCertificate({
  certFile,
  keyFile,
}: NonNullable<Endpoint['tls']>): Promise<Result<Certificate, 'usage'>> {
  const read = (file: string) => readTextFile(file, { bytesMax: PEM_BYTES_MAX, isRegular: true })
  const [cert, key] = await Promise.all([read(certFile), read(keyFile)])
  if (!cert.ok) return fail('usage', cert.error.message)
  if (!key.ok) return fail('usage', key.error.message)
  const mistake = certificateMistake(cert.value, key.value)
  return mistake === null
    ? ok({ cert: cert.value, key: key.value })
    : fail('usage', mistake, `Check ${certFile} and ${keyFile}.`)
}

export function signInSettings({ server, oidc }: Pick<Config, 'server' | 'oidc'> = {}): SignInSettings {
  return {
    sessionLifetimeMs: server?.sessionLifetime ?? SESSION_LIFETIME_MS,
    oidc: oidc
      ? {
          groups: {},
          groupsClaim: 'groups',
          ...oidc,
          ca: oidc.caFile?.text,
          clientSecret: secretOf(oidc, 'clientSecret') ?? null,
        }
      : null,
  }
}
