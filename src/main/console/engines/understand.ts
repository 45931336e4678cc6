/**
 * What a pasted text says about a cluster: an address, a command line, variables or a configuration file. Pure, but for
 * the name of the home folder.
 */
import { homedir } from 'node:os'
import { MASK, type Draft } from '../../../contract/attaching'
import { ok, type Failure, type Result } from '../../../core/base'
import { draftOfParameters, isSecure, parametersOf, splitAddress, withPort } from './address'
import type { AtHand } from './at-hand'
import type { Engine } from './engine'
import { endpointAt } from './membership'
import {
  assignmentOf,
  commandsOf,
  groupsIn,
  OPEN,
  partOf,
  pieceAt,
  settingsOfCall,
  settingsOfVariables,
  unwritten,
  type Piece,
  type Setting,
} from './pasted'

export interface Reader extends Partial<AtHand> {
  readonly engine: Engine
}

export interface Reading {
  /** Empty if nothing was understood. */
  readonly draft: Draft
  /** Why a part of the text cannot be used; null if nothing is wrong. */
  readonly failure: Failure | null
  /** The text with a mask in place of each secret. */
  readonly masked: string
  /** What each mask covers, as it was written. */
  readonly secrets: readonly string[]
}

export const readersOf = (engines: readonly Engine[]): Promise<Reader[]> =>
  Promise.all(engines.map(async (engine) => ({ engine, ...(await engine.atHand?.())?.AT_HAND })))

const HERE = '127.0.0.1'
const HOSTS = /^(?:\S*:\S*@)?(?:[\w.-]+|\[[\w:.%]+\])(?::\d+)?$/
/** Hidden wherever they stand, also in a text that is not understood: in an address, after `name=`, after `name: `. */
const SECRETS = [
  /(?:^|:\/\/)[^\s:@/]*:(?!\/\/|\d+[/?][^@\s]*=)(\S+)@/,
  /(?:pass(?:w(?:or)?d)?|pwd|secret|token)=(?:'([^'\n]+)'|"([^"\n]+)"|([^\s&'";]+))/i,
  /(?:pass(?:w(?:or)?d)?|secret|token)["']?:[ \t]+(\S.*)/i,
]

function readerOfScheme(text: string, readers: readonly Reader[]): Reader | undefined {
  const { engine, scheme = '' } =
    splitAddress(
      text,
      readers.map((each) => each.engine),
    ) ?? {}
  return readers.find((each) => each.engine === engine || each.applicationSchemes?.includes(scheme))
}

/** Whose text it is, and what it sets. A command says more than the variables before it. */
function settingsOf(
  text: string,
  readers: readonly Reader[],
): { readonly reader?: Reader | undefined; readonly settings: readonly Setting[] } {
  const at = (address: Piece) => ({
    reader: readerOfScheme(address.text, readers),
    settings: [['address', address] as const],
  })
  const [, before, alone] = /^(\s*(?:jdbc:)?)([a-z][\w+.-]*:\/\/\S*)\s*$/i.exec(text) ?? []
  if (alone !== undefined) return at(pieceAt(alone, before?.length))
  const commands = commandsOf(text)
  const ways = [
    ({ readFile }: Reader) => readFile?.(text),
    ({ tool }: Reader) => {
      const called = tool && settingsOfCall(tool, commands)
      return tool && called && [['host', unwritten(HERE)] as const, ...settingsOfVariables(tool, commands), ...called]
    },
    ({ tool }: Reader) => {
      const set = tool ? settingsOfVariables(tool, commands) : []
      return set.length > 0 ? [['host', unwritten(HERE)] as const, ...set] : null
    },
  ]
  for (const way of ways) {
    for (const reader of readers) {
      const settings = way(reader)
      if (settings) return { reader, settings }
    }
  }
  const addresses = commands
    .flat()
    .map((word) => assignmentOf(word)?.[1] ?? word)
    .filter((word) => splitAddress(word.text, []) !== null)
  if (addresses[0] !== undefined) return at(addresses[0])
  const hosts = text.split(/[\s,;]+/).filter(Boolean)
  const areHosts = hosts.every((each) => HOSTS.test(each) && (hosts.length === 1 || /[.:]/.test(each)))
  return areHosts && hosts.length > 0 ? at(unwritten(`tcp://${hosts.join(',')}`)) : { settings: [] }
}

