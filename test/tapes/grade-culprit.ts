/** Grades by the words of the cause or first clue, so it needs no kind of cause for the injected fault. Pure. */
import type { JudgedCause, Judgement } from '#contract/judgement'
import { formatInEnglish } from '#console/engines/messages'
import type { Mark } from './grade'
import { lacksRules, type Mode } from './modes'
import type { Verdict } from './replay'
import type { Truth } from './tape'

/** The kinds of cause that only restate that writes fail or are slow. */
const RESTATEMENT = /^(client-writes-failing|client-errors-rose|writes-[a-z]+)$/

export const isGradedByCulprit = (mode: Mode, truth: Truth): boolean =>
  lacksRules(mode) || truth.hasOnlyCulprit === true

export const firstClueOf = (judgement: Judgement): JudgedCause | undefined =>
  (judgement as { clues?: JudgedCause[] }).clues?.[0]

const names = (said: JudgedCause | null | undefined, pattern: RegExp | undefined): boolean =>
  Boolean(said && pattern?.test(formatInEnglish(said.sentence)))

export function* marksOfCulprit({ summary, incidents }: Verdict, { culprit, bystander }: Truth): Iterable<Mark> {
  if (incidents.length === 0) {
    const isCalledHealthy =
      summary?.sentence.key === 'writes.go-on' && summary.issues.every(({ severity }) => severity === 'info')
    return yield isCalledHealthy ? ['wrong', 'the cluster is called healthy'] : ['unknown', 'no incident']
  }
  const judgements = incidents.map(({ judgement }) => judgement)
  for (const { cause } of judgements)
    if (names(cause, bystander)) yield ['wrong', 'the cause is the harmless disturbance']
    else if (cause && !RESTATEMENT.test(cause.kind) && !names(cause, culprit))
      yield ['wrong', `the cause is not ${cause.kind}`]
  if (!judgements.some((each) => names(each.cause, culprit) || names(firstClueOf(each), culprit)))
    yield ['unknown', 'neither the cause nor the first clue names the fault']
}
