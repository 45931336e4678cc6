/**
 * Parses pasted text into a cluster draft: an address, a command line, environment variables or a configuration file.
 * Pure, except for reading the path of the home folder.
 */
import { homedir } from 'node:os'
import { MASK, type TargetDraft } from '#contract/attaching'
import { isSocketFile } from '#contract/engines'
import { messageWithHint } from '#contract/failure'
import { fail, joinHostPort, localize, ok, splitAddresses, t, textOf, type Failure, type Result } from '#core/base'
import { draftFromParameters, isTlsScheme, addressParameters, parseAddress, withPort } from './address'
import type { EngineDiscovery } from './discovery'
import type { Engine } from '../engine'
import {
  joinSources,
  parseAssignment,
  parseShellCommands,
  matchGroups,
  UNEXPANDED,
  sliceSource,
  sourceTextAt,
  settingsFromInvocation,
  settingsFromVariables,
  syntheticText,
  type SourceText,
  type ParsedSetting,
} from './shell-parser'

export interface EngineParser extends Partial<EngineDiscovery> {
  readonly engine: Engine
}

export interface ParsedInput {
  /** Empty if nothing could be parsed. */
  readonly draft: TargetDraft
  /** Why a part of the text is invalid; null if all is valid. */
  readonly failure: Failure | null
  /** The text with a mask in place of each secret. */
  readonly masked: string
  /** The raw text behind each mask. */
  readonly secrets: readonly string[]
}

export const loadEngineParsers = (engines: readonly Engine[]): Promise<EngineParser[]> =>
  Promise.all(engines.map(async (engine) => ({ engine, ...(await engine.loadDiscovery?.())?.DISCOVERY })))

/** The setting for the route of an address. No text names a setting like this by chance. */
const ROUTE = '(via)'
const LOOPBACK = '127.0.0.1'
const HOSTS = /^(?:\S*:\S*@)?(?:[\w.-]+|\[[\w:.%]+\])(?::\d+)?$/
const EVIDENT_HOST = /^(?:\d+(?:\.\d+){3}(?::\d+)?|(?:[a-z][\w.-]*|\[[\w:.%]+\]):\d+)$/i
/**
 * Secrets that are masked anywhere, even in text that cannot be parsed: in an address, after `name=`, after `name: `.
 */
const SECRET_PATTERNS = [
  /(?:^|:\/\/)[^\s:@/]*:(?!\/\/|\d+[/?][^@\s]*=)(\S+)@/,
  /(?:pass(?:w(?:or)?d)?|pwd|secret|token)=(?:'([^'\n]+)'|"([^"\n]+)"|[“‘]([^“”‘’\n]+)[”’]|([^\s&'";]+))/i,
  /(?:pass(?:w(?:or)?d)?|secret|token)["']?:[ \t]+(\S.*)/i,
]

/** What is not shown on a web page: some characters, and the fences of a Markdown code block. */
const INVISIBLE =
  /[\u00ad\u200b\u200e\u200f\u2060\ufeff]|^[ \t]*(?:`{3,}|~{3,})(?: ?[\w.+-]+(?:[ \t][^`\r\n]*)?)?[ \t]*$/gm
/** Markdown's inline code around the whole text. */
const CODE_SPAN = /^\s*(`+)([^`]+)\1\s*$/
/** Indentation, and the space after a key, which web pages make of no-break spaces. */
const LAYOUT_SPACES = /(?<=^|:)\p{Zs}+/gmu
/** An address with a scheme, without the brackets and punctuation of a list or a sentence around it. */
const ADDRESS_WORD = /^[[(<]?(?:jdbc:)?([a-z][\w+.-]*:\/\/(?:.*\[[\w:.%]+\]$|.*?))[\])>,;.，；、]*$/is
/** The markers of a list in YAML or Markdown. */
const BULLETS = /^[ \t]*[-*•] /gm
/** What separates two addresses that both have a scheme. */
const BEFORE_SCHEME = /[,;，；、][\s,]*(?=[a-z][\w+.-]*:\/\/)/gi

function parserForScheme(text: string, parsers: readonly EngineParser[]): EngineParser | undefined {
  const { engine, scheme = '' } =
    parseAddress(
      text,
      parsers.map((each) => each.engine),
    ) ?? {}
  return parsers.find((each) => each.engine === engine || each.applicationSchemes?.includes(scheme))
}

