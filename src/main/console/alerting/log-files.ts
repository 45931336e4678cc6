/** Finds and judges the incidents in log files, with the functions that catch up on unobserved time. */
import type { Diagnosis, Evidence } from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import type { ExplainedIncident, LogFilesReport, LogFilesRequest } from '#contract/log-files'
import { weightiestErrors, type OtherError } from '#contract/log-timeline'
import { isUndated } from '#contract/logs'
import { ok, type Result } from '#core/base'
import { TIMING, type Capture } from '../diagnosis/causes/capture'
import { diagnose } from '../diagnosis/causes/diagnose'
import { evidenceOf } from '../diagnosis/causes/evidence'
import { byTime, type Finding } from '../diagnosis/causes/finding'
import { namesFault } from '../diagnosis/causes/lines'
import { linkOf } from '../diagnosis/causes/sentence'
import { readLogFiles } from '../diagnosis/files'
import { findBursts } from '../diagnosis/files/bursts'
import { captureOfBurst, unfolding } from '../diagnosis/files/captures'
import { failuresOf } from '../diagnosis/files/failures'
import { groupsOf, type LoggedGroup } from '../diagnosis/files/groups'
import { otherErrorsOf, type Cited } from '../diagnosis/files/other-errors'
import { faultOfBurst, faultsOfStore, ledBy } from '../diagnosis/files/plain-causes'
import { findEpisodes, findUnexplainedStarts } from '../diagnosis/past/episodes'
import type { Course } from '../diagnosis/past/events'
import type { Witness } from '../diagnosis/past/evidence'
import { findingOf, quoted, timelineOf } from '../diagnosis/past/timeline'
import type { CountOf } from '../diagnosis/past/turns'
import type { Account } from './incidents/account'
import { toIncidentCard } from './incidents/card'
import { remedyOf } from './incidents/judge/steps'
import { accountOfEpisode, idOfUnpolled } from './incidents/reconstruction'
import { accountOfBurst } from './logged/incidents'

const OTHER_ERRORS_MAX = 200

interface Found {
  readonly incident: Incident
  readonly capture: Capture
  readonly diagnosis: Diagnosis
  /** The faults of the store, with which its chain begins. */
  readonly ofStore: readonly Finding[]
}

/** `store` has the members of the group's store. */
function examine(group: LoggedGroup, store: readonly Course[], sinceMs: number) {
  const { engine, members, past, courses } = group
  const { table, toMs } = past
  const dated = {
    ...past,
    members: past.members.map((each) => ({ ...each, entries: each.entries.filter(({ atMs }) => !isUndated(atMs)) })),
  }
  const episodes = findEpisodes(dated)
  const explained = episodes.map(({ capture, untilMs, failovers }) => ({
    fromMs: capture.sinceMs - TIMING.faultMs,
    toMs: (untilMs ?? toMs) + TIMING.togetherMs,
    lateMs: untilMs === null ? (failovers.at(-1)?.atMs ?? capture.sinceMs) + TIMING.faultMs : Infinity,
  }))
  const unfold = unfolding(members)
  function judged(capture: Capture, own: Diagnosis, accountOf: (diagnosis: Diagnosis) => Account): Found {
    const ofStore = faultsOfStore(own, store)
    const diagnosis = ledBy(ofStore, own)
    const account = accountOf(diagnosis)
    return { capture, diagnosis, ofStore, incident: toIncidentCard({ ...account, id: idOfUnpolled(account) }) }
  }
  const found = [
    ...episodes
      .filter(({ kind }) => kind !== 'switchover')
      .map((each) =>
        judged(unfold(each.capture), each.diagnosis, (diagnosis) =>
          accountOfEpisode({ ...each, diagnosis }, 'files', { ...each.period, reason: 'unattached' }),
        ),
      ),
    ...findBursts(members, courses, explained, failuresOf(courses)).map((burst) => {
      const capture = unfold(captureOfBurst(burst, past, engine))
      const linked = diagnose(capture, new Map([[engine.id, table]]))
      const own = ledBy(faultOfBurst(burst, linked, courses), linked)
      return judged(capture, own, (diagnosis) => accountOfBurst(capture, diagnosis, burst))
    }),
  ]
  const isReported = ({ name, atMs }: LogFilesReport['unexplainedStarts'][number]): boolean =>
    episodes.some(
      ({ capture, untilMs }) => capture.nodeIds.includes(name) && atMs >= capture.sinceMs && atMs <= (untilMs ?? toMs),
    )
  return {
    found: found.filter(({ incident }) => isUndated(incident.sinceMs) || (incident.untilMs ?? toMs) >= sinceMs),
    starts: findUnexplainedStarts(dated).filter((start) => start.atMs >= sinceMs && !isReported(start)),
  }
}

