/** A catalogue key with its parameters, which may be nested phrases. Describes an event or a fault. */
import { PROTOCOLS } from '#managed/core/protocols'
import type { FaultEvent, SimulationPlan, TraceEvent } from '#managed/sim'

export interface Phrase {
  readonly key: string
  readonly parameters: Readonly<Record<string, string | number | Phrase>>
}
type Translate = (key: string, parameters: Readonly<Record<string, string | number>>) => string

export function translatePhrase({ key, parameters }: Phrase, t: Translate): string {
  return t(
    key,
    Object.fromEntries(
      Object.entries(parameters).map(([name, value]) => [
        name,
        typeof value === 'object' ? translatePhrase(value, t) : value,
      ]),
    ),
  )
}

const placeholderPhrase = (which: string): Phrase => ({ key: `simulator.whoever.${which}`, parameters: {} })
/** Returns a member's name, or the phrase for the role that selects the member. */
const nodeOrRole = (node: string): string | Phrase =>
  node === 'leader' || node === 'follower' ? placeholderPhrase(node) : node
const percent = (share: number): number => Math.round(share * 1000) / 10

/** Describes a planned fault, including its trigger if it has one. */
export function plannedPhrase(fault: FaultEvent): Phrase {
  const phrase = faultPhrase(fault)
  return fault.when === undefined
    ? phrase
    : {
        key: 'simulator.waiting-for',
        parameters: { fault: phrase, moment: { key: `simulator.moments.${fault.when}`, parameters: {} } },
      }
}

export function faultPhrase(fault: FaultEvent): Phrase {
  const key =
    fault.kind === 'partition'
      ? `partition-${fault.shape}`
      : fault.kind === 'transfer-leadership' && fault.to === null
        ? 'transfer-leadership-any'
        : fault.kind
  return { key: `simulator.faults.${key}`, parameters: parametersOf(fault) }
}

function parametersOf(fault: FaultEvent): Phrase['parameters'] {
  switch (fault.kind) {
    case 'crash':
    case 'pause':
    case 'torn-write':
    case 'bit-rot':
    case 'misdirected-write':
    case 'misdirected-read':
    case 'fsync-error':
    case 'disk-full':
    case 'lying-disk':
    case 'disk-loss':
    case 'memory-flip':
    case 'disk-stall':
      return { node: nodeOrRole(fault.node) }
    case 'slow-disk':
      return { node: nodeOrRole(fault.node), ms: fault.byMs }
    case 'lossy-link':
      return { node: nodeOrRole(fault.node), percent: percent(fault.share) }
    case 'power-loss':
      return {}
    case 'partition':
      return partitionParameters(fault)
    case 'loss':
    case 'duplication':
    case 'reordering':
      return { percent: percent(fault.share) }
    case 'clog':
      return { from: nodeOrRole(fault.from), to: nodeOrRole(fault.to) }
    case 'late':
      return {
        messages: fault.messages?.join(', ') ?? placeholderPhrase('kind'),
        from: fault.from ?? placeholderPhrase('member'),
        to: fault.to ?? placeholderPhrase('member'),
        ms: fault.byMs,
      }
    case 'delay':
      return { factor: Math.round(fault.factor * 10) / 10 }
    case 'drop':
      return { from: fault.from, to: fault.to, nth: fault.nth }
    case 'clock-jump':
      return { node: nodeOrRole(fault.node), seconds: Math.round(fault.byMs / 100) / 10 }
    case 'clock-drift':
      return { node: nodeOrRole(fault.node), rate: Math.round(fault.rate * 100) / 100 }
    case 'transfer-leadership':
      return fault.to === null ? {} : { node: nodeOrRole(fault.to) }
    case 'change-members':
      return {
        changes: fault.changes
          .map((change) => (change.kind === 'remove' ? `−${change.id}` : `+${change.id} (${change.member})`))
          .join(', '),
      }
  }
}

