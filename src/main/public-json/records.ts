/** The documented JSON of alerts, incidents, plans and runs (docs/reference/json.md). */
import {
  diagnosisMessages,
  newMessages,
  quotedLines,
  rootCauseOf,
  type CountedLine,
  type Diagnosis,
  type Evidence,
  type QuotedLine,
} from '#contract/diagnosis'
import { entryText } from '#contract/logs'
import { areTranslations, isTranslations } from '#core/base'
import type { AlertState } from '#contract/health'
import type { RecordedEvent } from '#contract/history'
import type { Incident } from '#contract/incidents'
import { causeSentence, mapClaims, type JudgedCause, type Judgement, type NextStep } from '#contract/judgement'
import { commandOf } from '#contract/judgement-command'
import { proofRows } from '#contract/judgement-fields'
import type { Run } from '#contract/plans'
import { formatInEnglish } from '#console/engines/messages'

/** Returns the name of a cluster, or its id if the name is unknown. */
export type NameOf = (clusterId: string | null) => string | null

const formatMessageKey = (key: string): string => formatInEnglish({ key, parameters: {} })

export function publicAlert(alert: AlertState, cluster: string | null) {
  const {
    id,
    clusterId,
    code,
    severity,
    phase,
    nodeId,
    peerId,
    sinceMs,
    firedAtMs,
    resolvedAtMs,
    by,
    acknowledged,
    silencedUntilMs,
  } = alert
  return {
    id,
    clusterId,
    cluster,
    code,
    severity,
    phase,
    nodeId,
    peerId,
    members: alert.members,
    sinceMs,
    firedAtMs,
    resolvedAtMs,
    by,
    sentence: formatInEnglish(alert.sentence),
    cause: formatMessageKey(alert.cause),
    advice: formatInEnglish({ key: alert.advice, parameters: alert.sentence.parameters }),
    acknowledged,
    ...(alert.isNoLongerObserved && { isNoLongerObserved: true }),
    ...(alert.needsAcknowledgement && { needsAcknowledgement: true }),
    silencedUntilMs,
  }
}

function publicLine(line: QuotedLine) {
  const { atMs, member, program, severity, detail } = line
  return { atMs, member, program, severity, text: entryText(line), detail }
}

function publicQuotation(line: CountedLine) {
  const { novelty = null, count = null, isLowerBound = false, lastAtMs = null, isClientText, link = null } = line
  return { ...publicLine(line), novelty, count, isLowerBound, lastAtMs, isClientText, link }
}

function publicDiagnosis(
  { quotedNodeIds: _quoted, loggedChanges: _logged, namedChanges: _named, ...diagnosis }: Diagnosis,
  evidence: Evidence | undefined,
) {
  const quote = (ids: readonly string[]) => quotedLines(evidence, ids).map(publicLine)
  return {
    cause: rootCauseOf(diagnosis)?.kind ?? 'unknown',
    summary: diagnosisMessages(diagnosis).map(formatInEnglish).join(' '),
    ...diagnosis,
    chain: diagnosis.chain.map(({ sentence, lineIds, observations = [], ...link }) => ({
      ...link,
      sentence: formatInEnglish(sentence),
      observations: observations.map((each) => ({ atMs: each.atMs, text: formatInEnglish(each.sentence) })),
      ...(evidence && { lines: quote(lineIds) }),
    })),
    ...(evidence && {
      quotations: newMessages(evidence).map(publicQuotation),
      otherErrors: quote(evidence.unrecognisedIds),
    }),
  }
}

function publicProofs(judgement: Judgement, evidence: Evidence | undefined) {
  const rows = proofRows(judgement, evidence)
  return mapClaims((claim) =>
    (rows.find((row) => row.claim === claim)?.proofs ?? []).map(({ clusterId, atMs, sentence, lineIds }) => ({
      clusterId,
      atMs,
      text: formatInEnglish(sentence),
      ...(evidence && { lines: quotedLines(evidence, lineIds).map(publicLine) }),
    })),
  )
}

const publicCause = ({ kind, clusterId, sentence }: JudgedCause) => ({
  kind,
  clusterId,
  text: formatInEnglish(sentence),
})

