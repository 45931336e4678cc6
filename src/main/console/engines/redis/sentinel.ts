/** One primary with its replicas, and the sentinels that may watch it. Pure. */
import {
  isUnknown,
  knownOr,
  unknown,
  type GroupObservation,
  type Ineligibility,
  type Reading,
} from '../../../../core/observation'
import type { Answer } from '../engine'
import { MEMBERS_MAX } from '../limits'
import { canonical, endpointId, memberAt, type KnownMember } from '../membership'
import { logWith, NOT_REPORTED } from '../said'
import { trouble, TroubleError } from '../trouble'
import { addressOf, amountOf, counterOf, ID, numberOf, picked, required, type Fields } from './fields'
import { isLinked, isPrimary, productOf, versionOf, type Asked } from './info'
import { HEARTBEAT_MS, peerStatusOf, statusAfter, type Status } from './liveness'
import { claimOf, epochOf, replicasOf, replicationOf, saidBy, trailOf } from './server'

export const DATA = 'data'
const SENTINELS = 'sentinels'
const ID_CHARACTERS = 12
const NAMES_TOLD_MAX = 10

/** What a sentinel publishes every two seconds on each server that it watches. */
export interface Hello {
  readonly address: string
  readonly run: string
  readonly master: string
  readonly primary: string
  readonly epoch: bigint
}

export function helloOf(message: string): Hello | null {
  const [host, port, run = '', , master = '', primaryHost, primaryPort, configEpoch] = message.split(',', 8)
  const [address, primary, epoch] = [addressOf(host, port), addressOf(primaryHost, primaryPort), counterOf(configEpoch)]
  return address === null || primary === null || isUnknown(epoch) || !ID.test(run) || !/^\S{1,256}$/.test(master)
    ? null
    : { address, run, master, primary, epoch }
}

export const isSentinel = ({ notes }: KnownMember): boolean => notes?.['master'] !== undefined
const distinct = (members: readonly KnownMember[]): KnownMember[] =>
  members.filter(({ id }, at) => members.findIndex((each) => each.id === id) === at)

/**
 * A server has no id that lasts, and does not know its own address. So it is recognised by the id of its process
 * (`run`) under any address, and by its address after a restart. A sentinel is noted with the name that it has for the
 * primary.
 */
export function memberOf(known: readonly KnownMember[], address: string, run = '', master?: string): KnownMember {
  const isRun = ID.test(run)
  const before = known.find(({ notes }) => notes?.['run'] === run) ?? memberAt(known, address)
  const id = before?.id ?? (isRun ? run.slice(0, ID_CHARACTERS) : endpointId(canonical(address)))
  return {
    id,
    name: before?.addresses.at(-1) ?? address,
    addresses: [address],
    voter: true,
    notes: { ...(isRun && { run }), ...(master !== undefined && { master }) },
  }
}

/** The address at which it was asked may be one that moves with the primary, so it is not told as its own. */
const selfOf = ({ known, endpoint }: Asked, run: string, master?: string): KnownMember => ({
  ...memberOf(known, endpoint, run, master),
  addresses: [],
})

/** Sentinels that watch several primaries belong to several clusters, which the user's `master` tells apart. */
const clusterIdOf = (master: string | undefined): string =>
  master === undefined ? 'replication' : `replication of ${master}`

const labelOf = (info: Fields, isWatched: boolean): string =>
  `${productOf(info)} ${versionOf(info)}${isWatched ? ' with Sentinel' : ''}`

/** What a replica knows of whom Sentinel passes over. Sentinel finds replicas only in the INFO of the primary. */
function passedOver(info: Fields, memberId: string, members: readonly KnownMember[]): Ineligibility[] {
  if (isPrimary(info)) return []
  const chained = replicasOf(info).flatMap(({ address }) => memberAt(members, address) ?? [])
  return [
    ...(info.get('slave_priority') === '0'
      ? [{ memberId, reason: 'priority', setting: 'replica-priority 0' } as const]
      : []),
    ...chained.map(({ id }) => ({ memberId: id, reason: 'other-source', setting: 'replicaof' }) as const),
  ]
}

export interface Heard {
  /** The option of the user. */
  readonly master: string | undefined
  readonly hasSentinels: boolean
  /** The last hello of each sentinel. */
  readonly hellos: readonly Hello[]
  /** Those that came after the last answer. */
  readonly news: readonly Hello[]
}

