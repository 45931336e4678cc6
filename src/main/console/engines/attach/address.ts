/** The address format of all engines: `scheme://[user[:password]@]host[:port][,host[:port]…][/path][?name=value&…]`. */
import { isIPv6 } from 'node:net'
import type { TargetDraft } from '#contract/attaching'
import {
  addressOf,
  isSocketFile,
  placeholderEndpoint,
  plaintextOptionsOf,
  type EngineDescription,
  type ResourceAddress,
  type TargetField,
} from '#contract/engines'
import {
  ADDRESS_SEPARATOR,
  fail,
  KUBERNETES_SCHEME,
  ok,
  splitAddresses,
  t,
  type Failure,
  type Result,
} from '#core/base'
import type { AddressParts, EngineSpec } from '../engine'

export interface Address extends AddressParts {
  /** Null for `http://`, `https://` and schemes that no engine lists. */
  readonly engine: EngineSpec | null
  /** The raw text before the @; null if there is none. */
  readonly credentials: string | null
  readonly path: string
  /** The route that the address of an operator's resource implies. */
  readonly via?: string
  /** Set if the list is not one cluster's address. The other fields then describe the first one, with all hosts. */
  readonly conflict?: Failure<'usage'>
}

/**
 * Users leave @, / and ? in passwords unescaped, so the credentials extend to the last @, unless that @ is in a
 * parameter value.
 */
const ADDRESS = /^([a-z][a-z0-9+.-]*):\/\/(?:(?![^@]*\?[\w-]+=)(.*)@(?=[^@]*$|[^@?]*\?[\w-]+=))?([^?]*)(?:\?(.*))?$/is

const SEPARATORS = `${ADDRESS_SEPARATOR}+`
const TRAILING_SEPARATORS = new RegExp(`(?<!${ADDRESS_SEPARATOR})${SEPARATORS}$`)
/** Some tools repeat the scheme before each host. */
const BEFORE_SCHEME = new RegExp(`(?<!${ADDRESS_SEPARATOR})${SEPARATORS}(?=[a-z][a-z0-9+.-]*://)`, 'i')
/** A path may contain a separator, so there it starts a host only after a slash, or before a dot, colon or slash. */
const BEFORE_HOST = new RegExp(`(?<=/)${SEPARATORS}|(?<!${ADDRESS_SEPARATOR})${SEPARATORS}(?=\\[|[\\w-]*[.:/])`)

/** `?a=b,db2:5432`. A value that is itself a list of HOST:PORT does not match. */
const HOST_AFTER_QUERY = new RegExp(`=[\\w.-]*${SEPARATORS}[\\w.:[\\]-]+:\\d`)

/** What all addresses of a list have in common. One that leaves a field out takes it from the others. */
const SHARED_FIELDS = ['scheme', 'credentials', 'path', 'query'] as const

function decodeOrKeep(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** Splits a text at the first `separator`. The second part is missing if the separator does not occur. */
export function splitAt(text: string, separator: string): readonly [string, string?] {
  const at = text.indexOf(separator)
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + separator.length)]
}

export const withPort = (host: string, port: number | string): string =>
  isIPv6(host)
    ? `[${host}]:${String(port)}`
    : /^(\[[^\]]*\]|(?!\/)[^:]*)$/.test(host)
      ? `${host}:${String(port)}`
      : host

export const exampleAddress = ({ id, defaultPort, defaultSocket, addressOption }: EngineDescription): string =>
  `${id}://${addressOption?.toUpperCase() ?? defaultSocket ?? `10.0.0.1:${String(defaultPort)}`}`

/** Alias schemes take the same TLS suffix as the engine's own scheme. */
export const isTlsScheme = ({ id, tls, otherSchemes = [], addressOption }: EngineSpec, scheme: string): boolean =>
  addressOption === undefined &&
  'scheme' in tls &&
  [id, ...otherSchemes].some((plain) => scheme === tls.scheme.replace(id, plain))

