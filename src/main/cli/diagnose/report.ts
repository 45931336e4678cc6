/** Prints a cluster's state, its incidents, and what could not be read. */
import { activityOfPresent } from '#contract/activity-periods'
import { newMessages, type CountedLine } from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import type { ExplainedIncident } from '#contract/log-files'
import { entryText } from '#contract/logs'
import { RECORDING_LIMITS } from '#contract/recordings'
import { oneLine, present } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { entryStateMessage } from '#core/observe'
import { formatInEnglish } from '#console/engines/messages'
import { publicIncident } from '../../public-json/records'
import { readRelated } from '../../public-json/related-activity'
import { publicClusterStatus } from '../../public-json/status'
import { wrapped } from '../../terminal/wrap'
import { paragraph, quote } from '../alerts/diagnosis'
import { incidentsBetween } from '../alerts/find-incident'
import { activityOfEach, formatActivity } from '../alerts/related-activity'
import type { Calls, Scope } from '../context'
import { localTime } from '../local-time'
import { must, printed, type Outcome } from '../outcome'
import { formatState, requestStatus, statusExitCode } from '../status-command'
import type { Unread } from './hosts'
import { failedLogins, failedWrites } from './logged-failures'
import { formatIncidents, notes, saveRecording, type Request } from './request'

interface Examined {
  readonly clusterId: string
  readonly sinceMs: number
  /** The console is the user's, and outlives the command. */
  readonly isStored: boolean
  /** The user gave its address, so only the command's own console knows the cluster. */
  readonly isUnattached: boolean
  readonly unread: readonly Unread[]
}

/** By code. The console’s own hints are for an attached cluster. */
const HINTS: Readonly<Record<string, string>> = {
  'no-host':
    'To read the logs, specify the SSH hosts: --hosts HOST,HOST [--ssh-config FILE]. Or copy the logs and run: quorate diagnose --logs FILE',
  'no-source': 'Check the port, or copy the log and run: quorate diagnose --logs FILE',
}
const TO_OPERATE = 'Quorate can plan and run this repair once the cluster is attached to a running console.'

const urgencyOf = ({ untilMs, judgement }: Incident): number =>
  2 * Number(untilMs === null) + Number(judgement.severity === 'critical')

/** The read-only mode of the command's own console is no setting that the user could change. */
function withAttachFirst(incident: Incident): Incident {
  const { judgement } = incident
  if (judgement.nextStep?.sentence.key !== 'step.first.allow') return incident
  const sentence = { ...judgement.nextStep.sentence, key: 'step.first.attach' }
  return { ...incident, judgement: { ...judgement, nextStep: { ...judgement.nextStep, sentence } } }
}

/** Lists each problem once. Where detection has failed, that says more than the lack of host access. */
function merged(all: readonly Unread[], isStored: boolean) {
  const failed = all.flatMap(({ source, code, members }) => (source === 'host' && code !== 'no-host' ? members : []))
  return [...Map.groupBy(all, ({ message }) => message).values()].flatMap((group) => {
    const { source, code, message, hint = null } = present(group[0], 'a group is not empty')
    const named = [...new Set(group.flatMap((each) => each.members))]
    const members = named.filter((each) => code !== 'no-host' || !failed.includes(each))
    return members.length === 0 ? [] : { members, source, code, message, hint: isStored ? hint : (HINTS[code] ?? hint) }
  })
}

/** Returns why each address that has never responded could not be polled. */
function silentAddresses(observations: readonly NodeObservation[]): Unread[] {
  return observations.flatMap(({ name, isUnidentified, reachability, reason }) =>
    isUnidentified && reason ? { members: [name], source: 'engine', code: reachability, message: reason } : [],
  )
}

const publicLine = (line: CountedLine) => ({
  member: line.member,
  atMs: line.atMs,
  count: line.count,
  text: entryText(line),
})

