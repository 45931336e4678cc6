/** Catches up on the time in which clusters were not observed. No poll and no summary waits for it. */
import * as v from 'valibot'
import type { UnreadSource } from '#contract/diagnosis'
import type { Gap } from '#contract/incidents'
import { termsOf, type Claim } from '#core/leadership'
import type { ClusterMoment } from '#core/observation'
import type { ClustersModule } from '../../clusters/module'
import type { DiagnosisModule } from '../../diagnosis/module'
import type { PastFindings } from '../../diagnosis/past'
import { findBackfilledEpisodes } from '../../diagnosis/past/backfilled'
import type { Period } from '../../diagnosis/past/evidence'
import type { Episode } from '../../diagnosis/past/episodes'
import type { ClusterUpdate } from '../../module'
import type { OperationsModule } from '../../operations/module'
import { runsForCommand } from '../../options'
import type { PlatformModule } from '../../platform/module'
import { sleep } from '../../platform/time/wait'
import type { Incidents } from '../incidents'
import { INCIDENT_LIMITS } from '../incidents/limits'
import { takeoverMessage } from '../incidents/reconstruction'
import { Gaps, LOOK_BACK_MS, storedGapsSchema, type EndedGap } from './gaps'
import { Placement, type Findings } from './placement'

const LIMITS = {
  /** Clusters that are read at once. */
  lanesMax: 3,
  /** By then the polls have found the remaining members, and read the engine's history. */
  settleMs: 1_500,
  /** Host access is compared with that of the last reading this often. */
  checkMs: 2_000,
  /** A host that was unreachable is tried again after the age of its gap, or at least this time. */
  retryMs: 10_000,
  /** A server that becomes active this soon after a gap may have waited for the lease of one that had it too. */
  takeoverMs: 30_000,
  /** The newest failures and returns of a managed cluster's members in one gap. */
  eventsMax: 40,
} as const

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly operations: OperationsModule
  readonly diagnosis: DiagnosisModule
}

interface Watched {
  readonly clusterId: string
  readonly gaps: Gaps
  readonly placements: Map<EndedGap, Placement>
  /** The gaps that wait for their turn. */
  readonly queued: Set<EndedGap>
  /** Of the gaps that have not been read completely. Infinity while a reading is in progress. */
  readonly retryAtMs: WeakMap<EndedGap, number>
  readonly stop: AbortController
  checkedAtMs: number
  /** The host access with which the latest gap has been read. */
  readWith: string | null
  /** It has left the alerts of its latest findings to the active server. */
  isMuted: boolean
  /** The last reading that was started. */
  reading: Promise<void>
  unread: readonly UnreadSource[]
}

export class CatchUp {
  readonly #modules: Needs
  readonly #incidents: Incidents
  readonly #watched = new Map<string, Watched>()
  /** By the id of a managed cluster: those that may still find their incidents. */
  readonly #backfilled = new Map<string, readonly Placement[]>()
  readonly #lanes: Promise<void>[] = []

  constructor(modules: Needs, incidents: Incidents) {
    this.#modules = modules
    this.#incidents = incidents
  }

