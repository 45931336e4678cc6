/** From one server's own answers to the record that every view is made of. Pure. */
import type { GroupObservation, Position, Reading, Role, Vitals } from '../../../../core/observation'
import type { Answer } from '../engine'
import { endpointAt, memberAt, type KnownMember } from '../membership'
import { logWith, NOT_REPORTED, saidWith } from '../said'
import { splitEndpoint } from '../transport'
import { peerStatusOf, writesOf } from './availability'
import { chartedIn } from './charts'
import type { Monitored } from './monitor'
import type { Configuration, Server, Status } from './words'

export interface Asked {
  readonly endpoint: string
  readonly isSecure: boolean
  readonly known: readonly KnownMember[]
  readonly rttMs: number
}

export interface Told {
  readonly status: Status
  /** Null for a standalone server. */
  readonly configuration: Configuration | null
  /** With the figures of this round's `srvr`. */
  readonly monitored: Monitored
  /** Requests have waited for seconds, and none was answered. */
  readonly isStalled: boolean
  readonly refusedWords: readonly string[]
  /** Infinity without TLS. */
  readonly certificateEndsAtMs: number
}

/** ZooKeeper has no id of a cluster. */
const CLUSTER_ID = 'ensemble'
const GROUP_ID = 'zab'
const STANDALONE_ID = 'standalone'
const ROLES: Readonly<Record<Status['mode'], Role>> = {
  leader: 'leader',
  standalone: 'leader',
  follower: 'follower',
  observer: 'observer',
  'read-only': 'candidate',
}
const RULE_OF_FIGURE = {
  'Node count': 'znodes',
  Connections: 'connections',
  Latency: 'latency',
  Outstanding: 'backlog',
  approximate_data_size: 'data-size',
  watch_count: 'watches',
  open_file_descriptor_count: 'open-files',
  digest_mismatches_count: 'digest-mismatch',
}
const RULE_OF_RATE = { sum_fsynctime: 'fsync-time', sum_snapshottime: 'snapshot-time' }

const nameOf = (id: string): string => `server.${id}`

const onlyOf = (members: readonly KnownMember[]): KnownMember | undefined =>
  members.length === 1 ? members[0] : undefined

const READ_ONLY: Reading = { rule: 'zookeeper.read-only' }

/**
 * A server that has no quorum, or cannot open a session, does not tell its id. It is the member at its endpoint, or the
 * only one of those not found yet that can be there. `status` is null if it serves no requests.
 */
export function withoutConfiguration({ endpoint, known, rttMs }: Asked, status: Status | null): Answer {
  const unplaced = known.filter(({ addresses }) => addresses.length === 0)
  const member =
    memberAt(known, endpoint) ??
    onlyOf(unplaced.filter(({ notes }) => endpoint.startsWith(`${notes?.['host'] ?? ''}:`))) ??
    onlyOf(unplaced)
  const role = member?.voter === false ? 'observer' : 'candidate'
  const group: GroupObservation =
    status === null
      ? {
          groupId: GROUP_ID,
          role,
          fence: NOT_REPORTED,
          leaderId: null,
          members: NOT_REPORTED,
          log: logWith({}),
          peers: [],
        }
      : groupOf(status, null, member?.id ?? null)
  const readings: Reading[] = [
    ...(known.length === 0 && group.leaderId === null
      ? [{ rule: 'zookeeper.members-unknown', about: null } as const]
      : []),
    ...(status?.mode === 'read-only' ? [READ_ONLY] : []),
  ]
  const said = saidWith({
    rttMs,
    version: status?.version ?? NOT_REPORTED,
    groups: [group],
    readings,
    extras: { serving: group.leaderId !== null },
  })
  return { clusterId: null, memberId: member?.id ?? null, members: null, said }
}

function groupOf(
  { mode, epoch, counter }: Status,
  configuration: Configuration | null,
  memberId: string | null,
): GroupObservation {
  // Counters of two epochs do not compare, so each epoch is a lineage.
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
        address: endpoint ?? endpointAt(host, quorumPort),
      })) ?? NOT_REPORTED,
    log: logWith({ committed: position, applied: position }),
    peers: [],
    ...(configuration?.ensemble.groups && { votingGroups: configuration.ensemble.groups }),
  }
}

