/** The one place that hands a request to the recording that it names. No such request reaches a live handler. */
import type { ConsoleContract } from '#contract/console'
import { recordingIdOf } from '#contract/recordings'
import { fail, ok, t } from '#core/base'
import type { CallContext, Caller, Handlers } from '#wire/handlers'
import { idsOfInput } from '../platform/routing/ids'
import { wrapHandlers, type AnyHandler } from '../platform/routing/wrap'
import { NOT_OPEN, type Library } from './library'

export const ONLY_SHOWS = fail(
  'read-only',
  t`This is a recording: it shows what was recorded, and is not connected to a cluster.`,
  t`Use the Quorate console that monitors the cluster.`,
)

export const withRecordings = (
  library: Library,
  caller: Caller,
  handlers: Handlers<ConsoleContract>,
): Handlers<ConsoleContract> =>
  wrapHandlers(handlers, (own, name, { kind }) => {
    const replayed = async (id: string, ...[input, second]: Parameters<AnyHandler>) => {
      // The names in a file prove nothing, so a recording is in no caller's scope.
      if (caller.clusters) return NOT_OPEN
      const replay = await library.replay(id)
      if (!replay.ok) return replay
      if (kind === 'call') return replay.value.call({ name, input }, (second as CallContext).signal)
      // A recording gets no new events.
      return name === 'history.tail' ? ok(() => undefined) : ONLY_SHOWS
    }
    return (input, second) => {
      const [id = null, ...others] = new Set(idsOfInput(input).map(recordingIdOf))
      if (others.length > 0) return ONLY_SHOWS
      return id === null ? own(input, second) : replayed(id, input, second)
    }
  })
