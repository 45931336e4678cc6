/** The console's side of a proxy that chooses its primary itself: whom it may ask, and what the console tells it. */
import { joinHostPort } from '#core/base'
import type { Addresses } from '../addresses'
import { isReason, type Destination, type PrimaryChecks, type Resolution } from '../ports'
import { leadsTo, type ProxyState } from '../runtime'
import { steeringSetup, votesNeeded, withoutBrackets, type Peer, type SteeringSetup } from './setup'

export interface Steering {
  readonly checks: PrimaryChecks
  readonly setup: SteeringSetup
  /** By the name of its server. */
  readonly members: ReadonlyMap<string, Destination>
}

const sorted = <Value>(entries: readonly (readonly [string, Value])[]): Map<string, Value> =>
  new Map(entries.toSorted(([one], [other]) => one.localeCompare(other)))

export async function steeringOf(
  checks: PrimaryChecks,
  { destinations, others = [] }: Resolution,
  addresses: Addresses,
  dropsRoot: boolean,
): Promise<Steering> {
  // Of two members with one address, the last one counts.
  const all = [...others, ...(destinations ?? [])]
  const peerAt = async (endpoint: string | undefined): Promise<Peer | null> => {
    const located = await addresses.locate(endpoint ?? '', all[0]?.origin)
    const host = withoutBrackets(endpoint ?? '').replace(/:\d+$/, '')
    return isReason(located) ? null : { ...located, host }
  }
  const watcherIds = checks.authority?.watchers?.ids ?? []
  const watchers = await Promise.all(watcherIds.map((id) => peerAt(checks.members.get(id)?.endpoint)))
  const found = await Promise.all(
    all.map(async (member) => {
      const [at, known] = [await peerAt(member.address), checks.members.get(member.id)]
      if (at === null || watcherIds.includes(member.id)) return []
      const address = joinHostPort(at.ip, at.port)
      const peer = checks.role.isAtEndpoint ? await peerAt(known?.endpoint) : at
      const aliases = [...new Set([member.address, ...(known?.addresses ?? [])])].sort()
      return [[withoutBrackets(address), { member, address, peer, aliases }] as const]
    }),
  )
  const servers = sorted(found.flat())
  const distinct = sorted(watchers.flatMap((each) => (each ? [[`${each.ip}:${each.port}`, each] as const] : [])))
  return {
    checks,
    setup: steeringSetup(checks, [...servers.values()], [...distinct.values()], dropsRoot),
    members: new Map(Array.from(servers, ([name, { member }]) => [name, member])),
  }
}

/** Returns the commands that offer the console's answer to the proxy. The script decides whether it counts. */
export function leadCommands(state: ProxyState, { members }: Steering, resolution: Resolution): string[] {
  if (state.steering === undefined) return []
  const { current, isOpen, isFollowing } = state.steering
  const name = [...members].find(([, { id }]) => id === resolution.destinations?.[0]?.id)?.[0]
  const strength = resolution.isStale ? 'stale' : members.get(current)?.isAbandoned ? 'replacing' : 'current'
  const isAsWanted = name === undefined ? isOpen === isFollowing : isOpen && name === current
  const offer = [name ?? 'nobody', strength, current, resolution.epoch ?? 'unknown']
  return isAsWanted ? [] : [`@!${state.workerPid} steering lead ${offer.join(' ')}`]
}

/** A former worker from before the steering cannot close its connections to a replaced primary itself. */
export const formerSessionCommands = ({ steering, formerSessions }: ProxyState): string[] =>
  formerSessions.flatMap(({ pid, id, server }) =>
    steering?.isOpen && !leadsTo(server, steering.current) ? `@!${pid} shutdown session ${id}` : [],
  )

/** Whether the proxy would learn of a failover now: it hears a majority of the watchers, or every running member. */
export function hearsAuthority({ steering, servers }: ProxyState, checks: PrimaryChecks): boolean {
  if (steering?.isFollowing !== true) return false
  const heard = steering.probes.flatMap(({ name, isHeard, wasAsked }) => (isHeard || !wasAsked ? name : []))
  return checks.authority?.watchers
    ? heard.filter((each) => !servers.some(({ name }) => name === each)).length >= votesNeeded(checks)
    : servers.every(({ name, isDown }) => isDown === true || heard.includes(name))
}
