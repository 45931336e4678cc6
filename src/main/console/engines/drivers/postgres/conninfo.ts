/** libpq connection strings. Pure. */
import { splitHostPort } from '#core/base'

export type Conninfo = Readonly<Record<string, string>>

const URI = /^postgres(?:ql)?:\/\/(?:([^:@/]*)(?::([^@/]*))?@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/s
const PAIR = /(\w+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|((?:\\.|[^\s\\])*))/gs

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

function parseUri([, user, password, hosts = '', dbname, query = '']: RegExpExecArray): Conninfo {
  const addresses = hosts.split(',').map((each) => splitHostPort(each, 0))
  const host = addresses.map((each) => each.host).join()
  const port = addresses.map((each) => each.port || '').join()
  const parameters = query.split('&').map((each) => /^(\w+)=(.*)$/s.exec(each)?.slice(1) ?? [])
  return Object.fromEntries(
    [...Object.entries({ user, password, host, port, dbname }), ...parameters].flatMap(([name, value]) =>
      name && value ? [[name, percentDecoded(value)]] : [],
    ),
  )
}

/** Parses the keyword/value format, or a URI. */
export function parseConninfo(conninfo: string): Conninfo {
  const uri = URI.exec(conninfo)
  if (uri !== null) return parseUri(uri)
  return Object.fromEntries(
    [...conninfo.matchAll(PAIR)].map(([, name = '', quoted, bare = '']) => [
      name,
      (quoted ?? bare).replace(/\\(.)/gs, '$1'),
    ]),
  )
}

export const formatConninfo = (conninfo: Conninfo): string =>
  Object.entries(conninfo)
    .map(([name, value]) => `${name}=${/^[^\s'\\]+$/.test(value) ? value : `'${value.replace(/['\\]/g, '\\$&')}'`}`)
    .join(' ')

const isSecret = ([name]: readonly [string, string]): boolean => /password|secret|^scram_/.test(name)

export const secretsOf = (conninfo: Conninfo): Conninfo => Object.fromEntries(Object.entries(conninfo).filter(isSecret))
export const withoutSecrets = (conninfo: Conninfo): Conninfo =>
  Object.fromEntries(Object.entries(conninfo).filter((entry) => !isSecret(entry)))

/** Returns the servers that it names, in order. An empty port is the default one. */
export function addressesOf({ hostaddr, host = '', port = '' }: Conninfo): { host: string; port: string }[] {
  const ports = port.split(',')
  return (hostaddr ?? host).split(',').map((each, at) => ({ host: each, port: ports[at] ?? ports[0] ?? '' }))
}
