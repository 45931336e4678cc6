/** The routes of forecasts, incidents, alerts and silences. */
import * as v from 'valibot'
import { activityOfIncident } from '#contract/activity-periods'
import { timeMs } from '#contract/fields'
import { healthContract } from '#contract/health'
import { INCIDENTS_LISTED_MAX } from '#contract/incidents'
import { silenceSchema } from '#contract/silences'
import { isSilenceOf } from '#contract/sites'
import { parseDuration, parseTime, type Result } from '#core/base'
import { publicOutlookItem } from '../../public-json/outlook'
import { inEnglish, publicAlert, publicIncident, type NameOf } from '../../public-json/records'
import { readRelated, type ReadReport } from '../../public-json/related-activity'
import { clusterField, clusterNamed, requireCluster } from './clusters'
import { RESOURCES } from './responses'
import { ApiError, described, resultOf, route, type Call } from './route'

const LISTED_MAX = INCIDENTS_LISTED_MAX
const shortText = v.pipe(v.string(), v.maxLength(64))
const listQuery = {
  cluster: v.exactOptional(clusterField),
  since: v.optional(
    described(shortText, 'How far back (2h), or from when (2030-01-31T13:00Z). What is open is always listed.'),
    '24h',
  ),
}
const listFields = {
  truncated: described(v.boolean(), `There may be more than these ${LISTED_MAX}.`),
  isLive: v.boolean(),
}
const noteBody = { note: v.optional(healthContract['health.acknowledge'].input.entries.note, '') }
const acknowledgedFields = { acknowledged: described(v.array(v.string()), 'The ids of the alerts.') }

function valueOf<Value>(result: Result<Value>): Value {
  if (result.ok) return result.value
  throw new ApiError({ ...result.error, code: 'invalid-input' })
}

/** Resolves to `fallback` if the call fails with this code. */
const unless = <Value>(code: string, called: Promise<Value>, fallback: Value): Promise<Value> =>
  called.catch((error: unknown) => {
    if (error instanceof ApiError && error.failure.code === code) return fallback
    throw error
  })

/** The history includes detached clusters. */
async function recordedClusters(call: Call, name?: string): Promise<{ clusterId: string | null; nameOf: NameOf }> {
  const detached = await unless('forbidden', call('engines.detached', {}), [])
  const known = [...(await call('clusters.list', {})), ...detached.toReversed()]
  return {
    clusterId: name === undefined ? null : requireCluster(known, name).id,
    nameOf: (clusterId) => known.find(({ id }) => id === clusterId)?.name ?? clusterId,
  }
}

function startOf(since: string): number {
  const nowMs = Date.now()
  const startMs = valueOf(parseTime(since, { nowMs, direction: 'past' }))
  if (startMs > nowMs) throw new ApiError({ code: 'invalid-input', message: '"since" is in the future.' })
  return startMs
}

