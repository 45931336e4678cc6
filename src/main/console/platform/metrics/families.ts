/** The Prometheus metrics that Quorate exports, as a table. Unknown and stale values are omitted. Pure. */
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import { HA_ROLES, type HaStatus } from '#contract/ha'
import type { AlertState } from '#contract/health'
import {
  currentUntilMs,
  isEntryFault,
  isUnknown,
  knownOr,
  MEMBER_METRIC_NAMES,
  type Measured,
  type MemberMetricName,
  type NodeObservation,
} from '#core/observation'
import {
  withStaleness,
  isMoveFinished,
  isSagaFinished,
  WORST_FIRST,
  type ClusterDerivation,
  type FollowerLag,
  type GroupOverview,
  type GroupDerivation,
  type GroupTotals,
  type ShardGroup,
  type ShardsDerivation,
  type Status,
} from '#core/observe'
import type { MetricFamily, Labels, MetricSample } from './exposition'

export interface ScrapeInput {
  readonly info: ClusterInfo
  /** Null if nothing has been derived yet. */
  readonly view: ClusterView | null
  readonly alerts: readonly AlertState[]
  /** As `quorate status` judges it, with its alerts and incidents. Default: by the view alone. */
  readonly status?: Status | null
}

/** Groups per cluster that get their own series, worst first. The others are only counted. */
export const GROUPS_MAX = 10

type Value = MetricSample[1]
type Group = Pick<GroupDerivation, 'groupId' | 'leader' | 'fence' | 'margin' | 'positions' | 'lag'> &
  Pick<ClusterDerivation, 'state'>

interface Cluster extends Pick<ScrapeInput, 'info' | 'alerts'> {
  readonly state: ClusterDerivation['state']
  /** The current derivation, or null if the console has none or lags behind. */
  readonly now: ClusterDerivation | null
  readonly groups: readonly Group[]
  /** Observations that are not stale, by member ID. */
  readonly recent: ReadonlyMap<string, NodeObservation>
  readonly staleAfterMs: number
}

function clusterOf({ info, view, alerts, status }: ScrapeInput, nowMs: number): Cluster {
  const derived = view && withStaleness(view.derivation, nowMs, view.thresholds)
  const derivation = derived && status ? { ...derived, ...status, margin: derived.margin } : derived
  const now = derivation?.state === 'behind' ? null : derivation
  const staleAfterMs = view?.thresholds.staleAfterMs ?? 0
  const recent =
    now === null ? [] : (view?.moment.observations ?? []).filter((each) => nowMs - currentUntilMs(each) <= staleAfterMs)
  const withPositions = (brief: GroupOverview): Group => ({
    ...brief,
    positions: recent.flatMap(({ nodeId, name, groups }) =>
      groups.filter(({ groupId }) => groupId === brief.groupId).map(({ log }) => ({ nodeId, name, ...log })),
    ),
  })
  const groups =
    now === null
      ? []
      : now.totals === undefined
        ? [{ ...now, groupId: '' }]
        : now.groups.slice(0, GROUPS_MAX).map(withPositions)
  return {
    info,
    alerts,
    state: derivation?.state ?? 'unknown',
    now,
    groups,
    recent: new Map(recent.map((each) => [each.nodeId, each])),
    staleAfterMs,
  }
}

const memberLabels = ({ nodeId, name }: Pick<NodeObservation, 'nodeId' | 'name'>): Labels => ({
  member: name,
  member_id: nodeId,
})
const isUp = ({ recent }: Cluster, nodeId: string): boolean => recent.get(nodeId)?.reachability === 'ok'
const inSeconds = (ms: Measured<number> | undefined): Value => (typeof ms === 'number' ? ms / 1_000 : null)
const oneOf = (label: string, all: readonly string[], chosen: string): MetricSample[] =>
  all.map((each) => [{ [label]: each }, each === chosen])
const withLabels = (labels: Labels, lines: readonly MetricSample[]): MetricSample[] =>
  lines.map(([own, value]) => [{ ...labels, ...own }, value])
const isQuorumKnown = ({ state }: Pick<Cluster, 'state'>): boolean =>
  state === 'quorate' || state === 'at-risk' || state === 'no-quorum'

