/** Words the faults and events of a simulation. */
import { t } from '#core/base'
import { PROTOCOLS } from '#managed/core/protocols'
import type { FaultEvent, SimulationPlan, TraceEvent } from '#managed/sim'
import { findLabel, labelIn, tr } from '../../ui/i18n'

const SIMULATOR_MOMENT_LABELS = {
  idle: t`once the cluster is idle`,
  election: t.context('simulator')`during the next election`,
  snapshot: t.context('simulator')`while a snapshot is taken`,
  reconfiguration: t`during a membership change`,
  'state-transfer': t`during a state transfer`,
  'in-idle': t`once the cluster is idle`,
  'in-election': t.context('simulator')`during the next election`,
  'in-snapshot': t.context('simulator')`right after a snapshot`,
  'in-reconfiguration': t`during a membership change`,
  'in-state-transfer': t`during a state transfer`,
  'write-in-flight': t.context('simulator')`while its disk is writing`,
  elected: t.context('simulator')`as soon as a leader is elected`,
  committed: t.context('simulator')`as soon as something is committed`,
}

const simulatorEpochLabels = (epoch: string) => ({
  'primary-backup': t`configuration ${epoch}`,
  chain: t`configuration ${epoch}`,
  raft: t`term ${epoch}`,
  paxos: t`ballot ${epoch}`,
  pbft: t`view ${epoch}`,
})

const SIMULATOR_ROLE_LABELS = {
  follower: t.context('simulator')`a follower`,
  'pre-candidate': t`a pre-candidate`,
  candidate: t`a candidate`,
  leader: t.context('simulator')`the leader`,
  learner: t`a learner`,
  primary: t`the primary`,
  replica: t`a replica`,
}

const completionLabels = ({ client, f, key, value }: { client: string; f: string; key: string; value: string }) => ({
  ok: t`${client} receives: ${f} ${key} ${value}`,
  fail: t`${client} is rejected: ${f} ${key}`,
  unknown: t`${client} gets no response: ${f} ${key}`,
})

const phaseLabels = (core: string) => ({
  liveness: t`A quorum is healed: ${core}`,
  quiet: t`Clients stop; all members must converge`,
  ended: t`End of the run`,
})

/** Returns a member's name, or the phrase for the role that selects the member. */
const nodeOrRole = (node: string): string =>
  node === 'leader' ? tr`the current leader` : node === 'follower' ? tr`a follower` : node
const percent = (share: number): number => Math.round(share * 1000) / 10

/** Describes a planned fault, including its trigger if it has one. */
export const plannedText = (fault: FaultEvent): string =>
  fault.when === undefined ? faultText(fault) : tr`${faultText(fault)}, ${labelIn(SIMULATOR_MOMENT_LABELS, fault.when)}`

export function faultText(fault: FaultEvent): string {
  switch (fault.kind) {
    case 'crash':
      return tr`${nodeOrRole(fault.node)} crashes`
    case 'pause':
      return tr`${nodeOrRole(fault.node)} is paused`
    case 'torn-write':
      return tr`${nodeOrRole(fault.node)} crashes during a write`
    case 'bit-rot':
      return tr`A bit flips on the disk of ${nodeOrRole(fault.node)}`
    case 'misdirected-write':
      return tr`The disk of ${nodeOrRole(fault.node)} misdirects a write`
    case 'misdirected-read':
      return tr`The disk of ${nodeOrRole(fault.node)} misdirects a read`
    case 'fsync-error':
      return tr`A flush fails on ${nodeOrRole(fault.node)}`
    case 'disk-full':
      return tr`The disk of ${nodeOrRole(fault.node)} is full`
    case 'lying-disk':
      return tr`The disk of ${nodeOrRole(fault.node)} falsely reports a flush`
    case 'disk-loss':
      return tr`${nodeOrRole(fault.node)} and its disk are permanently lost`
    case 'memory-flip':
      return tr`A bit flips in the memory of ${nodeOrRole(fault.node)}`
    case 'disk-stall':
      return tr.context('simulator')`The disk of ${nodeOrRole(fault.node)} stalls`
    case 'slow-disk':
      return tr`Each flush of ${nodeOrRole(fault.node)} takes ${fault.byMs} ms longer`
    case 'lossy-link':
      return tr`${percent(fault.share)} % of the messages from and to ${nodeOrRole(fault.node)} are lost`
    case 'power-loss':
      return tr`All members lose power`
    case 'loss':
      return tr`${percent(fault.share)} % of messages are lost`
    case 'duplication':
      return tr`${percent(fault.share)} % of messages are duplicated`
    case 'reordering':
      return tr`${percent(fault.share)} % of messages are reordered`
    case 'clog':
      return tr`Messages from ${nodeOrRole(fault.from)} to ${nodeOrRole(fault.to)} are held`
    case 'delay':
      return tr`The network is ${Math.round(fault.factor * 10) / 10} times slower`
    case 'drop':
      return tr`Message ${fault.nth} from ${fault.from} to ${fault.to} is lost`
    case 'clock-jump':
      return tr`The clock of ${nodeOrRole(fault.node)} jumps by ${Math.round(fault.byMs / 100) / 10} s`
    case 'clock-drift':
      return tr`The clock of ${nodeOrRole(fault.node)} runs at ${Math.round(fault.rate * 100) / 100} times its speed`
    case 'partition':
      return partitionText(fault)
    case 'late': {
      const [from, to] = [fault.from ?? tr`any member`, fault.to ?? tr`any member`]
      return tr`Messages from ${from} to ${to} are ${fault.byMs} ms late (${fault.messages?.join(', ') ?? tr`all kinds`})`
    }
    case 'transfer-leadership':
      return fault.to === null
        ? tr`Leadership is transferred`
        : tr`Leadership is transferred to ${nodeOrRole(fault.to)}`
    case 'change-members': {
      const changes = fault.changes.map((change) =>
        change.kind === 'remove' ? `−${change.id}` : `+${change.id} (${change.member})`,
      )
      return tr`Membership change: ${changes.join(', ')}`
    }
  }
}

