/** The groups of one server, from its JSZ. Every server lists the replicas, but only a leader knows how they are. */
import { createHash } from 'node:crypto'
import type {
  GroupKind,
  GroupObservation,
  Ineligibility,
  NodeObservation,
  PeerObservation,
  Reading,
} from '../../../../core/observation'
import type { GroupDraft, KeptGroups } from '../kept-groups'
import { MEMBERS_MAX } from '../limits'
import { idOfName, type KnownMember } from '../membership'
import { firstOf } from '../queueing'
import { lagWith, logWith, NOT_REPORTED } from '../said'
import { GROUPS_MAX, type Cluster, type Jsz, type Replica } from './answers'
import { isFull, refusalOf, SETTING_OF, shareOf, storeOf, STORES, type Refusal, type Store } from './limits'

const META = 'meta'
/** The account of servers that define none. */
const GLOBAL_ACCOUNT = '$G'
/** Leaders hear each replica once a second. `offline` is never set for one that hangs. */
const SILENT_AFTER_MS = 5_000
/** In operations of Raft. Under load a healthy replica is often not `current` for a moment. */
const CATCHING_UP_FROM = 1_000n
const NAMELESS = /^Server name unknown/
const BASE_62 = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'

/** Raft knows a server by this hash of its name, also while nobody knows the name. */
const peerOf = (name: string): string =>
  Array.from(createHash('sha256').update(name).digest().subarray(0, 8), (byte) => BASE_62[byte % BASE_62.length]).join(
    '',
  )

export interface Server {
  readonly self: string
  readonly known: readonly KnownMember[]
  readonly isLameDuck: boolean
}

interface Told extends Cluster {
  readonly groupId: string
  readonly kind: GroupKind
  readonly lastSequence?: bigint
  readonly refusal?: Refusal
  /** Where a stream is kept, if that store of this server is full. */
  readonly fullStore?: Store | undefined
  /** Of a stream that is sealed or a mirror. */
  readonly isReadOnly?: boolean
  readonly account?: string
  /** Of the meta group, whose followers list no replicas. */
  readonly size?: number
}

/** Meta first and consumers last, because a list that is too long is cut. */
function toldIn(jsz: Jsz, self: string): Told[] {
  const { meta_cluster: meta, account_details: accounts } = jsz
  const alone = { leader: self, replicas: [] }
  const streams = accounts.flatMap((account) =>
    account.stream_detail.map((stream) => ({
      account,
      stream,
      groupId: account.name === GLOBAL_ACCOUNT && stream.name !== META ? stream.name : `${account.name}/${stream.name}`,
    })),
  )
  return [
    { ...(meta ?? alone), groupId: META, kind: 'meta', size: meta?.cluster_size ?? 1 },
    ...streams.map(({ account, stream, groupId }): Told => ({
      ...(stream.cluster ?? alone),
      groupId,
      kind: 'stream',
      lastSequence: stream.state.last_seq,
      account: account.name,
      refusal: refusalOf(jsz, account, stream),
      fullStore: isFull(jsz, storeOf(stream)) ? storeOf(stream) : undefined,
      isReadOnly: stream.config?.sealed === true || Boolean(stream.config?.mirror),
    })),
    // Nothing is lost with an ephemeral consumer on one server: its client makes a new one.
    ...streams.flatMap(({ stream, groupId }) =>
      stream.consumer_detail.flatMap(({ name, cluster, config }): Told[] =>
        config && !config.durable_name && !cluster?.replicas.length
          ? []
          : [{ ...(cluster ?? alone), groupId: `${groupId} > ${name}`, kind: 'consumer' }],
      ),
    ),
  ]
}

const silentMsOf = ({ active }: Replica): number => Number(active / 1_000_000n)

function flowOf(replica: Replica): string {
  if (replica.offline === true) return 'offline'
  if (replica.active === 0n || silentMsOf(replica) > SILENT_AFTER_MS) return 'silent'
  return replica.current ? 'current' : 'behind'
}

/** The lag counts operations of Raft, each of which may hold many messages. */
const peerIn = (replica: Replica): PeerObservation => ({
  id: idOfName(replica.name),
  name: replica.name,
  stage: 'written',
  position: NOT_REPORTED,
  flow: flowOf(replica),
  lag: lagWith({ basis: 'leader-progress', ...(replica.active > 0n && { entries: replica.lag }) }),
})

