/** Gives each episode of a gap to the incident that it explains, or else to one of its own. */
import type { Gap } from '#contract/incidents'
import { TIMING, type Capture } from '../../diagnosis/causes/capture'
import type { Episode } from '../../diagnosis/past/episodes'
import type { Onset } from '../../diagnosis/past/onset'
import { isUnobserved } from '../incidents/correlation'
import { hasLostWrites } from '../incidents/failovers'
import type { RecordedLoss } from '../incidents/account'
import type { IncidentRecord } from '../incidents/incident-record'
import { INCIDENT_LIMITS as LIMITS } from '../incidents/limits'
import { addFailovers, pastOf, recordOfEpisode, stopOf } from '../incidents/reconstruction'
import { isStanding } from '../incidents/symptoms'
import { createStop, firstPolledMs, loggedStopOf, polledStopsOf, withLoggedStop } from '../incidents/write-stops'

/** A fault that was there at the end of a gap has its incident within this time. */
const CONFIRMED_MS = 90_000

export interface Findings {
  readonly gap: Gap
  readonly episodes: readonly Episode[]
  readonly onsets: readonly Onset[]
  /** The members that did not run at the end of the gap. */
  readonly absentIds: readonly string[]
  /** The logs are still being read, so only the incidents that the polls have opened are amended. */
  readonly isProvisional: boolean
}

export interface PlacementPorts {
  /** Returns the records that overlap the gap or follow it, with the drafts. */
  readonly records: () => readonly IncidentRecord[]
  /** `capture` replaces what the incident has saved about its start. */
  readonly save: (record: IncidentRecord, capture?: Capture) => void
  /** Called once for each episode that becomes part of an incident. */
  readonly onFound: (episode: Episode) => void
  /** False on a standby server: the active one has reported the loss. */
  readonly mayAlert: () => boolean
}

const isPolled = ({ source }: IncidentRecord): boolean => source === 'polls'

/** Writes resume with a failover, but the partition behind it may go on. */
const lasts = ({ untilMs, isStillCutOff }: Episode): boolean => untilMs === null || isStillCutOff

/** True if the polls have opened the incident for what the episode has left behind. */
function continues(record: IncidentRecord, episode: Episode, gap: Gap): boolean {
  const { head, facts, failover, sinceMs, untilMs } = record
  const { nodeIds } = episode.capture
  if (!isPolled(record) || (untilMs ?? Infinity) < gap.toMs - LIMITS.aftermathMs) return false
  if (sinceMs > gap.toMs + (lasts(episode) ? CONFIRMED_MS : LIMITS.togetherMs)) return false
  const hasRestarted = ({ isWipe, isReconstructed, finding }: RecordedLoss): boolean =>
    isWipe === true && !isReconstructed && nodeIds.includes(finding.newPrimaryId)
  if (sinceMs >= gap.fromMs && record.losses?.some(hasRestarted)) return true
  if (failover !== undefined && failover.to === episode.failovers.at(-1)?.to.name) return true
  const isNamed = head.nodeIds.some((id) => nodeIds.includes(id))
  const states = facts?.members.flatMap(({ nodeId, state }) => (nodeIds.includes(nodeId) && state) || []) ?? []
  const isAboutMember = isNamed && (head.family === 'member' || isUnobserved(head))
  if (episode.untilMs === null)
    return isAboutMember || states.length > 0 || (episode.writes === 'stopped' && polledStopsOf(record).length > 0)
  if (episode.kind === 'switchover') return false
  // A member that has just returned is still catching up.
  if (episode.failovers.length === 0)
    return isNamed && sinceMs >= gap.fromMs && !isStanding(head) && gap.toMs - episode.untilMs <= LIMITS.stepMs
  return (
    (isNamed && head.family === 'member' && sinceMs < gap.fromMs) ||
    (isNamed && episode.isStillCutOff && !isStanding(head)) ||
    (isNamed && head.cause === 'two-primaries') ||
    states.some((state) => state !== 'down')
  )
}

/** True if an earlier attempt has made the record of this episode, perhaps from less evidence. */
function restates(record: IncidentRecord, { sinceMs, untilMs, period, capture, failovers }: Episode): boolean {
  const { nodeIds } = record.head
  const isAlike =
    nodeIds.some((id) => capture.nodeIds.includes(id)) ||
    failovers.some(({ to }) => to.name === record.outcome?.parameters['leader'])
  return (
    !isPolled(record) &&
    record.past !== undefined &&
    isAlike &&
    record.sinceMs <= (untilMs ?? period.toMs) + LIMITS.aftermathMs &&
    (record.untilMs ?? Infinity) > (sinceMs ?? period.fromMs) - TIMING.slackMs
  )
}