/** `cause` and `lostWrites` are older keys of an incident, so the judgement's have other names. */
function publicJudgement(judgement: Judgement, incidentId: string, nameOf: NameOf) {
  const { severity, title, cause, writes, lostWrites, toRepair, nextStep, occurrences, actions } = judgement
  const publicStep = (step: NextStep) => ({
    code: step.code,
    text: formatInEnglish(step.sentence),
    detail: step.detail ? formatInEnglish(step.detail) : null,
    command: commandOf(step, { clusterName: nameOf(step.clusterId) ?? step.clusterId, incidentId }),
    clusterId: step.clusterId,
    member: step.member,
    action: step.action,
  })
  return {
    title: formatInEnglish(title),
    severity,
    rootCause: cause && publicCause(cause),
    clues: (judgement.clues ?? []).map(publicCause),
    writes,
    loss: lostWrites,
    toRepair,
    nextStep: nextStep && { ...publicStep(nextStep), ...(nextStep.wayOut && { wayOut: publicStep(nextStep.wayOut) }) },
    occurrences,
    actions: actions.map(({ title: _title, ...action }) => action),
  }
}

const publicAccount = (
  {
    judgement,
    accounts: _accounts,
    escalationIds: _ids,
    noticedAtMs: _noticed,
    isOutOfSight: _isOutOfSight,
    recoveredAtMs: _recoveredAtMs,
    laggingIds: _laggingIds,
    ...incident
  }: Incident,
  nameOf: NameOf,
  evidence?: Evidence,
) => ({
  ...incident,
  diagnosis: incident.diagnosis ? publicDiagnosis(incident.diagnosis, evidence) : null,
  ...publicJudgement(judgement, incident.id, nameOf),
  isFaultPresent: judgement.isFaultPresent === true,
  proofs: publicProofs(judgement, evidence),
  isRecovering: incident.isRecovering === true,
  cluster: nameOf(incident.clusterId),
  what: incident.what.map(formatInEnglish).join(' '),
  likelyCause: formatInEnglish(causeSentence(judgement.cause)),
  advice: judgement.nextStep ? formatInEnglish(judgement.nextStep.sentence) : '',
  parts: incident.parts.map((part) => ({ ...part, sentence: formatInEnglish(part.sentence) })),
  changedFirst: (incident.changedFirst ?? []).map((each) => ({ ...each, sentence: formatInEnglish(each.sentence) })),
  omittedChanges: incident.omittedChanges ?? 0,
  uncompared: (incident.uncompared ?? []).map((each) => ({ ...each, sentence: formatInEnglish(each.sentence) })),
  acknowledgements: incident.acknowledgements ?? [],
  lostWrites: incident.lostWrites ?? [],
  dependents: (incident.dependents ?? []).map((each) => ({ lostWrites: [], ...each, cluster: nameOf(each.clusterId) })),
})

/** With `evidence`, the diagnosis quotes its lines. */
export const publicIncident = (incident: Incident, nameOf: NameOf, evidence?: Evidence) => ({
  ...publicAccount(incident, nameOf, evidence),
  ...(incident.accounts && {
    accounts: incident.accounts.map(({ clusterName: _name, ...account }) => publicAccount(account, nameOf, evidence)),
  }),
})

/** `noticedAt`, `kind` and `text` are as for a CSV file. */
export function publicAnomaly({ atMs, clusterId, nodeId, sentence }: RecordedEvent, nameOf: NameOf) {
  const { noticedAtMs, kind, metric } = sentence.parameters
  return {
    noticedAt: new Date(Number(noticedAtMs) || atMs).toISOString(),
    kind: String(kind),
    text: formatInEnglish(sentence),
    sinceMs: atMs,
    clusterId,
    cluster: nameOf(clusterId),
    nodeId,
    metric: String(metric),
  }
}

/** Replaces each pair of translations by its English text. */
export function inEnglish(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(inEnglish)
  if (isTranslations(value)) return value.en
  const fields = Object.entries(value).filter(([key, each]) => key !== 'localized' || !areTranslations(each))
  return Object.fromEntries(fields.map(([key, each]) => [key, inEnglish(each)]))
}

export const publicRun = ({ plan, steps, ...run }: Run): unknown =>
  inEnglish({
    id: plan.id,
    clusterId: plan.clusterId,
    clusterName: plan.clusterName,
    verb: plan.verb,
    summary: plan.summary,
    ...run,
    steps: plan.steps.map((step, i) => ({ ...step, status: steps[i] })),
  })
