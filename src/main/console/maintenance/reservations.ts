/** The reserved hosts. Their members count as lost wherever something else is about to be taken out. */
import { personOf } from '#contract/approvals'
import type { SharedList } from '#contract/ha'
import { isReserved, type MaintainedMember, type Reservation } from '#contract/maintenance'
import { nameKey, t, type Result } from '#core/base'
import { mayBeStopped, type NodeObservation } from '#core/observation'
import { sshHostOf, type Excuse, type HostStatus } from '#core/observe'
import { whyNotSpared } from '../operations/gate/spare'
import type { Participant, PlannedOperation } from '../operations/participants'
import { OperationError, type Reason } from '../operations/verb'
import type { MaintenancePorts } from './ports'

export const RESERVATIONS = 'maintenance'
export const RESERVED_CONDITION = 'reservations-honoured'
/** They stay so that whoever waits for one learns its outcome. */
const RELEASED_MAX = 20
/** These take their member out without a step that stops it. */
const TAKES_MEMBER_OUT = ['defragment', 'rebuild', 'reinitialize', 'remove', 'replace']
const EXPECTED_EFFECTS = ['absence', 'catch-up', 'reboot'] as const
const HONOURED = t`The cluster keeps its quorum without the hosts that are in maintenance`

type Ports = Pick<MaintenancePorts, 'cluster' | 'membersOf' | 'subjectOf' | 'evictedIn' | 'nowMs'> & {
  readonly ha: Pick<MaintenancePorts['ha'], 'idOf' | 'role'>
}

export class Reservations {
  readonly #list: SharedList<Reservation>
  readonly #ports: Ports

  constructor(list: SharedList<Reservation>, ports: Ports) {
    this.#list = list
    this.#ports = ports
  }

