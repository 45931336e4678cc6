/** Captures evidence while an incident is open, and gives the incident its diagnosis. Nothing waits for it. */
import { hash } from 'node:crypto'
import { rootCauseOf, type Diagnosis, type Evidence } from '#contract/diagnosis'
import { accountsOf, type Incident } from '#contract/incidents'
import type { Log } from '#contract/ports'
import { localize, t } from '#core/base'
import { hasLedBetween, type LeadershipHistory } from '#core/leadership'
import type { ExpectedMember, NodeObservation } from '#core/observation'
import type { ClusterDerivation } from '#core/observe'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { withEarlier } from './backdating'
import { isHostAway, TIMING, type Capture, type Period } from './capture'
import { diagnose, type Tables } from './diagnose'
import { evidenceOf, joinedEvidence, tablesFor } from './evidence'
import {
  awaitsComparison,
  followFormation,
  loadHook,
  type FormationReaders,
  type Hook,
  type Watched,
} from './formation'
import { readMember, type OpenMember, type Readers } from './read-member'
import { Sightings } from './sightings'
import { explainsItself, isMisdirected } from './symptoms'

export { tablesFor }

export interface CausePorts extends Readers, FormationReaders {
  readonly log: Log
  /** Null unless it is attached. */
  readonly cluster: (
    clusterId: string,
  ) => {
    readonly name: string
    readonly engine: string
    readonly isCaptured: boolean
    readonly storeId: string | null
    readonly members: readonly ExpectedMember[]
  } | null
  readonly leadership: (clusterId: string) => LeadershipHistory
  readonly hostOf: (clusterId: string, nodeId: string) => string | null
  /** False while evidence has to wait for the polls. */
  readonly takeTurn?: () => boolean
  readonly load: (incidentId: string) => unknown
  readonly save: (incident: Incident, capture: Capture) => void
}

/** What a capture needs from the owner of its incident. */
export interface IncidentPorts {
  /** Returns the incident's open alerts. */
  readonly alertsOf: (incident: Incident) => readonly { readonly code: string; readonly nodeId: string | null }[]
  /** Returns the cluster's incidents that ended between `fromMs` and the start of this one. */
  readonly earlierOf: (incident: Incident, fromMs: number) => readonly Period[]
  readonly publish: (incidentId: string, diagnosis: Diagnosis) => void
}

const LIMITS = {
  membersMax: 16,
  earlierMax: 3,
  /** Incidents that are read at once. */
  roundsMax: 4,
  /** Members of one host that are read at once. Each takes two of sshd's ten sessions, and a repair needs some too. */
  lanesMax: 2,
  tickMs: 250,
  /** A round publishes what it has after this long. A slower member is added when it is read. */
  roundMs: 3_000,
  readMs: 30_000,
  /** Once the cause is known, a member that responds is read at most this often. */
  bystanderMs: 10_000,
  /** The pause between rounds is a quarter of the time since the last news, within these limits. */
  pauseMs: { min: 2_000, whileDown: 20_000, whilePresent: 60_000, max: 600_000 },
  /** The pause is at least this for each open incident, so that hundreds of them leave time for the polls. */
  pauseMsPerIncident: 400,
  /** For this long after the last news, a member that is down or a host that is away is read often. */
  vigilMs: 1_800_000,
} as const

const CAPTURE_OFF = {
  source: 'log',
  code: 'capture-off',
  ...localize({ message: t`Capture is turned off for this cluster.` }),
}
const PENDING = { source: 'host', code: 'pending', ...localize({ message: t`The host has not responded yet.` }) }

type OpenCapture = Omit<Capture, 'members'> & { readonly members: OpenMember[] }

interface Job {
  incident: Incident
  readonly owner: IncidentPorts
  capture: OpenCapture | null
  hook?: Hook | undefined
  /** Of the capture as last saved, without the times of its reads. */
  savedDigest?: string
  /** These times are monotonic. */
  newsAtMs: number
  dueAtMs: number
  isRunning: boolean
  readonly reading: Set<OpenMember>
  /** Those whose read has outlasted its round. */
  readonly overdue: Set<OpenMember>
  readonly stop: AbortController
}

const newsOf = ({ cause, nodeIds, untilMs, counts, alertIds, changedFirst }: Incident): string =>
  JSON.stringify([
    cause,
    nodeIds,
    untilMs,
    counts.member,
    counts.election,
    counts.alert,
    alertIds,
    changedFirst?.length,
  ])

