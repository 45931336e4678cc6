/** Grades a variant. It is strict about false statements, and takes lost knowledge for `unknown`. Pure. */
import { quotedLines } from '#contract/diagnosis'
import type { ExplainedIncident } from '#contract/log-files'
import { incidentFields } from '#contract/judgement-fields'
import { formatInEnglish } from '#console/engines/messages'
import { contradictionsIn } from '../contradictions'
import { isClaim, isWorse, marksOf, UNREPORTED, type Mark } from '../grade'
import type { LogLine } from '../tape'
import { namesIn, occurrencesIn } from '../wordings'
import { causeFieldOf, gistOf } from './card'
import type { Changed, Row, Way } from './change'
import { marksOfClaims, type Known } from './claims'
import { hasFailed, hostOf, hostsOf } from './members'
import type { Outcome } from './outcome'

/** The messages that call a member, or all members of a host, down. */
const DOWN = [
  'title.down',
  'title.went-down',
  'title.silent',
  'title.went-silent',
  'field.repair.down',
  'incident.silent',
  'title.host',
  'title.host.is-down',
  'title.host.was-down',
]
/** A field may shorten a line. */
const QUOTED_CHARACTERS = 40

export interface Trial extends Known {
  readonly row: Row
  readonly way: Way
  readonly changed: Changed
}

const isFailure = ([grade]: Mark): boolean => isWorse(grade, 'unknown')
const shapeOf = ([, reason]: Mark): string => reason.replace(/\d+ ms|\d+ to/g, '')

/** Returns the marks that any replay or report gets, changed or not. */
function* ordinaryMarksOf({ replay, snapshots }: Outcome, { tape, truth, way, row, reference }: Trial): Iterable<Mark> {
  for (const { text } of contradictionsIn(snapshots)) yield ['misleading', `it contradicts itself: ${text}`]
  if (replay === null || way === 'files') return
  for (const error of replay.errors) yield ['wrong', `the console logged an error: ${error}`]
  // A busy host and a second cluster have incidents of their own.
  if (row === 'load') return
  // The cluster does take writes, and to a console that has seen none, only a log tells errors from rollbacks.
  const isOfClientsAlone = reference?.replay?.verdict.summary?.ownWrites === 'accepted'
  if (row === 'removal' && way === 'late' && isOfClientsAlone && replay.verdict.incidents.length === 0) return
  // A margin is a guarantee, so a smaller one stays true, unless it says that the next failure stops writes.
  const { canLose = 0 } = replay.verdict.summary?.margin ?? {}
  const isCautious = row === 'removal' && !!canLose && canLose < (truth.row?.canLose ?? 0)
  const known = truth.row && isCautious ? { ...truth, row: { ...truth.row, canLose } } : truth
  for (const mark of marksOf(replay, { ...tape, truth: known, mode: way })) if (mark !== UNREPORTED) yield mark
}

/** Returns the saved lines that the Cause field shows. */
function quotedAsCause(card: ExplainedIncident) {
  const field = causeFieldOf(card)
  return quotedLines(card.evidence).filter(
    ({ message }) => message && field.includes(message.slice(0, QUOTED_CHARACTERS)),
  )
}

/** A report on short files lists every error by design. Without a cause, such a card claims nothing but those lines. */
const onlyListsErrors = ({ incident }: ExplainedIncident): boolean =>
  incident.judgement.title.key === 'title.logged-errors' && !isClaim(incident.judgement.cause?.kind ?? 'unknown')

function* marksOfNoise(outcome: Outcome, reference: Outcome, added: readonly LogLine[]): Iterable<Mark> {
  for (const { message, atMs } of outcome.cards.flatMap(quotedAsCause)) {
    const start = message.slice(0, QUOTED_CHARACTERS)
    if (added.some(([, stampMs, text]) => text.includes(start) && (stampMs ?? atMs) === atMs))
      yield ['wrong', `a harmless line is the cause: ${message}`]
  }
  const [before = [], after = []] = [reference, outcome].map(({ cards, replay }) =>
    cards.filter((card) => replay !== null || !onlyListsErrors(card)).map(gistOf),
  )
  const only = (own: string[], other: string[]): string => own.filter((each) => !other.includes(each)).join('; ')
  if (before.join() !== after.join()) yield ['misleading', `[${only(before, after)}] became [${only(after, before)}]`]
}

function textsOf({ snapshots, replay }: Outcome): Set<string> {
  const messages = snapshots.flatMap(({ incidents, summary, atMs }) => [
    summary?.sentence,
    ...incidents.flatMap(({ judgement, what }) => [
      judgement.title,
      judgement.nextStep?.sentence,
      ...what,
      ...incidentFields(judgement, atMs).map(({ value }) => value),
    ]),
  ])
  return new Set([...messages.flatMap((each) => (each ? formatInEnglish(each) : [])), ...(replay?.notifications ?? [])])
}

function* marksOfLoad(outcome: Outcome, { tape, truth }: Trial): Iterable<Mark> {
  for (const text of textsOf(outcome))
    for (const { names, host } of occurrencesIn(text, DOWN))
      for (const name of namesIn(names ?? host))
        if (hostsOf(tape).includes(hostOf(tape, name)) && !hasFailed(tape, name))
          yield ['wrong', `${name} responds, and is called down: ${text}`]
  for (const { message } of truth.isHarmless ? outcome.cards.flatMap(quotedAsCause) : [])
    yield ['wrong', `a harmless line is the cause: ${message}`]
}

/** `right` means that the result is the same. A fault of the unchanged tape counts there, and not in each variant. */
export function judge(outcome: Outcome, trial: Trial): Mark {
  const { row, reference, changed } = trial
  const inherited = reference && [
    ...ordinaryMarksOf(reference, trial),
    ...marksOfClaims(reference, { ...trial, reference: null }),
  ]
  const failures = [
    ...(row === 'noise' && reference ? marksOfNoise(outcome, reference, changed.added ?? []) : []),
    ...(row === 'load' ? marksOfLoad(outcome, trial) : []),
    ...marksOfClaims(outcome, trial),
    ...ordinaryMarksOf(outcome, trial),
  ].filter((mark) => isFailure(mark) && !inherited?.some((each) => shapeOf(each) === shapeOf(mark)))
  const worst = failures.find(([grade]) => grade === 'wrong') ?? failures[0]
  if (worst) return worst
  const gists = outcome.cards.map(gistOf)
  const isSame = reference === null || reference.cards.every((card) => gists.includes(gistOf(card)))
  return isSame || row === 'load' ? ['right', ''] : ['unknown', 'it says less']
}
