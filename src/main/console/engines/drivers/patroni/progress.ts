/** The facts of progress in the REST API. It shows no commits, since WAL also grows without them. Pure. */
import type { JoinFacts, ProgressFacts } from '#core/observation'
import { splitEndpoint } from '../../connection/transport'
import { isLocalHost } from '../postgres/identity'
import type { ApiPollResult } from './poll-result'
import { failoverTagBlocker } from './promotion'
import { acceptsWrites, walEndOf } from './responses'

/** Patroni reports this state also while every attempt fails. */
const CREATING_REPLICA = 'creating replica'

/** The names of the members that may be taking a base backup which this one sends. */
export const awaitingCopy = ({ own, cluster }: ApiPollResult): string[] =>
  own.replication.some(({ state }) => state === 'backup')
    ? (cluster?.members.flatMap(({ name, timeline }) => (timeline ? [] : name)) ?? [])
    : []

/** The API shows that a base backup is being sent, but not how far it is. */
function joinFactsOf({ own, endpoint }: ApiPollResult): JoinFacts {
  const hostOf = (address: string | null): string =>
    address === null || isLocalHost(address) ? splitEndpoint(endpoint).host : address
  return {
    ...(!own.xlog && (own.state === CREATING_REPLICA || own.role === 'uninitialized') && { lacksData: true }),
    ...(!own.xlog && own.state === 'starting' && { copy: { stage: 'catching-up' } }),
    sends: own.replication
      .filter(({ state }) => state === 'backup')
      .map(({ client_addr = null }) => ({ to: hostOf(client_addr).replace(/^.*:.*$/, '[$&]'), stage: 'copying' })),
  }
}

export const progressOf = (result: ApiPollResult): ProgressFacts => ({
  ...positionsOf(result),
  join: joinFactsOf(result),
})

function positionsOf({ own }: ApiPollResult): ProgressFacts {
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
