/** An incident's diagnosis and evidence, as paragraphs. */
import {
  quotedLines,
  quotedSessions,
  rootCauseOf,
  savedFacts,
  unreadMessage,
  type Diagnosis,
  type Evidence,
} from '#contract/diagnosis'
import { causeSentence, type JudgedCause } from '#contract/judgement'
import { entryText } from '#contract/logs'
import { oneLine } from '#core/base'
import { formatTimeOfDay } from '#core/observe'
import { formatInEnglish } from '#console/engines/messages'
import { paint } from '../../terminal/screen'
import { wrapped } from '../../terminal/wrap'
import { pasteableHint } from '../pasteable'

const indented = (lines: readonly string[]): string[] =>
  lines.flatMap((line) => wrapped(`     ${oneLine(line).trimEnd()}`, 7))
export const paragraph = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [[paint('strong', title), ...lines].join('\n')]

const quote = (evidence: Evidence | undefined, ids?: readonly string[]): string[] =>
  indented(
    quotedLines(evidence, ids).map(
      (line) => `${formatTimeOfDay(line.atMs)} ${line.member} ${line.program}: ${entryText(line)} ${line.detail}`,
    ),
  )

export const formatDiagnosis = (
  diagnosis: Diagnosis,
  evidence: Evidence | undefined,
  cause: JudgedCause | null,
): string[] => [
  ...paragraph('Why it happened', [
    ...(rootCauseOf(diagnosis) ? [] : wrapped(`  ${oneLine(formatInEnglish(causeSentence(cause)))}`, 2)),
    ...diagnosis.chain.flatMap((link, at) => [
      ...wrapped(`  ${at + 1}. ${oneLine(formatInEnglish(link.sentence))}`, 5),
      ...quote(evidence, link.lineIds),
      ...indented(quotedSessions(evidence, link)),
    ]),
  ]),
  ...paragraph('Other errors', quote(evidence, evidence?.unrecognisedIds)),
  ...paragraph(
    'Could not be read',
    indented(
      diagnosis.unread.map(
        (each) => `${formatInEnglish(unreadMessage(each))} ${each.message} ${pasteableHint(each.hint)}`,
      ),
    ),
  ),
]

export const formatEvidence = (evidence: Evidence): string[] => [
  ...paragraph(
    'Saved state',
    indented(
      evidence.members
        .flatMap(savedFacts)
        .map(({ atMs, sentence }) => `${formatTimeOfDay(atMs)} ${formatInEnglish(sentence)}`),
    ),
  ),
  ...paragraph('Saved log lines', quote(evidence)),
]
