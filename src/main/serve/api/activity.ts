import * as v from 'valibot'
import { periodOf, publicActivity, readActivity } from '../../public-json/activity'
import { clusterNamed } from './clusters'
import { ApiError, described, resultOf, route } from './route'

const text = (about: string) => v.exactOptional(described(v.pipe(v.string(), v.maxLength(256)), about))
const span = v.looseObject({ fromMs: v.number(), toMs: v.number() })
const compared = v.looseObject({ now: v.nullable(v.number()), before: v.nullable(v.number()) })

export const ACTIVITY_ROUTE = route({
  id: 'readActivity',
  method: 'GET',
  path: '/clusters/{name}/activity',
  summary: 'Whether writes were slow in a period, as `quorate activity`. Operators also get clients and statements',
  through: 'activity.read',
  query: {
    member: text('Only this member.'),
    since: text('How far back (5m), or from when (2030-01-31T13:00Z). Default: 15 minutes before the end.'),
    until: text('Up to when. Default: now.'),
  },
  response: {
    cluster: v.string(),
    hasNames: v.boolean(),
    title: v.string(),
    period: span,
    before: span,
    observedMs: v.number(),
    members: v.array(v.looseObject({ id: v.string(), name: v.string() })),
    writesPerSecond: compared,
    latencyMs: compared,
    verdict: v.picklist(['slow', 'usual', 'no-writes', 'unknown']),
    findings: v.array(v.looseObject({ kind: v.string(), text: v.string() })),
    clients: v.nullable(v.array(v.looseObject({ application: v.string(), user: v.string(), nodeId: v.string() }))),
    lacks: v.array(v.string()),
    series: v.looseObject({ ...span.entries, stepMs: v.number() }),
    notes: v.array(v.string()),
  },
  handle: async ({ call, parameter, query }) => {
    const period = periodOf(query, Date.now())
    if (!period.ok) throw new ApiError({ ...period.error, code: 'invalid-input' })
    const { id: clusterId, name } = await clusterNamed(call, parameter)
    const input = { clusterId, ...period.value, range: period.value, series: true }
    const read = await readActivity((called, given) => resultOf(call(called, given)), input, query)
    if (!read.ok) throw new ApiError(read.error)
    return publicActivity(name, read.value)
  },
})