/** Splits a list into runs of hosts that share the rest of their address. Empty if the text has no scheme. */
const splitIntoParts = (text: string, takesSockets: boolean) =>
  text
    .trim()
    .replace(TRAILING_SEPARATORS, '')
    .split(BEFORE_SCHEME)
    .map((each) => ADDRESS.exec(each))
    .flatMap((match, _index, [first]) => {
      const [, scheme = '', credentials = '', list = '', query = ''] = match ?? []
      const items = takesSockets && list !== '' ? splitAddresses(list) : list.split(BEFORE_HOST)
      return (first ? items : []).map((each) => {
        const [hosts, path = ''] = takesSockets && isSocketFile(each) ? [each] : splitAt(each, '/')
        return {
          scheme: scheme.toLowerCase(),
          credentials,
          hosts: splitAddresses(hosts),
          path: decodeOrKeep(path.replace(/(?<=[^/])\/+$/, '')),
          query,
        }
      })
    })

const parseQuery = (query: string): Address['parameters'] =>
  query
    .split('&')
    .filter(Boolean)
    .map((each) => splitAt(each, '='))
    .map(([name, value = '']) => [decodeOrKeep(name), decodeOrKeep(value)])

/** The value is a name, in which @, : and / mean nothing. */
function parseOptionAddress(text: string, engine: EngineSpec, option: string): Address {
  const [raw, query = ''] = splitAt(text.slice(text.indexOf('://') + '://'.length), '?')
  const others = parseQuery(query)
  const value = others.findLast(([name]) => name === option)?.[1] ?? decodeOrKeep(raw.replace(/\/$/, ''))
  const hosts = [placeholderEndpoint(engine, { [option]: value })]
  return { engine, scheme: engine.id, credentials: null, path: '', hosts, parameters: [...others, [option, value]] }
}

const resourceFormatOf = ({ scheme }: ResourceAddress): string => `${scheme}://CONTEXT/NAMESPACE/NAME`

/** The name of a context may contain @, : and /. An empty one is the current context. */
function parseResourceAddress(text: string, engine: EngineSpec, resource: ResourceAddress): Address {
  const { scheme, seedSuffix } = resource
  const [raw, query = ''] = splitAt(text.slice(text.indexOf('://') + '://'.length), '?')
  const [, place, name = ''] = /^(.*\/[a-z\d-]+)\/([a-z\d][a-z\d-]*)\/?$/.exec(decodeOrKeep(raw)) ?? []
  const parameters = [...parseQuery(query), [scheme, name] as const]
  const address = { engine, scheme, credentials: null, path: '', hosts: [name + seedSuffix], parameters }
  if (place !== undefined) return { ...address, via: KUBERNETES_SCHEME + place }
  const { error } = fail(
    'usage',
    t`The address must include a namespace and a cluster.`,
    t`Use the form ${resourceFormatOf(resource)}.`,
  )
  return { ...address, conflict: error }
}

/** Parses an address, or a list of them. Returns null if the text has no scheme. */
export function parseAddress(typed: string, engines: readonly EngineSpec[]): Address | null {
  const text = typed.replace(/^\s*jdbc:/i, '')
  const given = ADDRESS.exec(text.trim())?.[1]?.toLowerCase() ?? ''
  const operated = engines.find(({ resource }) => resource?.scheme === given)
  if (operated?.resource) return parseResourceAddress(text.trim(), operated, operated.resource)
  const engine =
    engines.find((each) => each.id === given || isTlsScheme(each, given) || each.otherSchemes?.includes(given)) ?? null
  if (engine?.addressOption !== undefined) return parseOptionAddress(text.trim(), engine, engine.addressOption)
  const parts = splitIntoParts(text, engine?.defaultSocket !== undefined)
  const hosts = parts.flatMap((part) => part.hosts)
  if (parts.length === 0) return null
  const valuesOf = (field: (typeof SHARED_FIELDS)[number]): string[] => [
    ...new Set(parts.map((part) => part[field]).filter(Boolean)),
  ]
  const [scheme = '', credentials = null, path = '', query = ''] = SHARED_FIELDS.map((field) => valuesOf(field)[0])
  const differing = SHARED_FIELDS.find((field) => valuesOf(field).length > 1)
  return {
    engine,
    scheme,
    credentials,
    path,
    hosts: hosts.length === 0 && engine?.defaultSocket !== undefined ? [engine.defaultSocket] : hosts,
    parameters: parseQuery(query),
    ...(HOST_AFTER_QUERY.test(query) && {
      conflict: fail(
        'usage',
        t`The address lists a host after its parameters.`,
        t`List all hosts before the question mark (?).`,
      ).error,
    }),
    ...(differing && {
      conflict: fail(
        'usage',
        t`The addresses differ in their ${differing}.`,
        t`List the members of a single cluster. Their addresses may differ only in host and port.`,
      ).error,
    }),
  }
}

