/** Formats one round of observations as text tables. */
import { english, oneLine } from '#core/base'
import type { EngineMetric } from '#contract/engines'
import { lagParts } from '#contract/lag-text'
import {
  isUnknown,
  joinedShareOf,
  positionLabel,
  type Joining,
  type ClusterMoment,
  type Measured,
  type NodeObservation,
  type Position,
  offeredAddressOf,
} from '#core/observation'
import {
  consumerGroupsOf,
  besideEvidence,
  controlsIsr,
  formatBytes,
  formatCount,
  formatDuration,
  replicationLagOf,
  soleLeaderOf,
  type ClusterDerivation,
  type ConfigurationDerivation,
  type HealthIssue,
  type PairLag,
  type LeaderlessDerivation,
  type TopologyNode,
} from '#core/observe'
import { ENGINES } from '#console/engines'
import { MAPPING_HINT } from '#console/engines/connection/address-map'
import { CONDITION_NAMES, conditionOf } from '#core/observe/condition'
import { formatFor, formatInEnglish, termsOf } from '#console/engines/messages'
import type { ClusterIdentity } from '../public-json/observation'
import { briefTime } from './local-time'
import { paint } from '../terminal/screen'
import { wrapped } from '../terminal/wrap'
import { tableLines, columnLines } from './columns'
import { consumerGroupLines } from './consumer-lines'
import { fieldLines } from './state-fields'
import { byCondition, bySeverity } from './tones'

/** The placeholder for an unknown value. */
const UNKNOWN = '?'
const NOT_APPLICABLE = '-'
const formatMeasured = <Value>(value: Measured<Value>, text: (value: Value) => string): string =>
  !isUnknown(value) ? text(value) : value.unknown === 'not-supported' ? NOT_APPLICABLE : UNKNOWN
const formatPosition = (place: Measured<Position>): string => formatMeasured(place, positionLabel)
export const formatSize = (bytes: Measured<bigint>): string =>
  formatMeasured(bytes, (count) => formatBytes(Number(count)))

const epochKindsOf = (observations: readonly NodeObservation[]): string[] =>
  observations.flatMap(({ groups: [group] }) => (group && !isUnknown(group.fence) ? [group.fence.kind] : []))

/** In the engine's own terms. A standby knows where its log ends, but not the commit position. */
function logHeadings({ kind }: ClusterIdentity, observations: readonly NodeObservation[]): string[] {
  const [epoch] = epochKindsOf(observations)
  return [
    epoch ? formatInEnglish({ key: `fence.${epoch}`, parameters: {} }) : 'epoch',
    observations.some(({ groups }) => groups[0]?.rule === 'primary') ? 'written' : 'committed',
    termsOf(kind).stages?.applied.en ?? 'applied',
  ].map((each) => each.toUpperCase())
}

function firstCopyNote(joining: Joining): string {
  const { stage, copiedBytes, totalBytes = 0 } = joining
  if (stage !== 'copying')
    return stage === 'preparing' ? 'first copy: waiting for the source' : 'first copy: catching up'
  if (copiedBytes === undefined) return 'first copy: its progress is not visible'
  const share = joinedShareOf(joining)
  const total = share === undefined ? '' : ` of about ${formatBytes(totalBytes)} (${Math.round(100 * share)} %)`
  return `first copy: ${formatBytes(copiedBytes)}${total}`
}

function statusOf({ reachability, plannedStop, isOutOfReach, joining }: NodeObservation): string {
  if (joining) return joining.isUnconfirmed ? 'joining (unconfirmed)' : 'joining'
  if (isOutOfReach) return 'not reachable'
  if (plannedStop) return plannedStop.maintenanceOf === undefined ? `stopped by ${plannedStop.by}` : 'in maintenance'
  return paint(reachability === 'ok' ? 'good' : reachability === 'stopped' ? undefined : 'warning', reachability)
}

