/** The history contract, answered from a history; all `unavailable` where there is none. */
import type { historyContract } from '../../../contract/history'
import { fail, ok } from '../../../core/base'
import type { Handlers } from '../../../wire/handlers'
import type { History } from './history'

const none = fail('unavailable', 'No history is being recorded.', 'The notices tell why.')

export function historyHandlers(history: History | null): Handlers<typeof historyContract> {
  return {
    'history.extent': ({ clusterId }) => history?.extent(clusterId) ?? none,
    'history.series': (query) => {
      const series = history?.series(query) ?? none
      return series.ok ? ok({ series: series.value }) : series
    },
    'history.moment': ({ clusterId, atMs }) => history?.moment(clusterId, atMs) ?? none,
    'history.recording': ({ clusterId, fromMs, toMs, changesMax, groupId }) =>
      history?.recording(clusterId, fromMs, toMs, changesMax, groupId) ?? none,
    'history.events': ({ filter, beforeId, limit }) => history?.events(filter, beforeId, limit) ?? none,
    'history.exportEvents': ({ filter, format }) => history?.exportEvents(filter, format) ?? none,
    'history.tail': ({ filter }, sink) => ok(history?.tail(filter, (event) => sink.push(event)) ?? (() => undefined)),
  }
}
