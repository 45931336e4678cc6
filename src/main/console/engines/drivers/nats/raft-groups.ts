/**
 * Builds the Raft groups of one server from its JSZ. Every server lists the replicas, but only a leader knows their
 * state.
 */
import { createHash } from 'node:crypto'
import { listFirstNames } from '#core/base'
import type {
  GroupKind,
  GroupObservation,
  Ineligibility,
  NodeObservation,
  PeerObservation,
  Position,
  Reading,
} from '#core/observation'
import type { GroupDraft, GroupCache } from '../../polling/group-cache'
import { MEMBERS_MAX } from '../../limits'
import { memberIdFromName, type KnownMember } from '../../polling/membership'
import { buildLag, buildLogObservation, NOT_REPORTED } from '../../polling/observation-builders'
import { healthKey, type Health } from './health'
import {
  GROUPS_MAX,
  type Cluster,
  type Consumer,
  type Jsz,
  type RaftNode,
  type Replica,
  type Stream,
} from './responses'
import {
  isStoreFull,
  publishRejectionOf,
  STORE_LIMIT_SETTING,
  storeUsage,
  storeOf,
  STORES,
  type WriteRejection,
  type Store,
} from './limits'

export const META = 'meta'
const META_RAFT_GROUP = '_meta_'
/** The default account of servers that define none. */
export const GLOBAL_ACCOUNT = '$G'
/**
 * A leader receives a heartbeat response from each replica every second. `offline` is never set for a replica that
 * hangs.
 */
const UNRESPONSIVE_AFTER_MS = 5_000
/** In Raft operations. Under load a healthy replica is often briefly not `current`. */
const CATCH_UP_LAG_MIN = 1_000n
/** The origin of a mirror or source sends a heartbeat every second. */
const ORIGIN_SILENT_NS = 20e9
const UNKNOWN_NAME = /^Server name unknown/
const BASE_62 = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'

/** Raft identifies a server by this hash of its name, even while the name is unknown. */
const raftPeerId = (name: string): string =>
  Array.from(createHash('sha256').update(name).digest().subarray(0, 8), (byte) => BASE_62[byte % BASE_62.length]).join(
    '',
  )

export interface ServerContext {
  readonly self: string
  readonly known: readonly KnownMember[]
  readonly isLameDuck: boolean
  readonly raftNodes?: ReadonlyMap<string, RaftNode>
  readonly writeErrors?: Health['writeErrors'] | undefined
}

export interface ReportedGroup extends Cluster {
  readonly groupId: string
  readonly kind: GroupKind
  readonly lastSequence?: bigint
  readonly refusal?: WriteRejection
  /** The stream's storage type, if that store is full on this server. */
  readonly fullStore?: Store | undefined
  /** True for a sealed stream or a mirror. */
  readonly isReadOnly?: boolean
  readonly account?: string
  /** The size of the meta group, whose followers list no replicas. */
  readonly size?: number | undefined
  /** Also the stream of a consumer. */
  readonly stream?: Stream
  readonly consumer?: Consumer
  readonly raft?: RaftNode | undefined
  /** It has stopped this server's replica until a restart. */
  readonly writeError?: string | undefined
}

/** Returns the meta group first and consumers last, because a list that is too long is truncated. */
export function reportedGroups(jsz: Jsz, self: string, writeErrors?: Health['writeErrors']): ReportedGroup[] {
  const { meta_cluster: meta, account_details: accounts } = jsz
  const standalone = { leader: self, replicas: [] }
  const streams = accounts.flatMap((account) =>
    account.stream_detail.map((stream) => ({
      account,
      stream,
      groupId: account.name === GLOBAL_ACCOUNT && stream.name !== META ? stream.name : `${account.name}/${stream.name}`,
    })),
  )
  return [
    {
      ...(meta ?? standalone),
      raft_group: META_RAFT_GROUP,
      groupId: META,
      kind: 'meta',
      size: meta ? meta.cluster_size : 1,
    },
    ...streams.map(({ account, stream, groupId }): ReportedGroup => ({
      ...(stream.cluster ?? standalone),
      groupId,
      kind: 'stream',
      stream,
      writeError: writeErrors?.get(healthKey(account.id, stream.name)),
      lastSequence: stream.state.last_seq,
      account: account.name,
      refusal: publishRejectionOf(jsz, account, stream),
      fullStore: isStoreFull(jsz, storeOf(stream)) ? storeOf(stream) : undefined,
      isReadOnly: stream.config?.sealed === true || Boolean(stream.config?.mirror),
    })),
    // Skip an ephemeral consumer on a single server: nothing is lost with it, because its client creates a new one.
    ...streams.flatMap(({ account, stream, groupId }) =>
      stream.consumer_detail.flatMap((consumer): ReportedGroup[] => {
        const { name, cluster, config } = consumer
        const writeError = writeErrors?.get(healthKey(account.id, stream.name, name))
        return config && !config.durable_name && !cluster?.replicas.length
          ? []
          : [
              {
                ...(cluster ?? standalone),
                groupId: `${groupId} > ${name}`,
                kind: 'consumer',
                stream,
                consumer,
                writeError,
              },
            ]
      }),
    ),
  ]
}