/** True if the incident is about a member that another of the episodes has deposed. */
function isAboutAnother(record: IncidentRecord, episode: Episode, { episodes, gap }: Findings): boolean {
  const isNamed = ({ capture }: Episode): boolean => capture.nodeIds.some((id) => record.head.nodeIds.includes(id))
  return (
    !isNamed(episode) &&
    episodes.some((each) => isNamed(each) && each.kind === 'failover' && continues(record, each, gap))
  )
}

/** True if the polls at the end of the gap found writes stopped. */
function isStoppedAtEnd(record: IncidentRecord, { toMs }: Gap): boolean {
  const acceptedAtMs = polledStopsOf(record).at(-1)?.acceptedAtMs ?? toMs
  return !record.isDraft && firstPolledMs(record) <= toMs + LIMITS.newsMs && acceptedAtMs >= toMs
}

/** Null if neither the polls, the engine nor a log dates the record's first stop of writes. */
function stopStartOf(record: IncidentRecord): number | null {
  const [logged, [polled]] = [loggedStopOf(record), polledStopsOf(record)]
  return (logged?.untilMs === null ? logged.sinceMs : null) ?? (polled?.wasFound ? null : (polled?.sinceMs ?? null))
}

export class Placement {
  readonly #findings: Findings
  readonly #ports: PlacementPorts
  /** Newest first, so that a former primary's files are compared for its latest failover. */
  #waiting: readonly Episode[]
  /** By incident id: the episode that dates it. */
  readonly #placed = new Map<string, Episode>()
  /** By incident id: the alerts for which an onset was sought. */
  readonly #examined = new Map<string, string>()

  constructor(findings: Findings, ports: PlacementPorts) {
    this.#findings = findings
    this.#ports = ports
    this.#waiting = findings.episodes.toReversed()
  }

  get isWaiting(): boolean {
    return this.#waiting.length > 0
  }

