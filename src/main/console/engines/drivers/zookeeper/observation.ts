/** Converts one server's responses to an observation. Pure. */
import { joinHostPort } from '#core/base'
import type { GroupObservation, Position, Reading, Role, MemberMetrics } from '#core/observation'
import type { MemberResponse } from '../../engine'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { buildLogObservation, NOT_REPORTED, buildObservation } from '../../polling/observation-builders'
import { splitEndpoint } from '../../connection/transport'
import { peerStatusOf, writeAvailabilityOf } from './availability'
import { chartValues } from './charts'
import type { MetricsSample } from './mntr-samples'
import type { Configuration, Server, SrvrStatus } from './four-letter-words'

export interface PollContext {
  readonly endpoint: string
  readonly isSecure: boolean
  readonly known: readonly KnownMember[]
  readonly rttMs: number
}

export interface PollResult {
  readonly status: SrvrStatus
  /** Null for a standalone server. */
  readonly configuration: Configuration | null
  /** The latest `mntr` sample, with the metrics of this poll's `srvr`. */
  readonly monitored: MetricsSample
  readonly deniedCommands: readonly string[]
  /** Certificate expiry; Infinity without TLS. */
  readonly certificateEndsAtMs: number
}

/** ZooKeeper has no cluster ID. */
const CLUSTER_ID = 'ensemble'
const GROUP_ID = 'zab'
const STANDALONE_ID = 'standalone'
const ROLES: Readonly<Record<SrvrStatus['mode'], Role>> = {
  leader: 'leader',
  standalone: 'leader',
  follower: 'follower',
  observer: 'observer',
  'read-only': 'candidate',
}
const RULE_BY_METRIC = {
  'Node count': 'znodes',
  Connections: 'connections',
  Latency: 'latency',
  Outstanding: 'backlog',
  approximate_data_size: 'data-size',
  watch_count: 'watches',
  open_file_descriptor_count: 'open-files',
  digest_mismatches_count: 'digest-mismatch',
}
const RULE_BY_RATE = { sum_fsynctime: 'fsync-time', sum_snapshottime: 'snapshot-time' }

const nameOf = (id: string): string => `server.${id}`

const onlyOf = (members: readonly KnownMember[]): KnownMember | undefined =>
  members.length === 1 ? members[0] : undefined

const READ_ONLY: Reading = { rule: 'zookeeper.read-only' }

/**
 * A server that has no quorum, or cannot open a session, does not report its ID. It is identified as the member at its
 * endpoint, or as the only member without an address that can be there. `status` is null if it serves no requests.
 */
export function buildResponseWithoutConfiguration(
  { endpoint, known, rttMs }: PollContext,
  status: SrvrStatus | null,
): MemberResponse {
  const withoutAddress = known.filter(({ addresses }) => addresses.length === 0)
  const member =
    findMemberByAddress(known, endpoint) ??
    onlyOf(withoutAddress.filter(({ notes }) => endpoint.startsWith(`${notes?.['host'] ?? ''}:`))) ??
    onlyOf(withoutAddress)
  const role = member?.voter === false ? 'observer' : 'candidate'
  const group: GroupObservation =
    status === null
      ? {
          groupId: GROUP_ID,
          role,
          fence: NOT_REPORTED,
          leaderId: null,
          members: NOT_REPORTED,
          log: buildLogObservation({}),
          peers: [],
        }
      : groupOf(status, null, member?.id ?? null)
  const readings: Reading[] = [
    ...(known.length === 0 && group.leaderId === null
      ? [{ rule: 'zookeeper.members-unknown', about: null } as const]
      : []),
    ...(status?.mode === 'read-only' ? [READ_ONLY] : []),
  ]
  const observation = buildObservation({
    rttMs,
    version: status?.version ?? NOT_REPORTED,
    groups: [group],
    readings,
    extras: { serving: group.leaderId !== null },
  })
  return { clusterId: null, memberId: member?.id ?? null, members: null, report: observation }
}

function groupOf(
  { mode, epoch, counter }: SrvrStatus,
  configuration: Configuration | null,
  memberId: string | null,
): GroupObservation {
  // Counters of different epochs are not comparable, so each epoch is a lineage.
  const position: Position = { unit: 'entries', lineage: `epoch ${epoch}`, value: counter }
  const follows = mode === 'follower' || mode === 'observer'
  return {
    groupId: GROUP_ID,
    role: ROLES[mode],
    fence: { kind: 'zab-epoch', value: epoch },
    ...(follows
      ? { leaderId: NOT_REPORTED, followsUnnamed: true }
      : { leaderId: mode === 'read-only' ? null : (memberId ?? NOT_REPORTED) }),
    members:
      configuration?.ensemble.servers.map(({ id, host, quorumPort, voter, endpoint }) => ({
        id,
        name: nameOf(id),
        voter,
        address: endpoint ?? joinHostPort(host, quorumPort),
      })) ?? NOT_REPORTED,
    log: buildLogObservation({ committed: position, applied: position }),
    peers: [],
    ...(configuration?.ensemble.groups && { votingGroups: configuration.ensemble.groups }),
  }
}