type Read = (cluster: Cluster) => readonly MetricSample[]

const ofCluster =
  (read: (now: ClusterDerivation) => Value): Read =>
  ({ now }) =>
    now === null ? [] : [[{}, read(now)]]
const ofGroups =
  (read: (group: Group, cluster: Cluster) => readonly MetricSample[]): Read =>
  (cluster) =>
    cluster.groups.flatMap((group) => withLabels({ group: group.groupId }, read(group, cluster)))
const ofMembers =
  (read: (observation: NodeObservation) => Value): Read =>
  ({ recent }) =>
    [...recent.values()].flatMap((observation): MetricSample[] =>
      observation.reachability === 'ok' ? [[memberLabels(observation), read(observation)]] : [],
    )

const ofShares =
  (read: (share: GroupTotals['members'][number]) => Value): Read =>
  (cluster) =>
    ofMembers(({ nodeId }) => {
      const share = cluster.now?.totals?.members.find((each) => each.nodeId === nodeId)
      return share && read(share)
    })(cluster)

const ofShards =
  (read: (shards: ShardsDerivation) => readonly MetricSample[]): Read =>
  ({ now }) =>
    now?.shards === undefined || now.shards.isStale ? [] : read(now.shards)
const ofShardGroups = (read: (group: ShardGroup) => Value): Read =>
  ofShards(({ groups }) => groups.map((group) => [{ group: String(group.id) }, read(group)]))

/** Excludes unreachable followers, for which the leader repeats the last known value. */
const ofLag = (read: (lag: FollowerLag) => Value): Read =>
  ofGroups(({ lag }, cluster) =>
    lag
      .filter(({ by, silentForMs }) => isUp(cluster, by) && knownOr(silentForMs, 0) <= cluster.staleAfterMs)
      .map((each) => [{ ...memberLabels(each), stage: each.stage }, read(each)]),
  )

const ofPositions = (unit: 'entries' | 'bytes'): Read =>
  ofGroups(({ positions }, cluster) =>
    positions
      .filter(({ nodeId }) => isUp(cluster, nodeId))
      .flatMap((each) =>
        (['last', 'persisted', 'committed', 'applied'] as const).map((stage): MetricSample => {
          const position = each[stage]
          return [
            { ...memberLabels(each), stage },
            isUnknown(position) || position.unit !== unit ? null : position.value,
          ]
        }),
      ),
  )

function alertSamples({ alerts }: Cluster): MetricSample[] {
  const firing = alerts.filter(({ phase }) => phase === 'firing')
  return firing.map(({ code, severity }) => [
    { rule: code, severity },
    firing.filter((each) => each.code === code && each.severity === severity).length,
  ])
}

/** Exported names of the member metrics. A name that ends in `_seconds` is converted from milliseconds. */
const MEMBER_METRICS: Readonly<Record<MemberMetricName, readonly [name: string, help: string]>> = {
  'flush-p50-ms': ['flush_p50_seconds', "Median duration of the member's recent disk flushes."],
  'flush-p99-ms': ['flush_p99_seconds', "99th percentile duration of the member's recent disk flushes."],
  'flush-sustained-ms': [
    'flush_sustained_seconds',
    "Flush duration that most of the member's flushes have sustained for several seconds.",
  ],
  'commit-p50-ms': ['commit_p50_seconds', "Median duration of the member's recent commits."],
  'commit-p99-ms': ['commit_p99_seconds', "99th percentile duration of the member's recent commits."],
  'requests-per-second': ['requests_per_second', 'Client requests.'],
  'proposals-pending': ['proposals_pending', 'Proposals pending commit.'],
  'proposals-failed-per-second': ['proposals_failed_per_second', 'Failed proposals.'],
  'leader-changes-per-hour': ['leader_changes_per_hour', 'Leader changes seen by the member in the last hour.'],
  'memory-bytes': ['memory_bytes', "Memory used by the member's process."],
  'open-files': ['open_files', "Open files of the member's process."],
  'clock-offset-ms': [
    'clock_offset_seconds',
    "Minimum offset of the member's clock from the console's; negative if behind.",
  ],
  'certificate-ends-at': ['certificate_end_timestamp_seconds', "Expiry time of the member's certificate."],
  'snapshot-taken-at': ['snapshot_timestamp_seconds', "Time of the member's last snapshot."],
}

