/** The documented JSON of `observe` (docs/reference/json.md). */
import { toPublicJson } from '#core/base'
import {
  clientAddressOf,
  isUnknown,
  managerOf,
  untestedIn,
  type ReportedValue,
  type ClusterMoment,
  type Epoch,
  type GroupObservation,
  type Measured,
  type NodeObservation,
} from '#core/observation'
import { replicationLagOf } from '#core/observe/replication-lag'
import type {
  ClusterDerivation,
  ConfigurationDerivation,
  GroupDerivation,
  HealthIssue,
  QuorumMargin,
  LeaderlessDerivation,
} from '#core/observe'
import { consumerGroupsOf } from '#core/observe/consumer-groups'
import { publicConsumerGroups } from './consumer-groups'
import { formatInEnglish } from '#console/engines/messages'
import { JSON_VERSION } from './version'

export interface ClusterIdentity {
  /** The target argument of the command, without secrets. */
  readonly target: string
  readonly id: string
  readonly name: string
  /** "etcd 3.4.23", "Raft". */
  readonly engine: string
  /** The id of its engine. */
  readonly kind?: string
  readonly isManaged?: boolean
}

const unwrapClaim = <Value>(claim: ReportedValue<Value>): Measured<Value> =>
  'value' in claim ? claim.value : { unknown: claim.unknown }
const mapMeasured = <Value, Shown>(value: Measured<Value>, show: (value: Value) => Shown): Measured<Shown> =>
  isUnknown(value) ? value : show(value)

const publicEpoch = ({ kind, value, label }: Epoch) => ({ kind, value, ...(label === undefined ? {} : { label }) })

function publicGroup(group: GroupObservation) {
  const {
    groupId,
    role,
    leaderId,
    fence,
    members,
    log,
    peers,
    refill,
    rule = 'majority',
    route,
    purpose,
    store,
    kind,
    failover,
    waitsFor,
    writesRefused,
    writesInDoubt,
    ineligible,
    sources,
  } = group
  return {
    id: groupId,
    rule,
    role,
    leaderId,
    fence: mapMeasured(fence, publicEpoch),
    members: mapMeasured(members, (list) =>
      list.map(({ id, name, address, voter, witness, half }) => ({
        id,
        name,
        address,
        voter,
        ...(witness === true ? { witness } : {}),
        ...(half === undefined ? {} : { half }),
      })),
    ),
    log: {
      firstAvailable: log.firstAvailable,
      last: log.last,
      persisted: log.persisted,
      committed: log.committed,
      applied: log.applied,
    },
    peers: peers.map(({ id, name, stage, position, lag, flow, stages, sync, isSubscriber, isArchiver }) => ({
      id,
      ...(name === undefined ? {} : { name }),
      stage,
      position,
      lag,
      flow,
      ...(stages && { stages }),
      ...(sync && { sync }),
      ...(isSubscriber && { isSubscriber }),
      ...(isArchiver && { isArchiver }),
    })),
    ...(group.slots && { slots: group.slots }),
    ...(refill === undefined ? {} : { refill }),
    ...(group.followsUnnamed && { followsUnnamed: true }),
    ...(route && { route }),
    ...(purpose && { purpose }),
    ...(store && { store }),
    ...(kind && { kind }),
    ...(group.isr && { isr: group.isr }),
    ...(group.needed !== undefined && { needed: group.needed }),
    ...(failover && { failover }),
    ...(waitsFor && { waitsFor }),
    ...(writesRefused && { writesRefused }),
    ...(writesInDoubt && { writesInDoubt }),
    ...(ineligible && { ineligible }),
    ...(sources && { sources }),
  }
}

function publicNode(observation: NodeObservation, cluster: ClusterIdentity) {
  const {
    nodeId,
    name,
    source,
    reachability,
    reason,
    atMs,
    rttMs,
    version,
    groups,
    links,
    alarms,
    storage,
    vitals = {},
    metrics = {},
    extras,
    canary,
  } = observation
  return {
    id: nodeId,
    name,
    endpoint: source.endpoint,
    clientAddress: clientAddressOf(observation, cluster) ?? null,
    path: source.path,
    reachability,
    ...(observation.isOutOfReach && { isOutOfReach: true }),
    ...(observation.joining && { joining: observation.joining }),
    reason: reason ?? null,
    atMs,
    rttMs,
    version,
    groups: groups.map(publicGroup),
    links: links.map(
      ({
        peerId,
        connected,
        rttMs: linkRttMs,
        bytesPerSecond,
        messagesPerSecond,
        silentForMs,
        keyExchange,
        lossShare,
        recentOutages,
      }) => ({
        peerId,
        connected,
        rttMs: linkRttMs,
        bytesPerSecond,
        messagesPerSecond,
        silentForMs,
        ...(keyExchange !== undefined && { keyExchange }),
        ...(lossShare !== undefined && { lossShare }),
        ...(recentOutages !== undefined && { recentOutages }),
      }),
    ),
    alarms: alarms.map(({ code, text, about }) => ({ code, text, ...(about === undefined ? {} : { about }) })),
    storage: { usedBytes: storage.usedBytes, inUseBytes: storage.inUseBytes, quotaBytes: storage.quotaBytes },
    vitals,
    metrics,
    extras,
    ...(canary && { canary }),
  }
}

