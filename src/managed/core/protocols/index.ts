/** The registry of protocol descriptions, and queries on their options, levels and sizes. It imports no machine. */
import { fail, ok, t, type Result } from '#core/base'
import {
  LEVELS,
  withDefaults,
  type Level,
  type Operation,
  type OptionDescription,
  type OptionValue,
  type ProtocolDescription,
  type ProtocolName,
  type ValuesOf,
} from '../machine'
import { PAXOS } from '../paxos/description'
import { PBFT } from '../pbft/description'
import { RAFT } from '../raft/description'
import { CHAIN, PRIMARY_BACKUP } from '../replication/ordered/description'
import { MULTI_PRIMARY } from '../replication/multi-primary/description'
import { QUORUM } from '../replication/quorum/description'

export const PROTOCOLS: Readonly<Record<ProtocolName, ProtocolDescription>> = {
  raft: RAFT,
  paxos: PAXOS,
  pbft: PBFT,
  'primary-backup': PRIMARY_BACKUP,
  chain: CHAIN,
  quorum: QUORUM,
  'multi-primary': MULTI_PRIMARY,
}
export const PROTOCOL_NAMES = Object.keys(PROTOCOLS) as readonly ProtocolName[]

const ALL = { ...RAFT.options, ...PAXOS.options, ...PBFT.options, ...QUORUM.options }
export type OptionName = keyof typeof ALL
/** The options of all protocols. Protocols that share an option may differ only in its default: see `optionOf`. */
export const OPTIONS: Readonly<Record<OptionName, OptionDescription>> = ALL
export const OPTION_NAMES = Object.keys(OPTIONS) as readonly OptionName[]
/** Option values. An omitted option has its default. */
export type ProtocolOptions = Partial<ValuesOf<typeof ALL>>

export const optionNames = (protocol: ProtocolName): readonly OptionName[] =>
  Object.keys(PROTOCOLS[protocol].options) as OptionName[]

export const optionOf = (protocol: ProtocolName, name: OptionName): OptionDescription =>
  PROTOCOLS[protocol].options[name] ?? OPTIONS[name]

/** Every option of the protocol with its value. */
export const optionsOf = (protocol: ProtocolName, chosen: ProtocolOptions = {}): ProtocolOptions =>
  withDefaults(PROTOCOLS[protocol].options, chosen)

export interface OptionChange {
  readonly option: OptionName
  readonly from: OptionValue
  readonly to: OptionValue
}

/** Returns the options that differ between `before` and `after`. The order of a list matters. */
export function optionChanges(
  protocol: ProtocolName,
  before: ProtocolOptions,
  after: ProtocolOptions,
): readonly OptionChange[] {
  const valueOf = (chosen: ProtocolOptions, option: OptionName): OptionValue =>
    chosen[option] ?? optionOf(protocol, option).default
  return optionNames(protocol)
    .map((option) => ({ option, from: valueOf(before, option), to: valueOf(after, option) }))
    .filter(({ from, to }) => String(from) !== String(to))
}

/**
 * Like `optionChanges`, but returns only the new values. With an empty `before`, these are the non-default options to
 * store for a cluster.
 */
export const changedOptions = (
  protocol: ProtocolName,
  before: ProtocolOptions,
  after: ProtocolOptions,
): ProtocolOptions => Object.fromEntries(optionChanges(protocol, before, after).map(({ option, to }) => [option, to]))

/** Fails, with a hint, if the protocol does not support the operation. */
export function supported(protocol: ProtocolName, operation: Operation): Result<undefined, 'protocol-unsupported'> {
  const reason = PROTOCOLS[protocol].unsupported[operation]
  return reason === undefined ? ok() : fail('protocol-unsupported', reason.message, reason.hint)
}

/** Fails, with a hint, if a cluster with these options and this size cannot provide the consistency level. */
export function offersLevel(
  protocol: ProtocolName,
  level: Level,
  options: ProtocolOptions,
  members: number,
): Result<undefined, 'needs-agreement' | 'level-refused'> {
  const error = PROTOCOLS[protocol].refusesLevel?.(level, options, members) ?? null
  return error === null ? ok() : fail(error.code, error.message, error.hint)
}