/** Determines the engine and the settings of a text. Command arguments override environment variables. */
function extractSettings(
  text: string,
  parsers: readonly EngineParser[],
): { readonly parser?: EngineParser | undefined; readonly settings: readonly ParsedSetting[] } {
  const at = (address: SourceText) => ({
    parser: parserForScheme(address.text, parsers),
    settings: [['address', address] as const],
  })
  const [, before, alone] = /^(\s*(?:jdbc:)?)((?!unix:)[a-z][\w+.-]*:\/\/\S*)\s*$/i.exec(text) ?? []
  if (alone !== undefined) return at(sourceTextAt(alone, before?.length))
  const commands = parseShellCommands(text)
  const strategies = [
    ({ readFile }: EngineParser) => readFile?.(text),
    ({ tool }: EngineParser) => {
      const called = tool && settingsFromInvocation(tool, commands, text)
      return (
        tool &&
        called && [['host', syntheticText(LOOPBACK)] as const, ...settingsFromVariables(tool, commands), ...called]
      )
    },
    ({ tool }: EngineParser) => {
      const set = tool ? settingsFromVariables(tool, commands) : []
      return set.length > 0 ? [['host', syntheticText(LOOPBACK)] as const, ...set] : null
    },
  ]
  for (const strategy of strategies) {
    for (const parser of parsers) {
      const settings = strategy(parser)
      if (settings) return { parser, settings }
    }
  }
  const words = commands.flat().map((word) => parseAssignment(word)?.[1] ?? word)
  const addresses = words.flatMap((word) => matchGroups(word, ADDRESS_WORD).flat())
  // The quotes and brackets of a JSON list are dropped, but not those of an IPv6 address or a password.
  const list = text.includes('@')
    ? text
    : text.replace(/["'“”‘’]/g, '').replace(/^\s*\[(?![\da-f]*:[\da-f]*:)(.*)\]\s*$/is, '$1')
  const items = splitAddresses(list.replace(BULLETS, ''))
  if (addresses.length > 0) {
    const { parser, settings } = at(joinSources(addresses))
    // Hosts without a scheme belong to the first address. Among other words, only their port or IP address shows them.
    const isList =
      /[,;，；、]/.test(text) &&
      list.split(/[,;，；、\n]/).every((each) => HOSTS.test(each.trim()) || /^(\S+:\/\/\S*)?$/.test(each.trim()))
    const members = words
      .flatMap((word) => (word.text.includes('://') ? [] : word.text.split(/[,;，；、]/)))
      .filter((each) => !each.includes('@') && (isList ? HOSTS : EVIDENT_HOST).test(each))
    return { parser, settings: [...settings, ...members.map((each) => ['member', syntheticText(each)] as const)] }
  }
  const areHosts = items.every((each) => HOSTS.test(each) && (items.length === 1 || /[.:]/.test(each)))
  return areHosts && items.length > 0 ? at(syntheticText(`tcp://${items.join(',')}`)) : { settings: [] }
}

/** Splits addresses and credentials into single settings. */
function expandSetting([name, value]: ParsedSetting, parser: EngineParser | undefined): readonly ParsedSetting[] {
  const colon = value.text.indexOf(':')
  if (name === 'credentials')
    return colon < 0
      ? [['user', value]]
      : [
          ['user', sliceSource(value, 0, colon)],
          ['password', sliceSource(value, colon + 1)],
        ]
  return name === 'address' ? expandAddresses(value, parser) : [[name, value]]
}

/** Addresses that agree with the first in all but their hosts are members of one cluster. Others are reported. */
function expandAddresses(list: SourceText, parser: EngineParser | undefined): readonly ParsedSetting[] {
  const gaps = [...list.text.matchAll(BEFORE_SCHEME)]
  const starts = [0, ...gaps.map(({ 0: gap, index }) => index + gap.length)]
  const [hosts, merged]: [SourceText[], ParsedSetting[]] = [[], []]
  const schemeOf = ({ text }: SourceText): string | undefined => parseAddress(text, [])?.scheme
  const scheme = schemeOf(sliceSource(list, 0, gaps[0]?.index))
  for (const [at, start] of starts.entries()) {
    const address = sliceSource(list, start, gaps[at]?.index)
    const [[, host], ...settings] = expandAddress(address, parser)
    const differs = ([name, { text }]: ParsedSetting): boolean =>
      name !== 'secret' && merged.some((each) => each[0] === name && each[1].text !== text)
    if (schemeOf(address) === (scheme ?? schemeOf(address)) && (at === 0 || !settings.some(differs))) {
      if (!hosts.some(({ text }) => text === host.text)) hosts.push(host)
      merged.push(...settings)
    } else
      merged.push(
        ['ignored', syntheticText(`${schemeOf(address) ?? ''}://${host.text}`)],
        ...settings.filter(([name]) => name === 'secret'),
      )
  }
  return [['host', joinSources(hosts)], ...merged]
}

/** The first setting is `host`. */
function expandAddress(
  value: SourceText,
  parser: EngineParser | undefined,
): readonly [ParsedSetting, ...ParsedSetting[]] {
  const address = parseAddress(value.text, parser ? [parser.engine] : [])
  if (address === null) return [['host', value]]
  const { scheme, hosts, credentials, via, conflict } = address
  if (conflict && scheme === parser?.engine.resource?.scheme)
    return [
      ['host', syntheticText('')],
      ['invalid', { ...syntheticText(''), ...localize({ text: messageWithHint(conflict) }) }],
    ]
  const isOtherPort = parser?.applicationSchemes?.includes(scheme) === true
  const isLone = parser?.engine.hasLonePassword === true && credentials?.includes(':') === false
  const parameters = addressParameters(parser?.engine, {
    ...address,
    ...(isLone && { credentials: `:${credentials}` }),
    ...(isOtherPort && { path: '', parameters: [] }),
  })
  const start = value.text.indexOf('://') + '://'.length
  return [
    [
      'host',
      syntheticText(hosts.map((host) => (isOtherPort ? host.replace(/:\d+$/, '') : host)).join(',') || LOOPBACK),
    ],
    ...(scheme === 'https' || (parser && isTlsScheme(parser.engine, scheme))
      ? [['tls', syntheticText('true')] as const]
      : []),
    ...(via ? [[ROUTE, syntheticText(via)] as const] : []),
    ...parameters.map(([each, text]): ParsedSetting => [each, syntheticText(text)]),
    ...(credentials !== null && (isLone || credentials.includes(':'))
      ? [['secret', sliceSource(value, start + credentials.indexOf(':') + 1, start + credentials.length)] as const]
      : []),
  ]
}

function endpointsOf(hosts: string, ports: readonly string[], engine: Engine | undefined): readonly string[] {
  return hosts
    .split(',')
    .map((each) => each.trim())
    .filter(Boolean)
    .map((raw, index) => {
      if (isSocketFile(raw) && engine?.defaultSocket !== undefined) return raw
      // A directory means a Unix socket on this machine.
      const host = raw.startsWith('/') ? LOOPBACK : raw
      const port = (ports[index] ?? ports[0]) || engine?.defaultPort
      return port === undefined ? host : /^[^[]*:.*:/.test(host) ? joinHostPort(host, port) : withPort(host, port)
    })
}

function draftFromSettings(
  settings: readonly ParsedSetting[],
  engine: Engine | undefined,
): Result<TargetDraft, 'usage'> {
  const valuesOf = (wanted: string): string[] => settings.flatMap(([name, { text }]) => (name === wanted ? [text] : []))
  const invalid = settings.find(([name]) => name === 'invalid')?.[1]
  if (invalid !== undefined) return fail('usage', textOf(invalid, 'text'))
  const unexpanded = settings
    .filter(([name, { text }]) => text.includes(UNEXPANDED) && name !== 'unused')
    .map(([name]) => name)
  const given = Object.fromEntries(
    settings
      .filter(([, { text }]) => text !== '')
      .map(([name, { text }]) => [
        name,
        name === 'password' ? text : text.replace(/^(~|\$HOME)(?=\/)/, () => homedir()),
      ]),
  )
  const {
    host = '',
    port = '',
    tls,
    insecure,
    name,
    store,
    [ROUTE]: via,
    ...rest
  } = Object.fromEntries(
    Object.entries(given).filter(
      ([each, text]) => !text.includes(UNEXPANDED) && !['unused', 'secret', 'ignored', 'member'].includes(each),
    ),
  )
  const { user, password } = rest
  const parsed =
    engine === undefined
      ? ok<TargetDraft>({ ...(user !== undefined && { user }), ...(password !== undefined && { password }) })
      : draftFromParameters(engine, Object.entries(rest))
  if (!parsed.ok) return parsed
  const isOn = (value: string | undefined): boolean => value !== undefined && !/^(false|0|no)$/i.test(value)
  const hasCertificates = parsed.value.ca !== undefined || parsed.value.certificate !== undefined
  const isVerified = !isOn(insecure) && (isOn(tls) || engine === undefined || 'scheme' in engine.tls)
  const [endpoints, ignored] = [
    endpointsOf([host, ...valuesOf('member')].join(',').replaceAll(';', ','), port.split(','), engine),
    [...new Set([...unexpanded, ...(parsed.value.ignored ?? []), ...valuesOf('ignored')])],
  ]
  return ok({
    ...((isOn(tls) || hasCertificates) && { security: isVerified ? ('full' as const) : ('none' as const) }),
    ...parsed.value,
    ...(endpoints.length > 0 && { endpoints }),
    ...(name !== undefined && { name }),
    ...(via !== undefined && { via }),
    ...(store !== undefined && { store }),
    ...(ignored.length > 0 && { ignored }),
  })
}

function maskSecrets(text: string, sources: readonly SourceText[]): Pick<ParsedInput, 'masked' | 'secrets'> {
  const isHidden = new Uint8Array(text.length)
  for (const { at } of sources.filter((each) => each.at.length > 0 && !each.text.includes(UNEXPANDED)))
    isHidden.fill(
      1,
      at.reduce((a, b) => Math.min(a, b)),
      at.reduce((a, b) => Math.max(a, b)) + 1,
    )
  const runs = [...isHidden.join('').matchAll(/0+|1+/g)].map(({ 0: run, index }) => ({
    isSecret: run.startsWith('1'),
    text: text.slice(index, index + run.length),
  }))
  return {
    masked: runs.map((run) => (run.isSecret ? MASK : run.text)).join(''),
    secrets: runs.flatMap((run) => (run.isSecret ? [run.text] : [])),
  }
}

/**
 * Restores the masked secrets. If a mask was added or removed, they cannot be matched up, so all masks become empty.
 */
export function unmaskSecrets(text: string, secrets: readonly string[]): string {
  const parts = text.split(MASK)
  return parts
    .map(
      (part, index) =>
        part.replaceAll(MASK.charAt(0), '') + (parts.length === secrets.length + 1 ? (secrets[index] ?? '') : ''),
    )
    .join('')
}

/** Undoes what a web page did to the layout of a text. */
const tidyPasted = (text: string): string =>
  text
    .replace(INVISIBLE, '')
    .replace(CODE_SPAN, '$2')
    .replace(LAYOUT_SPACES, (spaces) => ' '.repeat(spaces.length))

/** A Compose file says neither which containers run now, nor which ports Docker has chosen. */
function composeFileFailure(text: string): Result<never, 'usage'> | null {
  if (!/^[ \t]*services:[ \t]*(#.*)?$/m.test(text) || !/\b(image|build|extends):/.test(text)) return null
  const address = `compose://${/^name:[ \t]*["']?([a-z\d][\w-]{0,62})["']?[ \t]*$/m.exec(text)?.[1] ?? 'PROJECT'}`
  return fail(
    'usage',
    t`This is a Compose file. Start the project, then pick it from the list or enter ${address}.`,
    t`Or enter each member’s published port, as in localhost:6379,localhost:6380.`,
  )
}

export function parsePastedInput(pasted: string, parsers: readonly EngineParser[]): ParsedInput {
  const text = tidyPasted(pasted)
  const { parser, settings: raw } = extractSettings(text, parsers)
  const settings = raw
    .flatMap((each) => parser?.expandSetting?.(each) ?? [each])
    .flatMap((each) => expandSetting(each, parser))
  const draft = composeFileFailure(text) ?? draftFromSettings(settings, parser?.engine)
  const secrets = [
    ...settings.flatMap(([name, value]) => (name === 'password' || name === 'secret' ? [value] : [])),
    ...SECRET_PATTERNS.flatMap((pattern) => matchGroups(sourceTextAt(text), pattern).flat()),
  ]
  return { draft: draft.ok ? draft.value : {}, failure: draft.ok ? null : draft.error, ...maskSecrets(text, secrets) }
}
