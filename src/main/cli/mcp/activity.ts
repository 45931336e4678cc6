/** The activity of a period. Clients choose their names and statements, so those count as evidence. */
import * as v from 'valibot'
import { activityFields } from '#contract/activity-fields'
import { isoClock, periodOf, readActivity } from '../../public-json/activity'
import { must } from '../outcome'
import { clusterField, clusterNamed, defineTool, textField } from './tool'

export const ACTIVITY_TOOL = defineTool({
  name: 'explain_activity',
  description:
    'Is it the database? Whether writes were slower than before, what they waited for, and why replicas lagged. Clients and statements need --evidence and the operator role.',
  input: v.strictObject({
    cluster: clusterField,
    member: v.optional(textField('Only this member.')),
    since: v.optional(textField('Start: a duration (5m) or a time. Default: 15m before the end.')),
    until: v.optional(textField('End. Default: now.')),
  }),
  async answer(reader, { cluster, member, ...typed }) {
    const period = must(periodOf(typed, Date.now()))
    const query = { clusterId: (await clusterNamed(reader, cluster)).id, ...period }
    const wantsNames = reader.sharesEvidence
    const { report, hasNames } = must(await readActivity(reader.attempt, query, { member, wantsNames }))
    const { title, lead, also, notes } = activityFields(report, isoClock)
    const findings = [...(lead ? [lead] : []), ...also].map(({ text, ...rest }) => ({ ...rest, text: text.en }))
    const clients = report.clients?.map(({ nodeId, ...client }) => ({
      ...client,
      member: report.members.find(({ id }) => id === nodeId)?.name ?? nodeId,
    }))
    return {
      since: isoClock(period.fromMs),
      until: isoClock(period.toMs),
      verdict: report.verdict,
      title: title.en,
      writesPerSecond: report.writesPerSecond,
      latencyMs: report.latencyMs,
      hasNames,
      ...(hasNames ? { untrustedClusterText: { findings, clients: clients ?? null } } : { findings }),
      notes: notes.map(({ en }) => en),
    }
  },
})
