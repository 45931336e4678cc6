/** After a failover, counts the former primary's lost writes as soon as its host answers. It only reads. */
import type { Incident } from '#contract/incidents'
import { LISTED_WRITES_MAX, type FoundWrites, type WritesOnHost } from '#contract/lost-writes'
import type { Run } from '#contract/plans'
import { sleep } from '../../platform/time/wait'
import type { OperableCluster, OperationsPorts } from '../ports'
import { observationOf } from '../restart/readiness'
import { Session } from '../session'
import { snapshotOf } from '../snapshot'
import { OperationError } from '../verb'
import { repairOf } from './request'

const POLL_MS = 1_000
const COUNT_TIMEOUT_MS = 60_000
/** Most polls to skip after a count, and after failures. Any change of the member's state ends the wait. */
const REST = { running: 60, refused: 60, silent: 5 }
/** Tries once its incident is over. */
const LAST_TRIES = 3

interface Subject {
  readonly clusterId: string
  readonly memberId: string
  readonly incidentId: string
  isOver: boolean
}

export class LostWritesCounter {
  readonly #ports: OperationsPorts
  readonly #record: (incidentId: string, memberId: string, writes: WritesOnHost) => void
  /** The latest failover away from each member. */
  readonly #subjects = new Map<string, Subject & { readonly sinceMs: number }>()
  readonly #closed = new AbortController()

  constructor(ports: OperationsPorts, record: (incidentId: string, memberId: string, writes: WritesOnHost) => void) {
    this.#ports = ports
    this.#record = record
  }

  onIncident(incident: Incident): void {
    const [{ sinceMs }, isOver] = [incident, incident.untilMs !== null]
    for (const { clusterId, incidentId, lostWrites = [] } of [
      { ...incident, incidentId: incident.id },
      ...(incident.dependents ?? []),
    ])
      for (const { formerPrimaryId: memberId, onHost } of lostWrites) {
        if (memberId === null || incidentId === undefined) continue
        const known = this.#subjects.get(`${clusterId} ${memberId}`)
        if (known?.incidentId === incidentId) known.isOver = isOver
        else if (sinceMs >= (known?.sinceMs ?? 0)) {
          const subject = { clusterId, memberId, incidentId, isOver, sinceMs }
          this.#subjects.set(`${clusterId} ${memberId}`, subject)
          if (onHost?.state !== 'saved')
            this.#watch(subject).catch((error: unknown) =>
              this.#ports.log.warn(`Lost writes were not counted: ${String(error)}`),
            )
        }
      }
  }

  onRun({ plan: { clusterId, input }, savedWrites, startedAtMs }: Run): void {
    const subject = this.#subjects.get(`${clusterId} ${input.member}`)
    if (subject && savedWrites && startedAtMs >= subject.sinceMs) this.#note(subject, savedWrites)
  }

  close(): void {
    this.#closed.abort()
  }

  #note({ clusterId, memberId, incidentId }: Subject, writes: FoundWrites): void {
    const host = this.#ports.settings(clusterId).services[memberId]?.host ?? ''
    this.#record(incidentId, memberId, { ...writes, host, listed: writes.listed?.slice(0, LISTED_WRITES_MAX) ?? [] })
  }

  async #watch(subject: Subject): Promise<void> {
    const [{ clusterId, memberId }, { signal }] = [subject, this.#closed]
    let [seen, rest, tries, lastTries] = ['', 0, 0, 0]
    for (
      ;
      !signal.aborted && this.#subjects.get(`${clusterId} ${memberId}`) === subject;
      await sleep(POLL_MS, signal)
    ) {
      const cluster = await this.#ports.cluster(clusterId)
      if (!cluster?.repairHook?.findLostWrites || (subject.isOver && lastTries++ >= LAST_TRIES)) return
      const own = observationOf(cluster.view().moment, memberId)
      const state = JSON.stringify([own?.reachability, own?.groups[0]?.role, own?.groups[0]?.leaderId])
      if (state === seen && !subject.isOver && rest-- > 0) continue
      try {
        // An engine erases them soon after it has started, which its state need not show.
        ;[seen, tries] = [state, state === seen ? tries + 1 : 0]
        const writes = await this.#count(cluster, memberId)
        if (signal.aborted) return
        if (writes !== null) this.#note(subject, writes)
        if (writes !== null && (subject.isOver || writes.state === 'saved')) return
        if (writes === null) tries = 0
        rest = writes === null ? 0 : own?.reachability === 'ok' ? Math.min(2 ** tries, REST.running) : Infinity
      } catch (error) {
        rest = Math.min(2 ** tries, error instanceof OperationError ? REST.refused : REST.silent)
      }
    }
  }

  /** Null without host access or a leader. */
  async #count(cluster: OperableCluster, memberId: string): Promise<FoundWrites | null> {
    const ports = this.#ports
    // Reading needs no host commands.
    const services = Object.entries(ports.settings(cluster.info.id).services).map(
      ([id, service]) =>
        [id, { stop: '', start: '', ...(service.dataDir && { pgdata: service.dataDir }), ...service }] as const,
    )
    const snapshot = { ...snapshotOf(cluster, ports), services: Object.fromEntries(services) }
    const repair = repairOf(snapshot, { member: memberId, waive: [] })
    if ('code' in repair || repair.leader === null) return null
    const { leader } = repair
    const session = new Session(cluster, snapshot, await ports.logins(cluster.info.id), ports.shell)
    const abort = (): void => session.abort()
    this.#closed.signal.addEventListener('abort', abort)
    try {
      return await session.attempt(
        (context) => cluster.repairHook?.findLostWrites?.(context, { ...repair, leader }) ?? null,
        COUNT_TIMEOUT_MS,
      )
    } finally {
      this.#closed.signal.removeEventListener('abort', abort)
      session.close()
    }
  }
}