/** A member that does not respond has only the first cells. */
function rowOf(
  observation: NodeObservation,
  node: TopologyNode | undefined,
  nameOf: (id: string) => string,
): readonly string[] {
  const group = observation.groups[0]
  const { reachability, rttMs, name, source, storage, version } = observation
  if (reachability !== 'ok' || group === undefined) return [name, source.endpoint, statusOf(observation)]
  // A member that is out of service has no role, and stands for no election.
  const state = group.role === 'candidate' && !node?.fault?.isStalled ? node?.fault?.setting : undefined
  const role =
    group.refill !== undefined
      ? 'rebuilding'
      : node?.role === 'witness'
        ? node.role
        : (state ??
          node?.place ??
          formatMeasured(group.role, (own) => formatInEnglish({ key: `role.${own}`, parameters: {} })))
  const ofLog = [
    formatMeasured(group.leaderId, (id) => (id === null ? 'none' : nameOf(id))),
    formatMeasured(group.fence, ({ value, label }) => label ?? value.toString()),
    formatPosition(group.rule === 'primary' ? group.log.last : group.log.committed),
    formatPosition(group.log.applied),
  ]
  const hasLog = group.store === undefined && group.purpose === undefined
  return [
    name,
    source.endpoint,
    statusOf(observation),
    formatMeasured(rttMs, (ms) => `${ms.toFixed(1)} ms`),
    role,
    ...ofLog.map((cell) => (hasLog ? cell : '-')),
    formatSize(storage.usedBytes),
    formatMeasured(version, String),
  ]
}

/** The maximum number of groups in the table. `--json` and `--group` show more. */
const GROUP_LINES_MAX = 10

function groupLines(
  cluster: ClusterIdentity,
  { groups, totals }: ClusterDerivation,
  nameOf: (id: string) => string,
): string[] {
  if (totals === undefined) return []
  const hasIsr = groups.some(({ isr }) => isr)
  const rows = groups
    .filter(({ kind }, at) => at < GROUP_LINES_MAX || controlsIsr(kind))
    .map(({ groupId, kind, state, leader, margin, ailment, isr }) => [
      groupId,
      kind === 'watchers' ? 'sentinels' : kind,
      isr === undefined || state === 'unknown' ? state : isr.condition === 'whole' ? 'in-sync' : isr.condition,
      'value' in leader ? nameOf(leader.value ?? 'none') : UNKNOWN,
      ...(hasIsr ? [isr?.wanted ? `${isr.ids.length}/${isr.wanted}, min ${isr.minimum ?? UNKNOWN}` : '-'] : []),
      margin.canLose === null ? UNKNOWN : String(Math.max(0, margin.canLose)),
      ailment === null ? '' : formatFor(cluster, ailment),
    ])
  const more = totals.total - rows.length
  return [
    ...tableLines(
      [['GROUP', 'KIND', 'STATE', 'LEADER', ...(hasIsr ? ['IN SYNC'] : []), 'CAN LOSE', 'ISSUE'], ...rows],
      ['KIND'],
    ),
    ...(more > 0 ? [`… and ${formatCount(more)} more, none in a worse state. Use --group NAME to show one.`] : []),
    '',
  ]
}

/**
 * Formats the members. A member of several groups has no single leader, epoch or position, so it gets other columns.
 */
