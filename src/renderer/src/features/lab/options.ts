/** The options of a local cluster as a table: who runs with what, what is usual, and how each changes. Pure. */
import { entriesKept, LEADER_OPTIONS, SNAPSHOT_AFTER_BYTES, type OptionValue } from '../../../../core/machine'
import {
  countsMembers,
  optionChanges,
  optionOf,
  OPTIONS,
  PROTOCOLS,
  type OptionName,
  type ProtocolOptions,
} from '../../../../core/protocols'
import type { SandboxState } from '../../../../contract/sandbox'
import { optionsOffered } from '../../../../contract/shards'

/** A value with what it takes to write it down. */
export type Shown =
  | { readonly kind: 'choice'; readonly value: string }
  | { readonly kind: 'switch'; readonly value: boolean }
  | { readonly kind: 'members'; readonly value: readonly string[] }
  | { readonly kind: 'entries' | 'bytes' | 'milliseconds' | 'quorum'; readonly value: number }
  | { readonly kind: 'range'; readonly fromMs: number; readonly toMs: number }

export function shownAs(name: OptionName, value: OptionValue): Shown {
  const option = OPTIONS[name]
  return {
    kind: countsMembers(option) ? 'quorum' : option.kind === 'number' ? option.unit : option.kind,
    value,
  } as Shown
}

export type InForce =
  | { readonly kind: 'all'; readonly value: Shown }
  /** Members run with different values, as they do while a change is under way. */
  | {
      readonly kind: 'differs'
      readonly views: readonly { readonly value: Shown; readonly nodeIds: readonly string[] }[]
    }
  | { readonly kind: 'unknown'; readonly why: 'stopped' | 'not-reported' | 'past' }

/** Options, and what follows from them or is the same for every cluster. */
type OptionKey =
  | OptionName
  | 'snapshotAfterBytes'
  | 'trailingEntries'
  | 'electionTimeout'
  | 'timeoutUnit'
  | 'heartbeat'
  | 'checkpointInterval'
  | 'signedCommands'

export interface OptionRow {
  readonly key: OptionKey
  readonly inForce: InForce
  readonly isDefault: boolean
  /** The default, where something else is in force; null elsewhere. */
  readonly usual: Shown | null
  /** What is remembered, where not every member that runs has it; null elsewhere. */
  readonly next: Shown | null
  readonly change: 'rolling' | 'stopped' | 'fixed'
}

const same = (left: Shown, right: Shown): boolean => JSON.stringify(left) === JSON.stringify(right)

function inForceOf(nodes: SandboxState['nodes'], valueOf: (chosen: ProtocolOptions) => Shown): InForce {
  const views: { value: Shown; nodeIds: string[] }[] = []
  for (const { nodeId, runsWith } of nodes) {
    if (runsWith === null) continue
    const value = valueOf(runsWith)
    const view = views.find((each) => same(each.value, value))
    if (view) view.nodeIds.push(nodeId)
    else views.push({ value, nodeIds: [nodeId] })
  }
  const [first] = views
  if (first === undefined) return { kind: 'unknown', why: 'stopped' }
  return views.length === 1 ? { kind: 'all', value: first.value } : { kind: 'differs', views }
}

function chosenRow(
  { nodes, options }: SandboxState,
  key: OptionKey,
  change: OptionRow['change'],
  valueOf: (chosen: ProtocolOptions) => Shown,
): OptionRow {
  const inForce = inForceOf(nodes, valueOf)
  const remembered = valueOf(options)
  const usual = valueOf({})
  const isDefault = inForce.kind === 'all' && same(inForce.value, usual)
  return {
    key,
    inForce,
    isDefault,
    change,
    usual: inForce.kind === 'all' && !isDefault ? usual : null,
    next: inForce.kind === 'all' && same(inForce.value, remembered) ? null : remembered,
  }
}

/** The same for every member of every local cluster, and for good. */
function fixedRow(key: OptionKey, value: Shown | null, runs: boolean): OptionRow {
  const inForce: InForce =
    value === null
      ? { kind: 'unknown', why: 'not-reported' }
      : runs
        ? { kind: 'all', value }
        : { kind: 'unknown', why: 'stopped' }
  return { key, inForce, isDefault: inForce.kind === 'all', usual: null, next: runs ? null : value, change: 'fixed' }
}

/** Clusters that were created before clients signed go on without. */
function signingRow({ clientKeyFile }: SandboxState, runs: boolean): OptionRow {
  const row = fixedRow('signedCommands', { kind: 'switch', value: clientKeyFile !== undefined }, runs)
  return clientKeyFile === undefined && runs
    ? { ...row, isDefault: false, usual: { kind: 'switch', value: true } }
    : row
}

/** `isLive` false: the past is shown, of which the options are not recorded. */
export function optionRows(state: SandboxState, isLive: boolean): readonly OptionRow[] {
  const {
    protocol,
    nodes,
    timing: { tickMs, electionTicks, heartbeatTicks },
  } = state
  const runs = nodes.some(({ pid }) => pid !== null)
  const electionMs = electionTicks * tickMs
  const chosen = optionsOffered(protocol, state.shards !== undefined).map((name) =>
    chosenRow(state, name, OPTIONS[name].changes, (given) =>
      shownAs(name, given[name] ?? optionOf(protocol, name).default),
    ),
  )
  const bytes = fixedRow('snapshotAfterBytes', { kind: 'bytes', value: SNAPSHOT_AFTER_BYTES }, runs)
  const fixed = PROTOCOLS[protocol].mayLie
    ? [
        signingRow(state, runs),
        fixedRow('checkpointInterval', null, runs),
        fixedRow('timeoutUnit', { kind: 'milliseconds', value: electionMs }, runs),
      ]
    : [
        bytes,
        chosenRow(
          state,
          'trailingEntries',
          'fixed',
          ({ snapshotAfterEntries = LEADER_OPTIONS.snapshotAfterEntries.default }) => ({
            kind: 'entries',
            value: entriesKept(snapshotAfterEntries),
          }),
        ),
        fixedRow('electionTimeout', { kind: 'range', fromMs: electionMs, toMs: 2 * electionMs }, runs),
      ]
  const all = PROTOCOLS[protocol].leaderless
    ? [...chosen, bytes]
    : [...chosen, ...fixed, fixedRow('heartbeat', { kind: 'milliseconds', value: heartbeatTicks * tickMs }, runs)]
  return isLive
    ? all
    : all.map((row) => ({
        ...row,
        inForce: { kind: 'unknown', why: 'past' },
        isDefault: false,
        usual: null,
        next: null,
      }))
}

/** Members that run with older values than are remembered. */
export function outdatedIn({ protocol, nodes, options }: SandboxState): readonly string[] {
  return nodes.flatMap(({ nodeId, runsWith }) =>
    runsWith === null || optionChanges(protocol, runsWith, options).length === 0 ? [] : [nodeId],
  )
}