/**
 * Builds a draft from named values, such as the parameters of an address. Names that the engine does not know are
 * listed as `ignored`.
 */
export function draftFromParameters(
  engine: EngineSpec,
  parameters: Address['parameters'],
): Result<TargetDraft, 'usage'> {
  const { tls } = engine
  const fields: Partial<Record<TargetField, string>> = {}
  const options: Record<string, string> = {}
  const ignored: string[] = []
  let security: TargetDraft['security']
  let plaintext = {}
  for (const [raw, value] of parameters) {
    const name = new Map(Object.entries(engine.synonyms ?? {})).get(raw) ?? raw
    const field = engine.fields.find((each) => each === name)
    if ('parameter' in tls && name === tls.parameter) {
      const known = Object.entries(tls.values).find(([each]) => each.toLowerCase() === value.toLowerCase())
      if (known === undefined)
        return fail(
          'usage',
          t`${engine.name} does not support this value of ${name}.`,
          t`Specify one of ${Object.keys(tls.values).join(', ')}.`,
        )
      security = known[1] ?? 'plain'
      plaintext = plaintextOptionsOf({ [name.toLowerCase()]: known[0] })
    } else if (field !== undefined) fields[field] = value
    else if (engine.options?.some((each) => each.name === name) === true) options[name] = value
    else ignored.push(raw)
  }
  Object.assign(options, plaintext)
  return ok({
    engine: engine.id,
    ...fields,
    ...(security && { security }),
    ...(Object.keys(options).length > 0 && { options }),
    ...(ignored.length > 0 && { ignored }),
  })
}

/** Returns the credentials, path and query of an address as named values. */
export function addressParameters(engine: EngineSpec | undefined, address: Address): Address['parameters'] {
  const { credentials, path } = address
  const parameters = engine?.translateParameters?.(address) ?? address.parameters
  const [user, password = ''] = splitAt(credentials ?? '', ':')
  const inPath = path.startsWith('/') ? undefined : engine?.options?.find(({ isPath }) => isPath)
  const before: Address['parameters'] = [
    ['user', decodeOrKeep(user)],
    ['password', decodeOrKeep(password)],
    ...(inPath ? [[inPath.name, path] as const] : []),
  ]
  return [...before.filter(([, value]) => value !== ''), ...parameters]
}

/** Builds the draft for a cluster of this engine from an address. */
export function draftFromAddress(engine: EngineSpec, address: Address): Result<TargetDraft, 'usage'> {
  if (address.conflict) return { ok: false, error: address.conflict }
  const hasUnusedPath = address.path !== '' && engine.options?.some(({ isPath }) => isPath) !== true
  const parsed = draftFromParameters(engine, [
    ...addressParameters(engine, address),
    ...(hasUnusedPath ? [['the path', address.path] as const] : []),
  ])
  const endpoints = address.hosts.map((host) => withPort(host, engine.defaultPort))
  return parsed.ok
    ? ok({
        endpoints,
        ...(address.via && { via: address.via }),
        ...(isTlsScheme(engine, address.scheme) && { security: 'full' as const }),
        ...parsed.value,
      })
    : parsed
}

/** Lists the address formats of an engine, for help texts. */
export function describeAddressFormats(engine: EngineSpec): string {
  const path = engine.options?.find(({ isPath }) => isPath)
  const others = (engine.options ?? [])
    .filter((each) => each !== path && each.name !== engine.addressOption && !each.needsPods)
    .map(({ name }) => `?${name}=…`)
  if (engine.addressOption !== undefined) return [exampleAddress(engine), ...others].join(', ')
  return [
    ...(engine.defaultSocket === undefined ? [] : [addressOf(engine, '/PATH/TO/SOCKET', false)]),
    addressOf(
      engine,
      `HOST[:${String(engine.defaultPort)}]${path === undefined ? '' : `[/${path.name.toUpperCase()}]`}`,
      false,
    ),
    `${addressOf(engine, '…', true)} for TLS`,
    ...others,
    ...(engine.resource ? [resourceFormatOf(engine.resource)] : []),
  ].join(', ')
}
