/** What is wrong, and why. */
import * as v from 'valibot'
import { activityOfIncident } from '#contract/activity-periods'
import type { ClusterStatus } from '#contract/clusters'
import { newMessages, quotedLines, quotedSessions, unreadMessage } from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import { commandOf } from '#contract/judgement-command'
import { accountRows, actionMessage, incidentFields } from '#contract/judgement-fields'
import { SEVERITIES } from '#contract/receivers'
import { fullNameOf } from '#contract/sites'
import { formatInEnglish } from '#console/engines/messages'
import { publicFaults } from '../../public-json/doctor'
import { readRelated, type ReadReport } from '../../public-json/related-activity'
import { findIncident, incidentsSince } from '../alerts/find-incident'
import { savedPlaces } from '../alerts/format-incident'
import { must } from '../outcome'
import { withConsoleFlags } from '../pasteable'
import { requestStatus } from '../status-command'
import { logLine } from './evidence'
import { defineTool, EVIDENCE_IS_OFF, isoTime, pastTime, textField, type Reader } from './tool'

function namesOf(clusters: readonly ClusterStatus[]): (clusterId: string | null) => string {
  const names = new Map(clusters.map(({ cluster }) => [cluster.id, fullNameOf(cluster)]))
  return (clusterId) => names.get(clusterId ?? '') ?? clusterId ?? ''
}

export const incidentRow = ({ id, judgement, sinceMs, untilMs, isSilenced }: Incident): object => ({
  id,
  severity: judgement.severity,
  title: formatInEnglish(judgement.title),
  since: isoTime(sinceMs),
  ...(untilMs === null ? { isOpen: true } : { until: isoTime(untilMs) }),
  ...(isSilenced && { isSilenced }),
})

const attention = defineTool({
  name: 'what_needs_attention',
  description:
    "What is wrong? Lists the incidents that need an operator's attention and the clusters that are not healthy, worst first, with faults of Quorate itself, recently ended incidents and the names of all other clusters.",
  input: v.strictObject({ since: v.optional(textField('How far back to list ended incidents, such as 7d.'), '24h') }),
  async answer(reader, { since }) {
    const { atMs, isLive, clusters } = must(await requestStatus(reader))
    const { incidents, isAwaiting, truncated } = await incidentsSince(reader, null, pastTime(since))
    const isCurrent = (each: Incident): boolean => each.untilMs === null || isAwaiting(each)
    const rank = ({ judgement }: Incident): number => SEVERITIES.indexOf(judgement.severity)
    const nameOf = namesOf(clusters)
    const row = (each: Incident): object => ({ cluster: nameOf(each.clusterId), ...incidentRow(each) })
    return {
      at: isoTime(atMs),
      ...(!isLive && { warning: 'The clusters are not being monitored, so incidents may be missing.' }),
      consoleFaults: publicFaults((await reader.call('system.status', {})).notices).map(({ sentence }) => sentence),
      incidents: incidents
        .filter(isCurrent)
        .sort((one, other) => rank(other) - rank(one))
        .map(row),
      notHealthy: clusters
        .filter(({ section }) => section !== 'well')
        .map(({ cluster, condition, summary, text }) => ({
          cluster: fullNameOf(cluster),
          state: condition ?? summary.state,
          summary: text ?? summary.sentence,
        })),
      endedIncidents: incidents.filter((each) => !isCurrent(each)).map(row),
      ...(truncated && { hasOlderUnreadIncidents: true }),
      healthy: clusters.filter(({ section }) => section === 'well').map(({ cluster }) => fullNameOf(cluster)),
    }
  },
})

async function describeChain({ attempt, sharesEvidence }: Reader, { id, diagnosis }: Incident): Promise<object> {
  if (diagnosis === undefined) return {}
  const saved = sharesEvidence ? await attempt('incidents.evidence', { incidentId: id }) : null
  return {
    chain: diagnosis.chain.map((link) => ({
      at: isoTime(link.atMs),
      text: formatInEnglish(link.sentence),
      ...(saved?.ok && {
        untrustedClusterText: [
          ...quotedLines(saved.value, link.lineIds).map(logLine),
          ...quotedSessions(saved.value, link),
        ],
      }),
    })),
    ...(saved?.ok && {
      newInLogs: newMessages(saved.value).map((line) => ({ count: line.count, untrustedClusterText: [logLine(line)] })),
    }),
    unread: diagnosis.unread.map((each) => `${formatInEnglish(unreadMessage(each))} ${each.message}`),
    ...(!saved?.ok && { quotedLines: saved?.error.message ?? EVIDENCE_IS_OFF }),
  }
}

/** Clients choose their names, so a text with names is marked as theirs, and needs `--evidence`. */
async function describeActivity(
  { attempt, sharesEvidence }: Reader,
  incident: Incident,
  nowMs: number,
): Promise<object> {
  const read: ReadReport = (name, query) => attempt(sharesEvidence ? name : 'activity.read', query)
  const findings = await readRelated(read, activityOfIncident(incident, nowMs))
  const activity = findings.map(({ kind, text, quotedStatement }) =>
    sharesEvidence ? { kind, untrustedClusterText: [text, quotedStatement ?? []].flat() } : { kind, text },
  )
  return activity.length > 0 ? { activity } : {}
}

const explanation = defineTool({
  name: 'explain_incident',
  description:
    'Why did it happen, and what now? One incident: its cause and the chain of events, how long writes stopped, the lost writes, what still needs repair, what was done, and the one next step with the command for a person to run.',
  input: v.strictObject({ id: textField('The id of an incident, or a unique prefix.') }),
  async answer(reader, { id }) {
    const { atMs, clusters } = must(await requestStatus(reader))
    const nameOf = namesOf(clusters)
    const incident = await findIncident({ ...reader, scope: () => Promise.resolve({ nameOf }) }, id)
    const { nextStep, actions, occurrences } = incident.judgement
    const command =
      nextStep && commandOf(nextStep, { clusterName: nameOf(nextStep.clusterId), incidentId: incident.id })
    const fields = incidentFields(incident.judgement, atMs).map(
      ({ id: field, label, value, detail }): [string, string] => [
        field,
        // Only its label says whether all writes stopped, or some.
        (field === 'writes' ? `${formatInEnglish(label)}: ` : '') +
          formatInEnglish(value) +
          (detail ? ` (${formatInEnglish(detail)})` : ''),
      ],
    )
    return {
      cluster: nameOf(incident.clusterId),
      ...incidentRow(incident),
      alsoAffects: incident.dependents?.map(({ clusterId }) => nameOf(clusterId)),
      clusters: incident.accounts && Object.fromEntries(accountRows(incident.accounts, atMs, formatInEnglish)),
      occurrences,
      ...Object.fromEntries(fields),
      savedIn: savedPlaces(incident).join(', ') || undefined,
      nextStep: nextStep && {
        text: formatInEnglish(nextStep.sentence),
        detail: nextStep.detail && formatInEnglish(nextStep.detail),
        command: command && withConsoleFlags(command),
      },
      ...(await describeChain(reader, incident)),
      ...(await describeActivity(reader, incident, atMs)),
      done: actions.map((each) => ({ at: isoTime(each.atMs), text: formatInEnglish(actionMessage(each)) })),
    }
  },
})

export const INCIDENT_TOOLS = [attention, explanation]