/** The levels that such a cluster provides, strongest first. */
export const levelsOf = (protocol: ProtocolName, options: ProtocolOptions, members: number): readonly Level[] =>
  LEVELS.filter((level) => offersLevel(protocol, level, options, members).ok)

/**
 * Checks whether discarding the disk of `nodeId` could lose an acknowledged write. Returns the members that may be its
 * only holders, or an empty list if no write is at risk. `isWhole`: the member responds and is not being rebuilt. A
 * member that is merely down may turn out to be damaged.
 */
export function soleHolders(
  protocol: ProtocolName,
  options: ProtocolOptions,
  members: readonly { readonly id: string; readonly isWhole: boolean }[],
  nodeId: string,
): readonly string[] {
  const copies = PROTOCOLS[protocol].copiesMin?.(options, members.length) ?? Infinity
  const holders = members.filter(({ id, isWhole }) => id === nodeId || (copies > 1 && !isWhole)).map(({ id }) => id)
  return holders.length >= copies ? holders : []
}

export const hasConfigurationGroup = (protocol: ProtocolName): boolean =>
  PROTOCOLS[protocol].configurationGroup === true

/** A cluster's composition. `nodes` hold the data; `witnesses` only vote in the configuration group. */
export interface Shape {
  readonly protocol: ProtocolName
  readonly nodes: number
  readonly witnesses?: number | undefined
  readonly options?: ProtocolOptions | undefined
}

const INITIAL_MEMBERS_MAX = 7
export const witnessesMax = ({ protocol, nodes }: Shape): number =>
  hasConfigurationGroup(protocol) ? Math.max(0, INITIAL_MEMBERS_MAX - nodes) : 0

/** True for an option that counts members. Its value 0 stands for a majority. */
export const countsMembers = (option: OptionDescription): boolean =>
  option.kind === 'number' && option.unit === 'members'

/** Refuses settings that cannot work, and names the valid range. */
export function checkShape(shape: Shape): Result<undefined, 'invalid-input'> {
  const { protocol, nodes, witnesses = 0, options = {} } = shape
  const { title } = PROTOCOLS[protocol]
  if (witnesses !== 0 && !hasConfigurationGroup(protocol)) {
    return fail(
      'invalid-input',
      t`A ${title} cluster is created without witnesses.`,
      t`Leave them out, or choose ${PROTOCOL_NAMES.filter(hasConfigurationGroup).join(' or ')}.`,
    )
  }
  if (!Number.isInteger(witnesses) || witnesses < 0 || witnesses > witnessesMax(shape)) {
    return fail(
      'invalid-input',
      t`A cluster of ${nodes} cannot have this number of witnesses.`,
      t`Set witnesses to a number from 0 to ${witnessesMax(shape)}.`,
    )
  }
  const over = optionNames(protocol).find((name) => countsMembers(OPTIONS[name]) && Number(options[name]) > nodes)
  if (over === undefined) return ok()
  const { notation } = OPTIONS[over]
  return fail(
    'invalid-input',
    t`A cluster of ${nodes} cannot ${notation} at ${String(options[over])} members.`,
    t`Set ${notation} to a number from 1 to ${nodes}.`,
  )
}

/** How many members may fail without stopping writes. With a configuration group, they must fail one at a time. */
export function toleratedBy({ protocol, nodes, witnesses = 0, options }: Shape): number {
  const { toleratesByzantine, leaderless } = PROTOCOLS[protocol]
  if (leaderless !== true)
    return Math.min(nodes - 1, Math.floor((nodes + witnesses - 1) / (toleratesByzantine ? 3 : 2)))
  const { read = 1, write = 1 } = optionsOf(protocol, options)
  return Math.max(0, nodes - Math.max(...[read, write].map((count) => count || Math.floor(nodes / 2) + 1)))
}
