/** Handlers of contract/history.ts. Without a history, queries fail with `unavailable`. */
import type { historyContract } from '#contract/history'
import { fail, ok, t } from '#core/base'
import type { Handlers } from '#wire/handlers'
import type { Names } from './export'
import type { History } from './history'

const unavailable = fail('unavailable', t`No history is being recorded.`, t`See the notices for the cause.`)

export function historyHandlers(history: History | null, names: Names): Handlers<typeof historyContract> {
  return {
    'history.extent': ({ clusterId }) => history?.extent(clusterId) ?? unavailable,
    'history.series': (query) => {
      const series = history?.series(query) ?? unavailable
      return series.ok ? ok({ series: series.value }) : series
    },
    'history.availability': ({ clusterId, boundaries }) =>
      history?.writes.availability(clusterId, boundaries) ?? unavailable,
    'history.moment': ({ clusterId, atMs }) => history?.moment(clusterId, atMs) ?? unavailable,
    'history.recording': ({ clusterId, fromMs, toMs, changesMax, groupId }) =>
      history?.recording(clusterId, fromMs, toMs, changesMax, groupId) ?? unavailable,
    'history.events': ({ filter, beforeId, limit }) => history?.events(filter, beforeId, limit) ?? unavailable,
    'history.exportEvents': ({ filter, format }) => history?.exportEvents(filter, format, names) ?? unavailable,
    'history.tail': ({ filter }, sink) => ok(history?.tail(filter, (event) => sink.push(event)) ?? (() => undefined)),
  }
}