  /** `evaluate` records the update and steps its incidents. The cluster's last record is looked up before that. */
  onUpdate(update: ClusterUpdate, evaluate: () => void): void {
    const { clusterId, atMs } = update.moment
    const watched = this.#watch(clusterId)
    evaluate()
    this.#stepBackfilled(clusterId, atMs)
    // A console that runs for one command leaves its gap open for the next that stays.
    if (watched === null || runsForCommand(this.#modules.platform.options.mode)) return
    const ended = watched.gaps.observe(update, this.#modules.clusters.thresholds(clusterId).staleAfterMs)
    if (ended !== null) watched.readWith = null
    if (ended !== null && update.derivation.issues.length > 0) {
      const { gap } = ended
      const findings = this.#modules.diagnosis.past.compare(gap, this.#before(clusterId, gap), update.moment)
      this.#place(watched, ended, { ...findings, gap, isProvisional: true })
    }
    for (const [key, placement] of watched.placements) {
      if (placement.isWaiting || this.#incidents.hasOpen(clusterId)) placement.step(atMs)
      if (placement.isExpired(atMs)) watched.placements.delete(key)
    }
    if (ended !== null || Math.abs(atMs - watched.checkedAtMs) >= LIMITS.checkMs) this.#readDue(watched, atMs)
  }

  /** Call it once the history has what the hosts of a managed cluster recorded in a gap. */
  onBackfilled(clusterId: string, { fromMs, toMs }: Period): void {
    const { clusters, platform } = this.#modules
    if (clusters.activeRecorder === null) return
    const filter = { clusterId, nodeIds: [], kinds: ['node-down', 'node-up'], severities: [], text: '' }
    const events = clusters.recorder.events(
      { ...filter, fromMs: Math.floor(fromMs) + 1, toMs: Math.ceil(toMs) - 1 },
      LIMITS.eventsMax,
    )
    const episodes = findBackfilledEpisodes({
      clusterId,
      fromMs,
      toMs,
      terms: clusters.leadership.of(clusterId).terms,
      events: events.toSorted((one, other) => one.atMs - other.atMs),
      momentAt: (atMs) => this.#momentAt(clusterId, Math.ceil(atMs)),
    })
    const gap = { fromMs, toMs, reason: fromMs < platform.startedAtMs ? 'closed' : 'out-of-sight' } as const
    const placement = this.#placementOf(clusterId, { gap, episodes, onsets: [], absentIds: [], isProvisional: false })
    // The console of a command cannot wait for an incident to open.
    placement.step(runsForCommand(platform.options.mode) ? Infinity : platform.options.nowMs())
    if (placement.isWaiting) this.#backfilled.set(clusterId, [...(this.#backfilled.get(clusterId) ?? []), placement])
  }

  #stepBackfilled(clusterId: string, atMs: number): void {
    const placements = this.#backfilled.get(clusterId)
    if (placements === undefined) return
    for (const placement of placements) placement.step(atMs)
    if (placements.every(({ isWaiting }) => !isWaiting)) this.#backfilled.delete(clusterId)
  }

  /** The incidents' trackers discard their outages after such a pause, so it has to be caught up on. */
  onWake(fromMs: number, toMs: number): void {
    if (toMs - fromMs > INCIDENT_LIMITS.gapMs) for (const { gaps } of this.#watched.values()) gaps.open(fromMs, toMs)
  }

  onClockJump(byMs: number): void {
    for (const { gaps } of this.#watched.values()) gaps.onClockJump(byMs)
  }

  /** Resolves once all gaps are read. `sinceMs` replaces the start of the look-back before a first attach. */
  async complete(clusterId: string, sinceMs?: number): Promise<readonly UnreadSource[]> {
    const watched = this.#watch(clusterId)
    if (watched === null) return []
    const nowMs = this.#modules.platform.options.nowMs()
    watched.gaps.end(nowMs)
    const first = watched.gaps.ended.find(({ gap }) => gap.reason === 'unattached')
    if (first !== undefined && sinceMs !== undefined && sinceMs !== first.gap.fromMs) {
      first.gap = { ...first.gap, fromMs: Math.min(sinceMs, first.gap.toMs) }
      first.access = null
    }
    this.#readDue(watched, nowMs)
    await watched.reading
    return watched.unread
  }

  /** True if a fault that was first seen at `seenAtMs` may have begun in a gap whose logs are yet to be read. */
  isUnread(clusterId: string, seenAtMs: number): boolean {
    const watched = this.#watched.get(clusterId)
    const { mode, nowMs } = this.#modules.platform.options
    if (watched === undefined || runsForCommand(mode)) return false
    const { open, ended } = watched.gaps.stored
    const endMs = open ? nowMs() : (ended.at(-1)?.gap.toMs ?? -Infinity)
    if (seenAtMs > endMs || nowMs() - endMs >= LOOK_BACK_MS) return false
    const access = this.#modules.diagnosis.past.accessTo(clusterId)
    return access !== '' && (open !== null || watched.readWith !== access)
  }

  forget(clusterId: string): void {
    this.#backfilled.delete(clusterId)
    this.#watched.get(clusterId)?.stop.abort()
    if (this.#watched.delete(clusterId)) this.#documents()?.remove(clusterId)
  }

  /** Saves the gaps, so that the next console finishes what this one has not. */
  stop(): void {
    this.#modules.clusters.activeRecorder?.batch(() => {
      for (const { clusterId, gaps, stop, placements, retryAtMs } of this.#watched.values()) {
        stop.abort()
        gaps.close()
        for (const each of gaps.ended) if (retryAtMs.has(each) || placements.get(each)?.isWaiting) each.access = null
        this.#documents()?.put(clusterId, gaps.stored)
      }
    })
  }

  #documents() {
    return this.#modules.clusters.activeRecorder?.history?.documents('gaps')
  }

  /** Null for a managed cluster, whose hosts record it while no console runs, and without a history. */
  #watch(clusterId: string): Watched | null {
    const known = this.#watched.get(clusterId)
    if (known !== undefined) return known
    const { clusters, platform } = this.#modules
    const extent = clusters.registry.get(clusterId)?.isManaged
      ? undefined
      : clusters.activeRecorder?.history?.extent(clusterId)
    if (!extent?.ok) return null
    const saved = this.#documents()?.get(clusterId)
    const stored = v.is(storedGapsSchema, saved) ? saved : null
    // After a crash, the next console must not take it for current.
    if (stored?.open) this.#documents()?.remove(clusterId)
    const watched = {
      clusterId,
      gaps: new Gaps(stored, extent.value.toMs, platform.options.nowMs()),
      placements: new Map<EndedGap, Placement>(),
      retryAtMs: new WeakMap<EndedGap, number>(),
      queued: new Set<EndedGap>(),
      stop: new AbortController(),
      checkedAtMs: platform.options.nowMs(),
      readWith: null,
      isMuted: false,
      reading: Promise.resolve(),
      unread: [],
    }
    this.#watched.set(clusterId, watched)
    return watched
  }

  #momentAt(clusterId: string, atMs: number): ClusterMoment | null {
    const moment = this.#modules.clusters.recorder.history?.moment(clusterId, atMs)
    return moment?.ok ? moment.value : null
  }

  #before(clusterId: string, { reason, fromMs }: Gap): ClusterMoment | null {
    return reason === 'unattached' ? null : this.#momentAt(clusterId, fromMs)
  }