export const inactiveMsOf = ({ active }: Replica): number => Number(active / 1_000_000n)

function replicaStateOf(replica: Replica): string {
  if (replica.offline === true) return 'offline'
  if (replica.active === 0n || inactiveMsOf(replica) > UNRESPONSIVE_AFTER_MS) return 'silent'
  return replica.current ? 'current' : 'behind'
}

/** The lag counts Raft operations, each of which may hold many messages. */
const toPeerObservation = (replica: Replica): PeerObservation => ({
  id: memberIdFromName(replica.name),
  name: replica.name,
  stage: 'written',
  position: NOT_REPORTED,
  flow: replicaStateOf(replica),
  lag: buildLag({ basis: 'leader-progress', ...(replica.active > 0n && { entries: replica.lag }) }),
})

/** A follower of the meta group reports only the number of members. That matters if the leader cannot be polled. */
function metaGroupMemberNames(
  { leader, size = 0 }: ReportedGroup,
  self: string,
  known: readonly KnownMember[],
): readonly string[] | null {
  if (known.some(({ name }) => name === leader)) return null
  const names = [...new Set([self, leader, ...known.map(({ name }) => name)])]
  return [...names, ...Array.from({ length: size - names.length }, (_each, at) => `unseen ${at + 1}`)]
}

/** A server knows why it cannot become leader itself. Only a leader knows which replicas lack messages. */
function ineligibleMembers(
  { leader, replicas, fullStore, writeError }: ReportedGroup,
  { self, isLameDuck }: ServerContext,
): Ineligibility[] {
  if (leader !== self) {
    if (isLameDuck) return [{ memberId: memberIdFromName(self), reason: 'unhealthy', setting: 'lame duck mode' }]
    if (writeError !== undefined)
      return [{ memberId: memberIdFromName(self), reason: 'unhealthy', setting: 'write error' }]
    return fullStore === undefined
      ? []
      : [{ memberId: memberIdFromName(self), reason: 'unhealthy', setting: STORE_LIMIT_SETTING[fullStore] }]
  }
  return replicas.flatMap((replica): Ineligibility[] => {
    const [memberId, flow] = [memberIdFromName(replica.name), replicaStateOf(replica)]
    if (replica.name === self || flow === 'current' || (flow === 'behind' && replica.lag < CATCH_UP_LAG_MIN)) return []
    return [
      {
        memberId,
        reason: flow === 'behind' ? 'syncing' : 'disconnected',
        setting: flow === 'offline' ? 'offline' : 'not current',
      },
    ]
  })
}

/**
 * A removed server leaves a stream's list of replicas at once, but counts in its Raft group until that has changed too.
 * Returns the size of the quorum if the remaining replicas are too few for it.
 */
function unreachableQuorumOf({ stream, raft }: ReportedGroup, size: number, isLeader: boolean): number | undefined {
  const needed = Math.max(raft?.quorum_needed ?? 0, isLeader ? 1 : 2)
  // A stream that is being scaled down still has the votes of its former replicas.
  return size < needed && size < (stream?.config?.num_replicas ?? 0) ? needed : undefined
}