export function answerOfServer(asked: Asked, { master, hasSentinels, hellos, news }: Heard): Answer {
  const {
    known,
    info: { value: info },
  } = asked
  const self = selfOf(asked, required(info, 'run_id', ID))
  const source = addressOf(info.get('master_host'), info.get('master_port'))
  // A primary that feeds this replica may be a known member under another address: asking there will tell.
  const lost = source === null || isLinked(info) ? [] : [memberOf(known, source)]
  const members = distinct([
    self,
    ...lost,
    ...news.map((hello) => memberOf(known, hello.address, hello.run, hello.master)),
  ])
  const all = distinct([...known, ...members])
  const sourceId = (source === null ? undefined : memberAt(all, source)?.id) ?? unknown('unreachable')
  const primaryId = isPrimary(info) ? self.id : sourceId
  const epochs = hellos.flatMap(({ primary, epoch }) => (memberAt(all, primary)?.id === primaryId ? [epoch] : []))
  const isWatched = hasSentinels || all.some(isSentinel)
  const servers = all.filter((each) => !isSentinel(each))
  const { group, ...replication } = replicationOf(asked, {
    members: all,
    memberId: self.id,
    sourceId,
    replicaCount: servers.length - 1,
    ineligible: isWatched ? passedOver(info, self.id, all) : [],
  })
  const clusterName = master ?? all.find(isSentinel)?.notes?.['master']
  // Whoever may publish can say hello. To be named here takes the right to replicate.
  const vouchesFor = [...(source === null ? [] : [source]), ...replicasOf(info).map(({ address }) => address)]
  return {
    clusterId: clusterIdOf(master),
    memberId: self.id,
    members,
    label: labelOf(info, isWatched),
    ...(clusterName !== undefined && { clusterName }),
    ...trailOf(info),
    vouchesFor,
    hints: [...vouchesFor, ...hellos.map(({ primary }) => primary)],
    said: saidBy(asked, {
      ...replication,
      clientAddress: self.name,
      groups: [
        {
          ...group,
          groupId: DATA,
          kind: 'data',
          failover: isWatched ? 'automatic' : 'manual',
          fence:
            epochs.length === 0
              ? NOT_REPORTED
              : { kind: 'redis-epoch', value: epochs.reduce((one, other) => (one > other ? one : other)) },
          members: isWatched ? servers.map(claimOf) : NOT_REPORTED,
        },
      ],
    }),
  }
}

/**
 * Of the primaries that a sentinel watches: the one that the user named, else the one that was watched so far, else the
 * only one.
 */
export function chosenPrimary(
  { known, endpoint }: Asked,
  primaries: readonly Fields[],
  master: string | undefined,
): Fields {
  const name = master ?? known.find(isSentinel)?.notes?.['master']
  const [chosen, ...others] = primaries.filter((each) => name === undefined || each.get('name') === name)
  if (chosen !== undefined && others.length === 0) return chosen
  const names = primaries
    .slice(0, NAMES_TOLD_MAX)
    .map((each) => each.get('name'))
    .join(', ')
  const what =
    chosen !== undefined ? 'several primaries' : name === undefined ? 'no primary' : `no primary called ${name}`
  const hint =
    primaries.length === 0
      ? 'Give it one with SENTINEL MONITOR.'
      : `Add ?master=NAME to the address, with one of these: ${names}.`
  throw new TroubleError(
    trouble('different-clusters', 'unknown', 'status', `The sentinel ${endpoint} watches ${what}.`, hint),
  )
}

export interface Watched {
  readonly master: string | undefined
  /** The id by which other sentinels know this one. */
  readonly run: string
  readonly primary: Fields
  readonly replicas: readonly Fields[]
  readonly sentinels: readonly Fields[]
  /** Why CKQUORUM fails; null if it does not. */
  readonly noQuorum: string | null
}

const hasFlag = (fields: Fields, flag: string): boolean => fields.get('flags')?.split(',').includes(flag) === true

function statusOf(fields: Fields): Status {
  if (hasFlag(fields, 's_down')) return 'down'
  const status = statusAfter(numberOf(fields, 'last-ping-reply'), HEARTBEAT_MS.sentinel)
  // The time of the last reply starts at the time of discovery.
  return status === 'up' && hasFlag(fields, 'disconnected') ? undefined : status
}