/** Restarts the back-off. */
function noteNews(job: Job): void {
  job.newsAtMs = performance.now()
  job.dueAtMs = Math.min(job.dueAtMs, job.newsAtMs + LIMITS.pauseMs.min / 2)
}

const hasPresentCause = ({ diagnosis }: Incident, { nodeId }: OpenMember): boolean =>
  diagnosis?.chain.some(({ isPresent, nodeIds }) => isPresent && nodeIds.includes(nodeId)) === true

/** True if the member was last read before it had host access. */
const hasGainedHost = ({ host, unread }: OpenMember): boolean =>
  host !== null && unread.some(({ code }) => code === 'no-host')

/** Returns the earlier incidents of the job's cluster, and the earlier failures of a reopened one. */
const earlierPeriods = ({ incident, owner, capture }: Job): Period[] => [
  ...owner.earlierOf(incident, incident.sinceMs - TIMING.baselineMs),
  ...(capture?.earlier ? [{ sinceMs: incident.sinceMs, untilMs: capture.earliestMs }] : []),
]

export class Causes {
  readonly #ports: CausePorts
  readonly #sightings = new Map<string, Sightings>()
  readonly #jobs = new Map<string, Job>()
  /** By cluster: the past of an incident that is not published yet, because it waits for that of its store. */
  readonly #unclaimed = new Map<string, { readonly incidentId: string; readonly past: Capture }>()
  /** By host: its latest reads. */
  readonly #lanes = new Map<string, Promise<unknown>[]>()
  #timer: NodeJS.Timeout | undefined

  constructor(ports: CausePorts) {
    this.#ports = ports
  }