function partitionText(fault: Extract<FaultEvent, { kind: 'partition' }>): string {
  switch (fault.shape) {
    case 'groups':
      return tr`Partition: ${fault.groups.map((group) => group.join(' ')).join(' | ')}`
    case 'one-way': {
      const from = fault.from.length === 1 ? nodeOrRole(fault.from[0] ?? '') : fault.from.join(', ')
      return tr`${from} cannot reach ${fault.to.join(', ')}`
    }
    case 'ring':
      return tr`Each member reaches only its neighbours`
    case 'bridge':
      return tr`Only ${nodeOrRole(fault.bridge)} reaches both halves`
    case 'isolate':
      return tr`${nodeOrRole(fault.node)} is isolated`
  }
}

/** By the simulator's own words. A reason reported by a node itself is shown verbatim. */
const CRASH_REASONS = {
  'it is killed': t`it is killed`,
  'it is killed in the middle of a write': t`it is killed during a write`,
  'the power fails': t`the power fails`,
  'its machine is restarted': t`its machine is restarted`,
  'it stays down': t`it stays down`,
  'its storage has failed': t`its storage has failed`,
}

/** Describes an event for the event list. */
export function eventText(event: TraceEvent, protocol: SimulationPlan['protocol']): string {
  const epoch = (value: string): string => findLabel(simulatorEpochLabels(value), protocol) ?? value
  switch (event.kind) {
    case 'sent':
      return tr`${event.message} from ${event.from} to ${event.to}`
    case 'delivered':
      return tr`${event.message} from ${event.from} reaches ${event.to}`
    case 'dropped':
      return tr`${event.message} from ${event.from} to ${event.to} is lost`
    case 'term':
      return tr`${event.node} enters ${epoch(event.epoch)}`
    case 'misbehaviour':
      return tr`${event.node} proves that ${event.of} violated the protocol: ${event.what}`
    case 'crash':
      return tr`${event.node} stops: ${findLabel(CRASH_REASONS, event.why) ?? event.why}`
    case 'restart':
      return tr`${event.node} restarts with ${event.records} records`
    case 'rotten':
      return tr`${event.node} fails to start: ${event.why}`
    case 'fault-ended':
      return tr`Ended: ${faultText(event.what)}`
    case 'invoked':
      return tr`${event.client} requests: ${event.f} ${event.key} ${event.value ?? ''}`
    case 'committed':
      return tr`${event.node} learns that ${event.from} to ${event.to} are committed`
    case 'applied':
      return tr`${event.node} applies ${event.command}`
    case 'violated':
      return tr`${event.violation.invariant} is violated: ${event.violation.message}`
    case 'role': {
      const role = PROTOCOLS[protocol].roles[event.role] ?? event.role
      return tr`${event.node} becomes ${findLabel(SIMULATOR_ROLE_LABELS, role) ?? role} in ${epoch(event.epoch)}`
    }
    case 'leader':
      if (event.leader === null) return tr`${event.node} knows no leader in ${epoch(event.epoch)}`
      return event.leader === event.node
        ? tr`${event.node} considers itself leader of ${epoch(event.epoch)}`
        : tr`${event.node} follows ${event.leader} in ${epoch(event.epoch)}`
    case 'members':
      return event.members.length === 0
        ? tr`${event.node} is no longer a member`
        : tr`${event.node} sees the members ${event.members.join(', ')}`
    case 'fault-began':
      return faultText(event.what)
    case 'completed': {
      const { client, f, key, value, outcome } = event
      if (outcome === 'ok' && f === 'read' && value === null) return tr`${client} receives: ${key} has no value`
      return labelIn(completionLabels({ client, f, key, value: value ?? '' }), outcome)
    }
    case 'snapshot':
      return event.what === 'taken'
        ? tr`${event.node} took a snapshot at ${event.index}`
        : tr`${event.node} installed a snapshot at ${event.index}`
    case 'phase':
      return labelIn(phaseLabels(event.core.join(', ')), event.phase)
  }
}

export type EventGroup = 'elections' | 'faults' | 'clients' | 'state'
export const EVENT_GROUPS: readonly EventGroup[] = ['elections', 'faults', 'clients', 'state']

/** Returns the filter group of an event; null for events that are always shown. */
export function groupOfEvent(event: TraceEvent): EventGroup | null {
  switch (event.kind) {
    case 'role':
    case 'term':
    case 'leader':
      return 'elections'
    case 'crash':
    case 'restart':
    case 'rotten':
    case 'fault-began':
    case 'fault-ended':
      return 'faults'
    case 'invoked':
    case 'completed':
      return 'clients'
    case 'snapshot':
    case 'members':
      return 'state'
    default:
      return null
  }
}

/** Formats virtual time as `m:ss.mmm`, or from one hour as `h:mm:ss.mmm`. */
export function formatVirtualTime(atMs: number): string {
  const whole = Math.max(0, Math.round(atMs))
  const [hours, minutes] = [Math.floor(whole / 3_600_000), Math.floor(whole / 60_000) % 60]
  const start = hours === 0 ? minutes : `${hours}:${String(minutes).padStart(2, '0')}`
  const seconds = String(Math.floor(whole / 1000) % 60).padStart(2, '0')
  return `${start}:${seconds}.${String(whole % 1000).padStart(3, '0')}`
}