  #readDue(watched: Watched, nowMs: number): void {
    const { clusterId, gaps, retryAtMs, stop } = watched
    watched.checkedAtMs = nowMs
    const recent = gaps.ended.filter(({ gap }) => nowMs - gap.toMs < LOOK_BACK_MS)
    if (recent.length === 0 || stop.signal.aborted) return
    if (watched.isMuted && this.#modules.platform.ha.mayNotify()) {
      watched.isMuted = false
      for (const each of recent) if (nowMs - each.gap.toMs < LIMITS.takeoverMs) each.access = null
    }
    const access = this.#modules.diagnosis.past.accessTo(clusterId)
    for (const ended of recent.filter((each) => each.access !== access || nowMs >= (retryAtMs.get(each) ?? Infinity))) {
      ended.access = access
      // A reading that has not begun will use the new access.
      if (watched.queued.has(ended)) continue
      watched.queued.add(ended)
      retryAtMs.set(ended, Infinity)
      const settled = sleep(
        Math.min(LIMITS.settleMs, Math.max(0, ended.gap.toMs + LIMITS.settleMs - nowMs)),
        stop.signal,
      )
      const lane = this.#lanes.length < LIMITS.lanesMax ? undefined : this.#lanes.shift()
      watched.reading = Promise.all([watched.reading, lane, settled])
        .then(() => this.#modules.platform.spareTime.waitForTurn('catch-up', stop.signal))
        .then(() => this.#read(watched, ended))
        .catch((error: unknown) => {
          retryAtMs.delete(ended)
          watched.readWith = access
          this.#modules.platform.options.log.error(`Catching up on ${clusterId} failed: ${String(error)}`)
        })
      this.#lanes.push(watched.reading)
    }
  }

  async #read(watched: Watched, ended: EndedGap): Promise<void> {
    const { clusterId, retryAtMs, stop } = watched
    const { gap, access } = ended
    if (stop.signal.aborted) return
    const place = (found: PastFindings): void => {
      if (stop.signal.aborted) return
      if (ended === watched.gaps.ended.at(-1)) watched.readWith = access
      this.#place(watched, ended, { ...found, gap, isProvisional: false })
    }
    watched.queued.delete(ended)
    const polls = {
      before: this.#before(clusterId, gap),
      first: this.#momentAt(clusterId, gap.toMs),
      settled: this.#momentAt(clusterId, gap.toMs + LIMITS.settleMs),
    }
    const findings = await this.#modules.diagnosis.past.read(clusterId, gap, polls, stop.signal, place)
    if (stop.signal.aborted) return
    watched.unread = findings.unread
    const nowMs = this.#modules.platform.options.nowMs()
    const isAway = findings.unread.some(({ source, code }) => source !== 'engine' && code === 'unreachable')
    if (isAway) retryAtMs.set(ended, nowMs + Math.max(LIMITS.retryMs, nowMs - gap.toMs))
    else retryAtMs.delete(ended)
    this.#addClaims(clusterId, findings.claims)
    place(findings)
  }

