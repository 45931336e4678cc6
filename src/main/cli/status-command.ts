/** `quorate status` and `quorate cluster list`. Against a running console their lists load no engine or catalog. */
import { existsSync, statSync } from 'node:fs'
import path from 'node:path'
import type { Command } from 'commander'
import type { ClusterStatus, StatusReport } from '#contract/clusters'
import type { HaStatus } from '#contract/ha'
import { fullNameOf } from '#contract/sites'
import { oneLine, ok, type Result } from '#core/base'
import { CONDITION_NAMES } from '#core/observe/condition'
import { retry } from '#console/platform/time/wait'
import type { publicFaults } from '../public-json/doctor'
import { publicClusterStatus } from '../public-json/status'
import { paint, isFitted, verbatim } from '../terminal/screen'
import { wrapped } from '../terminal/wrap'
import { tableLines, formatTable } from './columns'
import { callsOf, type Context, type Calls } from './context'
import { defineCommand } from './define-command'
import { EXIT, type ExitCode } from './exit-codes'
import { findCluster, NO_CLUSTERS } from './find-cluster'
import { abort, must, failed, printed, type Outcome } from './outcome'
import { connectToRunning, isDataMissing, isRemote } from './running-console'
import { byCondition } from './tones'

/** Longer than a console waits for its first polls. A suspended console accepts the connection but never responds. */
const RESPONSE_TIMEOUT_MS = 12_000
/** A console that has just begun to watch an idle cluster takes about 8 s to rule out errors of its clients. */
export const UNTIL_WRITES_ARE_CHECKED = { timeoutMs: 15_000, intervalMs: 250 } as const
/** A data directory with none of these has no clusters. */
const CLUSTER_RECORDS = ['clusters.json', 'engines.json', 'sandboxes', 'sites.json']

const DECLARED_UNKNOWN = 'No server is running, so the clusters in its configuration file are not being monitored.'

/** A server records the clusters of its configuration file, but too little to poll them without it. */
export function hasDeclaredClusters(dataDirectory: string): boolean {
  const file = path.join(dataDirectory, 'declared.json')
  return existsSync(file) && statSync(file).size > '[]\n'.length
}

export function formatState({ condition, section, isChecking }: ClusterStatus): string {
  const shown = isChecking && condition === 'healthy' ? 'unknown' : condition
  return `${byCondition(shown, verbatim(CONDITION_NAMES[shown].en.toLowerCase()))}${section === 'silenced' ? ' (silenced)' : ''}`
}

export const requestStatus = (calls: Calls): Promise<Result<StatusReport>> =>
  calls.attempt('clusters.status', {}, { timeoutMs: RESPONSE_TIMEOUT_MS })

type Status = StatusReport & {
  readonly faults: ReturnType<typeof publicFaults>
  readonly isLocked?: boolean
  readonly ha?: HaStatus | undefined
  readonly fields?: readonly string[]
}

const clusterNamed = (all: readonly ClusterStatus[], name: string) =>
  findCluster(
    all.map(({ cluster }) => ({ ...cluster, name: fullNameOf(cluster) })),
    name,
  )

async function requestFields(calls: Calls, all: readonly ClusterStatus[], name: string): Promise<string[]> {
  const named = clusterNamed(all, name)
  const { cluster, condition = 'unknown' } = all.find((each) => named.ok && each.cluster.id === named.value.id) ?? {}
  if (cluster === undefined || condition === 'unknown') return []
  const view = await calls.attempt('clusters.view', { clusterId: cluster.id }, { timeoutMs: RESPONSE_TIMEOUT_MS })
  return view.ok ? (await import('./state-fields')).fieldLines(cluster.kind, view.value.derivation, condition) : []
}

/** Requests the status, with the console's own faults and the fields of the cluster `detailed`. */
async function requestWithWarnings(calls: Calls, detailed?: string): Promise<Result<Status>> {
  const report = await requestStatus(calls)
  if (!report.ok) return report
  const system = await calls.attempt('system.status', {}, { timeoutMs: RESPONSE_TIMEOUT_MS })
  const notices = system.ok ? system.value.notices : []
  const faults = notices.length === 0 ? [] : (await import('../public-json/doctor')).publicFaults(notices)
  const fields = detailed === undefined ? [] : await requestFields(calls, report.value.clusters, detailed)
  const isLocked = system.ok && system.value.passphrase === 'locked'
  return ok({ ...report.value, faults, isLocked, fields, ha: system.ok ? system.value.ha : undefined })
}