function draftOf(reported: ReportedGroup, server: ServerContext, cache: GroupCache): GroupDraft {
  const [{ groupId, kind, leader, replicas, lastSequence, raft }, { self, known }] = [reported, server]
  const isLeader = leader === self
  const listed = [...new Set([self, ...replicas.map(({ name }) => name)])]
  const size = reported.size ?? Math.max(listed.length, kind === 'meta' ? known.length : 0)
  const needed = leader === '' ? Math.floor(size / 2) + 1 : unreachableQuorumOf(reported, size, isLeader)
  // Without a leader, servers that were never seen are not assumed to form a majority.
  const names =
    leader === '' ? null : kind === 'meta' && !isLeader ? metaGroupMemberNames(reported, self, known) : listed
  const peers = isLeader ? replicas.filter(({ name }) => name !== self) : []
  // A leader whose store is full steps down, so the group may have none.
  const limit = isLeader || (leader === '' && reported.fullStore !== undefined) ? reported.refusal : undefined
  const rejection: WriteRejection | undefined =
    reported.writeError === undefined ? limit : { writesRefused: 'nats.write-error' }
  const inLog = (value: bigint): Position => ({ unit: 'entries', lineage: reported.raft_group ?? '', value })
  const ineligible = ineligibleMembers(reported, server)
  return {
    groupId,
    key: JSON.stringify([
      leader,
      names,
      needed,
      rejection,
      ineligible,
      [lastSequence, raft?.term, raft?.pindex, raft?.committed].join(),
      peers.map((each) => [replicaStateOf(each), String(each.lag), each.active > 0n]),
    ]),
    make: () => ({
      groupId,
      kind,
      role: isLeader ? 'leader' : leader === '' ? NOT_REPORTED : 'follower',
      leaderId: leader === '' ? null : memberIdFromName(leader),
      fence: raft === undefined ? NOT_REPORTED : { kind: 'raft-term', value: raft.term },
      members: names === null ? NOT_REPORTED : cache.voters(names, memberIdFromName),
      ...(needed !== undefined && { needed }),
      peers: peers.map(toPeerObservation),
      ...rejection,
      ...cache.ineligible(ineligible),
      log: buildLogObservation({
        ...(raft && { last: inLog(raft.pindex), committed: inLog(raft.committed) }),
        ...(lastSequence !== undefined && { applied: { unit: 'entries', lineage: groupId, value: lastSequence } }),
      }),
    }),
  }
}

/** Leaders and their followers exchange heartbeats every second. Any server knows when another has gone offline. */
function peerStatusOf(all: readonly ReportedGroup[], self: string): JetStreamState['peerStatus'] {
  const status = new Map<string, 'up' | 'down'>()
  for (const { leader, replicas } of all) {
    for (const replica of replicas) {
      const hasHeartbeats = leader === self || leader === replica.name
      if (
        !(hasHeartbeats || replica.offline === true) ||
        replica.name === self ||
        UNKNOWN_NAME.test(replica.name) ||
        status.get(replica.name) === 'up'
      )
        continue
      if (replica.offline === true || inactiveMsOf(replica) > UNRESPONSIVE_AFTER_MS) status.set(replica.name, 'down')
      else if (replica.active > 0n) status.set(replica.name, 'up')
    }
  }
  return Object.fromEntries([...status].slice(0, MEMBERS_MAX).map(([name, each]) => [memberIdFromName(name), each]))
}

/** Returns one reading per rule, however many streams violate it. */
function streamReadings(jsz: Jsz, all: readonly ReportedGroup[], self: string): Reading[] {
  const groupsRejectingBy = (rule: Reading['rule']): ReportedGroup[] =>
    all.filter(
      ({ leader, refusal: rejection }) =>
        leader === self && (rejection?.writesRefused ?? rejection?.writesInDoubt) === rule,
    )
  const withNames = (reading: Reading, names: readonly string[]): Reading[] =>
    names.length === 0 ? [] : [{ ...reading, detail: listFirstNames(names.toSorted()) }]
  return [
    ...STORES.flatMap((store): Reading[] => {
      const value = Math.round(100 * (storeUsage(jsz, store) ?? 0)) / 100
      return isStoreFull(jsz, store)
        ? [{ rule: `nats.${store}-store-full` }]
        : value > 0
          ? [{ rule: `nats.${store}-store`, value }]
          : []
    }),
    ...withNames({ rule: 'nats.account-full', about: null }, [
      ...new Set(groupsRejectingBy('nats.account-full').map(({ account = '' }) => account)),
    ]),
    ...withNames(
      { rule: 'nats.stream-full' },
      groupsRejectingBy('nats.stream-full').map(({ groupId }) => groupId),
    ),
    ...withNames(
      { rule: 'nats.write-error' },
      all.flatMap(({ groupId, writeError }) => (writeError === undefined ? [] : `${groupId} (${writeError})`)),
    ),
    ...withNames(
      { rule: 'nats.source-failing' },
      all.flatMap(({ groupId, kind, leader, stream }) => {
        const failing =
          kind === 'stream' &&
          leader === self &&
          stream &&
          [stream.mirror, ...stream.sources].find((each) => each && (each.active < 0 || each.active > ORIGIN_SILENT_NS))
        return failing ? `${groupId} (${failing.name})` : []
      }),
    ),
    ...withNames(
      { rule: 'nats.read-only-streams', about: null },
      all.flatMap(({ groupId, isReadOnly }) => (isReadOnly === true ? [groupId] : [])),
    ),
  ]
}

