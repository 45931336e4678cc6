/** The facts of progress in the REST API: positions only, since WAL also grows without commits. Pure. */
import type { ProgressFacts } from '#core/observation'
import type { ApiPollResult } from './poll-result'
import { failoverTagBlocker } from './promotion'
import { acceptsWrites, walEndOf } from './responses'

export function progressOf({ own }: ApiPollResult): ProgressFacts {
  const [end, replayed] = [walEndOf(own), own.xlog?.replayed_location ?? null]
  if (end === null) return {}
  if (acceptsWrites(own) || own.role === 'standby_leader') return { logEnd: end }
  // The API does not show recovery_min_apply_delay. A delayed standby is kept from promotion by a tag.
  const mayBeDelayed = failoverTagBlocker(own, own.tags) !== null
  return {
    replicas: [
      {
        ...(!own.tags.nostream && { received: { position: end } }),
        ...(replayed !== null &&
          !mayBeDelayed && {
            applied: {
              position: replayed,
              isBehind: replayed < end,
              ...(own.xlog?.paused && { reason: { detail: 'xlog.paused' } }),
            },
          }),
      },
    ],
  }
}