/** Queries the running console. If there is none, a read-only console polls every cluster once. */
async function readStatus(context: Context, detailed?: string): Promise<Result<Status>> {
  const dataDirectory = context.flags.data
  const connected = await connectToRunning(dataDirectory)
  if (connected?.ok === false) return connected
  if (connected !== null) {
    const running = connected.value
    const report = await requestWithWarnings(callsOf(running), detailed)
    // The console of another command may exit at any time.
    const hasExited = running.state === 'disconnected'
    running.close()
    if (report.ok || !hasExited || isRemote()) return report
  }
  if (!CLUSTER_RECORDS.some((name) => existsSync(path.join(dataDirectory, name))))
    return ok({ atMs: Date.now(), isLive: false, clusters: [], faults: [] })
  return requestWithWarnings(context, detailed)
}

const isSound = ({ section, isOnlySlow }: ClusterStatus): boolean => section === 'well' || isOnlySlow === true

/** A silence mutes notifications only, so a silenced cluster counts. */
export function statusExitCode(clusters: readonly ClusterStatus[]): ExitCode {
  const counted = clusters.filter(({ section }) => section !== 'stopped')
  if (counted.some(({ summary }) => summary.writes === 'refused' || summary.state === 'no-quorum')) return EXIT.noQuorum
  return counted.every((each) => isSound(each) && !each.isChecking) ? EXIT.ok : EXIT.atRisk
}

/** Reads again while the check of writes is all that stands between these clusters and success. */
function readCheckedStatus(context: Context, name: string | undefined): Promise<Result<Status>> {
  const awaitsCheck = (status: Result<Status>): boolean => {
    const all = status.ok ? status.value.clusters.filter(({ section }) => section !== 'stopped') : []
    const named = name === undefined ? null : clusterNamed(all, name)
    const chosen = all.filter(({ cluster }) => named === null || (named.ok && cluster.id === named.value.id))
    return chosen.every(isSound) && chosen.some(({ isChecking }) => isChecking)
  }
  return retry(() => readStatus(context, context.flags.json ? undefined : name), awaitsCheck, UNTIL_WRITES_ARE_CHECKED)
}

interface Listing {
  readonly headings: readonly string[]
  readonly optional?: readonly string[]
  readonly rowOf: (status: ClusterStatus, state: string) => readonly string[]
  readonly exitCodeOf: (clusters: readonly ClusterStatus[]) => ExitCode
}

const STATUS: Listing = {
  headings: ['CLUSTER', 'ENGINE', 'STATUS', 'SUMMARY'],

  rowOf: ({ cluster, hasOpenIncident, summary, text }, state) => [
    fullNameOf(cluster),
    cluster.engine,
    state,
    `${text}${hasOpenIncident && summary.state === 'quorate' ? ' An incident is open.' : ''}`,
  ],
  exitCodeOf: statusExitCode,
}

/** For a terminal: one line for each cluster, and the summaries of those that need a look below the table. */
function formatTolerance({ canLose, isUpperBound }: ClusterStatus['summary']): string {
  if (canLose === null) return '?'
  return isUpperBound ? `at most ${canLose}` : String(Math.max(0, canLose))
}

function formatBriefly(clusters: readonly ClusterStatus[]): string {
  const rows = clusters.map((each) => [
    fullNameOf(each.cluster),
    each.cluster.engine,
    formatState(each),
    each.summary.writes,
    each.leader ?? (each.summary.writes === 'unknown' ? '?' : '-'),
    formatTolerance(each.summary),
  ])
  const summaries = clusters
    .filter(({ section }) => clusters.length === 1 || (section !== 'well' && section !== 'stopped'))
    .flatMap(({ cluster, text }) => wrapped(oneLine(`${paint('strong', fullNameOf(cluster))}: ${text}`), 2))
  const table = tableLines(
    [['CLUSTER', 'ENGINE', 'STATUS', 'WRITES', 'LEADER', 'CAN LOSE'], ...rows],
    ['ENGINE', 'LEADER'],
  )
  return [...table, ...(summaries.length > 0 ? ['', ...summaries] : [])].join('\n')
}

const LIST: Listing = {
  headings: ['CLUSTER', 'ID', 'ENGINE', 'KIND', 'STATUS'],
  optional: ['KIND', 'ENGINE'],
  rowOf: ({ cluster }, state) => [
    fullNameOf(cluster),
    cluster.id,
    cluster.engine,
    cluster.isManaged ? 'managed' : 'attached',
    state,
  ],
  exitCodeOf: () => EXIT.ok,
}

