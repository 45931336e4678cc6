/** A judgement as the fields that the window, the terminal, receivers and reports show. */
import { truncate } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import { formatNames } from '#core/observe/message-builders'
import { formatBytes, formatDuration, messageText } from '#core/observe/messages'
import { personOf } from './approvals'
import { newMessages, QUOTATION_LINKS, quotedLines, type CountedLine, type Evidence } from './diagnosis'
import { isSameAcknowledgement, type Acknowledgement, type Incident, type IncidentAccount } from './incidents'
import {
  CLAIMS,
  type DurationBounds,
  type JudgedCause,
  type JudgedLoss,
  type Judgement,
  type Proof,
  type Proofs,
  type RepairState,
  type TakenAction,
  type WriteImpact,
} from './judgement'
import { JUDGEMENT_MESSAGES, judgementMessage as message } from './judgement-messages'
import { entryText } from './logs'

export interface IncidentField {
  readonly id: 'cause' | 'writes' | 'leader' | 'lost-writes' | 'to-repair'
  readonly label: LocalizedMessage
  readonly value: LocalizedMessage
  readonly detail?: LocalizedMessage
  /** `none`: nothing happened, so a short form may omit the field. `critical`: writes are stopped or lost. */
  readonly tone?: 'none' | 'critical'
}
type Content = Omit<IncidentField, 'id' | 'label'>

/** Returns the unit that shows a duration. */
const unitMsOf = (ms: number): number =>
  [86_400_000, 3_600_000, 60_000].find((each) => ms >= 2 * each) ?? (ms < 1_000 ? 1 : 1_000)

/** An upper bound is rounded up, so that the true duration stays within. */
export const roundedUpMs = (atMostMs: number): number => Math.ceil(atMostMs / unitMsOf(atMostMs)) * unitMsOf(atMostMs)

/** An estimate of minutes must not lose most of one. */
export const roundedMs = (ms: number): number =>
  unitMsOf(ms) > 1_000 ? Math.round(ms / unitMsOf(ms)) * unitMsOf(ms) : ms

/** Upper bounds that are shown in seconds, because whole minutes would widen them by a tenth to a half. */
const FEW_MINUTES = { minMs: 119_000, maxMs: 600_000 }

export function boundsMessage({ atLeastMs, atMostMs }: DurationBounds): LocalizedMessage {
  if (atLeastMs === atMostMs) return message('field.duration', { forMs: atMostMs })
  if (atLeastMs >= 1_000 && atMostMs > FEW_MINUTES.minMs && atMostMs < FEW_MINUTES.maxMs)
    return message('field.duration.seconds', {
      atLeast: Math.floor(atLeastMs / 1_000),
      atMost: Math.ceil(atMostMs / 1_000),
    })
  const forMs = roundedUpMs(atMostMs)
  if (formatDuration(atLeastMs) === formatDuration(forMs)) return message('field.duration', { forMs })
  return message(atLeastMs === 0 ? 'field.duration.at-most' : 'field.duration.between', { atLeastMs, forMs })
}

function figureMessage({ atLeastMs, atMostMs }: DurationBounds, aboutMs: number | undefined): LocalizedMessage {
  if (atLeastMs === atMostMs) return message('field.duration', { forMs: atMostMs })
  return aboutMs === undefined
    ? message('field.duration.at-most', { forMs: roundedUpMs(atMostMs) })
    : message('field.duration.about', { forMs: roundedMs(aboutMs) })
}

/** The polls before and after an outage add about this much to its upper bound. */
const POLL_SLACK_MS = 2_000

/** Formats how long an incident lasted. That is only what was seen, and says so if writes may have been down longer. */
export function formatLasted(
  { sinceMs, untilMs, judgement }: Incident,
  formatSpan: (ms: number) => string,
  formatMessage: (message: LocalizedMessage) => string,
): string | null {
  if (untilMs === null) return null
  const duration = formatSpan(untilMs - sinceMs)
  const isPartlySeen = (judgement.writes.downtime?.atMostMs ?? 0) > untilMs - sinceMs + POLL_SLACK_MS
  return isPartlySeen ? formatMessage(message('field.duration.seen', { duration })) : duration
}

