/** An incident as text. Its judgement decides what is said. */
import type { Evidence } from '#contract/diagnosis'
import {
  affectedClusterIds,
  changeCaveats,
  changeTime,
  isNoLongerObserved,
  reportedParts,
  type Incident,
  type IncidentAccount,
} from '#contract/incidents'
import type { NextStep } from '#contract/judgement'
import { allowingCommand, commandOf } from '#contract/judgement-command'
import {
  accountFields,
  deedsOf,
  formatLasted,
  incidentFields,
  titleSentence,
  type IncidentField,
} from '#contract/judgement-fields'
import { LOG_FILES_CLUSTER_ID } from '#contract/log-files'
import { isUndated } from '#contract/logs'
import type { LostCommits } from '#contract/lost-writes'
import { oneLine, UNIT_MS } from '#core/base'
import { formatDuration } from '#core/observe'
import { formatInEnglish } from '#console/engines/messages'
import type { RelatedFinding } from '../../public-json/related-activity'
import { paint } from '../../terminal/screen'
import { wrapped } from '../../terminal/wrap'
import { formatTable, columnLines, formatColumns } from '../columns'
import type { Calls, Scope } from '../context'
import { briefTime, localTime } from '../local-time'
import { failureOf } from '../outcome'
import { pasteable } from '../pasteable'
import { bySeverity } from '../tones'
import { formatDiagnosis, paragraph } from './diagnosis'
import { currentIncidents, incidentsBetween, shownIdOf } from './find-incident'
import { formatActivity } from './related-activity'

type NameOf = Scope['nameOf']

export const startOf = ({ sinceMs, isStartUnknown }: Incident): string =>
  `${isStartUnknown ? 'before ' : ''}${briefTime(sinceMs)}`

export function durationOf(incident: Incident): string {
  const state = `${incident.isRecovering ? 'recovering' : 'open'}${incident.isSilenced ? ', silenced' : ''}`
  return formatLasted(incident, formatDuration, formatInEnglish) ?? state
}

export const clusterNamesOf = (incident: Incident, nameOf: NameOf): string =>
  affectedClusterIds(incident)
    .map((id) => nameOf(id))
    .join(', ')

function headerLines(incident: Incident, nameOf: NameOf, isStored: boolean): string[] {
  const { judgement, untilMs } = incident
  const start = startOf(incident)
  const period = untilMs === null ? `since ${start}` : `${start} to ${briefTime(untilMs)}`
  const facts = [
    bySeverity(judgement.severity),
    clusterNamesOf(incident, nameOf),
    ...(isUndated(incident.sinceMs) ? [] : [period, durationOf(incident)]),
    ...(isNoLongerObserved(incident) ? ['no longer observed'] : []),
    ...(incident.reconstructed ? ['reconstructed'] : []),
    ...(judgement.occurrences > 1 ? [`${judgement.occurrences} times`] : []),
    ...(isStored ? [shownIdOf(incident)] : []),
  ]
  return [paint('strong', formatInEnglish(judgement.title)), facts.join(' · ')].flatMap((line) =>
    wrapped(oneLine(line)),
  )
}

const painted = ({ value, detail, tone }: IncidentField): string =>
  paint(tone === 'critical' ? tone : undefined, formatInEnglish(value)) +
  (detail ? ` (${formatInEnglish(detail)})` : '')

/** Log files cannot tell what is still to repair. With several clusters, a table has the outages and losses. */
const fieldRows = (
  { judgement, clusterId, accounts }: Incident,
  nowMs: number,
  evidence: Evidence | undefined,
): string[][] =>
  incidentFields(judgement, nowMs, evidence)
    .filter(({ id }) => (id === 'to-repair' ? clusterId !== LOG_FILES_CLUSTER_ID : id === 'cause' || !accounts))
    .map((field) => [formatInEnglish(field.label), painted(field)])