/** The offsets that a sentinel tells of replicas are up to 10 s old, and are not used. */
export function answerOfSentinel(
  asked: Asked,
  { master, run, primary, replicas, sentinels, noQuorum }: Watched,
): Answer {
  const {
    known,
    info: { value: info },
  } = asked
  const name = required(primary, 'name', /./)
  const self = selfOf(asked, run, name)
  const listed = [primary, ...sentinels, ...replicas].slice(0, MEMBERS_MAX).flatMap((fields) => {
    const address = addressOf(fields.get('ip'), fields.get('port'))
    return address === null
      ? []
      : [
          {
            fields,
            member: memberOf(known, address, fields.get('runid'), sentinels.includes(fields) ? name : undefined),
          },
        ]
  })
  const members = [self, ...listed.map(({ member }) => member)]
  // The sentinel that leads a failover has the new epoch as soon as a replica is promoted, and lists the old primary
  // until the end.
  const isSwitching = ['reconf_slaves', 'update_config'].includes(primary.get('failover-state') ?? '')
  const named = listed.find(({ fields }) => (isSwitching ? hasFlag(fields, 'promoted') : fields === primary))
  const isTilted = info.get('sentinel_tilt') === '1'
  const down = listed.filter(({ fields }) => hasFlag(fields, 's_down'))
  const ineligible: Ineligibility[] = [
    ...(isTilted ? [{ memberId: self.id, reason: 'unhealthy', setting: 'sentinel_tilt 1' } as const] : []),
    ...(noQuorum === null ? [] : [{ memberId: self.id, reason: 'disconnected', setting: 'NOQUORUM' } as const]),
    ...down
      .filter(({ fields }) => replicas.includes(fields))
      .map(({ member }) => ({ memberId: member.id, reason: 'disconnected', setting: 's_down' }) as const),
  ]
  const group: GroupObservation = {
    groupId: SENTINELS,
    kind: 'watchers',
    role: 'watcher',
    fence: epochOf(primary.get('config-epoch')),
    leaderId: named?.member.id ?? NOT_REPORTED,
    log: logWith({}),
    peers: [],
    // After SENTINEL RESET a sentinel knows no other for some seconds.
    members: distinct([...known, ...members])
      .filter(isSentinel)
      .map(claimOf),
    needed: Math.max(knownOr(amountOf(primary.get('quorum')), 0), Math.floor((sentinels.length + 1) / 2) + 1),
    ...(ineligible.length > 0 && { ineligible }),
  }
  const readings: Reading[] = [
    ...(noQuorum === null ? [] : [{ rule: 'redis.sentinel-no-quorum', about: null, detail: noQuorum } as const]),
    ...(isTilted ? [{ rule: 'redis.sentinel-tilt' } as const] : []),
    ...(named?.fields.get('role-reported') === 'slave'
      ? [{ rule: 'redis.names-a-replica', about: named.member.id } as const]
      : []),
    ...down.map(({ member }) => ({ rule: 'redis.seen-as-down', about: member.id }) as const),
  ]
  const extras = {
    master: name,
    ...picked(primary, [
      'flags',
      'quorum',
      'num-slaves',
      'num-other-sentinels',
      'down-after-milliseconds',
      'failover-state',
    ]),
    ckquorum: noQuorum ?? 'OK',
  }
  // A sentinel, too, knows the other sentinels only by their hellos.
  const vouchesFor = listed.flatMap(({ fields, member }) => (sentinels.includes(fields) ? [] : member.addresses))
  // In TILT mode a sentinel distrusts its own timers.
  const peerStatus = peerStatusOf(isTilted ? [] : listed.map(({ fields, member }) => [member.id, statusOf(fields)]))
  const isPlanned = hasFlag(primary, 'force_failover') || hasFlag(primary, 'coordinated_failover')
  return {
    clusterId: clusterIdOf(master),
    memberId: self.id,
    members,
    vouchesFor,
    label: labelOf(info, true),
    clusterName: name,
    said: saidBy(asked, {
      groups: [group],
      readings,
      extras,
      peerStatus,
      clientAddress: self.name,
      ...(isPlanned && { isSwitchingOver: true }),
    }),
  }
}