/** The times of a stop must not suggest another duration than its bounds. */
function periodMessage(sinceAtMs: number, untilAtMs: number, downtime: DurationBounds | null): LocalizedMessage {
  const [times, periodMs] = [{ sinceAtMs, untilAtMs }, untilAtMs - sinceAtMs]
  if (downtime === null) return message('field.period', times)
  const { atLeastMs, atMostMs } = downtime
  if (periodMs > atMostMs + POLL_SLACK_MS) return message('field.writes.in-total', times)
  if (periodMs < atLeastMs - POLL_SLACK_MS || atMostMs > 2 * (periodMs + POLL_SLACK_MS))
    return message('field.writes.around', { sinceAtMs })
  return message(boundsMessage(downtime).key === 'field.duration' ? 'field.period' : 'field.period.about', times)
}

function throughContent(
  { address, aboutMs }: NonNullable<WriteImpact['through']>,
  ofMembers: LocalizedMessage | null,
): Content {
  const members = ofMembers && messageText(ofMembers, JUDGEMENT_MESSAGES)
  return {
    value: message('field.duration.about', { forMs: roundedMs(aboutMs) }),
    detail: members
      ? message('field.writes.through.members', { address, members })
      : message('field.writes.through', { address }),
  }
}

function writesContent(writes: WriteImpact, nowMs: number): Content {
  const { state, sinceMs, untilMs, downtime, isStartUnknown } = writes
  if (writes.isProvisional && state !== 'stopped') return { value: message('field.writes.reading') }
  if (state === 'unaffected') return { value: message('field.writes.unaffected'), tone: 'none' }
  const since = sinceMs !== null && {
    detail: message(isStartUnknown ? 'field.since-before' : 'field.since', { sinceAtMs: sinceMs }),
  }
  if (state === 'stopped') {
    const earlierMs = downtime?.atLeastMs ?? 0
    const forMs = earlierMs + Math.max(0, nowMs - (sinceMs ?? nowMs))
    const again = sinceMs !== null &&
      earlierMs > 0 && { detail: message('field.since.again', { sinceAtMs: sinceMs, forMs: earlierMs }) }
    const isLowerBound = isStartUnknown || (downtime?.atMostMs ?? 0) > earlierMs + POLL_SLACK_MS
    const value = message(isLowerBound ? 'field.duration.at-least' : 'field.writes.stopped', { forMs })
    return { value, ...since, ...again, tone: 'critical' }
  }
  if (state === 'unknown')
    return !downtime?.atLeastMs
      ? { value: message('field.unknown') }
      : {
          value: message('field.duration.at-least', { forMs: downtime.atLeastMs }),
          detail: message('field.writes.unproved'),
        }
  if (writes.through) return throughContent(writes.through, downtime && figureMessage(downtime, writes.aboutMs))
  if (isStartUnknown && downtime !== null)
    return { value: message('field.duration.at-least', { forMs: downtime.atLeastMs }), ...since }
  const value = downtime === null ? message('field.writes.resumed') : figureMessage(downtime, writes.aboutMs)
  if (sinceMs === null || untilMs === null || untilMs - sinceMs < 1_000) return { value }
  return { value, detail: periodMessage(sinceMs, untilMs, downtime) }
}

function lossContent(loss: JudgedLoss | null): Content {
  if (loss === null || loss.verdict === 'none-known')
    return { value: message(loss?.state === 'none' ? 'field.none' : 'field.loss.none-known'), tone: 'none' }
  const { verdict, count, unit, isLowerBound, state, member } = loss
  if (verdict === 'unknown')
    return {
      value: message('field.unknown'),
      detail: loss.atMostBytes
        ? message('field.loss.at-most', { amount: formatBytes(loss.atMostBytes) })
        : message('field.loss.not-compared'),
    }
  return {
    value:
      count === null || unit === null
        ? message('field.loss.uncounted')
        : message(`field.loss.${unit}${isLowerBound ? '.at-least' : ''}`, { count, amount: formatBytes(count) }),
    ...(member && state && state !== 'none' && { detail: message(`field.loss.${state}`, { name: member.name }) }),
    tone: 'critical',
  }
}

