/**
 * The one notation of addresses, for all engines:
 * `scheme://[user[:password]@]host[:port][,host[:port]…][/path][?name=value&…]`.
 */
import type { Draft } from '../../../contract/attaching'
import { addressOf, type EngineDescription, type TargetField } from '../../../contract/engines'
import { fail, ok, type Result } from '../../../core/base'
import type { Expected } from './engine'

export interface Address {
  /** Null for `http://`, `https://` and schemes that no engine lists. */
  readonly engine: Expected | null
  readonly scheme: string
  /** What stands before the @, as it was written; null if there is none. */
  readonly credentials: string | null
  readonly hosts: readonly string[]
  readonly path: string
  readonly parameters: readonly (readonly [name: string, value: string])[]
}

/**
 * People leave @, / and ? in a password unescaped, so credentials reach to the last @, unless that @ is in the value of
 * a parameter.
 */
const ADDRESS =
  /^([a-z][a-z0-9+.-]*):\/\/(?:(?![^@]*\?[\w-]+=)(.*)@(?=[^@]*$|[^@?]*\?[\w-]+=))?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/is

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** Parts a text at the first `separator`. The second part is missing if there is none. */
export function splitAt(text: string, separator: string): readonly [string, string?] {
  const at = text.indexOf(separator)
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + separator.length)]
}

export const withPort = (host: string, port: number | string): string =>
  /^(\[[^\]]*\]|[^:]*)$/.test(host) ? `${host}:${String(port)}` : host

export const exampleOf = ({ id, defaultPort }: EngineDescription): string => `${id}://10.0.0.1:${String(defaultPort)}`

/** Each of the other schemes takes the same suffix for TLS as the engine's own. */
export const isSecure = ({ id, tls, otherSchemes = [] }: Expected, scheme: string): boolean =>
  'scheme' in tls && [id, ...otherSchemes].some((plain) => scheme === tls.scheme.replace(id, plain))

/** Null if the text has no scheme. */
export function splitAddress(text: string, engines: readonly Expected[]): Address | null {
  const [, written, credentials = null, hosts = '', path = '', query = ''] = ADDRESS.exec(text.trim()) ?? []
  if (written === undefined) return null
  const scheme = written.toLowerCase()
  return {
    engine:
      engines.find((each) => each.id === scheme || isSecure(each, scheme) || each.otherSchemes?.includes(scheme)) ??
      null,
    scheme,
    credentials,
    path: decoded(path),
    // Some tools write the scheme before each host.
    hosts: (hosts.endsWith(':') && path.startsWith('/')
      ? text
          .trim()
          .split(',')
          .map((each) => ADDRESS.exec(each.trim())?.[3] ?? each)
      : hosts.split(',')
    ).map((each) => each.trim()),
    parameters: query
      .split('&')
      .filter(Boolean)
      .map((each) => splitAt(each, '='))
      .map(([name, value = '']) => [decoded(name), decoded(value)]),
  }
}

/**
 * What named values say, such as the parameters of an address. Names that mean nothing to the engine are listed as
 * `ignored`.
 */
export function draftOfParameters(engine: Expected, parameters: Address['parameters']): Result<Draft, 'usage'> {
  const { tls } = engine
  const fields: Partial<Record<TargetField, string>> = {}
  const options: Record<string, string> = {}
  const ignored: string[] = []
  let security: Draft['security']
  for (const [written, value] of parameters) {
    const name = new Map(Object.entries(engine.synonyms ?? {})).get(written) ?? written
    const field = engine.fields.find((each) => each === name)
    if ('parameter' in tls && name === tls.parameter) {
      const known = Object.entries(tls.values).find(([each]) => each.toLowerCase() === value.toLowerCase())
      if (known === undefined)
        return fail(
          'usage',
          `${engine.name} has no such ${name}.`,
          `Give one of ${Object.keys(tls.values).join(', ')}.`,
        )
      security = known[1] ?? 'plain'
    } else if (field !== undefined) fields[field] = value
    else if (engine.options?.some((each) => each.name === name) === true) options[name] = value
    else ignored.push(written)
  }
  return ok({
    engine: engine.id,
    ...fields,
    ...(security && { security }),
    ...(Object.keys(options).length > 0 && { options }),
    ...(ignored.length > 0 && { ignored }),
  })
}

/** The credentials, the path and the query of an address as named values. */
export function parametersOf(
  engine: Expected | undefined,
  { credentials, path, parameters }: Address,
): Address['parameters'] {
  const [user, password = ''] = splitAt(credentials ?? '', ':')
  const inPath = path.startsWith('/') ? undefined : engine?.options?.find(({ isPath }) => isPath)
  const before: Address['parameters'] = [
    ['user', decoded(user)],
    ['password', decoded(password)],
    ...(inPath ? [[inPath.name, path] as const] : []),
  ]
  return [...before.filter(([, value]) => value !== ''), ...parameters]
}

/** What an address says of a cluster of this engine. */
export function draftOfAddress(engine: Expected, address: Address): Result<Draft, 'usage'> {
  const said = draftOfParameters(engine, parametersOf(engine, address))
  const endpoints = address.hosts.map((host) => withPort(host, engine.defaultPort))
  return said.ok
    ? ok({ endpoints, ...(isSecure(engine, address.scheme) && { security: 'full' as const }), ...said.value })
    : said
}

/** The ways in which an engine's addresses are written, for help texts. */
export function notationsOf(engine: Expected): string {
  const path = engine.options?.find(({ isPath }) => isPath)
  const others = (engine.options ?? []).filter((each) => each !== path).map(({ name }) => `?${name}=…`)
  return [
    addressOf(
      engine,
      `HOST[:${String(engine.defaultPort)}]${path === undefined ? '' : `[/${path.name.toUpperCase()}]`}`,
      false,
    ),
    `${addressOf(engine, '…', true)} for TLS`,
    ...others,
  ].join(', ')
}
