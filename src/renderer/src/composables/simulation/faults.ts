/** The faults that a person adds to a run, and what faults do to its drawing. Pure. */
import { supported } from '../../../../core/protocols'
import type { FaultEvent, NodeSummary, SimulationPlan } from '../../../../sim'
import { cutsOf } from '../../../../sim/network'

/**
 * The plan in which `fault`, its last one, may happen. Where the protocol does not support that leadership is handed
 * over, the plan has to allow it, and what was drawn of it did nothing: it goes, so that what was seen stays as it was.
 */
export function allowing(fault: FaultEvent, plan: SimulationPlan): SimulationPlan {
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

/** Faults that a person adds while it runs. */
export const TOOLS = [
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
export type Tool = (typeof TOOLS)[number]
/** Tools that ask which member. */
export const NEEDS_NODE: ReadonlySet<Tool> = new Set([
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
  tool: Tool,
  node: string,
  others: readonly string[],
  atMs: number,
  lastsMs: number,
): FaultEvent {
  const span = { atMs, untilMs: atMs + lastsMs }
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
      return { atMs, kind: 'clock-jump', node, byMs: lastsMs }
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

/** A line drawn through the picture: its two sides stop hearing each other. */
export const splitFault = (groups: readonly (readonly string[])[], atMs: number, lastsMs: number): FaultEvent => ({
  atMs,
  untilMs: atMs + lastsMs,
  kind: 'partition',
  shape: 'groups',
  groups,
})

/** Links over which nothing passes now, as `from>to`. `ids` are all members, those that stand by, too. */
export function cutLinks(faults: readonly FaultEvent[], ids: readonly string[]): ReadonlySet<string> {
  return new Set(
    faults.flatMap((fault) =>
      fault.kind === 'partition' ? cutsOf(fault, ids).map(([from, to]) => `${from}>${to}`) : [],
    ),
  )
}

/** Members whose process does not run, and those that stand still, for the drawing. */
export function processesOf(nodes: readonly NodeSummary[]): ReadonlyMap<string, 'running' | 'paused' | 'killed'> {
  return new Map(nodes.map((node) => [node.id, node.isPaused ? 'paused' : node.isUp ? 'running' : 'killed']))
}