function memberTable(
  cluster: ClusterIdentity,
  observations: readonly NodeObservation[],
  { totals, topology, isr }: ClusterDerivation,
  nameOf: (id: string) => string,
): string[] {
  if (!totals?.members.some(({ groups }) => groups > 1 || isr)) {
    const ofLog = logHeadings(cluster, observations)
    const headings = ['NODE', 'ENDPOINT', 'STATUS', 'RTT', 'ROLE', 'LEADER', ...ofLog, 'STORAGE', 'VERSION']
    const rows = observations.map((each) =>
      rowOf(
        each,
        topology.nodes.find(({ id }) => id === each.nodeId),
        nameOf,
      ),
    )
    const applies = (at: number): boolean =>
      rows.some((row) => (row[at] ?? NOT_APPLICABLE) !== NOT_APPLICABLE) || rows.every((row) => row[at] === undefined)
    const filled = rows.map((row) => headings.map((_, at) => row[at] ?? (applies(at) ? UNKNOWN : NOT_APPLICABLE)))
    const optional = [
      ...headings.filter((_, at) => !applies(at)),
      'VERSION',
      'STORAGE',
      'RTT',
      ...ofLog.slice(1).reverse(),
      'LEADER',
    ]
    return tableLines([headings, ...filled], [...new Set(optional)])
  }
  return tableLines(
    [
      ['NODE', 'ENDPOINT', 'STATUS', 'RTT', 'GROUPS', 'LEADS', 'NEEDED BY', 'STORAGE', 'VERSION'],
      ...observations.map((observation) => {
        const { nodeId, name, source, rttMs, storage, version } = observation
        const tally = totals.members.find((each) => each.nodeId === nodeId)
        const { groups = 0, leads = 0, neededBy = 0 } = tally ?? {}
        return [
          name,
          source.endpoint,
          statusOf(observation),
          formatMeasured(rttMs, (ms) => `${ms.toFixed(1)} ms`),
          ...[groups, leads].map(formatCount),
          tally?.isNeededByQuorum ? `${formatCount(neededBy - 1)} + quorum` : formatCount(neededBy),
          formatSize(storage.usedBytes),
          formatMeasured(version, String),
        ]
      }),
    ],
    ['VERSION', 'STORAGE', 'RTT'],
  )
}

function configurationLines(
  { route, members, outside, group }: ConfigurationDerivation,
  nameOf: (id: string) => string,
): string[] {
  const [first, ...others] = members.map(nameOf)
  return [
    `  ${[first, others.join(route === 'line' ? ' -> ' : ', ')].filter(Boolean).join(' -> ')}`,
    ...(outside.length > 0 ? [`  excluded: ${outside.map(nameOf).join(', ')}`] : []),
    ...(group === null
      ? []
      : [
          `  decided by ${group.margin.needed} of ${group.nodes.map(({ name }) => name).join(', ')}; ${group.leaderId === null ? 'nobody' : nameOf(group.leaderId)} leads that group`,
        ]),
  ]
}

function leaderlessLines({ pairs, onOneDisk, heldUp }: LeaderlessDerivation, nameOf: (id: string) => string): string[] {
  const formatPairLag = ({ entries, silentForMs, isHeard }: PairLag): string =>
    isHeard
      ? formatMeasured(entries, String)
      : formatMeasured(silentForMs, (ms) => `not seen for ${formatDuration(ms)}`)
  const ids = onOneDisk.map(({ nodeId }) => nodeId)
  const rows = onOneDisk.map(({ nodeId, updates }) => [
    '',
    nameOf(nodeId),
    ...ids.map((id) => pairs.filter(({ from, to }) => from === nodeId && to === id).map(formatPairLag)[0] ?? '-'),
    formatMeasured(updates, String),
  ])
  return [
    ...tableLines([['', 'WRITTEN AT', ...ids.map((id) => `${nameOf(id)} LACKS`), 'ON ONE DISK ONLY'], ...rows]),
    ...(heldUp === null
      ? []
      : [`  Updates retained until acknowledged by ${heldUp.by.map(nameOf).join(', ')}: ${heldUp.updates}`]),
  ]
}

const SYNC_DESCRIPTIONS = {
  sync: 'each commit waits for this standby',
  quorum: 'one of the standbys that can acknowledge a commit',
  potential: 'takes over if a synchronous standby fails',
  async: 'no commit waits for this standby',
} as const

function slotLines({ observations }: ClusterMoment): string[] {
  const rows = observations.flatMap(({ name: member, groups }) =>
    groups.flatMap(({ slots = [] }) =>
      slots.map(({ name, kind, isActive, keptBytes, state }) => [
        '',
        name,
        member,
        kind,
        isActive ? 'yes' : 'no',
        state === 'lost' ? state : `${formatSize(keptBytes)}${state === 'at-risk' ? ', at risk' : ''}`,
      ]),
    ),
  )
  return rows.length === 0
    ? []
    : ['', 'Slots', ...tableLines([['', 'SLOT', 'ON', 'KIND', 'IN USE', 'RETAINS'], ...rows])]
}