function formatAccounts(accounts: readonly IncidentAccount[], nowMs: number): string {
  const rows = accounts.map((account) => {
    const fields = accountFields(account, nowMs).map(({ detail: _detail, ...field }) => field)
    const cells = ['leader', 'writes', 'lost-writes'].map((id) => fields.find((each) => each.id === id))
    return [account.clusterName, ...cells.map((field) => (field ? painted(field) : '-'))]
  })
  return formatTable([['CLUSTER', 'NEW LEADER', 'WRITES STOPPED', 'LOST WRITES'], ...rows])
}

/** Where its lost writes are saved, as HOST:PATH. */
export const savedPlaces = (incident: Incident): string[] =>
  [incident, ...(incident.dependents ?? [])]
    .flatMap(({ lostWrites = [] }) => lostWrites)
    .flatMap(({ onHost }) => (onHost?.state === 'saved' && onHost.path ? `${onHost.host}:${onHost.path}` : []))

function nextStepLines(incident: Incident, nameOf: NameOf, hasDetail = false, isStored = true): string[] {
  const step = incident.judgement.nextStep
  if (step === null) return []
  const clusterName = nameOf(step.clusterId) ?? step.clusterId
  const context = { clusterName, incidentId: shownIdOf(incident) }
  const sentence = (each: NextStep): string[] => wrapped(`  ${oneLine(formatInEnglish(each.sentence))}`, 2)
  const pasted = (command: string | null): string[] =>
    command === null || !isStored ? [] : [`  ${pasteable(command)}`]
  return [
    ...sentence(step),
    ...(hasDetail && step.detail ? [`  ${oneLine(formatInEnglish(step.detail))}`] : []),
    ...pasted(
      [step.sentence.key, step.sentence.parameters['ownKey']].includes('step.first.allow')
        ? allowingCommand(clusterName)
        : null,
    ),
    ...pasted(commandOf(step, context)),
    ...(step.wayOut && isStored ? [...sentence(step.wayOut), ...pasted(commandOf(step.wayOut, context))] : []),
  ]
}

/** Its title and next step, for below the state of its cluster. */
const formatBriefly = (incident: Incident, nameOf: NameOf): string =>
  [
    ...wrapped(
      oneLine(
        `Incident ${shownIdOf(incident)} in ${clusterNamesOf(incident, nameOf)}: ${bySeverity(incident.judgement.severity, formatInEnglish(incident.judgement.title))}`,
      ),
      2,
    ),
    ...nextStepLines(incident, nameOf),
  ].join('\n')

const timed = (entries: readonly { readonly atMs: number; readonly sentence: string }[]): string[] =>
  columnLines(
    entries
      .toSorted((one, other) => one.atMs - other.atMs)
      .map(({ atMs, sentence }) => ['', briefTime(atMs), sentence]),
  )

function changeLines(incident: Incident): string[] {
  const rows = (incident.changedFirst ?? []).map((each) => [
    '',
    changeTime(each, briefTime),
    formatInEnglish(each.sentence),
  ])
  const caveats = changeCaveats(incident).flatMap(({ sentence, grant }) => [
    ...wrapped(`  ${oneLine(formatInEnglish(sentence))}`, 2),
    ...(grant ? grant.split('\n').map((line) => `    ${pasteable(line)}`) : []),
  ])
  return [...columnLines(rows), ...caveats]
}

interface IncidentOptions {
  readonly evidence?: Evidence | undefined
  readonly activity?: readonly RelatedFinding[] | undefined
  readonly isVerbose?: boolean
  readonly nowMs?: number | undefined
  /** An incident that no console stores has no id or command. */
  readonly isStored?: boolean
}