export const ALERT_ROUTES = [
  route({
    id: 'listOutlook',
    method: 'GET',
    path: '/outlook',
    summary: 'What will need attention, soonest first. With `cluster`, all its forecasts',
    through: 'outlook.list',
    query: { cluster: listQuery.cluster },
    response: { outlook: v.array(RESOURCES.Forecast), isLive: v.boolean() },
    handle: async ({ call, query: { cluster } }) => {
      const { clusterId, nameOf } = await recordedClusters(call, cluster)
      const listed = await call('outlook.list', { clusterId, atMs: null, isComplete: clusterId !== null })
      return { outlook: listed.map((each) => publicOutlookItem(each, nameOf(each.clusterId))), isLive: true }
    },
  }),
  route({
    id: 'listIncidents',
    method: 'GET',
    path: '/incidents',
    summary: 'Incidents, newest first',
    through: 'incidents.list',
    query: listQuery,
    response: { incidents: v.array(RESOURCES.Incident), ...listFields },
    handle: async ({ call, query: { cluster, since } }) => {
      const { clusterId, nameOf } = await recordedClusters(call, cluster)
      const listed = await call('incidents.list', { clusterId, fromMs: startOf(since), toMs: null, limit: LISTED_MAX })
      const incidents = listed.map((each) => publicIncident(each, nameOf))
      return { incidents, truncated: incidents.length === LISTED_MAX, isLive: true }
    },
  }),
  route({
    id: 'getIncident',
    method: 'GET',
    path: '/incidents/{id}',
    summary: 'One incident',
    through: 'incidents.get',
    response: { incident: RESOURCES.Incident },
    handle: async ({ call, parameter }) => {
      const incident = await call('incidents.get', { incidentId: parameter })
      const evidence = await unless('forbidden', call('incidents.evidence', { incidentId: parameter }), undefined)
      const read: ReadReport = (name, query) => resultOf(call(name, query))
      const activity = await readRelated(read, activityOfIncident(incident, Date.now()))
      return { incident: { ...publicIncident(incident, (await recordedClusters(call)).nameOf, evidence), activity } }
    },
  }),
  route({
    id: 'getIncidentEvidence',
    method: 'GET',
    path: '/incidents/{id}/evidence',
    summary: 'The logs, sessions and host state that were saved with an incident',
    through: 'incidents.evidence',
    response: { evidence: v.array(v.looseObject({})) },
    handle: async ({ call, parameter }) => {
      await call('incidents.get', { incidentId: parameter })
      return { evidence: inEnglish((await call('incidents.evidence', { incidentId: parameter })).members) }
    },
  }),
  route({
    id: 'getLostCommits',
    method: 'GET',
    path: '/incidents/{id}/lost-commits',
    summary: 'The commits that a failover lost, with their times and tables',
    through: 'incidents.lostCommits',
    response: {
      commits: v.array(v.object({ id: v.string(), atMs: v.nullable(v.number()), tables: v.array(v.string()) })),
      total: v.number(),
      member: v.string(),
      host: v.string(),
    },
    handle: ({ call, parameter }) => call('incidents.lostCommits', { incidentId: parameter }),
  }),
  route({
    id: 'acknowledgeIncident',
    method: 'POST',
    path: '/incidents/{id}/acknowledge',
    summary: 'Acknowledge the open alerts of an incident',
    through: 'health.acknowledge',
    body: noteBody,
    response: acknowledgedFields,
    handle: async ({ call, parameter, body: { note } }) => {
      const { alertIds } = await call('incidents.get', { incidentId: parameter })
      const acknowledged: string[] = []
      for (const alertId of alertIds) {
        const done = call('health.acknowledge', { alertId, note }).then(() => [alertId])
        acknowledged.push(...(await unless('not-found', done, [])))
      }
      if (acknowledged.length === 0)
        throw new ApiError({ code: 'wrong-state', message: 'The incident has no open alert.' })
      return { acknowledged }
    },
  }),
  route({
    id: 'listAlerts',
    method: 'GET',
    path: '/alerts',
    summary: 'Pending, firing and resolved alerts, newest first',
    through: 'health.list',
    query: listQuery,
    response: { alerts: v.array(RESOURCES.Alert), ...listFields },
    handle: async ({ call, query: { cluster, since } }) => {
      const { clusterId, nameOf } = await recordedClusters(call, cluster)
      const listed = await call('health.list', { clusterId, resolvedSinceMs: startOf(since), limit: LISTED_MAX })
      const alerts = listed.map((each) => publicAlert(each, nameOf(each.clusterId)))
      alerts.sort((one, other) => other.sinceMs - one.sinceMs)
      return { alerts, truncated: alerts.length === LISTED_MAX, isLive: true }
    },
  }),
  route({
    id: 'acknowledgeAlert',
    method: 'POST',
    path: '/alerts/{id}/acknowledge',
    summary: 'Acknowledge an open alert',
    through: 'health.acknowledge',
    body: noteBody,
    response: acknowledgedFields,
    handle: async ({ call, parameter, body: { note } }) => {
      await call('health.acknowledge', { alertId: parameter, note })
      return { acknowledged: [parameter] }
    },
  }),
  route({
    id: 'listSilences',
    method: 'GET',
    path: '/silences',
    summary: 'Active and planned silences',
    through: 'silences.list',
    query: { cluster: listQuery.cluster },
    response: { silences: v.array(RESOURCES.Silence) },
    handle: async ({ call, query: { cluster } }) => {
      const only = cluster === undefined ? null : (await clusterNamed(call, cluster)).id
      const listed = await call('silences.list', {})
      return {
        silences: listed.filter((each) => each.untilMs > Date.now() && (only === null || isSilenceOf(each, only))),
      }
    },
  }),
  route({
    id: 'createSilence',
    method: 'POST',
    path: '/silences',
    summary: 'Silence alerts. Without `cluster`, `members` or `rule`, it covers all of them',
    through: 'silences.add',
    body: {
      reason: silenceSchema.entries.reason,
      for: v.exactOptional(described(shortText, 'How long: 30m, 2h, 7d. Give this or untilMs.')),
      untilMs: v.exactOptional(timeMs),
      fromMs: v.exactOptional(described(timeMs, 'Default: now.')),
      cluster: v.exactOptional(clusterField),
      members: v.optional(
        described(silenceSchema.entries.members, 'Ids or names. One that no observed member has is refused.'),
        [],
      ),
      rule: v.optional(described(silenceSchema.entries.rule, 'The code of an alert rule.'), null),
    },
    status: 201,
    response: { silence: RESOURCES.Silence },
    handle: async ({ call, body: { cluster, for: length, fromMs = null, untilMs: end, ...rest } }) => {
      if ((length === undefined) === (end === undefined))
        throw new ApiError({ code: 'invalid-input', message: 'A silence needs either "for" or "untilMs".' })
      const untilMs = end ?? (fromMs ?? Date.now()) + valueOf(parseDuration(length ?? ''))
      const clusterId = cluster === undefined ? null : (await clusterNamed(call, cluster)).id
      return { silence: await call('silences.add', { ...rest, clusterId, fromMs, untilMs }) }
    },
  }),
  route({
    id: 'endSilence',
    method: 'DELETE',
    path: '/silences/{id}',
    summary: 'End a silence now',
    through: 'silences.end',
    response: { ended: v.string() },
    handle: async ({ call, parameter }) => {
      await call('silences.end', { silenceId: parameter })
      return { ended: parameter }
    },
  }),
]
