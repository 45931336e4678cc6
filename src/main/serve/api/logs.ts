import * as v from 'valibot'
import { LOG_LIMITS, LOG_SEVERITIES } from '#contract/logs'
import { parseTime } from '#core/base'
import { clusterNamed } from './clusters'
import { ApiError, described, route } from './route'

const text = (about: string) => described(v.pipe(v.string(), v.maxLength(LOG_LIMITS.grepMax)), about)
const origin = { clusterId: v.string(), nodeId: v.string(), member: v.string() }

function timeOf(typed: string): number {
  const time = parseTime(typed, { nowMs: Date.now(), direction: 'past' })
  if (time.ok) return time.value
  throw new ApiError({ ...time.error, code: 'invalid-input' })
}

export const LOGS_ROUTE = route({
  id: 'readLogs',
  method: 'GET',
  path: '/clusters/{name}/logs',
  summary: 'The redacted logs of the members and the store, as `quorate logs`',
  through: 'logs.read',
  query: {
    member: v.exactOptional(text('Only this member.')),
    since: v.optional(text('How far back (5m), or from when (2030-01-31T13:00Z).'), '1h'),
    until: v.exactOptional(text('Up to when. Default: now.')),
    grep: v.exactOptional(text('Only entries with this text, in any case.')),
    limit: v.optional(
      text(`How many of the newest entries, up to ${LOG_LIMITS.entriesMax}.`),
      String(LOG_LIMITS.entries),
    ),
  },
  response: {
    atMs: v.number(),
    entries: v.array(
      v.looseObject({
        ...origin,
        id: v.string(),
        atMs: v.number(),
        program: v.string(),
        severity: v.nullable(v.picklist(LOG_SEVERITIES)),
        message: v.string(),
        detail: v.string(),
      }),
    ),
    sources: v.array(
      v.looseObject({
        ...origin,
        kind: v.string(),
        name: v.string(),
        problem: v.nullable(v.looseObject({ code: v.string(), message: v.string() })),
        isTruncated: v.boolean(),
        isCurrent: v.exactOptional(v.literal(true)),
      }),
    ),
  },
  handle: async ({ call, parameter, query: { since, until, limit, ...filter } }) =>
    call('logs.read', {
      ...filter,
      clusterId: (await clusterNamed(call, parameter)).id,
      sinceMs: timeOf(since),
      ...(until !== undefined && { untilMs: timeOf(until) }),
      limit: Number(limit),
    }),
})
