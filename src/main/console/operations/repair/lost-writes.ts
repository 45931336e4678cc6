/** After a failover, counts the former primary's lost writes once its host answers, and lists them. It only reads. */
import type { Incident } from '#contract/incidents'
import {
  isListable,
  LISTED_WRITES_MAX,
  type FoundWrites,
  type LostCommits,
  type WritesOnHost,
} from '#contract/lost-writes'
import type { Run } from '#contract/plans'
import { errorText, fail, mapText, ok, redactMessage, t, type Result } from '#core/base'
import { sleep } from '../../platform/time/wait'
import type { OperableCluster, OperationsPorts } from '../ports'
import { observationOf } from '../restart/readiness'
import { AttemptTimeout, Session } from '../session'
import { readableSnapshotOf, withDeployments } from '../snapshot'
import { OperationError, type Context } from '../verb'
import type { Rejoin } from './hook'
import { repairOf } from './request'

const POLL_MS = 1_000
const READ_TIMEOUT_MS = 60_000
/** Most polls to skip after a count, and after failures. Any change of the member's state ends the wait. */
const REST = { running: 60, refused: 60, silent: 5 }
/** Tries once its incident is over. */
const LAST_TRIES = 3
/** Further tries for files that could not be counted, as on a host that is still starting. */
const UNCOUNTED_TRIES = 4

interface Subject {
  readonly clusterId: string
  readonly memberId: string
  readonly incidentId: string
  isOver: boolean
  forkedAt: string | undefined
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
    const { id: incidentId, clusterId, sinceMs, lostWrites = [] } = incident
    const isOver = (incident.untilMs ?? incident.recoveredAtMs) !== undefined
    for (const { formerPrimaryId: memberId, onHost, fork } of lostWrites) {
      if (memberId === null) continue
      const known = this.#subjects.get(`${clusterId} ${memberId}`)
      const latest = { isOver, forkedAt: fork?.position }
      if (known?.incidentId === incidentId) Object.assign(known, latest)
      else if (sinceMs >= (known?.sinceMs ?? 0)) {
        const subject = { clusterId, memberId, incidentId, sinceMs, ...latest }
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
      // The count takes a temporary container, which mere watching does not permit.
      const { mode, services } = this.#ports.settings(clusterId)
      if (mode === 'read-only' && services[memberId]?.daemon !== undefined) continue
      const own = observationOf(cluster.view().moment, memberId)
      const state = JSON.stringify([own?.reachability, own?.groups[0]?.role, own?.groups[0]?.leaderId])
      if (state === seen && !subject.isOver && rest-- > 0) continue
      try {
        // An engine erases them soon after it has started, which its state need not show.
        ;[seen, tries] = [state, state === seen ? tries + 1 : 0]
        const writes = await readFormerPrimary(this.#ports, cluster, { memberId, signal }, (...about) =>
          cluster.repairHook?.findLostWrites?.(...about, subject.forkedAt),
        )
        if (signal.aborted) return
        if (writes !== null) this.#note(subject, writes)
        if (writes !== null && (subject.isOver || writes.state === 'saved')) return
        if (writes === null) tries = 0
        const mayChange = own?.reachability === 'ok' || (writes?.count === null && tries < UNCOUNTED_TRIES)
        rest = writes === null ? 0 : mayChange ? Math.min(2 ** tries, REST.running) : Infinity
      } catch (error) {
        rest = Math.min(2 ** tries, error instanceof OperationError ? REST.refused : REST.silent)
      }
    }
  }
}

/** Null without host access or a leader. `mayLead`: without another leader, the member stands in for one. */
async function readFormerPrimary<Value>(
  ports: OperationsPorts,
  cluster: OperableCluster,
  { memberId, signal, mayLead = false }: { memberId: string; signal: AbortSignal; mayLead?: boolean },
  read: (context: Context<unknown>, repair: Rejoin) => Promise<Value> | undefined,
): Promise<Value | null> {
  const snapshot = await withDeployments(readableSnapshotOf(cluster, ports), cluster, ports)
  if ('code' in snapshot) throw new OperationError(snapshot)
  const repair = repairOf(snapshot, { member: memberId, waive: [] })
  if ('code' in repair || (repair.leader === null && !mayLead)) return null
  const leader = repair.leader ?? repair.member
  const session = new Session(cluster, snapshot, await ports.logins(cluster.info.id), ports.shell)
  const abort = (): void => session.abort()
  signal.addEventListener('abort', abort)
  try {
    return await session.attempt((context) => read(context, { ...repair, leader }) ?? null, READ_TIMEOUT_MS)
  } finally {
    signal.removeEventListener('abort', abort)
    session.close()
  }
}

/** Of the incident's last failover whose lost transactions can still be read. `member` names a former primary. */
export async function listLostCommits(
  ports: OperationsPorts,
  incident: Incident,
  member: string | undefined,
  signal: AbortSignal,
): Promise<Result<LostCommits, 'unavailable'>> {
  const losses = [incident, ...(incident.dependents ?? [])].flatMap(({ clusterId, lostWrites = [] }) =>
    lostWrites.map(async ({ formerPrimaryId: memberId, onHost }) => {
      const cluster = await ports.cluster(clusterId)
      if (memberId === null || !onHost || !isListable(onHost) || !cluster?.repairHook?.listLostCommits) return []
      const name = cluster.view().moment.expected.find(({ id }) => id === memberId)?.name || memberId
      return [memberId, name].includes(member ?? name) ? { cluster, memberId, name, onHost } : []
    }),
  )
  const loss = (await Promise.all(losses)).flat().at(-1)
  if (loss === undefined)
    return fail(
      'unavailable',
      t`This incident has no lost commits that can be listed.`,
      t`If the engine logs transactions, Quorate reads them on the former primary’s host, from its files or a saved copy.`,
    )
  const { cluster, memberId, name, onHost } = loss
  const { host, count, state } = onHost
  const unread = t`The lost commits could not be read on ${host}.`
  try {
    const commits = await readFormerPrimary(
      ports,
      cluster,
      { memberId, signal, mayLead: state === 'saved' },
      (...about) => cluster.repairHook?.listLostCommits?.(...about, onHost),
    )
    if (commits === null)
      return fail(
        'unavailable',
        unread,
        t`To list lost commits, Quorate needs access to the host, and a primary to compare with.`,
      )
    if (commits.length === 0)
      return fail('unavailable', unread, t`The member’s files no longer contain the lost commits.`)
    return ok({ commits, total: Math.max(count ?? 0, commits.length), member: name, host })
  } catch (error) {
    const reason = error instanceof AttemptTimeout ? t`${host} did not respond in time.` : errorText(error)
    return fail(
      'unavailable',
      unread,
      mapText(reason, (each) => redactMessage(each)),
    )
  }
}