const joinedClauses = (first: LocalizedMessage, second: LocalizedMessage): LocalizedMessage =>
  message('title.comma', {
    first: messageText(first, JUDGEMENT_MESSAGES),
    second: messageText(second, JUDGEMENT_MESSAGES),
  })

/** These causes stop writes on their way to the members. */
const KINDS_BEFORE_MEMBERS = ['misdirected', 'entry-failing']

function repairContent({ toRepair: pending, cause, writes, lostWrites, isFaultPresent, proofs }: Judgement): Content {
  const [first] = pending
  const isUnobserved = cause?.kind === 'not-observed' && writes.state === 'unknown'
  if (first === undefined && isUnobserved) return { value: message('field.unknown') }
  // A stop may lie with a member that nobody reports, and a wiped cluster may need a restore.
  const isWiped = lostWrites?.verdict === 'lost' && lostWrites.member === null && lostWrites.count === null
  const isUnplacedStop = writes.state === 'stopped' && !KINDS_BEFORE_MEMBERS.includes(cause?.kind ?? '')
  if (first === undefined && (isUnplacedStop || isWiped)) return { value: message('field.unknown'), tone: 'none' }
  if (first === undefined) {
    const isProven = proofs?.toRepair.length !== 0
    const key = isFaultPresent ? 'field.repair.fault' : isProven ? 'field.repair.none' : 'field.unknown'
    return { value: message(key), tone: 'none' }
  }
  const clauseOf = (state: RepairState): LocalizedMessage => {
    const alike = pending.filter((each) => each.state === state)
    return message(`field.repair.${state}`, { names: formatNames(alike), count: alike.length })
  }
  const others = [...new Set(pending.map(({ state }) => state))].slice(1).map(clauseOf)
  return { value: clauseOf(first.state), ...(others.length > 0 && { detail: others.reduce(joinedClauses) }) }
}

/** These causes say that a process ended or gave errors, but not why. */
const UNEXPLAINED_KINDS = ['gone', 'exited', 'start-failed', 'client-writes-failing']
/** By the kind of a cause: the links of the quotations that add to it. */
const DETAILING_LINKS: Readonly<Record<string, readonly string[]>> = {
  crashed: ['start', 'end'],
  lag: ['replicas'],
  'parameter-changed': ['clients'],
  'schema-changed': ['clients'],
  'access-changed': ['clients'],
}
const QUOTED_CHARACTERS_MAX = 240

const isUnexplained = (cause: JudgedCause | null): boolean => cause === null || UNEXPLAINED_KINDS.includes(cause.kind)

/** Returns the quotation that stands in for an unknown cause. Only one with a link to the symptom does. */
export function causeQuotation(
  cause: JudgedCause | null,
  evidence: Evidence | null | undefined,
): CountedLine | undefined {
  if (!isUnexplained(cause)) return undefined
  const lines = newMessages(evidence)
  return QUOTATION_LINKS.map((link) => lines.find((each) => each.link === link)).find(Boolean)
}

/** Returns the clues that are worth a list: the first stands beside the cause, and an explained cause needs none. */
export const listedClues = (
  { cause, clues = [] }: Judgement,
  evidence: Evidence | null | undefined,
): readonly JudgedCause[] => (clues.length > 1 && isUnexplained(cause) && !causeQuotation(cause, evidence) ? clues : [])

const quoted = (line: CountedLine): LocalizedMessage =>
  message('field.cause.quotation', { text: truncate(entryText(line), QUOTED_CHARACTERS_MAX) })

const clueMessage = ({ sentence }: JudgedCause): LocalizedMessage => ({
  ...message('field.cause.clue'),
  rest: [sentence],
})

function causeContent(
  { cause, proofs, clues: [clue] = [] }: Judgement,
  evidence: Evidence | null | undefined,
): Content {
  const line = causeQuotation(cause, evidence)
  if (line?.link)
    return { value: quoted(line), detail: message(`field.cause.link.${line.link}`, { name: line.member }) }
  const links = DETAILING_LINKS[cause?.kind ?? '']
  const [statement] = cause?.kind === 'slow-statement' ? quotedLines(evidence, proofs?.cause[0]?.lineIds ?? []) : []
  const detail = statement ?? (links && newMessages(evidence).find(({ link }) => link && links.includes(link)))
  const value = cause?.sentence ?? message('field.unknown')
  if (detail) return { value, detail: quoted(detail) }
  return { value, ...(clue && isUnexplained(cause) && { detail: clueMessage(clue) }) }
}