function publicIssue(issue: HealthIssue) {
  const { code, severity, nodeId, peerId, nodeIds, by, sentence, cause, advice, measure } = issue
  const { parameters } = sentence
  return {
    code,
    severity,
    nodeId: nodeId ?? null,
    peerId: peerId ?? null,
    nodeIds: nodeIds ?? (nodeId === undefined ? [] : [nodeId]),
    by,
    text: formatInEnglish(sentence),
    cause: formatInEnglish({ key: cause, parameters }),
    advice: formatInEnglish({ key: advice, parameters }),
    measure: measure ?? null,
    ...(issue.groups && { groups: issue.groups }),
  }
}

const publicMargin = ({
  voters,
  answering,
  agreeing,
  faulty,
  needed,
  canLose,
  critical,
  isUpperBound,
}: QuorumMargin) => ({
  voters,
  answering,
  agreeing,
  faulty,
  needed,
  canLose,
  ...(isUpperBound && { isUpperBound }),
  critical,
})

const publicConfiguration = ({ route, members, outside, witnesses, limitedBy, group }: ConfigurationDerivation) => ({
  route,
  members,
  outside,
  witnesses,
  limitedBy,
  group: group && {
    leaderId: group.leaderId,
    members: group.nodes.map(({ id }) => id),
    quorumMargin: publicMargin(group.margin),
  },
})

const publicLeaderless = ({ read, write, pairs, onOneDisk, conflicts, heldUp }: LeaderlessDerivation) => ({
  read,
  write,
  pairs,
  onOneDisk,
  conflicts,
  heldUp,
})

function publicStatus({
  state,
  writes,
  sentence,
  leader,
  fence,
  margin,
  disagreements,
  lag,
  configuration,
  store,
}: Omit<GroupDerivation, 'state' | 'groupId' | 'matrix' | 'positions'> & Pick<ClusterDerivation, 'state'>) {
  return {
    state,
    writes,
    sentence: formatInEnglish(sentence),
    leaderId: unwrapClaim(leader),
    fence: mapMeasured(unwrapClaim(fence), publicEpoch),
    quorumMargin: publicMargin(margin),
    ...(configuration && { configuration: publicConfiguration(configuration) }),
    ...(store && { store: publicLeaderless(store) }),
    disagreements: disagreements.map(({ about, views }) => ({
      about,
      views: views.map(({ value, nodeIds }) => ({ value, nodeIds })),
    })),
    lag: lag.map((each) => {
      const {
        nodeId,
        name,
        by,
        stage,
        entries,
        bytes,
        seconds,
        silentForMs,
        trendPerSecond,
        etaSeconds,
        behind,
        sync,
      } = each
      const { seconds: lagSeconds, isEstimate } = replicationLagOf(each)
      return {
        nodeId,
        name,
        by,
        stage,
        entries,
        bytes,
        seconds,
        silentForMs,
        trendPerSecond,
        etaSeconds,
        replicationLag: { seconds: lagSeconds, isEstimate },
        ...(behind && { behind }),
        ...(sync && { sync }),
      }
    }),
  }
}

function publicSummary(derivation: ClusterDerivation) {
  const { groupId, totals = { total: derivation.groups.length } } = derivation
  const groups = derivation.groups.map((group) => ({
    id: group.groupId,
    kind: group.kind,
    ...publicStatus(group),
    ...(group.isr && { isr: group.isr }),
    need: group.need,
  }))
  return {
    ...publicStatus(derivation),
    evidence: derivation.evidence?.kind ?? 'none',
    ...(derivation.evidence?.sentence && { evidenceSentence: formatInEnglish(derivation.evidence.sentence) }),
    need: derivation.need,
    issues: derivation.issues.map(publicIssue),
    ...(groups.length === 0 ? {} : { groupId, groupsTotal: totals.total, groups }),
  }
}

export function publicObservation(
  cluster: ClusterIdentity,
  moment: ClusterMoment,
  derivation: ClusterDerivation,
): object {
  const manager = managerOf(moment.observations)
  const untested = untestedIn(moment)
  const dependency = moment.observations.find((each) => each.dependency)?.dependency
  return {
    version: JSON_VERSION,
    target: cluster.target,
    atMs: derivation.atMs,
    cluster: { id: cluster.id, name: cluster.name, engine: cluster.engine },
    expected: moment.expected.map(({ id, name, endpoint, voter }) => ({ id, name, endpoint, voter })),
    nodes: moment.observations.map((each) => publicNode(each, cluster)),
    summary: {
      ...publicSummary(derivation),
      ...(derivation.consumerGroups !== undefined && publicConsumerGroups(consumerGroupsOf(moment, derivation))),
      ...(derivation.isReadOnly && { isReadOnly: true }),
      ...(dependency && { dependsOn: dependency }),
      ...(derivation.entryPoints && { entryPoints: derivation.entryPoints }),
      ...(manager && { manager }),
      ...(untested && { untested }),
    },
  }
}

/** Serializes an observation. 64-bit numbers become decimal strings, and unknown values {"unknown": reason}. */
export const observationJson = (
  cluster: ClusterIdentity,
  moment: ClusterMoment,
  derivation: ClusterDerivation,
  indent = 2,
): string => toPublicJson(publicObservation(cluster, moment, derivation), indent)