function membersAndHints(
  { endpoint, isSecure, known }: PollContext,
  { serverId, ensemble: { servers } }: Configuration,
): Pick<MemberResponse, 'members' | 'hints'> {
  const { port } = splitEndpoint(endpoint)
  // The configuration lists the plaintext ports. They also accept TLS only if this server's does.
  const arePortsUsable =
    !isSecure ||
    servers.some((each) => each.id === serverId && each.endpoint !== null && splitEndpoint(each.endpoint).port === port)
  const addressesOf = (server: Server): string[] =>
    arePortsUsable && server.endpoint !== null ? [server.endpoint] : []
  const hasAddress = (server: Server): boolean =>
    server.id === serverId ||
    addressesOf(server).length > 0 ||
    known.some(({ id, addresses }) => id === server.id && addresses.length > 0)
  return {
    members: servers.map((server) => ({
      id: server.id,
      name: nameOf(server.id),
      voter: server.voter,
      addresses: addressesOf(server),
      notes: { host: server.host },
    })),
    hints: servers
      .filter((server) => !hasAddress(server))
      .map((server) =>
        joinHostPort(server.endpoint === null ? server.host : splitEndpoint(server.endpoint).host, port),
      ),
  }
}

function layoutReadings(configuration: Configuration | null): Reading[] {
  if (configuration === null) return [{ rule: 'zookeeper.standalone', about: null }]
  const { servers, groups } = configuration.ensemble
  const own = servers.find(({ id }) => id === configuration.serverId)
  return [
    ...(groups === null ? [] : [{ rule: 'zookeeper.weighted', about: null } as const]),
    ...(own?.voter === false ? [{ rule: own.isObserver ? 'zookeeper.observer' : 'zookeeper.no-weight' } as const] : []),
  ]
}

function readingsOf({ status, monitored: { metrics, rates }, deniedCommands, configuration }: PollResult): Reading[] {
  const toReadings = (values: MetricsSample['metrics'], rules: Readonly<Record<string, string>>): Reading[] =>
    Object.entries(rules).flatMap(([name, rule]) => {
      const value = values.get(name) ?? 0
      return value > 0 ? [{ rule: `zookeeper.${rule}`, value }] : []
    })
  return [
    ...toReadings(metrics, RULE_BY_METRIC),
    ...toReadings(rates, RULE_BY_RATE),
    ...layoutReadings(configuration),
    ...(deniedCommands.length > 0
      ? [{ rule: 'zookeeper.words-refused', about: null, detail: deniedCommands.join(', ') } as const]
      : []),
    ...(status.mode === 'read-only' ? [READ_ONLY] : []),
  ]
}

const memberMetricsOf = ({ monitored: { metrics, rates }, certificateEndsAtMs }: PollResult): MemberMetrics => ({
  'requests-per-second': rates.get('Received') ?? NOT_REPORTED,
  'open-files': metrics.get('open_file_descriptor_count') ?? NOT_REPORTED,
  ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }),
})

export function buildMemberResponse(context: PollContext, result: PollResult): MemberResponse {
  const { status, configuration, monitored: sample } = result
  const { metrics } = sample
  const memberId = configuration?.serverId ?? STANDALONE_ID
  const [dataBytes, followers] = [metrics.get('approximate_data_size'), metrics.get('synced_followers')]
  const { readings, ...writes } = writeAvailabilityOf(ROLES[status.mode] === 'leader', sample)
  const hasDiverged = status.mode === 'follower' && (metrics.get('digest_mismatches_count') ?? 0) > 0
  const group: GroupObservation = {
    ...groupOf(status, configuration, memberId),
    ...writes,
    ...(hasDiverged && { ineligible: [{ memberId, reason: 'diverged', setting: 'zk_digest_mismatches_count' }] }),
  }
  // The configuration has no TLS ports.
  const configured = context.isSecure
    ? null
    : configuration?.ensemble.servers.find(({ id }) => id === memberId)?.endpoint
  const observation = buildObservation({
    rttMs: context.rttMs,
    version: status.version,
    groups: [group],
    readings: [...readings, ...readingsOf(result)],
    vitals: memberMetricsOf(result),
    metrics: chartValues(sample),
    clientAddress: configured ?? context.endpoint,
    ...(status.mode === 'leader' && configuration && { peerStatus: peerStatusOf(configuration, sample) }),
    storage: {
      usedBytes: dataBytes === undefined ? NOT_REPORTED : BigInt(Math.round(dataBytes)),
      inUseBytes: NOT_REPORTED,
      quotaBytes: NOT_REPORTED,
    },
    extras: {
      serving: status.mode !== 'read-only',
      ...(configuration && { configurationVersion: configuration.ensemble.version }),
      ...(status.mode === 'leader' && followers !== undefined && { syncedFollowers: followers }),
      ...(sample.backlogs.log > 0 && { unloggedTransactions: sample.backlogs.log }),
    },
  })
  // A server that was started without its ensemble is a separate cluster.
  if (configuration === null)
    return {
      clusterId: `standalone at ${context.endpoint}`,
      memberId,
      members: [{ id: memberId, name: memberId, voter: true, addresses: [context.endpoint] }],
      report: observation,
    }
  return { clusterId: CLUSTER_ID, memberId, ...membersAndHints(context, configuration), report: observation }
}