/** Returns the field of the cause as one line. */
export function causeLine(judgement: Judgement, evidence: Evidence | null | undefined, format: Format): string {
  const [first = '', second = ''] = rowsOf(incidentFields(judgement, 0, evidence).slice(0, 1), format)[0] ?? []
  return format(message('title.colon', { first, second }))
}

/** Returns what an incident did to one cluster: its outage, its new leader if it has one, and its loss. */
export function accountFields({ judgement, failover }: Incident, nowMs: number): IncidentField[] {
  const [, ...fields] = incidentFields(judgement, nowMs).filter(({ id }) => id !== 'to-repair')
  const leader = failover && { label: message('field.leader'), value: message('field.leader.changed', failover) }
  return leader ? fields.toSpliced(1, 0, { id: 'leader', ...leader }) : fields
}

/** Always the same four, in the order in which they are shown. With `evidence`, the cause may quote a log. */
export function incidentFields(judgement: Judgement, nowMs: number, evidence?: Evidence | null): IncidentField[] {
  const { writes, lostWrites } = judgement
  return [
    { id: 'cause', label: message('field.cause'), ...causeContent(judgement, evidence) },
    {
      id: 'writes',
      label: message(writes.isPartial ? 'field.some-writes' : 'field.writes'),
      ...writesContent(writes, nowMs),
    },
    { id: 'lost-writes', label: message('field.loss'), ...lossContent(lostWrites) },
    { id: 'to-repair', label: message('field.repair'), ...repairContent(judgement) },
  ]
}

const CLAIM_LABELS = {
  title: 'field.title',
  cause: 'field.cause',
  writes: 'field.writes',
  loss: 'field.loss',
  toRepair: 'field.repair',
} as const

const boundsSentence = ({ atLeastMs, atMostMs }: DurationBounds): LocalizedMessage =>
  message('proof.writes.bounds', { atLeastMs, forMs: roundedUpMs(atMostMs) })

/** Returns the proofs of each claim that has any. With `evidence`, a quoted cause has its line. */
export function proofRows(
  { proofs, cause, writes: { downtime } }: Judgement,
  evidence?: Evidence | null,
): { readonly claim: (typeof CLAIMS)[number]; readonly label: LocalizedMessage; readonly proofs: readonly Proof[] }[] {
  const line = causeQuotation(cause, evidence)
  const isListed = proofs?.cause.some(({ lineIds }) => line && lineIds.includes(line.id))
  const ofLine = line?.link &&
    !isListed && {
      clusterId: line.clusterId,
      atMs: line.atMs,
      sentence: message('proof.linked', { linkKey: `field.cause.link.${line.link}`, name: line.member }),
      lineIds: [line.id],
    }
  const [ofWrites] = proofs?.writes ?? []
  const ofBounds = ofWrites && downtime && { ...ofWrites, atMs: null, lineIds: [], sentence: boundsSentence(downtime) }
  const added: Partial<Record<keyof Proofs, Proof | false | null | undefined>> = { cause: ofLine, writes: ofBounds }
  return CLAIMS.map((claim) => ({
    claim,
    label: message(CLAIM_LABELS[claim]),
    proofs: [...(proofs?.[claim] ?? []), added[claim]].filter((each) => !!each),
  })).filter((row) => row.proofs.length > 0)
}

/** Their titles take the subject as their object. Others have one, as "Terminate a session" does. */
const TRANSITIVE_VERBS = ['start', 'stop', 'restart', 'rejoin', 'reinitialize']

/** Returns what follows the title of an action. */
export const actionSubject = ({ verb, subject }: TakenAction): string | null =>
  subject === null || TRANSITIVE_VERBS.includes(verb) ? subject : `(${subject})`

