/**
 * The options of a managed cluster as table rows: each member's effective value, the default, and how the option is
 * changed. Pure.
 */
import { entriesRetained, LEADER_OPTIONS, SNAPSHOT_AFTER_BYTES, type OptionValue } from '#managed/core/machine'
import {
  countsMembers,
  optionChanges,
  optionOf,
  OPTIONS,
  PROTOCOLS,
  type OptionName,
  type ProtocolOptions,
} from '#managed/core/protocols'
import type { ManagedClusterState } from '#contract/managed'
import { supportedOptions } from '#contract/shards'

/** An option value, tagged with the kind that determines its formatting. */
export type DisplayValue =
  | { readonly kind: 'choice'; readonly value: string }
  | { readonly kind: 'switch'; readonly value: boolean }
  | { readonly kind: 'members'; readonly value: readonly string[] }
  | { readonly kind: 'entries' | 'bytes' | 'milliseconds' | 'quorum'; readonly value: number }
  | { readonly kind: 'range'; readonly fromMs: number; readonly toMs: number }

export function toDisplayValue(name: OptionName, value: OptionValue): DisplayValue {
  const option = OPTIONS[name]
  return {
    kind: countsMembers(option) ? 'quorum' : option.kind === 'number' ? option.unit : option.kind,
    value,
  } as DisplayValue
}

export type EffectiveValue =
  | { readonly kind: 'all'; readonly value: DisplayValue }
  /** Members run with different values, as during a rolling change. */
  | {
      readonly kind: 'differs'
      readonly views: readonly { readonly value: DisplayValue; readonly nodeIds: readonly string[] }[]
    }
  | { readonly kind: 'unknown'; readonly why: 'stopped' | 'not-reported' | 'past' }

/** Configurable options, plus values that are derived from them or fixed for every cluster. */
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
  readonly inForce: EffectiveValue
  readonly isDefault: boolean
  /** The default, if the effective value differs from it; otherwise null. */
  readonly usual: DisplayValue | null
  /** The stored value, if not every running member has it; otherwise null. */
  readonly next: DisplayValue | null
  readonly change: 'rolling' | 'stopped' | 'fixed'
}

const same = (left: DisplayValue, right: DisplayValue): boolean => JSON.stringify(left) === JSON.stringify(right)

function effectiveValueOf(
  nodes: ManagedClusterState['nodes'],
  valueOf: (chosen: ProtocolOptions) => DisplayValue,
): EffectiveValue {
  const views: { value: DisplayValue; nodeIds: string[] }[] = []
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

function configurableRow(
  { nodes, options }: ManagedClusterState,
  key: OptionKey,
  change: OptionRow['change'],
  valueOf: (chosen: ProtocolOptions) => DisplayValue,
): OptionRow {
  const inForce = effectiveValueOf(nodes, valueOf)
  const stored = valueOf(options)
  const usual = valueOf({})
  const isDefault = inForce.kind === 'all' && same(inForce.value, usual)
  return {
    key,
    inForce,
    isDefault,
    change,
    usual: inForce.kind === 'all' && !isDefault ? usual : null,
    next: inForce.kind === 'all' && same(inForce.value, stored) ? null : stored,
  }
}

/** Returns the row of a constant: it is the same for every member of every managed cluster, and cannot be changed. */
function fixedRow(key: OptionKey, value: DisplayValue | null, isRunning: boolean): OptionRow {
  const inForce: EffectiveValue =
    value === null
      ? { kind: 'unknown', why: 'not-reported' }
      : isRunning
        ? { kind: 'all', value }
        : { kind: 'unknown', why: 'stopped' }
  return {
    key,
    inForce,
    isDefault: inForce.kind === 'all',
    usual: null,
    next: isRunning ? null : value,
    change: 'fixed',
  }
}

/** Returns the row for command signing. Clusters created before clients signed their commands continue without it. */
function signingRow({ clientKeyFile }: ManagedClusterState, isRunning: boolean): OptionRow {
  const row = fixedRow('signedCommands', { kind: 'switch', value: clientKeyFile !== undefined }, isRunning)
  return clientKeyFile === undefined && isRunning
    ? { ...row, isDefault: false, usual: { kind: 'switch', value: true } }
    : row
}

/** Returns all rows. If `isLive` is false the values are unknown, because past options are not recorded. */
export function optionRows(state: ManagedClusterState, isLive: boolean): readonly OptionRow[] {
  const {
    protocol,
    nodes,
    timing: { tickMs, electionTicks, heartbeatTicks },
  } = state
  const isRunning = nodes.some(({ pid }) => pid !== null)
  const electionMs = electionTicks * tickMs
  const names = supportedOptions(protocol, state.shards !== undefined)
  const rangeFrom = (fromMs: number): DisplayValue => ({ kind: 'range', fromMs, toMs: 2 * fromMs })
  const asked = ({ electionTimeoutMs = LEADER_OPTIONS.electionTimeoutMs.default }: ProtocolOptions): number =>
    electionTimeoutMs
  // The timing follows the stored option, and the distance between the hosts.
  const election = names.includes('electionTimeoutMs')
    ? configurableRow(state, 'electionTimeout', state.options.reads === 'lease' ? 'stopped' : 'rolling', (given) =>
        rangeFrom(asked(given) === asked(state.options) ? electionMs : asked(given)),
      )
    : fixedRow('electionTimeout', rangeFrom(electionMs), isRunning)
  const chosen = names
    .filter((name) => name !== 'electionTimeoutMs')
    .map((name) =>
      configurableRow(state, name, OPTIONS[name].changes, (given) =>
        toDisplayValue(name, given[name] ?? optionOf(protocol, name).default),
      ),
    )
  const bytes = fixedRow('snapshotAfterBytes', { kind: 'bytes', value: SNAPSHOT_AFTER_BYTES }, isRunning)
  const fixed = PROTOCOLS[protocol].toleratesByzantine
    ? [
        signingRow(state, isRunning),
        fixedRow('checkpointInterval', null, isRunning),
        fixedRow('timeoutUnit', { kind: 'milliseconds', value: electionMs }, isRunning),
      ]
    : [
        bytes,
        configurableRow(
          state,
          'trailingEntries',
          'fixed',
          ({ snapshotAfterEntries = LEADER_OPTIONS.snapshotAfterEntries.default }) => ({
            kind: 'entries',
            value: entriesRetained(snapshotAfterEntries),
          }),
        ),
        election,
      ]
  const all = PROTOCOLS[protocol].leaderless
    ? [...chosen, bytes]
    : [...chosen, ...fixed, fixedRow('heartbeat', { kind: 'milliseconds', value: heartbeatTicks * tickMs }, isRunning)]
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

/** Returns the members that run with older values than the stored ones. */
export function outdatedMembers({ protocol, nodes, options }: ManagedClusterState): readonly string[] {
  return nodes.flatMap(({ nodeId, runsWith }) =>
    runsWith === null || optionChanges(protocol, runsWith, options).length === 0 ? [] : [nodeId],
  )
}
