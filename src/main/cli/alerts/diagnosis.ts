/** An incident's diagnosis and evidence, as paragraphs. */
import {
  countLabel,
  newMessages,
  quotedLines,
  quotedSessions,
  rootCauseOf,
  savedFacts,
  unreadMessage,
  type CountedLine,
  type Diagnosis,
  type Evidence,
} from '#contract/diagnosis'
import { causeSentence, type Judgement, type Proof } from '#contract/judgement'
import { causeQuotation, listedClues, proofRows } from '#contract/judgement-fields'
import { entryText, isUndated } from '#contract/logs'
import { oneLine, truncate } from '#core/base'
import { formatTimeOfDay } from '#core/observe'
import { formatInEnglish } from '#console/engines/messages'
import { paint } from '../../terminal/screen'
import { wrapped } from '../../terminal/wrap'
import { pasteableHint } from '../pasteable'

const indented = (lines: readonly string[]): string[] =>
  lines.flatMap((line) => wrapped(`     ${oneLine(line).trimEnd()}`, 7))
export const paragraph = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [[paint('strong', title), ...lines].join('\n')]

const formatLine = (line: CountedLine): string =>
  `${[isUndated(line.atMs) ? '' : formatTimeOfDay(line.atMs), line.member, line.program, countLabel(line)].join(' ').trim()}: ${entryText(line)}`

const formatObservation = ({ atMs, sentence }: Pick<Proof, 'atMs' | 'sentence'>): string =>
  `${atMs === null || isUndated(atMs) ? '' : formatTimeOfDay(atMs)} ${formatInEnglish(sentence)}`.trim()

/** A stack trace would fill the screen. `--evidence` shows all that is saved of it. */
const DETAIL_CHARACTERS_MAX = 300

export const quote = (lines: readonly CountedLine[], detailMax = DETAIL_CHARACTERS_MAX): string[] =>
  indented(lines.map((line) => `${formatLine(line)} ${truncate(line.detail, detailMax)}`))

export const formatDiagnosis = (
  diagnosis: Diagnosis,
  evidence: Evidence | undefined,
  judgement: Judgement,
): string[] => [
  ...paragraph('Why it happened', [
    ...(rootCauseOf(diagnosis) || causeQuotation(judgement.cause, evidence)
      ? []
      : wrapped(`  ${oneLine(formatInEnglish(causeSentence(judgement.cause)))}`, 2)),
    ...diagnosis.chain.flatMap((link, at) => [
      ...wrapped(`  ${at + 1}. ${oneLine(formatInEnglish(link.sentence))}`, 5),
      ...indented((link.observations ?? []).map(formatObservation)),
      ...quote(quotedLines(evidence, link.lineIds)),
      ...indented(quotedSessions(evidence, link)),
    ]),
  ]),
  ...paragraph(
    'Clues',
    listedClues(judgement, evidence).flatMap(({ sentence }) => wrapped(`  ${oneLine(formatInEnglish(sentence))}`, 4)),
  ),
  ...paragraph('New in the logs', quote(newMessages(evidence))),
  ...paragraph(
    'Could not be read',
    indented(
      diagnosis.unread.map(
        (each) => `${formatInEnglish(unreadMessage(each))} ${each.message} ${pasteableHint(each.hint)}`,
      ),
    ),
  ),
]

export const formatEvidence = (judgement: Judgement, evidence: Evidence): string[] => [
  ...paragraph(
    formatInEnglish({ key: 'field.proofs', parameters: {} }),
    proofRows(judgement, evidence).flatMap(({ label, proofs }) => [
      `  ${formatInEnglish(label)}`,
      ...proofs.flatMap((each) => [
        ...indented([formatObservation(each)]),
        ...quote(quotedLines(evidence, each.lineIds)),
      ]),
    ]),
  ),
  ...paragraph('Saved state', indented(evidence.members.flatMap(savedFacts).map(formatObservation))),
  ...paragraph('Saved log lines', quote(quotedLines(evidence), Infinity)),
]
