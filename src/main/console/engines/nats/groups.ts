/** The groups of one server, from its JSZ. Every server lists the replicas, but only a leader knows how they are. */
import { createHash } from 'node:crypto'
import type { GroupKind, GroupObservation, PeerObservation, Reading } from '../../../../core/observation'
import type { GroupDraft, KeptGroups } from '../kept-groups'
import { idOfName, type KnownMember } from '../membership'
import { lagWith, logWith, NOT_REPORTED } from '../said'
import { GROUPS_MAX, type Cluster, type Jsz, type Replica } from './answers'

const META = 'meta'
/** The account of servers that define none. */
const GLOBAL_ACCOUNT = '$G'
/** Leaders hear each replica once a second. `offline` is never set for one that hangs. */
const SILENT_AFTER_MS = 5_000
const NAMELESS = /^Server name unknown/
const BASE_62 = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'

/** Raft knows a server by this hash of its name, also while nobody knows the name. */
const peerOf = (name: string): string => Array.from(createHash('sha256').update(name).digest().subarray(0, 8), (byte) => BASE_62[byte % BASE_62.length]).join('')

interface Told extends Cluster {
  readonly groupId: string
  readonly kind: GroupKind
  readonly lastSequence?: bigint
  /** Of the meta group, whose followers list no replicas. */
  readonly size?: number
}

/** Meta first and consumers last, because a list that is too long is cut. */
function toldIn({ meta_cluster: meta, account_details: accounts }: Jsz, self: string): Told[] {
  const alone = { leader: self, replicas: [] }
  const streams = accounts.flatMap(({ name: account, stream_detail }) => stream_detail.map((stream) => (
    { stream, groupId: account === GLOBAL_ACCOUNT && stream.name !== META ? stream.name : `${account}/${stream.name}` })))
  return [
    { ...(meta ?? alone), groupId: META, kind: 'meta', size: meta?.cluster_size ?? 1 },
    ...streams.map(({ stream, groupId }): Told => ({ ...(stream.cluster ?? alone), groupId, kind: 'stream', lastSequence: stream.state.last_seq })),
    // Nothing is lost with an ephemeral consumer on one server: its client makes a new one.
    ...streams.flatMap(({ stream, groupId }) => stream.consumer_detail.flatMap(({ name, cluster, config }): Told[] => (
      config && !config.durable_name && !cluster?.replicas.length ? [] : [{ ...(cluster ?? alone), groupId: `${groupId} > ${name}`, kind: 'consumer' }]))),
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
  id: idOfName(replica.name), name: replica.name, stage: 'written', position: NOT_REPORTED, flow: flowOf(replica),
  lag: lagWith({ basis: 'leader-progress', ...(replica.active > 0n && { entries: replica.lag }) }),
})

/** A follower of the meta group tells only how many the members are. That matters if their leader cannot be asked. */
function metaNames({ leader, size = 0 }: Told, self: string, known: readonly KnownMember[]): readonly string[] | null {
  if (known.some(({ name }) => name === leader)) return null
  const names = [...new Set([self, leader, ...known.map(({ name }) => name)])]
  return [...names, ...Array.from({ length: size - names.length }, (_each, at) => `unseen ${at + 1}`)]
}

function draftOf(told: Told, self: string, known: readonly KnownMember[], kept: KeptGroups): GroupDraft {
  const { groupId, kind, leader, replicas, lastSequence } = told
  const isLeader = leader === self
  const listed = [...new Set([self, ...replicas.map(({ name }) => name)])]
  const size = told.size ?? listed.length
  // Without a leader, servers that were never seen are not taken for a majority that may be there.
  const names = leader === '' ? null : kind === 'meta' && !isLeader ? metaNames(told, self, known) : listed
  const peers = isLeader ? replicas.filter(({ name }) => name !== self) : []
  return {
    groupId, key: JSON.stringify([leader, names, size, String(lastSequence), peers.map((each) => [flowOf(each), String(each.lag), each.active > 0n])]),
    make: () => ({
      groupId, kind, role: isLeader ? 'leader' : leader === '' ? NOT_REPORTED : 'follower', leaderId: leader === '' ? null : idOfName(leader), fence: NOT_REPORTED,
      members: names === null ? NOT_REPORTED : kept.voters(names, idOfName), ...(leader === '' && { needed: Math.floor(size / 2) + 1 }), peers: peers.map(peerIn),
      log: logWith(lastSequence === undefined ? {} : { applied: { unit: 'entries', lineage: groupId, value: lastSequence } }),
    }),
  }
}

export interface Streaming {
  readonly groups: readonly GroupObservation[]
  readonly readings: readonly Reading[]
  /** Servers that groups have, by name, and whether each is known to be away. */
  readonly isAway: ReadonlyMap<string, boolean>
}

export function streamingOf(jsz: Jsz, self: string, known: readonly KnownMember[], kept: KeptGroups): Streaming {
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
    return draftOf({ ...told, replicas: replicas.sort((one, other) => (one.name < other.name ? -1 : 1)) }, self, known, kept)
  })
  const { memory, config: { max_memory: memoryMax }, meta_cluster: meta } = jsz
  const unseen = (meta?.cluster_size ?? 1) - Math.max(1, known.length)
  // Only a server itself lists the streams that have no other replica.
  const neverAsked = known.filter(({ name, addresses }) => addresses.length === 0 && isAway.get(name) === true)
  return { groups: kept.after(drafts), isAway, readings: [
    ...[...silentMs].map(([name, value]): Reading => ({ rule: 'nats.replica-silent', about: idOfName(name), value })),
    ...(memory > 0n && memoryMax > 0n ? [{ rule: 'nats.memory-store' as const, value: Number((100n * memory) / memoryMax) / 100 }] : []),
    ...(unseen > 0 ? [{ rule: 'nats.servers-unseen' as const, about: null, value: unseen }] : []),
    ...neverAsked.map(({ name: subject }): Reading => ({ rule: 'nats.streams-unseen', about: null, subject })),
    ...(all.length > GROUPS_MAX ? [{ rule: 'nats.groups-cut' as const, value: all.length - GROUPS_MAX, detail: String(GROUPS_MAX) }] : []),
  ] }
}