function partitionParameters(fault: Extract<FaultEvent, { kind: 'partition' }>): Phrase['parameters'] {
  switch (fault.shape) {
    case 'groups':
      return { groups: fault.groups.map((group) => group.join(' ')).join(' | ') }
    case 'one-way':
      return {
        from: fault.from.length === 1 ? nodeOrRole(fault.from[0] ?? '') : fault.from.join(', '),
        to: fault.to.join(', '),
      }
    case 'ring':
      return {}
    case 'bridge':
      return { node: nodeOrRole(fault.bridge) }
    case 'isolate':
      return { node: nodeOrRole(fault.node) }
  }
}

/** Catalogue keys of the simulator's crash reasons. A reason reported by a node itself is shown verbatim. */
const CRASH_REASON_KEYS: Readonly<Record<string, string>> = {
  'it is killed': 'killed',
  'it is killed in the middle of a write': 'torn',
  'the power fails': 'power',
  'its machine is restarted': 'restarted',
  'it stays down': 'down',
  'its storage has failed': 'storage',
}
const crashReason = (reason: string): string | Phrase =>
  CRASH_REASON_KEYS[reason] === undefined
    ? reason
    : { key: `simulator.ends.${CRASH_REASON_KEYS[reason]}`, parameters: {} }

/** Describes an event for the event list. */
export function eventPhrase(event: TraceEvent, protocol: SimulationPlan['protocol']): Phrase {
  const epoch = (text: string): Phrase => ({ key: `simulator.epochs.${protocol}`, parameters: { epoch: text } })
  const phrase = (parameters: Phrase['parameters'], key: string = event.kind): Phrase => ({
    key: `simulator.events.${key}`,
    parameters,
  })
  switch (event.kind) {
    case 'sent':
    case 'delivered':
    case 'dropped':
      return phrase({ from: event.from, to: event.to, message: event.message })
    case 'role':
      return phrase({
        node: event.node,
        role: { key: `simulator.roles.${PROTOCOLS[protocol].roles[event.role] ?? event.role}`, parameters: {} },
        epoch: epoch(event.epoch),
      })
    case 'term':
      return phrase({ node: event.node, epoch: epoch(event.epoch) })
    case 'leader':
      return event.leader === null
        ? phrase({ node: event.node, epoch: epoch(event.epoch) }, 'no-leader')
        : phrase(
            { node: event.node, leader: event.leader, epoch: epoch(event.epoch) },
            event.leader === event.node ? 'leads' : 'leader',
          )
    case 'members':
      return phrase(
        { node: event.node, members: event.members.join(', ') },
        event.members.length === 0 ? 'no-member' : 'members',
      )
    case 'misbehaviour':
      return phrase({ node: event.node, of: event.of, what: event.what })
    case 'crash':
      return phrase({ node: event.node, why: crashReason(event.why) })
    case 'restart':
      return phrase({ node: event.node, n: event.records })
    case 'rotten':
      return phrase({ node: event.node, why: event.why })
    case 'fault-began':
      return faultPhrase(event.what)
    case 'fault-ended':
      return phrase({ fault: faultPhrase(event.what) })
    case 'invoked':
      return phrase({ client: event.client, f: event.f, key: event.key, value: event.value ?? '' })
    case 'completed':
      return phrase(
        { client: event.client, f: event.f, key: event.key, value: event.value ?? '' },
        event.outcome === 'ok' && event.f === 'read' && event.value === null
          ? 'completed-nothing'
          : `completed-${event.outcome}`,
      )
    case 'committed':
      return phrase({ node: event.node, from: event.from, to: event.to })
    case 'applied':
      return phrase({ node: event.node, order: event.order, command: event.command })
    case 'snapshot':
      return phrase({ node: event.node, index: event.index }, `snapshot-${event.what}`)
    case 'phase':
      return phrase({ core: event.core.join(', ') }, `phase-${event.phase}`)
    case 'violated':
      return phrase({ invariant: event.violation.invariant, message: event.violation.message })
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
