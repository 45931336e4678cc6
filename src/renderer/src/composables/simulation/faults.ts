/** Faults that the user injects into a run, and their effect on its drawing. Pure. */
import { supported } from '#managed/core/protocols'
import type { FaultEvent, NodeSummary, SimulationPlan } from '#managed/sim'
import { cutsOf } from '#managed/sim/network'

/**
 * Returns a plan that permits `fault`, its last fault. If the protocol does not support leadership transfer, the option
 * is enabled and the generated transfers, which had no effect, are removed so that the run so far stays the same.
 */
export function planAllowing(fault: FaultEvent, plan: SimulationPlan): SimulationPlan {
  if (
    fault.kind !== 'transfer-leadership' ||
    supported(plan.protocol, 'transfer-leadership').ok ||
    plan.options.leadershipTransfer === true
  )
    return plan
  const last = plan.faults.length - 1
  return {
    ...plan,
    options: { ...plan.options, leadershipTransfer: true },
    faults: plan.faults.filter(({ kind }, at) => at === last || kind !== 'transfer-leadership'),
  }
}

/** Faults that the user can inject during a run. */
export const FAULT_TOOLS = [
  'crash',
  'pause',
  'isolate',
  'one-way',
  'ring',
  'bridge',
  'loss',
  'delay',
  'clock-jump',
  'torn-write',
  'fsync-error',
  'disk-full',
  'disk-stall',
  'transfer-leadership',
  'power-loss',
] as const
export type FaultTool = (typeof FAULT_TOOLS)[number]
/** Tools that need a target member. */
export const NEEDS_NODE: ReadonlySet<FaultTool> = new Set([
  'crash',
  'pause',
  'isolate',
  'one-way',
  'bridge',
  'clock-jump',
  'torn-write',
  'fsync-error',
  'disk-full',
  'disk-stall',
  'transfer-leadership',
])

const LOSS_SHARE = 0.3
const DELAY_FACTOR = 5

export function faultOf(
  tool: FaultTool,
  node: string,
  others: readonly string[],
  atMs: number,
  durationMs: number,
): FaultEvent {
  const span = { atMs, untilMs: atMs + durationMs }
  switch (tool) {
    case 'crash':
      return { ...span, kind: 'crash', node }
    case 'pause':
      return { ...span, kind: 'pause', node }
    case 'power-loss':
      return { ...span, kind: 'power-loss' }
    case 'isolate':
      return { ...span, kind: 'partition', shape: 'isolate', node }
    case 'one-way':
      return { ...span, kind: 'partition', shape: 'one-way', from: [node], to: others }
    case 'ring':
      return { ...span, kind: 'partition', shape: 'ring' }
    case 'bridge':
      return { ...span, kind: 'partition', shape: 'bridge', bridge: node }
    case 'loss':
      return { ...span, kind: 'loss', share: LOSS_SHARE }
    case 'delay':
      return { ...span, kind: 'delay', factor: DELAY_FACTOR, shape: 'exponential' }
    case 'clock-jump':
      return { atMs, kind: 'clock-jump', node, byMs: durationMs }
    case 'torn-write':
      return { ...span, kind: 'torn-write', node }
    case 'fsync-error':
      return { ...span, kind: 'fsync-error', node }
    case 'disk-full':
      return { ...span, kind: 'disk-full', node }
    case 'disk-stall':
      return { ...span, kind: 'disk-stall', node }
    case 'transfer-leadership':
      return { atMs, kind: 'transfer-leadership', to: node }
  }
}

/** Returns a partition between the groups on either side of a line drawn through the topology. */
export const partitionFault = (
  groups: readonly (readonly string[])[],
  atMs: number,
  durationMs: number,
): FaultEvent => ({ atMs, untilMs: atMs + durationMs, kind: 'partition', shape: 'groups', groups })

/** Returns the links that are cut now, as `from>to`. `ids` lists all members, including spare ones. */
export function cutLinks(faults: readonly FaultEvent[], ids: readonly string[]): ReadonlySet<string> {
  return new Set(
    faults.flatMap((fault) =>
      fault.kind === 'partition' ? cutsOf(fault, ids).map(([from, to]) => `${from}>${to}`) : [],
    ),
  )
}

/** Returns the process state of each member, for the drawing. */
export function processesOf(nodes: readonly NodeSummary[]): ReadonlyMap<string, 'running' | 'paused' | 'killed'> {
  return new Map(nodes.map((node) => [node.id, node.isPaused ? 'paused' : node.isUp ? 'running' : 'killed']))
}
