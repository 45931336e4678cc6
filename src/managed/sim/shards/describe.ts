/**
 * English descriptions of the plans and faults of sharded clusters.
 *
 * A fault hits its target (`whom`) at a time, or `after` a named step of a slot move, commit or saga.
 */
import { CONFIGURATION_GROUP } from '../../core/shards'
import { describeFault } from '../nemesis'
import type { ShardFault, ShardPlan, TableChangeRequest, Timed, FaultTarget } from './plan'

export const describeGroup = (group: number): string =>
  group === CONFIGURATION_GROUP ? 'the configuration group' : `group ${group}`
export const lineAt = (atMs: number, text: string): string => `${(atMs / 1000).toFixed(3).padStart(9)} s  ${text}`

function describeTarget(target: FaultTarget): string {
  if (typeof target === 'string') return target
  const group = typeof target.group === 'number' ? describeGroup(target.group) : `the ${target.group} group`
  return `${{ leader: 'the leader', follower: 'a follower', majority: 'a majority', all: 'all members' }[target.who]} of ${group}`
}

const NODE_FAULT_TEXTS = {
  crash: 'kill -9 of',
  'power-loss': 'Power loss of',
  pause: 'A pause of',
  cut: 'The network cuts off',
  'disk-stall': 'A stalled disk at',
  'disk-low': 'A disk that is nearly full at',
  'disk-lies': 'A disk that lies about flushes at',
} as const

/** `affected` are the nodes that the fault actually hit. */
export function describeShardFault(fault: ShardFault, affected?: readonly string[]): string {
  const named = (target: FaultTarget): string =>
    affected === undefined || typeof target === 'string'
      ? describeTarget(target)
      : `${affected.join(', ')} (${describeTarget(target)})`
  switch (fault.kind) {
    case 'blackout':
      return 'All nodes lose power'
    case 'client-crash':
      return 'All clients die'
    case 'late-requests':
      return `${fault.share * 100} % of all requests are up to ${fault.lateMs} ms late`
    case 'late-answers':
      return `${fault.share * 100} % of all answers to clients are up to ${fault.lateMs} ms late`
    case 'late-copies':
      return `${fault.share * 100} % of all log entries are proposed again, up to ${fault.lateMs} ms later`
    case 'clock-jump':
      return `The clock of ${named(fault.whom)} jumps ahead by ${fault.byMs} ms`
    case 'clock-drift':
      return `The clock of ${named(fault.whom)} runs at ${fault.rate} of its speed`
    default:
      return 'whom' in fault ? `${NODE_FAULT_TEXTS[fault.kind]} ${named(fault.whom)}` : describeFault(fault).en
  }
}

const describeChange = (change: TableChangeRequest): string =>
  `An operator asks for ${change.kind}${'without' in change && change.without?.length ? ` without ${change.without.join(', ')}` : ''}`

/** Returns what the plan is made of, and its schedule. */
export function describeShardPlan({
  seed,
  profile,
  nodes,
  groups,
  commit,
  synchrony,
  network,
  workload,
  changes,
  faults,
}: ShardPlan): readonly string[] {
  const schedule: readonly (readonly [Timed, string])[] = [
    ...changes.map((change) => [change, describeChange(change)] as const),
    ...faults.map(
      (fault) =>
        [
          fault,
          `${describeShardFault(fault)}${'untilMs' in fault ? `, for ${fault.untilMs - fault.atMs} ms` : ''}`,
        ] as const,
    ),
  ]
  return [
    `seed ${seed}   aims at: ${profile}   ${nodes} nodes, ${groups} groups, ${commit} commit`,
    `network     ${network.delay.shape} delay, mean ${network.delay.meanMs} ms, ${synchrony.kind}; loss ${network.lossShare * 100} %, duplication ${network.duplicationShare * 100} %`,
    `workload    ${workload.clients} clients; ${Object.entries(workload.mix)
      .filter(([, weight]) => weight > 0)
      .map(([kind, weight]) => `${kind} ${weight}`)
      .join(', ')}`,
    ...[...schedule]
      .sort(([one], [other]) => one.atMs - other.atMs)
      .map(([{ atMs, after }, text]) => lineAt(atMs, after ? `${text}, at the step ${after.step}` : text)),
  ]
}
