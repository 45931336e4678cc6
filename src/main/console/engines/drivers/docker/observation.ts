/** Maps the leader's list of managers to observations. Swarm reports neither terms nor log positions. Pure. */
import { t, truncate } from '#core/base'
import { unknown, type GroupObservation, type Reading } from '#core/observation'
import type { MemberResponse, PollResult } from '../../engine'
import { connectionError } from '../../connection/errors'
import type { KnownMember } from '../../polling/membership'
import {
  buildLogObservation,
  buildObservation,
  locationFromTags,
  NOT_REPORTED,
} from '../../polling/observation-builders'
import type { Manager } from './responses'

/** What a manager returns for the list: the leader's list, an error, nothing in time, or that it is locked. */
export type Listing = readonly Manager[] | 'leaderless' | 'waiting' | 'locked'

const DETAIL_CHARACTERS_MAX = 200
const NOT_SUPPORTED = unknown('not-supported')

/** Raft addresses lead to no API. */
export const membersOf = (managers: readonly Manager[]): KnownMember[] =>
  managers.map(({ id, name }) => ({ id, name, voter: true, addresses: [] }))

/** A leader that is cut off goes on responding for some 15 s, and calls all others unreachable. */
const hasMajority = (managers: readonly Manager[]): boolean =>
  managers.filter(({ isReachable }) => isReachable).length > managers.length / 2

function groupOf(memberId: string, listing: Listing): GroupObservation {
  const group = {
    groupId: 'raft',
    role: NOT_REPORTED,
    fence: NOT_SUPPORTED,
    leaderId: listing === 'waiting' ? NOT_REPORTED : null,
    members: NOT_REPORTED,
    log: buildLogObservation({ last: NOT_SUPPORTED, committed: NOT_SUPPORTED, applied: NOT_SUPPORTED }),
    peers: [],
  }
  if (listing === 'locked')
    return {
      ...group,
      writesRefused: 'docker.locked',
      ineligible: [{ memberId, reason: 'unhealthy', setting: 'locked' }],
    }
  if (typeof listing === 'string') return group
  const own = listing.find(({ id }) => id === memberId)
  return {
    ...group,
    role: own?.leads ? 'leader' : 'follower',
    // A manager may reach a leader that cannot replicate to it.
    leaderId: (own?.isReachable ? listing.find(({ leads }) => leads)?.id : undefined) ?? NOT_REPORTED,
    members: listing.map(({ id, name, address }) => ({ id, name, address, voter: true })),
  }
}

function readingsOf(memberId: string, listing: Listing): Reading[] {
  if (typeof listing === 'string') return [{ rule: listing === 'locked' ? 'docker.locked' : 'docker.leaderless' }]
  const leads = listing.some((each) => each.id === memberId && each.leads)
  return [
    { rule: 'docker.many-managers', about: null, value: listing.length },
    ...(leads && !hasMajority(listing) ? [{ rule: 'docker.cut-off' } as const] : []),
  ]
}

/** The fields of a manager's own report that follow from the list. `failure` is why its Swarm component has exited. */
export function reportOf(memberId: string, listing: Listing, failure?: string) {
  const managers = typeof listing === 'string' ? [] : listing
  return {
    groups: [groupOf(memberId, listing)],
    readings:
      failure === undefined || managers.length > 0
        ? readingsOf(memberId, listing)
        : [{ rule: 'docker.swarm-failed' as const, detail: truncate(failure, DETAIL_CHARACTERS_MAX) }],
    ...locationFromTags(managers.find(({ id }) => id === memberId)?.tags ?? {}),
    ...(hasMajority(managers) && {
      peerStatus: Object.fromEntries(managers.map(({ id, isReachable }) => [id, isReachable ? 'up' : 'down'] as const)),
    }),
  } satisfies Partial<MemberResponse['report']>
}

function relayedResult(
  { id, name, address, isReachable, version, tags }: Manager,
  managers: readonly Manager[],
): PollResult {
  if (!isReachable)
    return {
      ok: false,
      connectionError: connectionError(
        'unreachable',
        'timeout',
        'status',
        t`The leader cannot reach ${name} at ${address}.`,
        t`Check that the manager’s daemon is running and unlocked, and check the network between the managers.`,
      ),
    }
  const report = buildObservation({
    rttMs: unknown('not-measured'),
    version: version ?? NOT_REPORTED,
    groups: [groupOf(id, managers)],
    ...locationFromTags(tags),
    extras: { reportedBy: managers.find(({ leads }) => leads)?.name ?? '' },
  })
  return { ok: true, response: { clusterId: null, memberId: id, members: membersOf(managers), report } }
}

/** Only a leader with a majority speaks for the managers that cannot be polled. */
export const relayedBy = (managers: readonly Manager[]): NonNullable<MemberResponse['relayed']> =>
  new Map(hasMajority(managers) ? managers.map((each) => [each.id, relayedResult(each, managers)]) : [])
