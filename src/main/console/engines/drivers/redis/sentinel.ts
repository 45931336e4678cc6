/** One primary with its replicas, and the sentinels that may monitor it. Pure. */
import { isLoopbackHost } from '#contract/loopback'
import { t } from '#core/base'
import { isUnknown, knownOr, unknown, type GroupObservation, type Ineligibility, type Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import { MEMBERS_MAX } from '../../limits'
import {
  canonicalEndpoint,
  canonicalHost,
  endpointId,
  findMemberByAddress,
  type KnownMember,
} from '../../polling/membership'
import { buildLogObservation, NOT_REPORTED } from '../../polling/observation-builders'
import { connectionError, DriverError } from '../../connection/errors'
import { aliasesOf, replicaNotes } from './announced'
import {
  addressOf,
  parseAmount,
  parseCounter,
  ID,
  numericField,
  pickFields,
  requiredField,
  type Fields,
} from './fields'
import { isMasterLinkUp, isPrimary, isRelayed, productOf, versionOf, type PollContext } from './info'
import { HEARTBEAT_MS, peerStatusOf, livenessAfter, type PeerLiveness } from './liveness'
import { replicasOf } from './replica-list'
import { toMemberClaim, epochOf, replicationOf, buildServerObservation } from './server'

export const DATA_GROUP_ID = 'data'
const SENTINEL_GROUP_ID = 'sentinels'
const ID_CHARACTERS = 12
const NAMES_LISTED_MAX = 10

/** The message that a sentinel publishes every two seconds on each server that it monitors. */
export interface Hello {
  readonly address: string
  readonly run: string
  readonly master: string
  readonly primary: string
  readonly epoch: bigint
}

export function parseHello(message: string): Hello | null {
  const [host, port, run = '', , master = '', primaryHost, primaryPort, configEpoch] = message.split(',', 8)
  const [address, primary, epoch] = [
    addressOf(host, port),
    addressOf(primaryHost, primaryPort),
    parseCounter(configEpoch),
  ]
  return address === null || primary === null || isUnknown(epoch) || !ID.test(run) || !/^\S{1,256}$/.test(master)
    ? null
    : { address, run, master, primary, epoch }
}

export const isSentinel = ({ notes }: KnownMember): boolean => notes?.['master'] !== undefined
const hasRunId = ({ notes }: KnownMember): boolean => notes?.['run'] !== undefined
const distinct = (members: readonly KnownMember[]): KnownMember[] =>
  members.filter(({ id }, at) => members.findIndex((each) => each.id === id) === at)

/**
 * A server has no persistent ID and does not know its own address. It is identified by its run ID (`run`) under any
 * address, and by its address after a restart. A sentinel's notes hold its name for the primary.
 */
export function identifyMember(known: readonly KnownMember[], address: string, run = '', master?: string): KnownMember {
  const isRun = ID.test(run)
  const existing =
    known.find(({ notes }) => notes?.['run'] === run) ??
    findMemberByAddress(known.filter(hasRunId), address) ??
    findMemberByAddress(known, address)
  const id = existing?.id ?? (isRun ? run.slice(0, ID_CHARACTERS) : endpointId(canonicalEndpoint(address)))
  return {
    id,
    name: existing?.addresses.at(-1) ?? address,
    addresses: [address],
    voter: true,
    notes: { ...(isRun && { run }), ...(master !== undefined && { master }) },
  }
}

/** The polled address may move with the primary, so it is not reported as the server's own. */
const selfOf = ({ known, endpoint }: PollContext, run: string, master?: string): KnownMember => ({
  ...identifyMember(known, endpoint, run, master),
  addresses: [],
})

/** While a server is first polled, another may report it by its address alone, which makes it a second member. */
const standInsAt = ({ known, endpoint }: PollContext): string[] =>
  known.flatMap((each) => (!hasRunId(each) && findMemberByAddress([each], endpoint) ? each.id : []))

/** Sentinels that monitor several primaries belong to several clusters, which the `master` option distinguishes. */
const clusterIdOf = (master: string | undefined): string =>
  master === undefined ? 'replication' : `replication of ${master}`

const labelOf = (info: Fields, isMonitored: boolean): string =>
  `${productOf(info)} ${versionOf(info)}${isMonitored ? ' with Sentinel' : ''}`

/**
 * Returns the members that Sentinel would not promote, as far as a replica knows. Sentinel discovers replicas only in
 * the primary's INFO.
 */
function skippedBySentinel(info: Fields, memberId: string, members: readonly KnownMember[]): Ineligibility[] {
  if (isPrimary(info)) return []
  const chained = replicasOf(info).flatMap(({ address }) => findMemberByAddress(members, address) ?? [])
  return [
    ...(info.get('slave_priority') === '0'
      ? [{ memberId, reason: 'priority', setting: 'replica-priority 0' } as const]
      : []),
    ...chained.map(({ id }) => ({ memberId: id, reason: 'other-source', setting: 'replicaof' }) as const),
  ]
}

/** People and Quorate promote with REPLICAOF, and sentinels with SLAVEOF. */
function withoutPromotion(context: PollContext, memberId: string, isMonitored: boolean): Ineligibility[] {
  const name = context.renamedCommands?.find((each) => each === 'replicaof' || isMonitored)
  return name === undefined || isPrimary(context.info.value)
    ? []
    : [{ memberId, reason: 'configuration', setting: `rename-command ${name.toUpperCase()}` }]
}

/** Loopback means the replica's own host. While the link is up, it may be a tunnel to any other. */
function sourceAddressOf({ known, endpoint, info: { value: info } }: PollContext): string | null {
  const [host = '', port] = [info.get('master_host'), info.get('master_port')]
  const reported = addressOf(host, port)
  if (reported === null || !isLoopbackHost(host) || isMasterLinkUp(info) || findMemberByAddress(known, reported))
    return reported
  const onOwnHost = `${canonicalHost(endpoint)}:${port}`
  return onOwnHost === canonicalEndpoint(endpoint) || findMemberByAddress(known, onOwnHost) ? onOwnHost : reported
}

/** The polled address may be forwarded, or have moved on to the primary. No server gets data from itself. */
const leadsBack = (source: string, { endpoint, info: { value: info } }: PollContext): boolean =>
  canonicalEndpoint(source) === canonicalEndpoint(endpoint) &&
  info.get('master_port') === info.get('tcp_port') &&
  !isMasterLinkUp(info) &&
  info.get('master_sync_in_progress') !== '1'

export interface SentinelHellos {
  /** The user's `master` option. */
  readonly master: string | undefined
  readonly hasSentinels: boolean
  /** The last hello of each sentinel. */
  readonly hellos: readonly Hello[]
  /** The hellos received since the last report. */
  readonly unreported: readonly Hello[]
}

export function buildServerResponse(
  context: PollContext,
  { master, hasSentinels, hellos, unreported: newHellos }: SentinelHellos,
): MemberResponse {
  const {
    known,
    info: { value: info },
  } = context
  const self = selfOf(context, context.isUntested ? (info.get('run_id') ?? '') : requiredField(info, 'run_id', ID))
  const configured = sourceAddressOf(context)
  const followsItself = configured !== null && leadsBack(configured, context)
  const source = followsItself ? null : configured
  // A connected primary may be a known member under another address; polling that address will show it.
  const disconnectedSource = source === null || isMasterLinkUp(info) ? [] : [identifyMember(known, source)]
  const members = distinct([
    source === null
      ? self
      : { ...self, notes: { ...self.notes, ...replicaNotes(info, findMemberByAddress(known, source)?.id) } },
    ...disconnectedSource,
    ...newHellos.map((hello) => identifyMember(known, hello.address, hello.run, hello.master)),
  ])
  const all = distinct([...known, ...members])
  const sourceId = (source === null ? undefined : findMemberByAddress(all, source)?.id) ?? unknown('unreachable')
  const primaryId = isPrimary(info) ? self.id : sourceId
  const epochs = hellos.flatMap(({ primary, epoch }) =>
    findMemberByAddress(all, primary)?.id === primaryId ? [epoch] : [],
  )
  const isMonitored = hasSentinels || all.some(isSentinel)
  const servers = all.filter((each) => !isSentinel(each))
  const { group, progress, ...replication } = replicationOf(context, {
    members: all,
    memberId: self.id,
    sourceId,
    replicaCount: servers.length - 1,
    ineligible: [
      ...(isMonitored ? skippedBySentinel(info, self.id, all) : []),
      ...withoutPromotion(context, self.id, isMonitored),
    ],
  })
  // Without sentinels, the replicas are the only witnesses. A link that was never up has no time since it went down.
  const hasLostSource =
    !isMonitored &&
    numericField(info, 'master_link_down_since_seconds') >= 0 &&
    info.get('master_sync_in_progress') !== '1'
  const clusterName = master ?? all.find(isSentinel)?.notes?.['master']
  const [replicas, aliases] = [replicasOf(info).map(({ address }) => address), aliasesOf(info, self.id, all)]
  // Anyone who may publish can send a hello. Being listed here requires the permission to replicate.
  const allowedAddresses = [...(source === null ? [] : [source]), ...replicas]
  return {
    clusterId: clusterIdOf(master),
    memberId: self.id,
    members,
    replaces: standInsAt(context),
    label: labelOf(info, isMonitored),
    ...(clusterName !== undefined && { clusterName }),
    progress,
    allowedEndpoints: allowedAddresses,
    hints: [...allowedAddresses, ...hellos.map(({ primary }) => primary)],
    certainHints: replicas.filter((each) => !aliases.has(each) && findMemberByAddress(all, each) === undefined),
    report: buildServerObservation(context, {
      ...replication,
      ...(followsItself && {
        readings: [...replication.readings, { rule: 'redis.follows-itself', detail: info.get('master_host') ?? '' }],
      }),
      ...(hasLostSource && !isUnknown(sourceId) && { peerStatus: { ...replication.peerStatus, [sourceId]: 'down' } }),
      clientAddress: self.name,
      ...(isRelayed(context) && { isRelayed: true }),
      groups: [
        {
          ...group,
          groupId: DATA_GROUP_ID,
          kind: 'data',
          failover: isMonitored ? 'automatic' : 'manual',
          fence:
            epochs.length === 0
              ? NOT_REPORTED
              : { kind: 'redis-epoch', value: epochs.reduce((one, other) => (one > other ? one : other)) },
          members: isMonitored ? servers.map(toMemberClaim) : NOT_REPORTED,
        },
      ],
    }),
  }
}

/**
 * Selects among the primaries that a sentinel monitors: the one that the user named, else the one observed so far, else
 * the only one.
 */
export function selectPrimary(
  { known, endpoint }: PollContext,
  primaries: readonly Fields[],
  master: string | undefined,
): Fields {
  const name = master ?? known.find(isSentinel)?.notes?.['master']
  const [chosen, ...others] = primaries.filter((each) => name === undefined || each.get('name') === name)
  if (chosen !== undefined && others.length === 0) return chosen
  const names = primaries
    .slice(0, NAMES_LISTED_MAX)
    .map((each) => each.get('name'))
    .join(', ')
  const what =
    chosen !== undefined ? t`several primaries` : name === undefined ? t`no primary` : t`no primary called ${name}`
  const hint =
    primaries.length === 0
      ? t`Add a primary with SENTINEL MONITOR.`
      : t`Add ?master=NAME to the address, with one of these: ${names}.`
  throw new DriverError(
    connectionError('different-clusters', 'unknown', 'status', t`The sentinel ${endpoint} monitors ${what}.`, hint),
  )
}

export interface SentinelReplies {
  readonly master: string | undefined
  /** The ID by which other sentinels know this one. */
  readonly run: string
  readonly primary: Fields
  readonly replicas: readonly Fields[]
  readonly sentinels: readonly Fields[]
  /** Why CKQUORUM fails; null if it does not. */
  readonly noQuorum: string | null
}

export const hasFlag = (fields: Fields, flag: string): boolean =>
  fields.get('flags')?.split(',').includes(flag) === true

/**
 * The sentinel that leads a failover has the new epoch as soon as a replica is promoted, and lists the old primary
 * until the end.
 */
export const isSwitchingPrimary = (primary: Fields): boolean =>
  ['reconf_slaves', 'update_config'].includes(primary.get('failover-state') ?? '')

function statusOf(fields: Fields): PeerLiveness {
  if (hasFlag(fields, 's_down')) return 'down'
  const status = livenessAfter(numericField(fields, 'last-ping-reply'), HEARTBEAT_MS.sentinel)
  // The time since the last reply starts counting at discovery.
  return status === 'up' && hasFlag(fields, 'disconnected') ? undefined : status
}

/** A sentinel that is the only one known may just not have found the others. */
const noQuorumReading = (error: string, quorum: number, sentinelCount: number): Reading =>
  sentinelCount > 1 && quorum > sentinelCount
    ? {
        rule: 'redis.sentinel-no-quorum',
        wordedAs: 'redis.sentinel-quorum-too-high',
        about: null,
        value: quorum,
        detail: String(sentinelCount),
      }
    : { rule: 'redis.sentinel-no-quorum', about: null, detail: error }

/** The replica offsets that a sentinel reports are up to 10 s old, and are not used. */
export function buildSentinelResponse(
  context: PollContext,
  { master, run, primary, replicas, sentinels, noQuorum }: SentinelReplies,
): MemberResponse {
  const {
    known,
    info: { value: info },
  } = context
  const name = requiredField(primary, 'name', /./)
  const self = selfOf(context, run, name)
  const listed = [primary, ...sentinels, ...replicas].slice(0, MEMBERS_MAX).flatMap((fields) => {
    const address = addressOf(fields.get('ip'), fields.get('port'))
    return address === null
      ? []
      : [
          {
            fields,
            member: identifyMember(known, address, fields.get('runid'), sentinels.includes(fields) ? name : undefined),
          },
        ]
  })
  const members = [self, ...listed.map(({ member }) => member)]
  const isSwitching = isSwitchingPrimary(primary)
  const reportedPrimary = listed.find(({ fields }) => (isSwitching ? hasFlag(fields, 'promoted') : fields === primary))
  const isTilted = info.get('sentinel_tilt') === '1'
  // A sentinel keeps listing a replica at its former address, as down. That happens to each pod that is recreated.
  const upIds = new Set(listed.flatMap(({ fields, member }) => (hasFlag(fields, 's_down') ? [] : member.id)))
  const current = listed.filter(
    ({ fields, member }) => fields === primary || !hasFlag(fields, 's_down') || !upIds.has(member.id),
  )
  const down = current.filter(({ fields }) => hasFlag(fields, 's_down'))
  const ineligible: Ineligibility[] = [
    ...(isTilted ? [{ memberId: self.id, reason: 'unhealthy', setting: 'sentinel_tilt 1' } as const] : []),
    ...(noQuorum === null ? [] : [{ memberId: self.id, reason: 'disconnected', setting: 'NOQUORUM' } as const]),
    ...down
      .filter(({ fields }) => replicas.includes(fields))
      .map(({ member }) => ({ memberId: member.id, reason: 'disconnected', setting: 's_down' }) as const),
  ]
  // After SENTINEL RESET a sentinel knows no other for some seconds.
  const watchers = distinct([...known, ...members]).filter(isSentinel)
  const quorum = knownOr(parseAmount(primary.get('quorum')), 0)
  const group: GroupObservation = {
    groupId: SENTINEL_GROUP_ID,
    kind: 'watchers',
    role: 'watcher',
    fence: epochOf(primary.get('config-epoch')),
    leaderId: reportedPrimary?.member.id ?? NOT_REPORTED,
    log: buildLogObservation({}),
    peers: [],
    members: watchers.map(toMemberClaim),
    needed: Math.max(quorum, Math.floor((sentinels.length + 1) / 2) + 1),
    ...(ineligible.length > 0 && { ineligible }),
  }
  const readings: Reading[] = [
    ...(noQuorum === null ? [] : [noQuorumReading(noQuorum, quorum, watchers.length)]),
    ...(isTilted ? [{ rule: 'redis.sentinel-tilt' } as const] : []),
    ...(reportedPrimary?.fields.get('role-reported') === 'slave'
      ? [{ rule: 'redis.names-a-replica', about: reportedPrimary.member.id } as const]
      : []),
    ...down.map(({ member }) => ({ rule: 'redis.seen-as-down', about: member.id }) as const),
  ]
  const extras = {
    master: name,
    ...pickFields(primary, [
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
  const allowedAddresses = listed.flatMap(({ fields, member }) => (sentinels.includes(fields) ? [] : member.addresses))
  // In TILT mode a sentinel does not trust its own timers.
  const peerStatus = peerStatusOf(isTilted ? [] : current.map(({ fields, member }) => [member.id, statusOf(fields)]))
  const isPlanned = hasFlag(primary, 'force_failover') || hasFlag(primary, 'coordinated_failover')
  return {
    clusterId: clusterIdOf(master),
    memberId: self.id,
    members,
    allowedEndpoints: allowedAddresses,
    label: labelOf(info, true),
    clusterName: name,
    report: buildServerObservation(context, {
      groups: [group],
      readings,
      extras,
      peerStatus,
      clientAddress: self.name,
      ...(isPlanned && { isSwitchingOver: true }),
    }),
  }
}