/** A store's own incident is listed if it has a cause or a name, and has not become the cause of its manager's. */
function standsAlone({ incident }: Found, ofManager: readonly Found[]): boolean {
  const { sinceMs, untilMs, judgement } = incident
  const isCause = ({ atMs }: Finding): boolean =>
    atMs >= sinceMs - TIMING.faultMs && atMs <= (untilMs ?? Infinity) + TIMING.faultMs
  const isMereErrors = judgement.title.key === 'title.logged-errors' && judgement.cause === null
  return !isMereErrors && !ofManager.some(({ ofStore }) => ofStore.some(isCause))
}

async function explain({ incident, capture, diagnosis, ofStore }: Found): Promise<ExplainedIncident> {
  const evidence = await evidenceOf(capture, diagnosis)
  const added = [...Map.groupBy(ofStore, ({ member }) => member as Witness)].map(([member, findings]) => {
    const { clusterId, nodeId, name, entries } = member
    const ids = findings.flatMap(({ lines }) => lines.map(({ id }) => id))
    return {
      clusterId,
      nodeId,
      name,
      lines: entries.filter(({ id }) => ids.includes(id)),
      hostStates: [],
      sessions: null,
    }
  })
  return { incident, evidence: { ...evidence, members: [...evidence.members, ...added] } satisfies Evidence }
}

const citedBy = ({ incident: { sinceMs, untilMs, diagnosis }, evidence }: ExplainedIncident): Cited => ({
  fromMs: sinceMs - TIMING.faultMs,
  toMs: (untilMs ?? Infinity) + TIMING.togetherMs,
  lineIds: new Set([
    ...(diagnosis?.chain.flatMap(({ lineIds }) => lineIds) ?? []),
    ...(evidence?.quotations?.map(({ lineId }) => lineId) ?? []),
  ]),
})

function otherErrorsIn(course: Course, cited: readonly Cited[], countOf: CountOf, sinceMs: number): OtherError[] {
  return otherErrorsOf(course, cited, countOf, sinceMs).map(({ first, lastAtMs, count }) => {
    const finding = namesFault(first) ? findingOf(first, course.member) : undefined
    const step = (finding && remedyOf(linkOf(finding))?.sentence) ?? null
    return { ...quoted(first, course.member), atMs: first.atMs, lastAtMs, count, severity: first.severity, step }
  })
}

export async function diagnoseLogFiles(
  request: LogFilesRequest,
  nowMs: number,
): Promise<Result<LogFilesReport, 'invalid-input'>> {
  const files = await readLogFiles(request, nowMs)
  if (!files.ok) return files
  const { sinceMs = 0 } = request
  const { own, stores, countOf } = await groupsOf(files.value)
  const store = stores.flatMap(({ courses }) => courses)
  // The store is on the clock of the first set.
  const results = own.map((group, at) => examine(group, at === 0 ? store : [], sinceMs))
  const found = results.flatMap((each) => each.found)
  const ofStores = stores.flatMap((group) => examine(group, [], sinceMs).found)
  const incidents = await Promise.all(
    [...found, ...ofStores.filter((each) => standsAlone(each, found))]
      .sort((one, other) => other.incident.sinceMs - one.incident.sinceMs)
      .map(explain),
  )
  const courses = [...own, ...stores].flatMap((group) => group.courses)
  const cited = incidents.map(citedBy)
  const errors = courses.flatMap((each) => otherErrorsIn(each, cited, countOf, sinceMs)).sort(byTime)
  const otherErrors = weightiestErrors(errors, OTHER_ERRORS_MAX)
  return ok({
    ...files.value.about,
    unexplainedStarts: results.flatMap(({ starts }) => starts).sort(byTime),
    incidents,
    timeline: timelineOf(courses, countOf, sinceMs),
    otherErrors,
    omittedErrors: errors.length - otherErrors.length,
  })
}
