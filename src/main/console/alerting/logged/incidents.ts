/** Words the incidents of log files, of which no poll has seen anything. */
import { rootCauseOf, type CauseLink, type Diagnosis } from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import { mapClaims } from '#contract/judgement'
import { judgementMessage } from '#contract/judgement-messages'
import { LOG_FILES_CLUSTER_ID } from '#contract/log-files'
import type { EventKind } from '#contract/log-timeline'
import type { LocalizedMessage } from '#core/observe'
import { backgroundKeyOf, causeByKind } from '#core/observe/causes'
import type { Capture } from '../../diagnosis/causes/capture'
import type { Burst } from '../../diagnosis/files/bursts'
import type { Failure } from '../../diagnosis/files/failures'
import { toIncidentCard } from '../incidents/card'
import { createDraftRecord, type IncidentRecord } from '../incidents/incident-record'
import { proof } from '../incidents/judge/claims'
import { UNCOUNTED } from '../incidents/judge/effects'
import { causeStep, open, published, step, type Proposal } from '../incidents/judge/steps'

const TITLE_LINES_MAX = 4
/** The keys of the proofs that speak of polls. */
const POLLED = /^proof\.(writes\.|member\.|store$|no-fault$|past\.changed$)/

/** The first that a burst has gives its title. */
const TITLES: readonly (readonly [EventKind, (failure: Failure) => LocalizedMessage])[] = [
  ['switched', ({ parameters: { from = '', to = '' } }) => judgementMessage('title.failover.from', { from, to })],
  ['failover-aborted', ({ parameters: { from = '' } }) => judgementMessage('title.logged-abort', { name: from })],
  ['no-leader', ({ line, last = line }) => judgementMessage('title.logged-vacancy', { forMs: last.atMs - line.atMs })],
  ['quorum-lost', ({ line }) => judgementMessage('title.logged-minority', { name: line.nodeId })],
  ['primary-down', ({ parameters: { from = '' } }) => judgementMessage('title.went-down', { names: from })],
]

function recordOf(
  { sinceMs, nodeIds }: Pick<Capture, 'sinceMs' | 'nodeIds'>,
  title?: LocalizedMessage,
): IncidentRecord {
  return createDraftRecord(`${LOG_FILES_CLUSTER_ID}-${sinceMs}`, LOG_FILES_CLUSTER_ID, sinceMs, {
    rank: 0,
    family: 'other',
    cause: 'logged-errors',
    nodeIds: [...nodeIds],
    sentence: title ?? judgementMessage('title.logged-errors', { names: nodeIds.join(', ') }),
    likelyCause: 'diagnosis.unknown',
    advice: 'step.check-present',
  })
}

/** Errors alone tell neither whether writes stopped, nor whether any were lost. */
export function incidentOfBurst(capture: Capture, diagnosis: Diagnosis, burst: Burst): Incident {
  const { toMs: untilMs, lines, failures } = burst
  const [titled] = TITLES.flatMap(([kind, titleOf]) =>
    failures.filter((each) => each.kind === kind).map((failure) => ({ failure, title: titleOf(failure) })),
  )
  // The other members' errors may have nothing to do with a known fault.
  const named = diagnosis.chain.find(({ isCause, nodeIds }) => isCause && capture.nodeIds.includes(nodeIds[0] ?? ''))
  const nodeIds = named?.nodeIds ?? capture.nodeIds
  const record = { ...recordOf({ ...capture, nodeIds }, titled?.title), diagnosis, untilMs }
  const card = toIncidentCard(record)
  const writes = { ...card.judgement.writes, state: 'unknown' } as const
  const savedIds = new Set(capture.members.flatMap((member) => member.lines.map(({ id }) => id)))
  const proving = titled
    ? [titled.failure.line, ...(titled.failure.last ? [titled.failure.last] : [])]
    : lines.filter(({ nodeId }) => nodeIds.includes(nodeId))
  const lineIds = proving.flatMap(({ id }) => (savedIds.has(id) ? id : []))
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
export function withoutPolls(incident: Incident): Incident {
  const { judgement, sinceMs } = incident
  const proofs = mapClaims(
    (claim) => judgement.proofs?.[claim].filter(({ sentence }) => !POLLED.test(sentence.key)) ?? [],
  )
  const title =
    proofs.title.length > 0 ? proofs.title : [proof({ clusterId: LOG_FILES_CLUSTER_ID }, sinceMs, judgement.title)]
  return { ...incident, judgement: { ...judgement, proofs: { ...proofs, title } } }
}

/** Null for a cause that has no step of its own. */
export const remedyOf = (cause: CauseLink): Proposal | null =>
  causeStep(recordOf({ sinceMs: cause.atMs, nodeIds: cause.nodeIds }), cause)

/** The judge gives no step for what is over. The end of a file is no end of the fault, so its remedy still holds. */
export function withRemedy(incident: Incident): Incident {
  const cause =
    rootCauseOf(incident.diagnosis) ?? incident.diagnosis?.chain.find(({ kind }) => causeByKind(kind)?.repair)
  const lasting = cause?.isPresent === false ? undefined : cause
  // A console would repair such a member by an operation, which its background describes.
  const detail = lasting && causeByKind(lasting.kind)?.leaves && causeByKind(lasting.kind)?.background
  const check = {
    ...step(incident, 'check-present', open('topology')),
    ...(detail && { detail: { key: backgroundKeyOf(lasting.kind), parameters: {} } }),
  }
  const nextStep = published((lasting && remedyOf(lasting)) ?? check)
  return { ...incident, judgement: { ...incident.judgement, nextStep: { ...nextStep, action: { kind: 'wait' } } } }
}