const FAMILIES: readonly (readonly [name: string, help: string, read: Read])[] = [
  [
    'cluster_info',
    'A cluster of this console.',
    ({ info }) => [[{ cluster_id: info.id, kind: info.kind, engine: info.engine }, 1]],
  ],
  ['cluster_state', '1 for the current state of the cluster.', ({ state }) => oneOf('state', WORST_FIRST, state)],
  [
    'cluster_need',
    '1 for the current attention level of the cluster.',
    ({ now }) => (now === null ? [] : oneOf('need', ['needs-you', 'watch', 'well'], now.need)),
  ],
  [
    'cluster_has_quorum',
    '1 if the cluster has a quorum, 0 if it has lost it. With several groups, the worst is reported.',
    ofCluster((now) => (isQuorumKnown(now) ? now.state !== 'no-quorum' : null)),
  ],
  [
    'cluster_writes',
    '1 for the current write availability of the cluster.',
    ({ now }) => (now === null ? [] : oneOf('writes', ['accepted', 'partial', 'refused', 'unknown'], now.writes)),
  ],
  [
    'cluster_entry_works',
    '1 if an entry point reaches the right member, 0 if it fails, hangs or reaches another.',
    ({ now }) =>
      now?.entryPoints?.map(({ name, to, result }) => [
        { entry: name, to },
        result === 'right' || (isEntryFault(result) ? false : null),
      ]) ?? [],
  ],
  [
    'cluster_can_lose_members',
    'Number of further voters that may fail before writes stop; negative if they have stopped. With several groups, the worst is reported.',
    ofCluster(({ margin }) => margin.canLose),
  ],
  [
    'cluster_groups',
    'Number of groups of each kind, if the cluster has several.',
    ({ now }) => now?.totals?.kinds.map(({ kind, total }) => [{ kind }, total]) ?? [],
  ],
  [
    'cluster_ailing_groups',
    'Number of groups in each condition. A group can be in several.',
    ({ now }) => Object.entries(now?.totals?.conditions ?? {}).map(([condition, count]) => [{ condition }, count]),
  ],
  ['cluster_alerts_firing', 'Number of firing alerts of a rule, including silenced ones.', alertSamples],
  [
    'cluster_moving_slots',
    'Number of slots of a sharded cluster that are moving or waiting to move.',
    ofShards(({ moves }) => [[{}, moves.reduce((sum, move) => sum + (isMoveFinished(move) ? 0 : move.slotCount), 0)]]),
  ],
  [
    'cluster_transactions_in_doubt',
    'Minimum number of transactions that hold keys and await their outcome.',
    ofShards(({ inDoubtCount }) => [[{}, inDoubtCount]]),
  ],
  [
    'cluster_unfinished_sagas',
    'Minimum number of sagas that are running or compensating.',
    ofShards(({ sagas, sagasLeftOut }) => [
      [{}, sagas.filter((saga) => !isSagaFinished(saga)).length + sagasLeftOut.unfinished],
    ]),
  ],
  [
    'group_slots',
    'Number of slots owned by a group of a sharded cluster.',
    ofShardGroups(({ slotCount }) => slotCount),
  ],
  ['group_keys', 'Number of keys in a group of a sharded cluster.', ofShardGroups(({ keys }) => keys)],
  [
    'group_data_bytes',
    'The size of the keys and values of a group of a sharded cluster.',
    ofShardGroups(({ bytes }) => bytes),
  ],
  [
    'group_can_lose_members',
    'Number of further voters of the group that may fail before its writes stop.',
    ofGroups(({ margin }) => [[{}, margin.canLose]]),
  ],
  ['group_voters', 'Number of voting members.', ofGroups(({ margin }) => [[{}, margin.voters || null]])],
  [
    'group_voters_agreeing',
    'Number of voters that respond and agree on the leader and the epoch.',
    ofGroups((group) => [[{}, isQuorumKnown(group) ? group.margin.agreeing : null]]),
  ],
  [
    'group_voters_needed',
    'Number of voters required for a quorum.',
    ofGroups(({ margin }) => [[{}, margin.answering > 0 ? margin.needed : null]]),
  ],
  [
    'group_epoch',
    'The term, timeline or epoch of the group.',
    ofGroups(({ fence: epoch }, cluster) => [
      [{}, isUnknown(epoch) || !isUp(cluster, epoch.by) ? null : epoch.value.value],
    ]),
  ],
  [
    'member_up',
    '1 if the member responded to the last poll, otherwise 0.',
    ({ recent }) =>
      [...recent.values()].map((observation) => [memberLabels(observation), observation.reachability === 'ok']),
  ],
  [
    'member_info',
    'A responding member and its version.',
    ({ recent }) =>
      [...recent.values()]
        .filter(({ reachability }) => reachability === 'ok')
        .map((observation) => [{ ...memberLabels(observation), version: knownOr(observation.version, '') }, 1]),
  ],
  [
    'member_leads',
    '1 for the member that a quorum follows, 0 for the other members that respond.',
    ofGroups(({ leader, positions }, cluster) =>
      isUnknown(leader)
        ? []
        : positions
            .filter(({ nodeId }) => isUp(cluster, nodeId))
            .map((each) => [memberLabels(each), each.nodeId === leader.value]),
    ),
  ],
  [
    'member_leading_groups',
    'Number of groups that the member leads, if the cluster has several.',
    ofShares(({ leads }) => leads),
  ],
  [
    'member_needed_by_groups',
    'Number of groups that would stop, or stay stopped, without the member.',
    ofShares(({ neededBy }) => neededBy),
  ],
  ['member_position_entries', 'Log position reported by the member.', ofPositions('entries')],
  ['member_position_bytes', 'Log position reported by the member.', ofPositions('bytes')],
  ['member_lag_entries', 'Replication lag of the member.', ofLag(({ entries }) => entries)],
  ['member_lag_bytes', 'Replication lag of the member.', ofLag(({ bytes }) => bytes)],
  ['member_lag_seconds', 'Replication lag of the member.', ofLag(({ seconds }) => seconds)],
  ['member_answer_seconds', "Latency of the member's last response.", ofMembers(({ rttMs }) => inSeconds(rttMs))],
  ['member_storage_bytes', "Size of the member's data.", ofMembers(({ storage }) => storage.usedBytes)],
  ['member_storage_quota_bytes', "Size limit of the member's data.", ofMembers(({ storage }) => storage.quotaBytes)],
  [
    'member_engine_metric',
    "A metric declared by the member's engine. Durations are in milliseconds, and ratios range from 0 to 1.",
    ({ recent }) =>
      [...recent.values()].flatMap((observation) =>
        Object.entries(observation.metrics ?? {}).map(([metric, value]): MetricSample => [
          { ...memberLabels(observation), metric },
          value,
        ]),
      ),
  ],
  ...MEMBER_METRIC_NAMES.map((metricName) => {
    const [name, help] = MEMBER_METRICS[metricName]
    return [
      `member_${name}`,
      help,
      ofMembers(({ vitals }) => (name.endsWith('_seconds') ? inSeconds(vitals?.[metricName]) : vitals?.[metricName])),
    ] as const
  }),
]

export function metricFamilies(
  scraped: readonly ScrapeInput[],
  version: string,
  nowMs: number,
  ha: HaStatus | null = null,
): readonly MetricFamily[] {
  const clusters = scraped.map((each) => clusterOf(each, nowMs))
  return [
    { name: 'quorate_build_info', help: 'The version of Quorate.', lines: [[{ version }, 1]] },
    {
      name: 'quorate_ha_role',
      help: '1 for the current role of this server, with high availability.',
      lines: ha === null ? [] : oneOf('role', HA_ROLES, ha.role),
    },
    {
      name: 'quorate_ha_peers',
      help: 'Number of other servers that take part in the election.',
      lines: ha?.peers ? [[{}, ha.peers.length]] : [],
    },
    ...FAMILIES.map(([name, help, read]) => ({
      name: `quorate_${name}`,
      help,
      lines: clusters.flatMap((cluster) => withLabels({ cluster: cluster.info.name }, read(cluster))),
    })),
  ]
}