function whereOthersAre(
  { endpoint, isSecure, known }: Asked,
  { serverId, ensemble: { servers } }: Configuration,
): Pick<Answer, 'members' | 'hints'> {
  const { port } = splitEndpoint(endpoint)
  // The configuration tells the plain ports. They take TLS too only if this server's does.
  const arePortsOurs =
    !isSecure ||
    servers.some((each) => each.id === serverId && each.endpoint !== null && splitEndpoint(each.endpoint).port === port)
  const addressesOf = (server: Server): string[] => (arePortsOurs && server.endpoint !== null ? [server.endpoint] : [])
  const isPlaced = (server: Server): boolean =>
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
      .filter((server) => !isPlaced(server))
      .map((server) => endpointAt(server.endpoint === null ? server.host : splitEndpoint(server.endpoint).host, port)),
  }
}

function layoutOf(configuration: Configuration | null): Reading[] {
  if (configuration === null) return [{ rule: 'zookeeper.standalone', about: null }]
  const { servers, groups } = configuration.ensemble
  const own = servers.find(({ id }) => id === configuration.serverId)
  return [
    ...(groups === null ? [] : [{ rule: 'zookeeper.weighted', about: null } as const]),
    ...(own?.voter === false ? [{ rule: own.isObserver ? 'zookeeper.observer' : 'zookeeper.no-weight' } as const] : []),
  ]
}

function readingsOf({ status, monitored: { figures, rates }, refusedWords, configuration }: Told): Reading[] {
  const measured = (values: Monitored['figures'], rules: Readonly<Record<string, string>>): Reading[] =>
    Object.entries(rules).flatMap(([name, rule]) => {
      const value = values.get(name) ?? 0
      return value > 0 ? [{ rule: `zookeeper.${rule}`, value }] : []
    })
  return [
    ...measured(figures, RULE_OF_FIGURE),
    ...measured(rates, RULE_OF_RATE),
    ...layoutOf(configuration),
    ...(refusedWords.length > 0
      ? [{ rule: 'zookeeper.words-refused', about: null, detail: refusedWords.join(', ') } as const]
      : []),
    ...(status.mode === 'read-only' ? [READ_ONLY] : []),
  ]
}

const vitalsOf = ({ monitored: { figures, rates }, certificateEndsAtMs }: Told): Vitals => ({
  'requests-per-second': rates.get('Received') ?? NOT_REPORTED,
  'open-files': figures.get('open_file_descriptor_count') ?? NOT_REPORTED,
  ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }),
})

export function answerOf(asked: Asked, told: Told): Answer {
  const { status, configuration, monitored } = told
  const { figures } = monitored
  const memberId = configuration?.serverId ?? STANDALONE_ID
  const [dataBytes, followers] = [figures.get('approximate_data_size'), figures.get('synced_followers')]
  const { readings, ...writes } = writesOf(ROLES[status.mode] === 'leader', monitored, told.isStalled)
  const hasDiverged = status.mode === 'follower' && (figures.get('digest_mismatches_count') ?? 0) > 0
  const group: GroupObservation = {
    ...groupOf(status, configuration, memberId),
    ...writes,
    ...(hasDiverged && { ineligible: [{ memberId, reason: 'diverged', setting: 'zk_digest_mismatches_count' }] }),
  }
  // The configuration has no TLS ports.
  const configured = asked.isSecure ? null : configuration?.ensemble.servers.find(({ id }) => id === memberId)?.endpoint
  const said = saidWith({
    rttMs: asked.rttMs,
    version: status.version,
    groups: [group],
    readings: [...readings, ...readingsOf(told)],
    vitals: vitalsOf(told),
    metrics: chartedIn(monitored),
    clientAddress: configured ?? asked.endpoint,
    ...(status.mode === 'leader' && configuration && { peerStatus: peerStatusOf(configuration, monitored) }),
    storage: {
      usedBytes: dataBytes === undefined ? NOT_REPORTED : BigInt(Math.round(dataBytes)),
      inUseBytes: NOT_REPORTED,
      quotaBytes: NOT_REPORTED,
    },
    extras: {
      serving: status.mode !== 'read-only',
      ...(configuration && { configurationVersion: configuration.ensemble.version }),
      ...(status.mode === 'leader' && followers !== undefined && { syncedFollowers: followers }),
    },
  })
  const zxid = (status.epoch << 32n) + status.counter
  const trail = { counts: { zxid }, label: `zxid 0x${zxid.toString(16)}` }
  // A server that was started without its ensemble is a cluster of its own.
  if (configuration === null)
    return {
      clusterId: `standalone at ${asked.endpoint}`,
      memberId,
      members: [{ id: memberId, name: memberId, voter: true, addresses: [asked.endpoint] }],
      trail,
      said,
    }
  return { clusterId: CLUSTER_ID, memberId, ...whereOthersAre(asked, configuration), trail, said }
}