  isExpired(nowMs: number): boolean {
    return Math.abs(nowMs - this.#findings.gap.toMs) > CONFIRMED_MS
  }

  /** Call it after each update until it has expired: an incident may be confirmed long after the first poll. */
  step(nowMs: number): void {
    const records = this.#ports.records()
    this.#waiting = this.#waiting.filter((episode) => !this.#place(episode, records, nowMs))
    for (const record of records)
      if (record.untilMs === null && !record.isDraft && !this.#placed.has(record.id)) this.#date(record, records)
    const stopped = records.filter((each) => isStoppedAtEnd(each, this.#findings.gap))
    for (const record of stopped) this.#markFoundStopped(record)
    if (stopped.length > 0) this.#retractResumption(stopped)
  }

  /** A stop that is older than the first polls after the gap was dated by the engine, or seen before the gap. */
  #markFoundStopped(record: IncidentRecord): void {
    const { fromMs, toMs } = this.#findings.gap
    const firstPollMs = Math.max(fromMs + LIMITS.gapMs, toMs - LIMITS.aftermathMs)
    const [first] = polledStopsOf(record)
    if (!first || first.wasFound || firstPolledMs(record) < firstPollMs) return
    first.wasFound = true
    this.#ports.save(record)
  }

  /**
   * Logs show that a leader was ready, not that a write succeeded. If all writes are found stopped, the gap's last stop
   * has ended only if the present one is known to have begun later.
   */
  #retractResumption(stopped: readonly IncidentRecord[]): void {
    const { gap, episodes } = this.#findings
    const last = episodes.findLast(({ writes }) => writes === 'resumed')
    const record = last && this.#ports.records().find(({ id }) => this.#placed.get(id) === last)
    const logged = record && loggedStopOf(record)
    if (!logged || logged.untilMs === null || stopped.some(({ id }) => id === record.id)) return
    const { untilMs: readyAtMs, beforeMs } = logged
    const mayBeSameStop = (each: IncidentRecord): boolean =>
      polledStopsOf(each).some(({ isPartial }) => !isPartial) &&
      (stopStartOf(each) ?? 0) <= readyAtMs + LIMITS.aftermathMs
    if (!stopped.some(mayBeSameStop)) return
    Object.assign(logged, { untilMs: null, beforeMs: beforeMs && beforeMs + Math.max(0, gap.toMs - readyAtMs) })
    this.#ports.save(record)
  }

  /** Returns false if the episode must wait for an incident that may yet open. */
  #place(episode: Episode, records: readonly IncidentRecord[], nowMs: number): boolean {
    const { gap, isProvisional } = this.#findings
    const { kind, sinceMs, untilMs, failovers } = episode
    const isFree = ({ id }: IncidentRecord): boolean => !this.#placed.has(id)
    const known = records.find((each) => isFree(each) && restates(each, episode))
    const fitting = records.filter((each) => (untilMs === null || isFree(each)) && continues(each, episode, gap))
    const confirmed = fitting.filter(({ isDraft }) => !isDraft)
    const polled = known ? undefined : (confirmed.find((each) => each.untilMs === null) ?? confirmed[0])
    if (polled !== undefined) {
      this.#amend(polled, episode)
      return true
    }
    const draft = fitting.find((each) => each.untilMs === null)
    // The failover confirms a symptom that is still pending. The next update publishes its incident.
    if (draft && !known && untilMs === null && kind === 'failover') draft.isDraft = false
    const mayOpen = draft !== undefined || (lasts(episode) && nowMs - gap.toMs < LIMITS.aftermathMs)
    if (isProvisional || (mayOpen && !known && !this.isExpired(nowMs))) return false
    const record = recordOfEpisode(episode, gap, gap.reason !== 'unattached' && this.#ports.mayAlert(), known)
    // A member that is down without an incident was stopped on purpose, or has only been slow to respond.
    const isDoubtful = untilMs === null && failovers.length === 0 && (sinceMs === null || episode.isClean)
    const isHarmless = kind === 'switchover' && !record.losses?.some(hasLostWrites)
    if (!known && (isDoubtful || isHarmless)) return true
    this.#placed.set(record.id, episode)
    this.#ports.save(record, episode.capture)
    if (!known) this.#ports.onFound(episode)
    return true
  }

  #amend(record: IncidentRecord, episode: Episode): void {
    const { gap, isProvisional } = this.#findings
    const isResumed = record.sinceMs < gap.fromMs
    if (isResumed && episode.failovers.length === 0) return
    addFailovers(record, episode, this.#ports.mayAlert())
    // Of several members that failed at different times, the one that affected writes dates the incident.
    const isMain = (this.#placed.get(record.id)?.writes ?? 'unaffected') === 'unaffected'
    if (!isMain || isAboutAnother(record, episode, this.#findings)) return this.#ports.save(record)
    if (!isProvisional && record.past?.isFinal !== true) this.#ports.onFound(episode)
    this.#placed.set(record.id, episode)
    record.past = { ...pastOf(episode, gap), isFinal: !isProvisional }
    record.stops = withLoggedStop(record.stops, stopOf(episode))
    if (episode.sinceMs === null && !isResumed) record.isStartUnknown = true
    else delete record.isStartUnknown
    this.#ports.save(record, episode.diagnosis.savedLines > 0 && !isResumed ? episode.capture : undefined)
  }

  /** Dates an incident without an episode from its fault's first line, or else as older than the first poll. */
  #date(record: IncidentRecord, records: readonly IncidentRecord[]): void {
    const { gap, onsets, absentIds } = this.#findings
    const { id, head, facts, sinceMs, past } = record
    if (past || isUnobserved(head) || sinceMs < gap.fromMs || sinceMs > gap.toMs + CONFIRMED_MS) return
    if (head.family === 'member' && !head.nodeIds.some((each) => absentIds.includes(each))) return
    const codes = [...new Set([head.cause, ...(facts?.symptoms ?? []).map(({ code }) => code)])]
    if (this.#examined.get(id) === codes.join()) return
    this.#examined.set(id, codes.join())
    // The onsets are as of the end of the gap. A fault whose incident has ended since then explains no later one.
    const endedOnsetsMs = records.flatMap((each) =>
      each.past?.kind === 'fault' && each.untilMs !== null && each.partOf !== id ? each.past.sinceMs : [],
    )
    const capture = onsets
      .flatMap((onset) => onset.explain({ codes, nodeIds: head.nodeIds }) ?? [])
      .find((each) => !endedOnsetsMs.includes(each.sinceMs))
    const startMs = Math.min(sinceMs, firstPolledMs(record))
    const isDatedByEngine = startMs < gap.toMs - LIMITS.aftermathMs
    if (capture !== undefined) {
      const { sinceMs: onsetMs } = capture
      record.past = { gap, kind: 'fault', sinceMs: onsetMs, isHarmless: false, mayLoseWrites: false, takeovers: [] }
      const stop = createStop('failing', onsetMs, { source: 'log', afterMs: onsetMs, beforeMs: startMs })
      record.stops = withLoggedStop(record.stops, stop)
      delete record.isStartUnknown
    } else if (startMs <= gap.toMs + LIMITS.newsMs && !isDatedByEngine) record.isStartUnknown = true
    else return
    this.#ports.save(record, capture)
  }
}