/**
 * Returns the groups that a server had when JetStream was disabled. It participates in none of them, and no longer
 * lists them.
 */
export const disabledGroups = (groups: readonly GroupObservation[]): GroupObservation[] =>
  groups.map(({ groupId, kind = 'stream' }) => ({
    groupId,
    kind,
    role: NOT_REPORTED,
    leaderId: NOT_REPORTED,
    fence: NOT_REPORTED,
    members: NOT_REPORTED,
    log: buildLogObservation({}),
    peers: [],
    writesRefused: 'nats.jetstream-off',
  }))

export interface JetStreamState {
  readonly reported: readonly ReportedGroup[]
  readonly groups: readonly GroupObservation[]
  readonly readings: readonly Reading[]
  /** For each server in any group, by name: whether it is known to be offline or unresponsive. */
  readonly isAway: ReadonlyMap<string, boolean>
  readonly peerStatus: NonNullable<NodeObservation['peerStatus']>
}

export function jetStreamStateOf(jsz: Jsz, server: ServerContext, cache: GroupCache): JetStreamState {
  const { self, known } = server
  const nameOf = new Map([self, ...known.map(({ name }) => name)].map((name) => [raftPeerId(name), name]))
  const [isOffline, inactiveMs] = [new Map<string, boolean>(), new Map<string, number>()]
  const all = reportedGroups(jsz, self, server.writeErrors)
  const kept = all.slice(0, GROUPS_MAX).map((reported): ReportedGroup => {
    const replicas = reported.replicas.map((each) => {
      const { name, peer = '' } = each
      if (UNKNOWN_NAME.test(name)) return { ...each, name: nameOf.get(peer) ?? `peer ${peer}` }
      const isUnresponsive = reported.leader === self && inactiveMsOf(each) > UNRESPONSIVE_AFTER_MS
      if (isUnresponsive) inactiveMs.set(name, Math.max(inactiveMs.get(name) ?? 0, inactiveMsOf(each)))
      if (name !== self) isOffline.set(name, isOffline.get(name) === true || each.offline === true || isUnresponsive)
      return each
    })
    const raft = server.raftNodes?.get(reported.raft_group ?? '')
    return {
      ...reported,
      // The order of the replicas varies between responses.
      replicas: replicas.sort((one, other) => (one.name < other.name ? -1 : 1)),
      // RAFTZ is read later. After an election in between, the former leader would be paired with the new term.
      raft: raft && (nameOf.get(raft.leader) ?? raft.leader) === reported.leader ? raft : undefined,
    }
  })
  const unseen = (jsz.meta_cluster?.cluster_size ?? 1) - Math.max(1, known.length)
  // A stream with a single replica is listed only by the server that hosts it.
  const neverPolled = known.filter(({ name, addresses }) => addresses.length === 0 && isOffline.get(name) === true)
  return {
    reported: kept,
    groups: cache.update(kept.map((each) => draftOf(each, server, cache))),
    isAway: isOffline,
    peerStatus: peerStatusOf(all, self),
    readings: [
      ...[...inactiveMs].map(([name, value]): Reading => ({
        rule: 'nats.replica-silent',
        about: memberIdFromName(name),
        value,
      })),
      ...streamReadings(jsz, all, self),
      ...(unseen > 0 ? [{ rule: 'nats.servers-unseen' as const, about: null, value: unseen }] : []),
      ...neverPolled.map(({ name: subject }): Reading => ({ rule: 'nats.streams-unseen', about: null, subject })),
      ...(all.length > GROUPS_MAX
        ? [{ rule: 'nats.groups-cut' as const, value: all.length - GROUPS_MAX, detail: String(GROUPS_MAX) }]
        : []),
    ],
  }
}