  readonly participant: Participant = {
    name: 'maintenance',
    conditions: (operation) => {
      const ids = this.#takenOutBy(operation)
      const check = (): Reason | null =>
        ids.flatMap((id) => this.whyNotSpared(operation.cluster.info.id, [id], true) ?? [])[0] ?? null
      return ids.length === 0 ? [] : [{ code: RESERVED_CONDITION, text: HONOURED, check }]
    },
    // For the plans that one call makes and applies, which have no conditions.
    steps: (operation) =>
      this.#takenOutBy(operation).map((memberId) => ({
        id: memberId,
        memberId,
        at: operation.restartedIds.includes(memberId) ? 'before-restart' : 'before',
        title: t`Check the hosts in maintenance`,
        command: '',
        timeoutMs: 30_000,
        isRequired: true,
      })),
    run: async ({ id }, context) => {
      await context.observe()
      const objection = this.whyNotSpared(context.plan.clusterId, [id], true)
      if (objection !== null) throw new OperationError(objection)
    },
  }

  /** Newest first. */
  all(): Reservation[] {
    return this.#list.get().toSorted((one, other) => other.startedAtMs - one.startedAtMs)
  }

  open(): Reservation[] {
    return this.#list.get().filter(isReserved)
  }

  put(entry: Reservation): Result<null> {
    const others = this.all().filter(({ id }) => id !== entry.id)
    const released = others.filter((each) => !isReserved(each)).slice(0, RELEASED_MAX)
    return this.#list.set([entry, ...others.filter(isReserved), ...released])
  }

  /** Returns the members that still exist, with this server's ids. */
  membersOf({ members }: Pick<Reservation, 'members'>): MaintainedMember[] {
    const { cluster, ha, membersOf } = this.#ports
    return members.flatMap((member) => {
      const clusterId = cluster(member.clusterId)?.id ?? ha.idOf(member.clusterName) ?? ''
      const known = membersOf(clusterId)
      const found =
        known.find(({ id }) => id === member.id) ??
        known.find(({ endpoint }) => endpoint !== '' && endpoint === member.endpoint)
      // A cluster that has not responded yet has no members.
      if (found === undefined) return clusterId !== '' && known.length === 0 ? { ...member, clusterId } : []
      return { ...member, clusterId, id: found.id }
    })
  }

  /** The reserved host of each such member. */
  in(clusterId: string): Map<string, string> {
    return new Map(
      this.open().flatMap((each) =>
        this.membersOf(each).flatMap((member) => (member.clusterId === clusterId ? [[member.id, each.host]] : [])),
      ),
    )
  }

  annotate(observation: NodeObservation): NodeObservation {
    for (const entry of this.open()) {
      const { host, operator, startedAtMs: sinceMs, untilMs, silenceIds } = entry
      const member = this.membersOf(entry).find(
        ({ clusterId, id }) => clusterId === observation.clusterId && id === observation.nodeId,
      )
      if (member === undefined) continue
      // An absence that outlasts the term is no new failure: `maintenance-overdue` warns of it.
      const mayBeAbsent = silenceIds.length > 0 && member.wasRunning && (member.backAtMs ?? 0) < untilMs
      const isPlanned = mayBeAbsent && mayBeStopped(observation)
      if (mayBeAbsent && !isPlanned) this.#noteRunning(entry, member)
      return {
        ...observation,
        reservedHost: host,
        ...(isPlanned && { plannedStop: { by: personOf(operator), sinceMs, untilMs, maintenanceOf: host } }),
      }
    }
    return observation
  }

  /** The silences of a maintenance cover only what its excuses cover. */
  expectedIn(clusterId: string): { readonly excuses: Excuse[]; readonly silenceIds: string[] } {
    const open = this.open()
    const excuses = open.flatMap((entry) => {
      const memberIds = this.membersOf(entry).flatMap((member) => (member.clusterId === clusterId ? member.id : []))
      return EXPECTED_EFFECTS.map((effect) => ({ effect, memberIds, untilMs: entry.untilMs }))
    })
    return { excuses, silenceIds: open.flatMap(({ silenceIds }) => silenceIds) }
  }

  /** The alert of a reboot would outlast the silences of its maintenance. */
  withoutPlannedReboot(status: HostStatus): HostStatus {
    const atMs = this.#ports.nowMs() - (status.rebootedAgoMs ?? NaN)
    const covers = ({ host, startedAtMs, untilMs }: Reservation): boolean =>
      startedAtMs <= atMs && atMs <= untilMs && nameKey(host) === nameKey(sshHostOf(status.name))
    return this.#list.get().some(covers) ? { ...status, rebootedAgoMs: null } : status
  }

  /** The members that may stop at any moment, each with its reserved host, if it has one. */
  out(clusterId: string): Map<string, string | null> {
    const evicted = this.#ports.evictedIn(clusterId).map((id) => [id, null] as const)
    return new Map<string, string | null>([...evicted, ...this.in(clusterId)])
  }

  whyNotSpared(clusterId: string, own: readonly string[], handsOver: boolean): Reason | null {
    return whyNotSpared(this.#ports.subjectOf(clusterId), own, this.out(clusterId), handsOver)
  }

  #noteRunning(entry: Reservation, { clusterName, name }: MaintainedMember): void {
    const backAtMs = this.#ports.nowMs(entry.untilMs)
    // Only the active server changes a reservation.
    if (backAtMs < entry.untilMs || this.#ports.ha.role() === 'standby') return
    const members = entry.members.map((each) =>
      each.clusterName === clusterName && each.name === name ? { ...each, backAtMs } : each,
    )
    this.put({ ...entry, members })
  }

  #takenOutBy({ cluster, verb, input, restartedIds }: PlannedOperation): string[] {
    const reserved = this.in(cluster.info.id)
    // These restore service, and a switchover stops a member only within its write pause.
    if (reserved.size === 0 || ['failover', 'bootstrap', 'recover', 'switchover'].includes(verb)) return []
    const named = input.member === undefined ? cluster.moment.expected.map(({ id }) => id) : [input.member]
    const ids = new Set([...restartedIds, ...(TAKES_MEMBER_OUT.includes(verb) ? named : [])])
    return [...ids].filter((id) => !reserved.has(id))
  }
}