  /** Steps rest on the latest term, so a log may only fill in what came before that. */
  #addClaims(clusterId: string, claims: readonly Claim[]): void {
    const { of, add } = this.#modules.clusters.leadership
    for (const claim of claims) {
      const latest = termsOf(of(clusterId).terms, claim.groupId).at(-1)
      const isEarlier = (claim.atMs ?? Infinity) <= (latest?.seen?.untilMs ?? -Infinity)
      if (claim.source !== 'log' || isEarlier) add(clusterId, { kind: 'claim', claim })
    }
  }

  /** An operation can outlast the console that started it, or run from the command line. */
  #wasOperated(clusterId: string, { kind, isClean, sinceMs, period, capture }: Episode): boolean {
    const run = this.#modules.operations.operations.latestRun(clusterId)
    const mayBePlanned = isClean || kind === 'restart' || capture.codes[0] === 'stepped-down'
    return (
      run !== null &&
      mayBePlanned &&
      run.startedAtMs <= (sinceMs ?? period.toMs) &&
      (run.endedAtMs ?? Infinity) >= (sinceMs ?? period.fromMs)
    )
  }

  #placementOf(clusterId: string, findings: Findings): Placement {
    const { platform, clusters, diagnosis } = this.#modules
    const episodes = findings.episodes.filter((each) => !this.#wasOperated(clusterId, each))
    return new Placement(
      { ...findings, episodes },
      {
        records: () => this.#incidents.recordsSince(clusterId, findings.gap.fromMs),
        mayAlert: platform.ha.mayNotify,
        save: (record, capture) => {
          if (capture !== undefined && record.source === 'gap')
            clusters.recorder.history?.incidents.saveCapture(record, capture)
          else if (capture !== undefined) diagnosis.causes.backdate(record.id, capture)
          this.#incidents.saveReconstructed(record)
        },
        // Written straight to the history, so that they trigger nothing. A backfill has recorded its own.
        onFound: ({ failovers }) =>
          clusters.registry.get(clusterId)?.isManaged
            ? undefined
            : clusters.recorder.history?.recordEvents(
                failovers.map((each) => ({
                  atMs: each.atMs,
                  clusterId,
                  nodeId: each.to.nodeId,
                  kind: 'leader-elected',
                  severity: 'info',
                  sentence: takeoverMessage(each),
                })),
              ),
      },
    )
  }

  #place(watched: Watched, ended: EndedGap, findings: Findings): void {
    const { clusterId, placements } = watched
    const { platform } = this.#modules
    const placement = this.#placementOf(clusterId, findings)
    watched.isMuted ||= !platform.ha.mayNotify()
    placements.set(ended, placement)
    placement.step(platform.options.nowMs())
  }
}
