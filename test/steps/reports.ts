/** What the drivers would report of the model: polls, and readings of files. */
import { t } from '#core/base'
import type { Files, Shortfall } from '#core/leadership'
import { unknown, type GroupObservation, type NodeObservation, type Position } from '#core/observation'
import { expectedMembers, responding, unreachable } from '#core/observe/cluster.fixture'
import { branchOf, ENGINES, IDS, lacking, memberIn, primariesOf, type Member, type World } from './world'

const WRITE_BYTES = 2_048
const SENTINELS = ['s1', 's2', 's3']
const NOT_REPORTED = unknown('not-reported')

export const expectedIn = ({ engine }: World) => expectedMembers(engine === 'sentinel' ? [...IDS, ...SENTINELS] : IDS)

const positionOf = (branch: number, count: number): Position => ({
  unit: 'bytes',
  lineage: `branch/${branch}`,
  value: BigInt(count * WRITE_BYTES),
})
const timelineOf = (member: Member) => ({ kind: 'pg-timeline', value: BigInt(branchOf(member)) }) as const
const forksOf = ({ branches }: Member): Position[] =>
  branches.slice(1).map(({ from }, at) => positionOf(branches[at]?.id ?? 0, from))

function pollOf(world: World, member: Member, atMs: number): NodeObservation {
  const { id, state, role, log } = member
  if (state !== 'running') return unreachable(id, state === 'dead' ? 'refused' : 'timeout', atMs)
  const { inMemory, isAutomatic } = ENGINES[world.engine]
  const source = memberIn(world, member.sourceId)
  const isStreaming = source && primariesOf(world).includes(source) && branchOf(source) === branchOf(member)
  const end = positionOf(branchOf(member), log.length)
  const report = responding(id, { atMs })
  const epoch = { kind: 'redis-epoch', value: BigInt(world.branchCount) } as const
  const group: GroupObservation = {
    groupId: 'data',
    rule: 'primary',
    ...(inMemory && { kind: 'data' }),
    failover: isAutomatic ? 'automatic' : 'manual',
    role: role === 'replica' && !inMemory ? 'standby' : role,
    fence: inMemory ? (isAutomatic ? epoch : NOT_REPORTED) : timelineOf(member),
    leaderId: role === 'primary' ? id : isStreaming ? source.id : null,
    members: world.engine === 'sentinel' ? (report.groups[0]?.members ?? NOT_REPORTED) : NOT_REPORTED,
    log: { firstAvailable: NOT_REPORTED, last: end, persisted: end, committed: end, applied: end },
    peers: [],
    ...(role === 'primary' && member.branches.length > 1 && { forkedAt: forksOf(member).at(-1) }),
  }
  return {
    ...report,
    groups: [group],
    ...(inMemory && { persistence: { kind: 'log', keys: log.length, logBytes: log.length } }),
    ...(source && source.state !== 'running' && { peerStatus: { [source.id]: 'down' } }),
    ...(world.engine === 'patroni' && primariesOf(world).length > 0 && { lockHolderId: world.namedId }),
  }
}

function sentinelOf({ namedId, branchCount }: World, id: string, atMs: number): NodeObservation {
  const fence = { kind: 'redis-epoch', value: BigInt(branchCount) } as const
  const report = responding(id, {
    groupId: 'sentinels',
    role: 'watcher',
    leader: namedId,
    voters: SENTINELS,
    fence,
    atMs,
  })
  return { ...report, groups: report.groups.map((group) => ({ ...group, kind: 'watchers', needed: 2 })) }
}

export const pollsOf = (world: World, atMs: number): NodeObservation[] => [
  ...world.members.map((each) => pollOf(world, each, atMs)),
  ...(world.engine === 'sentinel' ? SENTINELS.map((id) => sentinelOf(world, id, atMs)) : []),
]

/** An append-only file has no positions, so its last commands are compared. */
function compare(own: Member, other: Member): Shortfall {
  const { length: count } = lacking(own, other.log)
  if (count === 0) return 'none'
  return lacking(other, own.log).length > 0 ? 'diverged' : { count, unit: 'changes' }
}

export const UNREAD: Files = { failure: t`No response was received in time.` }

/** `isUnread` are the members whose hosts cannot be read. */
export function filesOf(
  world: World,
  member: Member,
  isUnread: (id: string) => boolean,
  reportedCount?: number,
): Files {
  const { id, role, log } = member
  const { inMemory } = ENGINES[world.engine]
  if (isUnread(id)) return UNREAD
  if (log.length === 0) return { data: 'nothing', ...(inMemory && { role }) }
  if (!inMemory)
    return { role, end: positionOf(branchOf(member), log.length), forks: forksOf(member), epoch: timelineOf(member) }
  const others = world.members.filter((each) => each !== member && !isUnread(each.id))
  return {
    role,
    data: reportedCount === undefined ? 'unknown' : log.length >= reportedCount ? 'all' : 'outdated',
    shortfalls: Object.fromEntries(others.map((each) => [each.id, compare(member, each)])),
    heldBy: others.flatMap((each) => (compare(each, member) === 'none' ? each.id : [])),
  }
}
