/** The section `ha`: the etcd through which several servers elect the active one. */
import * as v from 'valibot'
import { t, TextError } from '#core/base'
import type { HaSettings } from '#console/platform/ha'
import { checkKeys, converting, optional, required, secretKeys, secretOf, textFile, type Source } from './fields'

const ENDPOINTS_MAX = 16
const DEFAULT_PORT = '2379'
const DEFAULT_PREFIX = 'quorate/ha/'
const SCHEME_HAS_TLS: Readonly<Record<string, boolean>> = { http: false, etcd: false, https: true, etcds: true }
const ADDRESS = /^(?:([a-z]+):\/\/)?(\[[\da-f:.]+\]|[\w.-]+)(?::(\d{1,5}))?\/?$/i

/** `hasTls` is null if no address has a scheme. */
function parseAddresses(given: string | string[]): { endpoints: string[]; hasTls: boolean | null } | Error {
  const addresses = [given].flat().flatMap((each) => each.split(/[\s,]+/).filter((part) => part !== ''))
  if (addresses.length === 0 || addresses.length > ENDPOINTS_MAX)
    return new Error(`Specify 1 to ${ENDPOINTS_MAX} addresses.`)
  const [endpoints, schemes] = [new Set<string>(), new Set<boolean>()]
  for (const address of addresses) {
    if (address.includes('@')) return new Error('A login does not belong in the address. Use user and passwordFile.')
    const [, scheme, host, port = DEFAULT_PORT] = ADDRESS.exec(address) ?? []
    if (host === undefined || Number(port) < 1 || Number(port) > 65_535)
      return new Error('Specify addresses such as http://10.0.0.1:2379, without a path.')
    if (scheme !== undefined && !Object.hasOwn(SCHEME_HAS_TLS, scheme.toLowerCase()))
      return new Error('An address begins with http://, https://, etcd:// or etcds://.')
    if (scheme !== undefined) schemes.add(SCHEME_HAS_TLS[scheme.toLowerCase()] === true)
    endpoints.add(`${host}:${Number(port)}`)
  }
  if (schemes.size > 1) return new Error('Either all addresses use TLS, or none.')
  return { endpoints: [...endpoints], hasTls: [...schemes][0] ?? null }
}

function* mistakes(entries: Readonly<Record<string, unknown>>): Iterable<[string, string]> {
  const has = (key: string): boolean => key in entries
  const passwordKey = ['passwordFile', 'passwordEnv'].find(has)
  if (has('user') && passwordKey === undefined) yield ['user', 'A user needs passwordFile or passwordEnv.']
  if (!has('user') && passwordKey !== undefined) yield [passwordKey, 'A password needs user.']
  if (has('certFile') !== has('keyFile'))
    yield [has('certFile') ? 'certFile' : 'keyFile', 'Specify both certFile and keyFile, or neither.']
  const tlsKey = ['caFile', 'certFile', 'serverName'].find(has)
  if (tlsKey !== undefined && Reflect.get(Object(entries['etcd']), 'hasTls') === false)
    yield [tlsKey, 'It needs addresses that begin with https:// or etcds://.']
}

export function haSection(source: Source) {
  const pemFile = v.pipe(
    textFile(source),
    converting(({ path, text }: { path: string; text: string }) =>
      text.includes('-----BEGIN') ? text : new TextError(t`${path} contains no PEM data.`),
    ),
  )
  return v.pipe(
    v.strictObject({
      etcd: required(
        v.pipe(
          v.union([v.string(), v.array(v.string())], 'Specify an address, or a list of addresses.'),
          converting(parseAddresses),
        ),
        'The client addresses of etcd: one, several with commas, or a list.',
      ),
      prefix: optional(
        v.pipe(v.string(), v.regex(/^[!-~]{1,200}$/, 'Specify up to 200 ASCII characters, without spaces.')),
        `The prefix of all keys. Each group of servers needs its own. Default: ${DEFAULT_PREFIX}`,
      ),
      user: optional(
        v.pipe(v.string(), v.minLength(1), v.maxLength(256)),
        'A user that may read and write the prefix.',
      ),
      ...secretKeys(source, 'password', "the user's password"),
      caFile: optional(pemFile, "The authority of etcd's certificates. Default: those of the system."),
      certFile: optional(pemFile, 'A client certificate.'),
      keyFile: optional(pemFile, 'The key of the client certificate.'),
      serverName: optional(
        v.pipe(v.string(), v.regex(/^[\w.-]{1,253}$/, 'Specify a host name.')),
        "The name in etcd's certificates, if it differs from the addresses.",
      ),
    }),
    checkKeys(mistakes),
    v.transform((section): HaSettings => {
      const { etcd, prefix = DEFAULT_PREFIX, user } = section
      const { caFile: ca = null, certFile: certificate = null, keyFile: key = null, serverName = null } = section
      return {
        endpoints: etcd.endpoints,
        tls: (etcd.hasTls ?? (ca ?? certificate ?? serverName) !== null) ? { ca, certificate, key, serverName } : null,
        login: user === undefined ? null : { user, password: secretOf(section, 'password') ?? '' },
        prefix: prefix.replace(/\/?$/, '/'),
      }
    }),
  )
}

/** Returns the section as it is written, with nothing but its address. */
export const withoutCredentials = ({ etcd }: Readonly<Record<string, unknown>>): object => ({ etcd })