/** A follower of the meta group tells only how many the members are. That matters if their leader cannot be asked. */
function metaNames({ leader, size = 0 }: Told, self: string, known: readonly KnownMember[]): readonly string[] | null {
  if (known.some(({ name }) => name === leader)) return null
  const names = [...new Set([self, leader, ...known.map(({ name }) => name)])]
  return [...names, ...Array.from({ length: size - names.length }, (_each, at) => `unseen ${at + 1}`)]
}

/** A server knows why it cannot lead itself. Only a leader knows which replicas lack messages. */
function ineligibleIn({ leader, replicas, fullStore }: Told, { self, isLameDuck }: Server): Ineligibility[] {
  if (leader !== self) {
    if (isLameDuck) return [{ memberId: idOfName(self), reason: 'unhealthy', setting: 'lame duck mode' }]
    return fullStore === undefined
      ? []
      : [{ memberId: idOfName(self), reason: 'unhealthy', setting: SETTING_OF[fullStore] }]
  }
  return replicas.flatMap((replica): Ineligibility[] => {
    const [memberId, flow] = [idOfName(replica.name), flowOf(replica)]
    if (replica.name === self || flow === 'current' || (flow === 'behind' && replica.lag < CATCHING_UP_FROM)) return []
    return [
      {
        memberId,
        reason: flow === 'behind' ? 'syncing' : 'disconnected',
        setting: flow === 'offline' ? 'offline' : 'not current',
      },
    ]
  })
}

function draftOf(told: Told, server: Server, kept: KeptGroups): GroupDraft {
  const [{ groupId, kind, leader, replicas, lastSequence }, { self, known }] = [told, server]
  const isLeader = leader === self
  const listed = [...new Set([self, ...replicas.map(({ name }) => name)])]
  const size = told.size ?? listed.length
  // Without a leader, servers that were never seen are not taken for a majority that may be there.
  const names = leader === '' ? null : kind === 'meta' && !isLeader ? metaNames(told, self, known) : listed
  const peers = isLeader ? replicas.filter(({ name }) => name !== self) : []
  // A leader whose store is full steps down, so the group may have none.
  const refusal = isLeader || (leader === '' && told.fullStore !== undefined) ? told.refusal : undefined
  const ineligible = ineligibleIn(told, server)
  return {
    groupId,
    key: JSON.stringify([
      leader,
      names,
      size,
      refusal,
      ineligible,
      String(lastSequence),
      peers.map((each) => [flowOf(each), String(each.lag), each.active > 0n]),
    ]),
    make: () => ({
      groupId,
      kind,
      role: isLeader ? 'leader' : leader === '' ? NOT_REPORTED : 'follower',
      leaderId: leader === '' ? null : idOfName(leader),
      fence: NOT_REPORTED,
      members: names === null ? NOT_REPORTED : kept.voters(names, idOfName),
      ...(leader === '' && { needed: Math.floor(size / 2) + 1 }),
      peers: peers.map(peerIn),
      ...refusal,
      ...kept.ineligible(ineligible),
      log: logWith(
        lastSequence === undefined ? {} : { applied: { unit: 'entries', lineage: groupId, value: lastSequence } },
      ),
    }),
  }
}

/** Leaders and their followers hear each other once a second. Any server knows that another has gone offline. */
function peerStatusIn(all: readonly Told[], self: string): Streaming['peerStatus'] {
  const status = new Map<string, 'up' | 'down'>()
  for (const { leader, replicas } of all) {
    for (const replica of replicas) {
      const isHeard = leader === self || leader === replica.name
      if (
        !(isHeard || replica.offline === true) ||
        replica.name === self ||
        NAMELESS.test(replica.name) ||
        status.get(replica.name) === 'up'
      )
        continue
      if (replica.offline === true || silentMsOf(replica) > SILENT_AFTER_MS) status.set(replica.name, 'down')
      else if (replica.active > 0n) status.set(replica.name, 'up')
    }
  }
  return Object.fromEntries([...status].slice(0, MEMBERS_MAX).map(([name, each]) => [idOfName(name), each]))
}