function formatServers({ name, role, peers }: HaStatus): string {
  const rows = (peers ?? []).map((each) => [each.name, each.isActive ? 'active' : 'standby', each.url ?? ''])
  const table = formatTable([['SERVER', 'ROLE', 'ADDRESS'], [name, role, 'this server'], ...rows])
  return peers === null ? `${table}\nThe state of the other servers is unknown.` : table
}

async function describeIncidents(calls: Calls, clusters: readonly ClusterStatus[], clusterId: string | null) {
  const { describeOpenIncidents, describeMissedIncidents } = await import('./alerts/format-incident')
  const mayHaveOpen = clusters.some((each) => each.hasOpenIncident || each.section !== 'well')
  const open = mayHaveOpen ? await describeOpenIncidents(calls, clusterId) : []
  return [...open, ...(await describeMissedIncidents(calls, clusterId))]
}

async function listClusters(listing: Listing, context: Context, name?: string): Promise<Outcome> {
  const dataDirectory = context.flags.data
  const report = must(await (listing === STATUS ? readCheckedStatus(context, name) : readStatus(context)))
  const { atMs, isLive, faults, fields = [], clusters: all } = report
  const omitsDeclared = !isLive && hasDeclaredClusters(dataDirectory)
  // A server that has died must not pass for one without clusters.
  if (omitsDeclared && all.length === 0)
    return failed({
      code: 'no-console',
      message: DECLARED_UNKNOWN,
      hint: 'Start the server: quorate serve --config FILE',
    })
  const named = name === undefined ? null : clusterNamed(all, name)
  if (named?.ok === false) return failed(named.error)
  const clusters = all.filter(({ cluster }) => named === null || cluster.id === named.value.id)
  const isBrief = listing === STATUS && isFitted()
  const text =
    clusters.length === 0
      ? NO_CLUSTERS
      : isBrief
        ? formatBriefly(clusters)
        : formatTable(
            [listing.headings, ...clusters.map((each) => listing.rowOf(each, formatState(each)))],
            listing.optional,
          )
  // Scripts read one line for each cluster.
  const incidents = isBrief && isLive ? await describeIncidents(context, clusters, named?.value.id ?? null) : []
  const ha = listing === STATUS ? report.ha : undefined
  const warning = isDataMissing(dataDirectory)
    ? `No data directory was found at ${dataDirectory}. If the console uses another, add --data DIR.`
    : !isLive &&
      clusters.length > 0 &&
      'No console is running: the clusters were polled once, and no alerts are raised.'
  const warnings = [
    ...(report.isLocked ? ['The saved passwords are locked. Unlock them with `quorate unlock`.'] : []),
    ...faults.map(({ sentence }) => sentence),
    ...(warning === false ? [] : [warning]),
    ...(omitsDeclared ? [DECLARED_UNKNOWN] : []),
  ]
  return {
    ...printed(
      [text, ...(fields.length > 0 ? [fields.join('\n')] : []), ...incidents, ...(ha ? [formatServers(ha)] : [])].join(
        '\n\n',
      ),
      listing.exitCodeOf(clusters),
      {
        atMs,
        isLive,
        clusters: clusters.map(publicClusterStatus),
        ...(faults.length > 0 && { faults }),
        ...(ha && { ha }),
      },
    ),
    ...(warnings.length > 0 && { stderr: warnings.map((each) => `! ${each}\n`).join('') }),
  }
}

export const listCommand = (): Command =>
  defineCommand({
    name: 'list',
    description: 'list all clusters, attached and managed, with their ids',
    console: 'embedded',
    run: (context: Context) => listClusters(LIST, context),
  })

export const statusCommand = (): Command =>
  defineCommand({
    name: 'status',
    description: 'list every cluster with its summary, worst first',
    console: 'embedded',
    run(context: Context, name?: string) {
      const { data } = context.flags
      // A mistyped directory must not pass for healthy clusters.
      if (context.command.getOptionValueSource('data') === 'cli' && !existsSync(data))
        abort('not-found', `No data directory was found at ${data}.`, 'Check the path after --data.')
      return listClusters(STATUS, context, name)
    },
  })
    .argument('[cluster]', 'name, SITE/NAME or id (default: all clusters)')
    .addHelpText(
      'after',
      `
Without a running console, every cluster is polled once and no member is started. A cluster that needs a stored
password is then reported as unknown. Clusters that were stopped on purpose do not affect the exit code; silenced ones do.

Examples:
  $ quorate status
  $ quorate status orders --json

Exit codes:
  0  every cluster is healthy, or there is none
  1  a cluster is unhealthy, or its state is unknown
  2  usage error
  3  the console does not respond, or the server with the configuration file is stopped
  4  a cluster rejects writes
  6  no such cluster, or the data directory is missing or cannot be read`,
    )