/** Takes addresses and credentials apart. */
function unfolded([name, value]: Setting, reader: Reader | undefined): readonly Setting[] {
  const colon = value.text.indexOf(':')
  if (name === 'credentials')
    return colon < 0
      ? [['user', value]]
      : [
          ['user', partOf(value, 0, colon)],
          ['password', partOf(value, colon + 1)],
        ]
  if (name !== 'address') return [[name, value]]
  const address = splitAddress(value.text, [])
  if (address === null) return [['host', value]]
  const { scheme, hosts, credentials } = address
  const isOtherPort = reader?.applicationSchemes?.includes(scheme) === true
  const isLone = reader?.hasLonePassword === true && credentials?.includes(':') === false
  const parameters = parametersOf(reader?.engine, {
    ...address,
    ...(isLone && { credentials: `:${credentials}` }),
    ...(isOtherPort && { path: '', parameters: [] }),
  })
  const start = value.text.indexOf('://') + '://'.length
  return [
    ['host', unwritten(hosts.map((host) => (isOtherPort ? host.replace(/:\d+$/, '') : host)).join(',') || HERE)],
    ...(scheme === 'https' || (reader && isSecure(reader.engine, scheme)) ? [['tls', unwritten('true')] as const] : []),
    ...parameters.map(([each, text]): Setting => [each, unwritten(text)]),
    ...(credentials !== null && (isLone || credentials.includes(':'))
      ? [['secret', partOf(value, start + credentials.indexOf(':') + 1, start + credentials.length)] as const]
      : []),
  ]
}

function endpointsOf(hosts: string, ports: readonly string[], engine: Engine | undefined): readonly string[] {
  return hosts
    .split(',')
    .map((each) => each.trim())
    .filter(Boolean)
    .map((written, index) => {
      // A folder stands for a socket file of this machine.
      const host = written.startsWith('/') ? HERE : written
      const port = (ports[index] ?? ports[0]) || engine?.defaultPort
      return port === undefined ? host : /^[^[]*:.*:/.test(host) ? endpointAt(host, port) : withPort(host, port)
    })
}

function draftOf(settings: readonly Setting[], engine: Engine | undefined): Result<Draft, 'usage'> {
  const open = settings.filter(([name, { text }]) => text.includes(OPEN) && name !== 'unused').map(([name]) => name)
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
    ...rest
  } = Object.fromEntries(
    Object.entries(given).filter(([each, text]) => !text.includes(OPEN) && !['unused', 'secret'].includes(each)),
  )
  const { user, password } = rest
  const said =
    engine === undefined
      ? ok<Draft>({ ...(user !== undefined && { user }), ...(password !== undefined && { password }) })
      : draftOfParameters(engine, Object.entries(rest))
  if (!said.ok) return said
  const isOn = (value: string | undefined): boolean => value !== undefined && !/^(false|0|no)$/i.test(value)
  const hasCertificates = said.value.ca !== undefined || said.value.certificate !== undefined
  const isVerified = !isOn(insecure) && (isOn(tls) || engine === undefined || 'scheme' in engine.tls)
  const [endpoints, ignored] = [endpointsOf(host, port.split(','), engine), [...open, ...(said.value.ignored ?? [])]]
  return ok({
    ...((isOn(tls) || hasCertificates) && { security: isVerified ? ('full' as const) : ('none' as const) }),
    ...said.value,
    ...(endpoints.length > 0 && { endpoints }),
    ...(name !== undefined && { name }),
    ...(store !== undefined && { store }),
    ...(ignored.length > 0 && { ignored }),
  })
}

function hide(text: string, pieces: readonly Piece[]): Pick<Reading, 'masked' | 'secrets'> {
  const isHidden = new Uint8Array(text.length)
  for (const { at } of pieces.filter((each) => each.at.length > 0 && !each.text.includes(OPEN)))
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
 * Puts back what the masks cover. If a mask was added or removed, it is not known which is which, and all stand for
 * nothing.
 */
export function unmasked(text: string, secrets: readonly string[]): string {
  const parts = text.split(MASK)
  return parts
    .map(
      (part, index) =>
        part.replaceAll(MASK.charAt(0), '') + (parts.length === secrets.length + 1 ? (secrets[index] ?? '') : ''),
    )
    .join('')
}

export function understand(text: string, readers: readonly Reader[]): Reading {
  const { reader, settings: written } = settingsOf(text, readers)
  const settings = written.flatMap((each) => reader?.unfold?.(each) ?? [each]).flatMap((each) => unfolded(each, reader))
  const draft = draftOf(settings, reader?.engine)
  const secrets = [
    ...settings.flatMap(([name, value]) => (name === 'password' || name === 'secret' ? [value] : [])),
    ...SECRETS.flatMap((pattern) => groupsIn(pieceAt(text), pattern).flat()),
  ]
  return { draft: draft.ok ? draft.value : {}, failure: draft.ok ? null : draft.error, ...hide(text, secrets) }
}