/** One reading for each rule, however many streams break it. */
function limitReadings(jsz: Jsz, all: readonly Told[], self: string): Reading[] {
  const refusing = (rule: Reading['rule']): Told[] =>
    all.filter(({ leader, refusal }) => leader === self && (refusal?.writesRefused ?? refusal?.writesInDoubt) === rule)
  const naming = (reading: Reading, names: readonly string[]): Reading[] =>
    names.length === 0 ? [] : [{ ...reading, detail: firstOf(names.toSorted()) }]
  return [
    ...STORES.flatMap((store): Reading[] => {
      const value = Math.round(100 * (shareOf(jsz, store) ?? 0)) / 100
      return isFull(jsz, store)
        ? [{ rule: `nats.${store}-store-full` }]
        : value > 0
          ? [{ rule: `nats.${store}-store`, value }]
          : []
    }),
    ...naming({ rule: 'nats.account-full', about: null }, [
      ...new Set(refusing('nats.account-full').map(({ account = '' }) => account)),
    ]),
    ...naming(
      { rule: 'nats.stream-full' },
      refusing('nats.stream-full').map(({ groupId }) => groupId),
    ),
    ...naming(
      { rule: 'nats.read-only-streams', about: null },
      all.flatMap(({ groupId, isReadOnly }) => (isReadOnly === true ? [groupId] : [])),
    ),
  ]
}

/** The groups that a server had when JetStream was switched off: it takes part in none, and no longer lists them. */
export const withoutJetStream = (groups: readonly GroupObservation[]): GroupObservation[] =>
  groups.map(({ groupId, kind = 'stream' }) => ({
    groupId,
    kind,
    role: NOT_REPORTED,
    leaderId: NOT_REPORTED,
    fence: NOT_REPORTED,
    members: NOT_REPORTED,
    log: logWith({}),
    peers: [],
    writesRefused: 'nats.jetstream-off',
  }))

export interface Streaming {
  readonly groups: readonly GroupObservation[]
  readonly readings: readonly Reading[]
  /** Servers that groups have, by name, and whether each is known to be away. */
  readonly isAway: ReadonlyMap<string, boolean>
  readonly peerStatus: NonNullable<NodeObservation['peerStatus']>
}

export function streamingOf(jsz: Jsz, server: Server, kept: KeptGroups): Streaming {
  const { self, known } = server
  const nameOf = new Map([self, ...known.map(({ name }) => name)].map((name) => [peerOf(name), name]))
  const [isAway, silentMs] = [new Map<string, boolean>(), new Map<string, number>()]
  const all = toldIn(jsz, self)
  const drafts = all.slice(0, GROUPS_MAX).map((told) => {
    const replicas = told.replicas.map((each) => {
      const { name, peer = '' } = each
      if (NAMELESS.test(name)) return { ...each, name: nameOf.get(peer) ?? `peer ${peer}` }
      const isSilent = told.leader === self && silentMsOf(each) > SILENT_AFTER_MS
      if (isSilent) silentMs.set(name, Math.max(silentMs.get(name) ?? 0, silentMsOf(each)))
      if (name !== self) isAway.set(name, isAway.get(name) === true || each.offline === true || isSilent)
      return each
    })
    // The order of the replicas changes from answer to answer.
    return draftOf({ ...told, replicas: replicas.sort((one, other) => (one.name < other.name ? -1 : 1)) }, server, kept)
  })
  const unseen = (jsz.meta_cluster?.cluster_size ?? 1) - Math.max(1, known.length)
  // Only a server itself lists the streams that have no other replica.
  const neverAsked = known.filter(({ name, addresses }) => addresses.length === 0 && isAway.get(name) === true)
  return {
    groups: kept.after(drafts),
    isAway,
    peerStatus: peerStatusIn(all, self),
    readings: [
      ...[...silentMs].map(([name, value]): Reading => ({ rule: 'nats.replica-silent', about: idOfName(name), value })),
      ...limitReadings(jsz, all, self),
      ...(unseen > 0 ? [{ rule: 'nats.servers-unseen' as const, about: null, value: unseen }] : []),
      ...neverAsked.map(({ name: subject }): Reading => ({ rule: 'nats.streams-unseen', about: null, subject })),
      ...(all.length > GROUPS_MAX
        ? [{ rule: 'nats.groups-cut' as const, value: all.length - GROUPS_MAX, detail: String(GROUPS_MAX) }]
        : []),
    ],
  }
}
