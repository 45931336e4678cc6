/** Finds and judges the incidents in log files, with the functions that catch up on unobserved time. */
import { rootCauseOf, type Diagnosis } from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import { mapClaims } from '#contract/judgement'
import { judgementMessage } from '#contract/judgement-messages'
import { LOG_FILES_CLUSTER_ID, type LogFilesReport, type LogFilesRequest } from '#contract/log-files'
import { isUndated, UNDATED_MS } from '#contract/logs'
import { ok, type Result } from '#core/base'
import { TIMING, type Capture } from '../diagnosis/causes/capture'
import { diagnose } from '../diagnosis/causes/diagnose'
import { evidenceOf } from '../diagnosis/causes/evidence'
import { byTime } from '../diagnosis/causes/finding'
import { periodOf, readLogFiles, type FileMember, type LogFiles } from '../diagnosis/files'
import { findBursts, type Burst } from '../diagnosis/files/bursts'
import { captureOfBurst, unfolding } from '../diagnosis/files/captures'
import { findEpisodes, findUnexplainedStarts } from '../diagnosis/past/episodes'
import { toIncidentCard } from './incidents/card'
import { createDraftRecord, type IncidentRecord } from './incidents/incident-record'
import { proof } from './incidents/judge/claims'
import { UNCOUNTED } from './incidents/judge/effects'
import { causeStep, open, published, step } from './incidents/judge/steps'
import { incidentOfEpisode } from './incidents/reconstruction'

const TITLE_LINES_MAX = 4
/** The keys of the proofs that speak of polls. */
const POLLED = /^proof\.(writes\.|member\.|store$|no-fault$|past\.changed$)/

function recordOf({ clusterId, sinceMs, nodeIds }: Capture): IncidentRecord {
  return createDraftRecord(`${clusterId}-${sinceMs}`, clusterId, sinceMs, {
    rank: 0,
    family: 'other',
    cause: 'logged-errors',
    nodeIds: [...nodeIds],
    sentence: judgementMessage('title.logged-errors', { names: nodeIds.join(', ') }),
    likelyCause: 'diagnosis.unknown',
    advice: 'step.check-present',
  })
}

/** Errors alone tell neither whether writes stopped, nor whether any were lost. */
function incidentOfBurst(capture: Capture, diagnosis: Diagnosis, { toMs: untilMs, lines }: Burst): Incident {
  // The other members' errors may have nothing to do with a known fault.
  const nodeIds = rootCauseOf(diagnosis)?.nodeIds ?? capture.nodeIds
  const record = { ...recordOf({ ...capture, nodeIds }), diagnosis, untilMs }
  const card = toIncidentCard(record)
  const writes = { ...card.judgement.writes, state: 'unknown' } as const
  const savedIds = new Set(capture.members.flatMap((member) => member.lines.map(({ id }) => id)))
  const lineIds = lines.flatMap(({ id, nodeId }) => (savedIds.has(id) && nodeIds.includes(nodeId) ? id : []))
  const title = [proof(record, record.sinceMs, record.head.sentence, lineIds.slice(0, TITLE_LINES_MAX))]
  return {
    ...card,
    what: [],
    judgement: {
      ...card.judgement,
      title: record.head.sentence,
      writes,
      lostWrites: { verdict: 'unknown', ...UNCOUNTED },
      toRepair: [],
      proofs: { title, cause: card.judgement.proofs?.cause ?? [], writes: [], loss: [], toRepair: [] },
    },
  }
}

/** No poll has seen what a file tells. A title without another proof rests on the time of its first line. */
function withoutPolls(incident: Incident): Incident {
  const { judgement, sinceMs } = incident
  const proofs = mapClaims(
    (claim) => judgement.proofs?.[claim].filter(({ sentence }) => !POLLED.test(sentence.key)) ?? [],
  )
  const title =
    proofs.title.length > 0 ? proofs.title : [proof({ clusterId: LOG_FILES_CLUSTER_ID }, sinceMs, judgement.title)]
  return { ...incident, judgement: { ...judgement, proofs: { ...proofs, title } } }
}