function lagLines(
  derivation: ClusterDerivation,
  nameOf: (id: string) => string,
  responding: ReadonlySet<string>,
): string[] {
  return derivation.lag.map((lag) => {
    // The position that its leader last received is stale.
    if (!responding.has(lag.nodeId) && derivation.topology.nodes.some(({ id }) => id === lag.nodeId))
      return `  ${lag.name}: not responding, so its lag is unknown`
    const parts = lagParts(replicationLagOf(lag))
    const behind = isUnknown(parts)
      ? 'unknown'
      : `${parts.flatMap((part) => (part ? english(part) : [])).join(' and ')} behind`
    return `  ${lag.name}: ${behind} (${lag.stage}, reported by ${nameOf(lag.by)})${lag.sync === undefined ? '' : `; ${SYNC_DESCRIPTIONS[lag.sync]}`}`
  })
}

/** Lists the holder of the leader lock, as reported by each member that reads it. */
function lockLines(observations: readonly NodeObservation[]): string[] {
  const holders = new Set(observations.flatMap(({ extras }) => extras['lockHolder'] ?? []))
  return [...holders].map(
    (holder) =>
      `  ${String(holder)} holds it (reported by ${observations.flatMap(({ name, extras }) => (extras['lockHolder'] === holder ? [name] : [])).join(', ')})`,
  )
}

const METRICS = new Map(
  ENGINES.flatMap(({ metrics = [] }) =>
    metrics.flatMap((each) => (typeof each === 'string' ? [] : [[each.name, each] as const])),
  ),
)
/** With more members the metrics table would be too wide. `--json` still includes the metrics. */
const METRIC_COLUMNS_MAX = 7

const UNIT_FORMATTERS: Readonly<Record<EngineMetric['unit'], (value: number) => string>> = {
  count: (value) => formatCount(Math.round(value)),
  rate: (value) => `${value}/s`,
  bytes: formatBytes,
  'bytes-per-second': (value) => `${formatBytes(value)}/s`,
  ms: formatDuration,
  share: (value) => `${Math.round(value * 100)} %`,
}

function metricLines(observations: readonly NodeObservation[]): string[] {
  const members = observations.filter(({ metrics }) => metrics !== undefined)
  const rows = [...METRICS.values()]
    .filter(({ name }) => members.some(({ metrics }) => metrics?.[name] !== undefined))
    .map(({ name, unit, title }) => [
      '',
      title.en,
      // A member has only the metrics of its role.
      ...members.map(({ metrics }) =>
        metrics?.[name] === undefined ? NOT_APPLICABLE : UNIT_FORMATTERS[unit](metrics[name]),
      ),
    ])
  return rows.length === 0 || members.length > METRIC_COLUMNS_MAX
    ? []
    : ['', 'Metrics', ...tableLines([['', 'METRIC', ...members.map(({ name }) => name)], ...rows])]
}

const issueLines = (
  cluster: ClusterIdentity,
  { severity, sentence, advice, stopsSomeWrites }: HealthIssue,
  advises: boolean,
): string[] => [
  `  ${bySeverity(severity)}: ${formatFor(cluster, sentence)}`,
  ...(advises && (severity === 'critical' || stopsSomeWrites)
    ? [`    What to do: ${formatFor(cluster, { key: advice, parameters: sentence.parameters })}`]
    : []),
]