export async function report(request: Request, calls: Calls, examined: Examined): Promise<Outcome> {
  const { clusterId, sinceMs, isStored } = examined
  const { atMs, clusters } = must(await requestStatus(calls))
  const status = present(
    clusters.find(({ cluster }) => cluster.id === clusterId),
    'the cluster is attached',
  )
  const nameOf: Scope['nameOf'] = (id) => clusters.find(({ cluster }) => cluster.id === id)?.cluster.name ?? id
  const incidents: ExplainedIncident[] = []
  const listed = await incidentsBetween(calls, clusterId, sinceMs)
  for (const incident of listed.toSorted((one, other) => urgencyOf(other) - urgencyOf(one))) {
    const evidence = await calls.call('incidents.evidence', { incidentId: incident.id })
    incidents.push({ incident: examined.isUnattached ? withAttachFirst(incident) : incident, evidence })
  }
  const open = incidents.flatMap(({ incident }) => (incident.untilMs === null ? incident : []))
  const activity = await activityOfEach(
    calls,
    incidents.map(({ incident }) => incident),
  )
  const told = open.flatMap(({ id }) => activity.get(id) ?? [])
  const latest = (await readRelated(calls.attempt, activityOfPresent(clusterId, atMs))).filter(({ kind }) =>
    told.every((each) => each.kind !== kind),
  )
  const { moment, derivation } = await calls.call('clusters.view', { clusterId })
  const [{ observations }, { entryPoints = [] }] = [moment, derivation]
  const hasQuotations = incidents.some(
    ({ incident, evidence }) => incident.untilMs === null && newMessages(evidence).length > 0,
  )
  const [logins, writes] = await Promise.all([
    failedLogins(calls, observations),
    failedWrites(calls, observations, hasQuotations),
  ])
  const unread = merged(
    [...silentAddresses(observations), ...examined.unread, ...open.flatMap(({ diagnosis }) => diagnosis?.unread ?? [])],
    isStored,
  )
  const recording = await saveRecording(request, incidents, async ({ incident }) => {
    const input = { incidentId: incident.id, anonymize: false }
    const { content } = await calls.call('incidents.export', input, { timeoutMs: RECORDING_LIMITS.timeoutMs })
    return Buffer.from(content, 'base64')
  })
  const text = [
    wrapped(
      oneLine(`${status.cluster.name} (${formatState(status)}): ${status.text ?? status.summary.sentence}`),
      2,
    ).join('\n'),
    ...(incidents.length > 0
      ? formatIncidents(incidents, nameOf, isStored, activity)
      : [
          `No incident was found since ${localTime(sinceMs)}${unread.length > 0 ? ' in the sources that could be read' : ''}.`,
        ]),
    ...notes(
      'Entry points',
      entryPoints.map((each) => `${each.address}: ${formatInEnglish(entryStateMessage(each, derivation))}`),
    ),
    ...formatActivity(latest, 'Latest activity'),
    ...paragraph('Failed writes', quote(writes)),
    ...paragraph('Failed logins', quote(logins)),
    ...(!isStored && open.some(({ judgement }) => judgement.nextStep?.action.kind === 'operation') ? [TO_OPERATE] : []),
    ...(recording ? [oneLine(`The recording was saved to ${recording}.`)] : []),
    ...notes(
      'Could not be read',
      unread.map(({ members, message, hint }) => `${members.join(', ')}: ${message} ${hint ?? ''}`),
    ),
  ]
  return printed(text.join('\n\n'), statusExitCode([status]), {
    atMs,
    sinceMs,
    cluster: publicClusterStatus(status),
    incidents: incidents.map(({ incident, evidence }) => ({
      ...publicIncident(incident, nameOf, evidence),
      activity: activity.get(incident.id) ?? [],
    })),
    ...(entryPoints.length > 0 && { entryPoints }),
    activity: latest,
    failedLogins: logins.map(publicLine),
    failedWrites: writes.map(publicLine),
    unread,
    recording,
  })
}