  observe(observations: readonly NodeObservation[], derivation: ClusterDerivation): void {
    const sightings = this.#sightings.get(derivation.clusterId) ?? new Sightings()
    this.#sightings.set(derivation.clusterId, sightings)
    const { changeCount } = sightings
    sightings.observe(observations, derivation)
    for (const job of sightings.changeCount > changeCount ? this.#jobs.values() : [])
      if (job.capture?.members.some(({ clusterId }) => clusterId === derivation.clusterId)) noteNews(job)
    // A host that is set up during an incident is read at once.
    const hasNewHost = ({ clusterId, nodeId, host }: OpenMember): boolean =>
      host === null && this.#ports.hostOf(clusterId, nodeId) !== null
    for (const job of observations.length > 0 ? this.#jobs.values() : [])
      if (job.incident.clusterId === derivation.clusterId && job.capture?.members.some(hasNewHost)) job.dueAtMs = 0
  }

  onIncident(card: Incident, owner: IncidentPorts): void {
    // Readings of hosts and counters are dated from when they were taken, which begins with the first symptom.
    const incident = { ...card, sinceMs: card.noticedAtMs ?? card.sinceMs }
    const { id, partOf, untilMs, cause, clusterId } = incident
    if (partOf !== undefined) return this.#end(id)
    const [job, nowMs] = [this.#jobs.get(id), performance.now()]
    const needsEvidence = !explainsItself(cause) && !isMisdirected(incident)
    const hasRecurred =
      job?.incident.untilMs !== null || incident.judgement.occurrences > job.incident.judgement.occurrences
    // After the poll that reopened it has reached `observe`.
    if (untilMs === null && incident.diagnosis && hasRecurred) queueMicrotask(() => this.#reopen(id))
    if (job !== undefined) {
      if (newsOf(job.incident) !== newsOf(incident)) noteNews(job)
      job.incident = incident
    } else if ((untilMs === null || !incident.diagnosis) && needsEvidence && this.#ports.cluster(clusterId)) {
      const idle = { capture: null, isRunning: false, reading: new Set<OpenMember>(), overdue: new Set<OpenMember>() }
      this.#jobs.set(id, { ...idle, incident, owner, newsAtMs: nowMs, dueAtMs: nowMs, stop: new AbortController() })
      this.#timer ??= setInterval(() => this.#tick(), LIMITS.tickMs).unref()
      const unclaimed = this.#unclaimed.get(clusterId)
      if (unclaimed?.incidentId === id && this.#unclaimed.delete(clusterId)) this.backdate(id, unclaimed.past)
    }
  }

  /** Moves the start of an open incident's capture to before the first poll, with the evidence from that time. */
  backdate(incidentId: string, past: Capture): void {
    const job = this.#jobs.get(incidentId)
    if (job === undefined) return void this.#unclaimed.set(past.clusterId, { incidentId, past })
    const known = this.#update(job)
    for (const member of known.members) {
      const earlier = past.members.find((each) => isSame(each, member))
      if (earlier !== undefined) Object.assign(member, withEarlier(member, earlier))
    }
    const codes = [...new Set([...known.codes, ...past.codes])]
    job.capture = { ...known, sinceMs: past.sinceMs, earliestMs: past.earliestMs, codes, isBackdated: true }
    noteNews(job)
    tablesFor(past)
      .then((tables) => this.#publish(job, tables))
      .catch((error: unknown) => this.#fail(job, error))
  }

  async evidenceOf(incident: Incident): Promise<Evidence> {
    const all = accountsOf(incident).flatMap(({ id, diagnosis }) => {
      const capture = this.#jobs.get(id)?.capture ?? this.#load(id)
      return capture && diagnosis ? evidenceOf(capture, diagnosis) : []
    })
    return joinedEvidence(await Promise.all(all))
  }

  forget(clusterId: string): void {
    this.#sightings.delete(clusterId)
    this.#unclaimed.delete(clusterId)
    for (const [id, { incident }] of this.#jobs) if (incident.clusterId === clusterId) this.#end(id)
  }

  close(): void {
    for (const id of this.#jobs.keys()) this.#end(id)
  }

  #load(incidentId: string): OpenCapture | null {
    return (this.#ports.load(incidentId) ?? null) as OpenCapture | null
  }

  /** A member that fails again after it recovered may do so for another reason, so the diagnosis restarts. */
  #reopen(incidentId: string): void {
    const job = this.#jobs.get(incidentId)
    if (!job?.incident.diagnosis) return
    const { diagnosis, nodeIds } = job.incident
    try {
      const known = job.capture ?? this.#load(incidentId)
      const [relapse] = (known?.members ?? []).flatMap(({ clusterId, nodeId, downtime }) => {
        const now = this.#sightings.get(clusterId)?.members.get(nodeId)?.downtime
        return nodeIds.includes(nodeId) && downtime && now && (now.upAtMs ?? 0) > downtime.untilMs
          ? { sinceMs: now.downAtMs, earliestMs: downtime.untilMs }
          : []
      })
      if (!known || !relapse) return
      const earlier = [...(known.earlier ?? []), ...diagnosis.chain.filter(({ isCause }) => isCause)]
        .slice(-LIMITS.earlierMax)
        .map(({ isPresent: _outdated, ...link }) => ({ ...link, isCause: false }))
      const blank = { isOnsetUnseen: false, codes: [], lostStores: [], members: [], formation: undefined }
      job.capture = { ...known, ...relapse, ...blank, earlier }
      for (const member of this.#update(job).members)
        member.lines = known.members.find((each) => isSame(each, member))?.lines ?? []
      job.owner.publish(incidentId, { ...diagnosis, chain: earlier })
    } catch (error) {
      this.#fail(job, error)
    }
  }

  #end(incidentId: string): void {
    this.#jobs.get(incidentId)?.stop.abort()
    this.#jobs.delete(incidentId)
    if (this.#jobs.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  #tick(): void {
    const idle = [...this.#jobs.values()].filter(({ isRunning }) => !isRunning)
    const due = idle
      .filter(({ dueAtMs }) => dueAtMs <= performance.now())
      .sort((one, other) => one.dueAtMs - other.dueAtMs)
    if (due.length === 0 || this.#ports.takeTurn?.() === false) return
    for (const job of due.slice(0, LIMITS.roundsMax - (this.#jobs.size - idle.length))) {
      Object.assign(job, { isRunning: true, dueAtMs: Infinity })
      this.#round(job).catch((error: unknown) => this.#fail(job, error))
    }
  }

  #fail({ incident: { id } }: Job, error: unknown): void {
    this.#ports.log.error(`Capturing ${id} failed: ${String(error)}`)
    this.#end(id)
  }

  #publish(job: Job, tables: Tables): void {
    if (job.stop.signal.aborted) return
    const capture = this.#update(job)
    // A host that hangs takes half a minute to time out.
    const members = capture.members.map((each) =>
      hasGainedHost(each) || (each.host !== null && job.overdue.has(each) && isBlank(each))
        ? { ...each, unread: [...each.unread.filter(({ code }) => code !== 'no-host'), PENDING] }
        : each,
    )
    // A cause is not unknown before anything has been read.
    if (members.every((each) => isBlank(each) && !each.sessions) && job.reading.size > 0) return
    const digest = hash(
      'sha1',
      JSON.stringify(capture, (key, value: unknown) => (key === 'readAtMs' ? null : value)),
    )
    if (digest !== job.savedDigest) this.#ports.save(job.incident, capture)
    job.savedDigest = digest
    const [isOpen, watched] = [job.incident.untilMs === null, this.#watchedOf(job)]
    const isComparing = isOpen && watched !== undefined && awaitsComparison(capture, watched)
    const { id, changedFirst: changes = [] } = job.incident
    job.owner.publish(id, diagnose({ ...capture, members, isComparing, changes }, tables, isOpen))
  }

  async #round(job: Job): Promise<void> {
    const { id, untilMs } = job.incident
    const before = this.#update(job)
    const tables = await tablesFor(before)
    job.hook ??= await loadHook(this.#ports.cluster(before.clusterId)?.engine ?? '')
    // The failed members go first, since they mostly settle the cause.
    const failed = before.members.filter(({ downtime }) => downtime !== null)
    const others = before.members.filter((member) => !failed.includes(member))
    for (const members of [failed, others]) {
      const reads = members
        .filter((member) => this.#isDue(member, job))
        .map((member) => this.#read(member, job, tables))
      if (reads.length === 0) continue
      const isLate = (await withTimeoutOr(Promise.all(reads), LIMITS.roundMs, null)) === null
      for (const member of job.reading) job.overdue.add(member)
      for (const read of isLate ? reads : [])
        read.then(() => this.#publish(job, tables)).catch((error: unknown) => this.#fail(job, error))
      this.#publish(job, tables)
      if (job.stop.signal.aborted) return
    }
    if (untilMs === null || before.formation) await this.#compare(job, tables)
    const capture = this.#update(job)
    const quietMs = performance.now() - job.newsAtMs
    const isAway =
      quietMs < LIMITS.vigilMs && capture.members.some((member) => isHostAway(member) || job.reading.has(member))
    if (untilMs !== null && job.incident.untilMs !== null && !isAway) return this.#end(id)
    const isPresent = capture.members.some((member) => hasPresentCause(job.incident, member))
    const isDown =
      quietMs < LIMITS.vigilMs && (isPresent || capture.members.some(({ downtime }) => downtime?.isOver === false))
    const { min, whileDown, whilePresent, max } = LIMITS.pauseMs
    const wantedMs = Math.min(Math.max(min, quietMs / 4), isAway || isDown ? whileDown : isPresent ? whilePresent : max)
    const pauseMs = Math.max(wantedMs, this.#jobs.size * LIMITS.pauseMsPerIncident)
    Object.assign(job, { isRunning: false, dueAtMs: Math.min(job.dueAtMs, performance.now() + pauseMs) })
  }

  #watchedOf({ incident: { clusterId }, hook }: Job): (Watched & Hook) | undefined {
    const [cluster, sightings] = [this.#ports.cluster(clusterId), this.#sightings.get(clusterId)?.members]
    return hook && sightings && cluster?.isCaptured ? { ...hook, expected: cluster.members, sightings } : undefined
  }

  /** Asks why members have not joined, once their processes have been looked for. */
  async #compare(job: Job, tables: Tables): Promise<void> {
    const watched = this.#watchedOf(job)
    if (watched === undefined) return
    const formation = await followFormation(this.#update(job), {
      ...watched,
      readers: this.#ports,
      signal: AbortSignal.any([job.stop.signal, AbortSignal.timeout(LIMITS.readMs)]),
      inLane: ({ host }, read) => (host === null ? read() : this.#inLane(host, read)),
    })
    if (formation === undefined) return
    job.capture = { ...this.#update(job), formation }
    this.#publish(job, tables)
  }

  #isDue(member: OpenMember, { incident, reading }: Job): boolean {
    const { untilMs, diagnosis } = incident
    if (reading.has(member)) return false
    if (member.readAtMs === null || isHostAway(member) || hasGainedHost(member)) return true
    if (untilMs !== null) return member.readAtMs <= untilMs
    const isBystander =
      member.downtime === null && rootCauseOf(diagnosis) !== undefined && !hasPresentCause(incident, member)
    return !isBystander || Math.abs(this.#ports.nowMs() - member.readAtMs) >= LIMITS.bystanderMs
  }

  async #read(member: OpenMember, job: Job, tables: Tables): Promise<void> {
    const { incident, capture, reading, overdue, stop } = job
    const named = [...incident.nodeIds, ...(capture?.alertedNodeIds ?? [])]
    const [cluster, { sinceMs, untilMs }] = [this.#ports.cluster(member.clusterId), incident]
    if (cluster?.isCaptured === false) member.unread = [CAPTURE_OFF]
    if (!cluster?.isCaptured) return
    reading.add(member)
    member.readAtMs = this.#ports.nowMs()
    const read = (): Promise<void> =>
      readMember(member, {
        readers: this.#ports,
        table: tables.get(member.engine),
        isSuspect:
          member.downtime !== null ||
          member.wasLeader ||
          capture?.formation !== undefined ||
          named.includes(member.nodeId) ||
          hasPresentCause(incident, member),
        quietMs: performance.now() - job.newsAtMs,
        sighting: this.#sightings.get(member.clusterId)?.members.get(member.nodeId),
        sinceMs: capture?.sinceMs ?? sinceMs,
        untilMs,
        isOnsetUnseen: capture?.isOnsetUnseen,
        incidents: member.messages ? [] : earlierPeriods(job),
        ports: cluster.members.flatMap(({ endpoint }) => Number(/:(\d+)$/.exec(endpoint)?.[1]) || []),
        signal: AbortSignal.any([stop.signal, AbortSignal.timeout(LIMITS.readMs)]),
      })
    await (member.host === null ? read() : this.#inLane(member.host, read)).finally(() => {
      reading.delete(member)
      overdue.delete(member)
    })
  }

  #inLane<Value>(host: string, read: () => Promise<Value>): Promise<Value> {
    const lanes = this.#lanes.get(host) ?? []
    const done = Promise.resolve(lanes.length < LIMITS.lanesMax ? undefined : lanes.shift()).then(read, read)
    this.#lanes.set(host, [...lanes, done])
    return done
  }

  /** Brings the capture up to date with the incident and the polls. */
  #update(job: Job): OpenCapture {
    const { incident, owner } = job
    const ports = this.#ports
    const { clusterId, nodeIds } = incident
    const known = job.capture ?? this.#load(incident.id)
    const { sinceMs } = known?.earlier || known?.isBackdated ? known : incident
    const fromMs = sinceMs - TIMING.faultMs
    const stores = [ports.cluster(clusterId)?.storeId ?? []].flat()
    const members = known?.members ?? []
    const weightOf = ({ nodeId, downtime, wasLeader }: OpenMember): number =>
      4 * Number(nodeIds.includes(nodeId)) + 2 * Number(downtime !== null) + Number(wasLeader)
    const current = [clusterId, ...stores].flatMap((id) => this.#membersOf(id, { ...incident, sinceMs }))
    for (const now of current.sort((one, other) => weightOf(other) - weightOf(one))) {
      const member = members.find((each) => isSame(each, now))
      if (member === undefined && members.length < LIMITS.membersMax) members.push(now)
      if (member === undefined) continue
      member.host = now.host
      if (member.hostSilentAtMs !== null && this.#hasLiveNeighbour(member)) member.hasLiveNeighbour = true
      if (now.clientsFail) member.clientsFail = now.clientsFail
      if (now.clientErrorsPerSecond) member.clientErrorsPerSecond ??= now.clientErrorsPerSecond
      // The first downtime counts. It may be from before this console's start.
      const { downtime } = member
      if (downtime === null || downtime.downAtMs === now.downtime?.downAtMs) member.downtime = now.downtime
      else if (!downtime.isOver && this.#sightings.get(now.clusterId)?.members.get(now.nodeId)?.upAtMs)
        member.downtime = { ...downtime, isOver: true }
    }
    const lostStores = stores.flatMap((id) => {
      const outage = this.#sightings.get(id)?.outage
      const isDuring = outage && outage.untilMs >= sinceMs - TIMING.togetherMs
      const saved = known?.lostStores.find((each) => each.clusterId === id)
      const atMs = saved?.atMs ?? (isDuring ? outage.atMs : null)
      const untilMs = outage?.untilMs ?? saved?.untilMs
      const end = untilMs === Infinity ? {} : { isOver: true, ...(untilMs && { untilMs }) }
      return atMs === null ? [] : { clusterId: id, name: ports.cluster(id)?.name ?? id, atMs, ...end }
    })
    const alerts = owner.alertsOf(incident)
    return (job.capture = {
      clusterId,
      sinceMs,
      failingSinceMs: incident.judgement.writes.sinceMs,
      ...(known?.earlier && { earlier: known.earlier }),
      ...(known?.isBackdated && { isBackdated: true }),
      earliestMs:
        known?.earliestMs ?? Math.max(fromMs, ...owner.earlierOf(incident, fromMs).map(({ untilMs }) => untilMs)),
      ...(incident.untilMs !== null && { untilMs: incident.untilMs }),
      isOnsetUnseen: known?.isOnsetUnseen ?? this.#sightings.get(clusterId)?.sawHealthyBefore(sinceMs) === false,
      nodeIds,
      codes: [...new Set([incident.cause, ...(known?.codes ?? []), ...alerts.map(({ code }) => code)])],
      alertedNodeIds: [...new Set([...(known?.alertedNodeIds ?? []), ...alerts.flatMap(({ nodeId }) => nodeId ?? [])])],
      lostStores,
      members,
      ...(known?.formation && { formation: known.formation }),
    })
  }

  /** True if another member on its host has gone on responding. */
  #hasLiveNeighbour({ host, downtime }: OpenMember): boolean {
    const { downAtMs = Infinity } = downtime ?? {}
    return [...this.#sightings].some(([clusterId, { members }]) =>
      [...members].some(
        ([nodeId, seen]) =>
          (seen.upAtMs ?? 0) > downAtMs + TIMING.leadMs &&
          (seen.downtime?.untilMs ?? 0) < downAtMs - TIMING.togetherMs &&
          this.#ports.hostOf(clusterId, nodeId) === host,
      ),
    )
  }

  #membersOf(clusterId: string, { sinceMs, untilMs }: Incident): OpenMember[] {
    const { members = [], engine = '' } = this.#ports.cluster(clusterId) ?? {}
    return members.map(({ id: nodeId, name, endpoint }) => {
      // Members that are named after the address that they advertise may all advertise loopback.
      const isShared = members.some((each) => each.name === name && each.id !== nodeId)
      const { downtime, observation } = this.#sightings.get(clusterId)?.members.get(nodeId) ?? {}
      const { coincidence, failure: proven } = observation?.clientWrites ?? {}
      // Errors beside a fall of writes may be those of any client.
      const failure = proven ?? (coincidence?.earlierPerSecond === undefined ? coincidence : undefined)
      const isDuring =
        downtime &&
        downtime.downAtMs <= (untilMs ?? Infinity) &&
        (!downtime.isOver || downtime.untilMs >= sinceMs - TIMING.slackMs)
      return {
        clusterId,
        nodeId,
        name: isShared ? endpoint : name,
        engine,
        host: this.#ports.hostOf(clusterId, nodeId),
        wasLeader: hasLedBetween(this.#ports.leadership(clusterId), nodeId, sinceMs - TIMING.shutdownMs, sinceMs),
        downtime: isDuring ? downtime : null,
        ...(failure && {
          clientsFail: failure.isOfLogins ? 'logins' : 'requests',
          clientErrorsPerSecond: failure.errorsPerSecond,
        }),
        lines: [],
        hostStates: [],
        sessions: null,
        readAtMs: null,
        logSpan: null,
        hostSilentAtMs: null,
        sockets: null,
        unread: [],
      }
    })
  }
}

const isSame = (one: OpenMember, other: OpenMember): boolean =>
  one.clusterId === other.clusterId && one.nodeId === other.nodeId

/** No read of its logs has had a result. */
const isBlank = ({ lines, logSpan, unread }: OpenMember): boolean =>
  lines.length === 0 && logSpan === null && unread.every(({ source }) => source === 'sessions')