/** The next step of an open incident replaces the advice of the issues. */
export function observationTable(
  cluster: ClusterIdentity,
  moment: ClusterMoment,
  derivation: ClusterDerivation,
  incidents: readonly string[] = [],
): string {
  const names = new Map(
    [
      ...moment.expected,
      ...(moment.outsiders ?? []),
      ...moment.observations.map((each) => ({ id: each.nodeId, name: each.name })),
    ].map(({ id, name }) => [id, name]),
  )
  const nameOf = (id: string): string => names.get(id) ?? id
  const ofGroup = derivation.groupId === undefined ? '' : `, group ${derivation.groupId}`
  const lines = [
    `${cluster.name} (${cluster.engine})${derivation.totals ? '' : ofGroup}: ${byCondition(conditionOf(derivation), CONDITION_NAMES[conditionOf(derivation)].en)}`,
    formatFor(cluster, besideEvidence(derivation.sentence, derivation.evidence?.sentence?.key)),
    ...(derivation.evidence?.sentence ? [formatFor(cluster, derivation.evidence.sentence)] : []),
    ...fieldLines(cluster.kind, derivation, conditionOf(derivation)),
    '',
    ...groupLines(cluster, derivation, nameOf),
  ]
  const byName = [...moment.observations].sort((a, b) => (a.name < b.name ? -1 : 1))
  lines.push(...memberTable(cluster, byName, derivation, nameOf))
  const absences = byName.flatMap(({ name, reason, plannedStop, joining }) => {
    if (joining) return [['', name, firstCopyNote(joining)]]
    const note = plannedStop ? plannedStop.untilMs && `due back ${briefTime(plannedStop.untilMs)}` : reason
    return note ? [['', name, note]] : []
  })
  if (absences.length > 0) lines.push('', ...columnLines(absences))
  if (derivation.issues.some(({ advice }) => advice === 'advice.map-address')) lines.push('', MAPPING_HINT.en)
  const leader = byName.find(({ nodeId }) => nodeId === soleLeaderOf(derivation))
  const address = offeredAddressOf(leader)
  const entry = derivation.entryPoints?.find(({ to, isRoute }) => to === 'primary' && !isRoute)
  if (entry) lines.push('', `Applications connect to ${entry.address}`)
  else if (leader && address !== undefined && address !== leader.name)
    lines.push('', `Applications reach ${leader.name} at ${address}`)
  const lock = lockLines(byName)
  if (lock.length > 0) lines.push('', 'Lock', ...lock)
  if (derivation.configuration) lines.push('', 'Membership', ...configurationLines(derivation.configuration, nameOf))
  if (derivation.store) lines.push('', 'Replication', ...leaderlessLines(derivation.store, nameOf))
  else if (derivation.lag.length > 0)
    lines.push(
      '',
      `Replication lag${ofGroup}`,
      ...lagLines(
        derivation,
        nameOf,
        new Set(moment.observations.flatMap((each) => (each.reachability === 'ok' ? [each.nodeId] : []))),
      ),
    )
  if (derivation.consumerGroups)
    lines.push('', ...consumerGroupLines(consumerGroupsOf(moment, derivation), GROUP_LINES_MAX))
  lines.push(...slotLines(moment), ...metricLines(byName))
  const alarms = moment.observations.flatMap((each) =>
    each.alarms.map(
      (alarm) =>
        `  ${each.name}${alarm.about === undefined ? '' : ` accuses ${nameOf(alarm.about)}`}: ${alarm.code}: ${alarm.text}`,
    ),
  )
  if (alarms.length > 0) lines.push('', 'Alarms', ...alarms)
  if (derivation.disagreements.length > 0) {
    lines.push('', `Disagreements${ofGroup}`)
    for (const { about, views } of derivation.disagreements) {
      lines.push(
        `  ${formatInEnglish({ key: `about.${about}`, parameters: {} })}: ${views.map(({ value, nodeIds }) => `${nameOf(value)} (${nodeIds.map(nameOf).join(', ')})`).join(' · ')}`,
      )
    }
  }
  if (derivation.issues.length > 0)
    lines.push('', 'Issues', ...derivation.issues.flatMap((each) => issueLines(cluster, each, incidents.length === 0)))
  return [lines.flatMap((line) => wrapped(oneLine(line), 2 * line.search(/\S|$/))).join('\n'), ...incidents].join(
    '\n\n',
  )
}
