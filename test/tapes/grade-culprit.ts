/** Grades by the words of the cause or first clue, so it needs no kind of cause for the injected fault. Pure. */
import type { Evidence } from '#contract/diagnosis'
import type { Judgement } from '#contract/judgement'
import { causeQuotation, incidentFields } from '#contract/judgement-fields'
import { formatInEnglish } from '#console/engines/messages'
import type { Mark } from './grade'
import { lacksRules, type Mode } from './modes'
import type { Verdict } from './replay'
import type { Truth } from './tape'

/** The kinds of cause that only restate that writes fail or are slow. */
const RESTATEMENT = /^(client-writes-failing|client-errors-rose|writes-[a-z]+)$/

export const isGradedByCulprit = (mode: Mode, truth: Truth): boolean =>
  lacksRules(mode) || truth.hasOnlyCulprit === true

/** The cause as an operator reads it, who also gets the line that it quotes. */
function causeOf(judgement: Judgement, evidence: Evidence | undefined): string {
  const [{ value, detail } = {}] = incidentFields(judgement, 0, evidence)
  return [value, detail]
    .flatMap((each) => (each && each.key !== 'field.cause.clue' ? formatInEnglish(each) : []))
    .join(' ')
}

export function* marksOfCulprit(
  { summary, incidents, evidence }: Verdict,
  { culprit, bystander }: Truth,
): Iterable<Mark> {
  if (incidents.length === 0) {
    const isCalledHealthy =
      summary?.sentence.key === 'writes.go-on' && summary.issues.every(({ severity }) => severity === 'info')
    return yield isCalledHealthy ? ['wrong', 'the cluster is called healthy'] : ['unknown', 'no incident']
  }
  const named = incidents.map(({ judgement }, at) => ({
    ...judgement,
    text: causeOf(judgement, evidence[at]),
    isQuoted: causeQuotation(judgement.cause, evidence[at]) !== undefined,
  }))
  for (const { cause, text, isQuoted } of named) {
    const isClaim = isQuoted || (cause !== null && !RESTATEMENT.test(cause.kind))
    if (bystander?.test(text)) yield ['wrong', 'the cause is the harmless disturbance']
    else if (isClaim && !culprit?.test(text)) yield ['wrong', `the cause is not ${cause?.kind ?? 'the quotation'}`]
  }
  const texts = named.flatMap(({ text, clues = [] }) => [
    text,
    ...clues.slice(0, 1).map(({ sentence }) => formatInEnglish(sentence)),
  ])
  if (!texts.some((text) => culprit?.test(text)))
    yield ['unknown', 'neither the cause nor the first clue names the fault']
}