/** The next step comes last, above the prompt. */
export function formatIncident(
  incident: Incident,
  nameOf: NameOf,
  { evidence, activity = [], isVerbose = true, nowMs = Date.now(), isStored = true }: IncidentOptions = {},
): string {
  const { diagnosis, judgement, notes = [], what } = incident
  const timeline = reportedParts(incident).map(({ atMs, clusterId, sentence }) => ({
    atMs,
    sentence: (clusterId === undefined ? '' : `${nameOf(clusterId) ?? ''}: `) + formatInEnglish(sentence),
  }))
  const done = [
    ...deedsOf(incident).map(({ atMs, sentence }) => ({ atMs, sentence: formatInEnglish(sentence) })),
    ...notes.map(({ atMs, by, text }) => ({ atMs, sentence: `Note by ${by}: ${text}` })),
  ]
  return [
    headerLines(incident, nameOf, isStored).join('\n'),
    ...(incident.accounts ? [formatAccounts(incident.accounts, nowMs)] : []),
    formatColumns([
      ...fieldRows(incident, nowMs, evidence),
      ...savedPlaces(incident).map((place) => ['Saved in', place]),
    ]),
    ...(diagnosis ? formatDiagnosis(diagnosis, evidence, judgement) : []),
    ...formatActivity(activity),
    ...paragraph('What changed first', changeLines(incident)),
    ...paragraph(
      'Timeline',
      isVerbose ? [`  ${oneLine(what.map(formatInEnglish).join(' '))}`, ...timed(timeline)] : [],
    ),
    ...paragraph('What was done', timed(done)),
    ...paragraph('Next step', nextStepLines(incident, nameOf, true, isStored)),
  ].join('\n\n')
}

export const formatLostCommits = ({ commits, total, member, host }: LostCommits): string =>
  [
    oneLine(`Commits that exist only on ${member} (read on host ${host}): ${total}.`),
    formatTable([
      ['TRANSACTION', 'COMMITTED', 'TABLES'],
      ...commits.map(({ id, atMs, tables }) => [id, atMs === null ? '?' : localTime(atMs), tables.join(', ') || '?']),
    ]),
    ...(total > commits.length ? [`… and ${total - commits.length} more.`] : []),
  ].join('\n')

/** Others are only counted. */
const BRIEF_INCIDENTS_MAX = 3

/** Paragraphs about the open incidents, the critical ones first. */
export async function describeOpenIncidents(calls: Calls, clusterId: string | null): Promise<string[]> {
  const rankOf = ({ judgement }: Incident): number => (judgement.severity === 'critical' ? 0 : 1)
  const found = await currentIncidents(calls, clusterId).catch(failureOf)
  // The state and its exit code need no history.
  if ('code' in found) return [oneLine(`! The incidents could not be read. ${found.message}`)]
  const open = found.sort((one, other) => rankOf(one) - rankOf(other))
  const clusters = open.length === 0 ? [] : await calls.call('clusters.list', {})
  const nameOf: NameOf = (id) => clusters.find((each) => each.id === id)?.name ?? id
  const more = open.length - BRIEF_INCIDENTS_MAX
  return [
    ...open.slice(0, BRIEF_INCIDENTS_MAX).map((each) => formatBriefly(each, nameOf)),
    ...(more > 0 ? [`… and ${more} more: ${pasteable('quorate incidents')}`] : []),
  ]
}

/** An incident that ended while Quorate was not watching has paged nobody, and a healthy state does not show it. */
export async function describeMissedIncidents(calls: Calls, clusterId: string | null): Promise<string[]> {
  const recent = await incidentsBetween(calls, clusterId, Date.now() - UNIT_MS.d).catch(() => [])
  const [latest, ...earlier] = recent.filter(({ reconstructed, untilMs }) => reconstructed && untilMs !== null)
  if (latest === undefined) return []
  const title = formatInEnglish(titleSentence(latest.judgement))
  const more = earlier.length > 0 ? ` And ${earlier.length} more.` : ''
  const lines = wrapped(oneLine(`While Quorate was not watching (${startOf(latest)}): ${title}${more}`), 2)
  return [[...lines, `  ${pasteable('quorate incidents')}`].join('\n')]
}