/** "Rejoin pg2, by alice: done". */
export function actionMessage(action: TakenAction): LocalizedMessage {
  const [{ title, by, state }, subject] = [action, actionSubject(action)]
  const outcome = state === 'done' || state === 'running' || state === 'rolled-back' ? state : 'incomplete'
  return message(subject === null ? 'taken.on-cluster' : 'taken.on-subject', {
    title,
    subject: subject ?? '',
    by: personOf(by),
    outcomeKey: `taken.${outcome}`,
  })
}

/** "Acknowledged by alice: the disk is ordered". */
function acknowledgementMessage({ by = '', note }: Acknowledgement): LocalizedMessage {
  const [actionKey, values] = [by ? 'taken.acknowledged-by' : 'taken.acknowledged', { by: personOf(by) }] as const
  return note === '' ? message(actionKey, values) : message('taken.noted', { ...values, actionKey, note })
}

interface Deed {
  readonly kind: 'action' | 'acknowledgement'
  readonly atMs: number
  readonly clusterId: string
  readonly sentence: LocalizedMessage
}

/** Returns the operations and acknowledgements of an incident, oldest first. */
export function deedsOf({
  judgement,
  acknowledgements = [],
}: Pick<Incident, 'judgement' | 'acknowledgements'>): Deed[] {
  const deed = (
    kind: Deed['kind'],
    { atMs, clusterId }: TakenAction | Acknowledgement,
    sentence: LocalizedMessage,
  ): Deed => ({ kind, atMs, clusterId, sentence })
  return [
    ...judgement.actions.map((each) => deed('action', each, actionMessage(each))),
    ...acknowledgements
      .filter((each, at, all) => all.findIndex((other) => isSameAcknowledgement(each, other)) === at)
      .map((each) => deed('acknowledgement', each, acknowledgementMessage(each))),
  ].sort((one, other) => one.atMs - other.atMs)
}

/** Returns the title with a full stop, for running text. */
export const titleSentence = ({ title }: Judgement): LocalizedMessage =>
  // Any other title, such as that of a lone alert, is a sentence already.
  title.key.startsWith('title.')
    ? { ...title, key: 'field.sentence', parameters: { ...title.parameters, titleKey: title.key } }
    : title

/** What a desktop notification says. `situation` tells whether writes go on. */
export function notificationMessages(
  { judgement, sinceMs, untilMs }: Pick<Incident, 'judgement' | 'sinceMs' | 'untilMs'>,
  situation?: LocalizedMessage,
): LocalizedMessage[] {
  return [
    untilMs === null ? undefined : { key: 'incident.over', parameters: { forMs: untilMs - sinceMs } },
    titleSentence(judgement),
    judgement.cause?.sentence,
    situation,
    judgement.nextStep?.sentence,
  ].filter((each) => each !== undefined)
}

type Row = readonly [label: string, text: string]
type Format = (message: LocalizedMessage) => string

const rowsOf = (fields: readonly IncidentField[], format: Format): Row[] =>
  fields
    .filter(({ tone }) => tone !== 'none')
    .map(({ label, value, detail }) => [format(label), format(value) + (detail ? ` (${format(detail)})` : '')])

/** Returns a row for each cluster to which something has happened. */
export const accountRows = (accounts: readonly IncidentAccount[], nowMs: number, format: Format): Row[] =>
  accounts.flatMap((account): Row[] => {
    const fields = accountFields(account, nowMs).map(({ detail: _detail, ...field }) => field)
    const texts = rowsOf(fields, format).map(([first, second]) => format(message('title.colon', { first, second })))
    return texts.length > 0 ? [[account.clusterName, texts.join(' · ')]] : []
  })

/** Returns each field in which something happened, and what was done. Accounts take the place of outage and loss. */
export function fieldRows(
  { judgement, accounts }: Pick<Incident, 'judgement' | 'accounts'>,
  nowMs: number,
  format: Format,
  evidence?: Evidence,
): Row[] {
  const fields = incidentFields(judgement, nowMs, evidence)
  const rows = accounts
    ? [
        ...rowsOf(fields.slice(0, 1), format),
        ...accountRows(accounts, nowMs, format),
        ...rowsOf(fields.slice(-1), format),
      ]
    : rowsOf(fields, format)
  const actions = judgement.actions.map((each) => format(actionMessage(each))).join('; ')
  return actions === '' ? rows : [...rows, [format(message('field.actions')), actions]]
}