/** The judge gives no step for what is over. The end of a file is no end of the fault, so its remedy still holds. */
function withRemedy(incident: Incident, capture: Capture): Incident {
  const record = recordOf(capture)
  const cause = rootCauseOf(incident.diagnosis)
  const removal = cause && cause.isPresent !== false ? causeStep(record, cause) : null
  const nextStep = published(removal ?? step(record, 'check-present', open('topology')))
  return { ...incident, judgement: { ...incident.judgement, nextStep: { ...nextStep, action: { kind: 'wait' } } } }
}

/** Examines members whose times can be compared. */
async function examine(members: readonly FileMember[], files: LogFiles, sinceMs: number) {
  const { engine } = files
  const table = (await engine.loadCauses?.())?.CAUSES
  const periods = members.flatMap(({ counted }) => periodOf(counted) ?? [])
  const toMs = Math.max(UNDATED_MS, ...periods.map((each) => each.toMs))
  const past = {
    clusterId: LOG_FILES_CLUSTER_ID,
    engine: engine.id,
    table,
    fromMs: Math.min(toMs, ...periods.map((each) => each.fromMs)) - 1,
    toMs,
    members: members.map(({ name, counted }) => ({ nodeId: name, name, entries: counted.map(({ entry }) => entry) })),
  }
  const dated = past.members.map((each) => ({ ...each, entries: each.entries.filter(({ atMs }) => !isUndated(atMs)) }))
  const episodes = findEpisodes({ ...past, members: dated })
  const explained = episodes.map(({ capture, untilMs, failovers }) => ({
    fromMs: capture.sinceMs - TIMING.faultMs,
    toMs: (untilMs ?? toMs) + TIMING.togetherMs,
    lateMs: untilMs === null ? (failovers.at(-1)?.atMs ?? capture.sinceMs) + TIMING.faultMs : Infinity,
  }))
  const unfold = unfolding(members)
  const found = [
    ...episodes
      .filter(({ kind }) => kind !== 'switchover')
      .map((episode) => ({ ...episode, capture: unfold(episode.capture), incident: incidentOfEpisode(episode) })),
    ...findBursts(members, table, explained).map((burst) => {
      const capture = unfold(captureOfBurst(burst, past, files))
      const diagnosis = diagnose(capture, new Map([[engine.id, table]]))
      return { capture, diagnosis, incident: incidentOfBurst(capture, diagnosis, burst) }
    }),
  ]
  const isReported = ({ name, atMs }: LogFilesReport['unexplainedStarts'][number]): boolean =>
    episodes.some(
      ({ capture, untilMs }) => capture.nodeIds.includes(name) && atMs >= capture.sinceMs && atMs <= (untilMs ?? toMs),
    )
  return {
    found: found.filter(({ incident }) => isUndated(incident.sinceMs) || (incident.untilMs ?? toMs) >= sinceMs),
    starts: findUnexplainedStarts({ ...past, members: dated }).filter(
      (start) => start.atMs >= sinceMs && !isReported(start),
    ),
  }
}

export async function diagnoseLogFiles(
  request: LogFilesRequest,
  nowMs: number,
): Promise<Result<LogFilesReport, 'invalid-input'>> {
  const files = await readLogFiles(request, nowMs)
  if (!files.ok) return files
  const { sets, about } = files.value
  const results = await Promise.all(sets.map((members) => examine(members, files.value, request.sinceMs ?? 0)))
  const incidents = results
    .flatMap(({ found }) => found)
    .sort((one, other) => other.incident.sinceMs - one.incident.sinceMs)
    .map(async ({ incident, capture, diagnosis }) => ({
      incident: withRemedy(withoutPolls(incident), capture),
      evidence: await evidenceOf(capture, diagnosis),
    }))
  const unexplainedStarts = results.flatMap(({ starts }) => starts).sort(byTime)
  return ok({ ...about, unexplainedStarts, incidents: await Promise.all(incidents) })
}
