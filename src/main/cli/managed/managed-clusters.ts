/** `quorate cluster …`: commands for managed clusters, sent to the console of the data directory. */
import type { ClusterInfo } from '#contract/clusters'
import type { InputOf } from '#contract/define'
import { CHANGE_CALL, isOperationInProgress, type Operation } from '#contract/managed-change'
import {
  CREATE_TIMEOUT_MS,
  type Fault,
  type ActiveFault,
  type LinkFault,
  type NewCluster,
  type managedContract,
  type ManagedNode,
  type ManagedClusterState,
} from '#contract/managed'
import { THREE_PHASE_WARNING } from '#contract/shards'
import type { ProtocolName } from '#managed/core/machine'
import { fail, isSameName, lookUpCluster, ok, oneLine, type Result } from '#core/base'
import { withStaleness } from '#core/observe'
import { PROTOCOLS, toleratedBy, type ProtocolOptions } from '#managed/core/protocols'
import type { ConsoleClient } from '#wire/client'
import { acquireConsole, noConsoleFailure, type AcquireConsoleOptions } from '../console-connection'
import { differingSettings, type GivenSettings } from './existing-cluster'
import { EXIT } from '../exit-codes'
import { findCluster } from '../find-cluster'
import { failed, printed, type Outcome } from '../outcome'
import { sshOptions, type SshFlags } from '../ssh-options'
import { formatColumns } from '../columns'
import { publicClusterStatus } from '../../public-json/status'
import { requestStatus } from '../status-command'
import { observationTable } from '../table'

type Calls = Pick<ConsoleClient, 'call'>

export type NodeAction = 'kill' | 'stop' | 'start' | 'restart' | 'pause' | 'resume'

export async function withConsole(
  dataDirectory: string,
  work: (connection: ConsoleClient) => Promise<Outcome>,
  options: AcquireConsoleOptions = {},
): Promise<Outcome> {
  const acquired = await acquireConsole(dataDirectory, options)
  if (acquired === null) return failed(noConsoleFailure(dataDirectory))
  if (!acquired.ok) return failed(acquired.error)
  try {
    return await work(acquired.value.client)
  } finally {
    await acquired.value.release()
  }
}

async function listManagedClusters(connection: Calls): Promise<Result<readonly ClusterInfo[]>> {
  const listed = await connection.call('clusters.list', {})
  return listed.ok ? ok(listed.value.filter((each) => each.isManaged)) : listed
}

async function selectCluster(
  connection: Calls,
  name: string | undefined,
  orNamed?: string,
): Promise<Result<ClusterInfo>> {
  const listed = await connection.call('clusters.list', {})
  return listed.ok ? findCluster(listed.value, name ?? lookUpCluster(listed.value, orNamed)?.id, 'managed') : listed
}

interface ManagedClusterOptions extends SshFlags, Pick<AcquireConsoleOptions, 'isReadOnly' | 'startsNoMember'> {
  /** A lone optional argument. It selects the cluster if it names one and no other is given. */
  readonly orNamed?: string | undefined
}

/** Runs `work` on the managed cluster with that name or id, or on the only one. */
export async function withManagedCluster(
  dataDirectory: string,
  name: string | undefined,
  work: (connection: ConsoleClient, cluster: ClusterInfo) => Promise<Outcome>,
  { isReadOnly = false, startsNoMember = false, orNamed, ...ssh }: ManagedClusterOptions = {},
): Promise<Outcome> {
  return withConsole(
    dataDirectory,
    async (connection) => {
      const chosen = await selectCluster(connection, name, orNamed)
      return chosen.ok ? work(connection, chosen.value) : failed(chosen.error)
    },
    { ...sshSetup(name, ssh), isReadOnly, startsNoMember },
  )
}

const setNodeFile = (connection: Calls, nodeFile: string | undefined): Promise<Result<unknown>> =>
  nodeFile === undefined ? Promise.resolve(ok()) : connection.call('system.setSettings', { nodeFile })

/** Applies the user's SSH options before any other call connects to the hosts. */
function sshSetup(name: string | undefined, ssh: SshFlags): AcquireConsoleOptions {
  const requested = sshOptions(ssh)
  return {
    savesChanges: ssh.nodeFile !== undefined || ssh.sshConfig !== undefined,
    first: async (connection) => {
      const named = await setNodeFile(connection, ssh.nodeFile)
      if (!named.ok || Object.keys(requested).length === 0) return named
      const chosen = await selectCluster(connection, name)
      return chosen.ok
        ? connection.call(
            'sandbox.reach',
            { clusterId: chosen.value.id, ...requested },
            { timeoutMs: CREATE_TIMEOUT_MS },
          )
        : chosen
    },
  }
}

export function describeFault({ fault }: ActiveFault): string {
  switch (fault.kind) {
    case 'killed':
    case 'stopped':
    case 'paused':
      return `${fault.nodeId} ${fault.kind}`
    case 'lying':
      return `${fault.nodeId} lies: ${fault.lie}`
    case 'partition':
      return `partition ${fault.groups.map((group) => group.join(',')).join(' / ')}`
    case 'link':
      return describeLink(fault)
  }
}

function describeLink(fault: LinkFault): string {
  const effects = [
    fault.cut ? 'cut' : '',
    fault.latencyMs > 0 ? `latency ${String(fault.latencyMs)} ms` : '',
    fault.jitterMs > 0 ? `jitter ${String(fault.jitterMs)} ms` : '',
    fault.loss > 0 ? `loss ${String(fault.loss * 100)} %` : '',
    (fault.duplication ?? 0) > 0 ? `duplication ${String((fault.duplication ?? 0) * 100)} %` : '',
    fault.bytesPerSecondMax === null ? '' : `at most ${String(fault.bytesPerSecondMax)} B/s`,
  ].filter((effect) => effect !== '')
  return `${fault.from} ${fault.bothWays ? '<->' : '->'} ${fault.to} ${effects.join(', ')}`
}

/** Returns a warning for each host that runs more voters than the cluster can lose. */
export function colocationWarnings(
  protocol: ProtocolName,
  nodes: readonly Pick<ManagedNode, 'member' | 'host'>[],
  options?: ProtocolOptions,
): readonly string[] {
  const voters = nodes.filter(({ member }) => member !== 'learner')
  const spare = toleratedBy({ protocol, nodes: voters.length, options })
  return [...new Set(voters.flatMap(({ host }) => host ?? []))].flatMap((name) => {
    const { length } = voters.filter(({ host }) => host === name)
    return length > Math.max(spare, 1)
      ? [`Warning: losing ${name} stops writes: it runs ${String(length)} of ${String(voters.length)} voters.`]
      : []
  })
}

function describeState(info: ClusterInfo, state: ManagedClusterState): string {
  const rows = state.nodes.map((node) => [
    `  ${node.nodeId}`,
    node.member === 'voter' || state.shards ? '' : node.member,
    node.state,
    node.pid === null ? '' : `pid ${String(node.pid)}`,
    node.host === undefined ? `port ${String(node.port)}` : `on ${node.host}, port ${String(node.port)}`,
    node.reason ?? '',
  ])
  const left =
    state.formerHosts?.map(
      (host) =>
        `Warning: ${host} was unreachable, so a former member may still be there. Removing the cluster clears it, if the host is back.`,
    ) ?? []
  const unsafe = state.shards?.commit === 'three-phase' ? [`Warning: ${THREE_PHASE_WARNING}`] : []
  const faults = state.faults.map((fault) => `  ${fault.id}: ${describeFault(fault)}`)
  const phase = state.nodes.every((node) => node.state === 'unknown') ? 'unknown' : state.phase
  return [
    `${oneLine(info.name)} (${info.id}, ${PROTOCOLS[state.protocol].title}${state.shards ? ', sharded' : ''}): ${phase}`,
    formatColumns(rows),
    ...colocationWarnings(state.protocol, state.nodes, state.options),
    ...unsafe,
    ...left,
    ...(state.isGone ? ['Another console has removed this cluster from its hosts. Remove it here too.'] : []),
    ...(faults.length === 0 ? [] : ['Active faults', ...faults]),
  ].join('\n')
}

export async function showStatus(dataDirectory: string, name: string | undefined, ssh: SshFlags): Promise<Outcome> {
  return withConsole(
    dataDirectory,
    async (connection) => {
      const listed = await connection.call('clusters.list', {})
      if (!listed.ok) return failed(listed.error)
      const chosen = name === undefined ? null : findCluster(listed.value, name)
      if (chosen?.ok === false) return failed(chosen.error)
      if (chosen?.value.isManaged === false) return showAttachedStatus(connection, chosen.value)
      const statuses: ClusterStatusEntry[] = []
      for (const info of chosen === null ? listed.value.filter(({ isManaged }) => isManaged) : [chosen.value]) {
        const state = await connection.call('sandbox.state', { clusterId: info.id })
        if (state.ok) statuses.push({ info, state: state.value })
        else if (chosen !== null || state.error.code !== 'not-a-sandbox') return failed(state.error)
      }
      const unread = chosen === null ? await formatUnreadableClusters(connection) : ''
      return { ...statusOutcome(statuses), ...(unread !== '' && { stderr: unread }) }
    },
    { ...sshSetup(name, ssh), isReadOnly: true },
  )
}

/** An attached cluster has no processes or faults, so its members are shown as `observe` shows them. */
async function showAttachedStatus(connection: ConsoleClient, info: ClusterInfo): Promise<Outcome> {
  const report = await requestStatus(connection)
  if (!report.ok) return failed(report.error)
  const view = await connection.call('clusters.view', { clusterId: info.id })
  if (!view.ok) return failed(view.error)
  const { moment, derivation, thresholds } = view.value
  return printed(
    observationTable({ ...info, target: info.name }, moment, withStaleness(derivation, report.value.atMs, thresholds)),
    EXIT.ok,
    { clusters: report.value.clusters.filter(({ cluster }) => cluster.id === info.id).map(publicClusterStatus) },
  )
}

/** Returns a line for each cluster that the console cannot read. */
async function formatUnreadableClusters(connection: Calls): Promise<string> {
  const system = await connection.call('system.status', {})
  const messages = system.ok
    ? system.value.notices.map(({ sentence }) => sentence).filter(({ key }) => key === 'notice.sandbox-unreadable')
    : []
  return messages
    .map(({ parameters: { directory, reason } }) => `Skipped: ${String(reason)} (${String(directory)})\n`)
    .join('')
}

interface ClusterStatusEntry {
  readonly info: ClusterInfo
  readonly state: ManagedClusterState
}

const statusOutcome = (statuses: readonly ClusterStatusEntry[], exitCode: Outcome['exitCode'] = EXIT.ok): Outcome =>
  printed(
    statuses.map(({ info, state }) => describeState(info, state)).join('\n\n') ||
      'There is no managed cluster. Create one with `quorate cluster up`. `quorate status` lists attached clusters too.',
    exitCode,
    statusDocument(statuses),
  )

function statusDocument(statuses: readonly ClusterStatusEntry[]): object {
  return {
    clusters: statuses.map(({ info, state }) => ({
      id: info.id,
      name: info.name,
      protocol: state.protocol,
      phase: state.phase,
      credentialsFile: state.credentialsFile,
      clientKeyFile: state.clientKeyFile ?? null,
      nodes: state.nodes.map((node) => ({
        id: node.nodeId,
        member: node.member,
        state: node.state,
        pid: node.pid,
        host: node.host ?? null,
        address: node.address,
        port: node.port,
        directory: node.directory,
        restarts: node.restarts,
        reason: node.reason ?? null,
      })),
      faults: state.faults.map((each) => ({
        id: each.id,
        sinceMs: each.sinceMs,
        text: describeFault(each),
        fault: each.fault,
      })),
    })),
  }
}

/** The cluster that `create` requests. */
export type ClusterSpec = NewCluster & {
  readonly protocol: ProtocolName
  /** The settings with a default that the user gave. */
  readonly given?: Pick<GivenSettings, 'protocol' | 'nodes' | 'witnesses'>
  readonly nodeFile?: string | undefined
}

export interface UpRequest extends ClusterSpec {
  readonly dataDirectory: string
}

/** Creates the cluster, or starts the existing one of that name. */
export async function bringClusterUp(connection: Calls, requested: ClusterSpec): Promise<Outcome> {
  const listed = await listManagedClusters(connection)
  if (!listed.ok) return failed(listed.error)
  const known = listed.value.find((each) => isSameName(each.name, requested.name))
  const { given, nodeFile, ...cluster } = requested
  const named = await setNodeFile(connection, nodeFile)
  if (!named.ok) return failed(named.error)
  if (known === undefined) {
    const created = await connection.call('sandbox.create', cluster, { timeoutMs: CREATE_TIMEOUT_MS })
    return created.ok ? waitForStartup(connection, created.value) : failed(created.error)
  }
  const state = await connection.call('sandbox.state', { clusterId: known.id })
  if (!state.ok) return failed(state.error)
  const table = state.value.shards && (await connection.call('shards.state', { clusterId: known.id }))
  const groups = table?.ok === true ? table.value.groups.length : state.value.initialGroups
  const { protocol: _protocol, nodes: _nodes, ...withoutDefaults } = cluster
  const differing = differingSettings({ ...withoutDefaults, ...given }, state.value, groups)
  if (differing.length > 0)
    return failed({
      code: 'usage',
      message: `${known.name} already exists, with ${differing.join(', ')}.`,
      hint: 'Give the new cluster another name, or change this one with `quorate cluster member`, `options` or `shards`.',
    })
  if (requested.hosts !== undefined || requested.port !== undefined)
    return failed({
      code: 'name-taken',
      message: `${known.name} already exists, and cannot be moved.`,
      hint: 'Start it with `quorate cluster start`, or give the new cluster another name.',
    })
  const started = await connection.call('sandbox.start', { clusterId: known.id })
  return started.ok ? waitForStartup(connection, known) : failed(started.error)
}

/** Adopts a cluster that another console left running on its hosts. */
export async function adoptCluster(
  dataDirectory: string,
  requested: InputOf<(typeof managedContract)['sandbox.attach']>,
  nodeFile?: string,
): Promise<Outcome> {
  return withConsole(
    dataDirectory,
    async (connection) => {
      const attached = await connection.call('sandbox.attach', requested, { timeoutMs: CREATE_TIMEOUT_MS })
      return attached.ok ? waitForStartup(connection, attached.value) : failed(attached.error)
    },
    { isNeeded: true, first: (connection) => setNodeFile(connection, nodeFile) },
  )
}

const START_WAIT_MS = 15_000
const POLL_INTERVAL_MS = 100

/** Returns the status once every node runs or has reported why it does not, or the current status after a timeout. */
async function waitForStartup(connection: Calls, info: ClusterInfo): Promise<Outcome> {
  const endMs = Date.now() + START_WAIT_MS
  for (;;) {
    const state = await connection.call('sandbox.state', { clusterId: info.id })
    if (!state.ok) return failed(state.error)
    // A host that has neither responded nor failed yet has no reason.
    const starting =
      state.value.phase === 'starting' ||
      state.value.nodes.some(
        (node) => node.state === 'starting' || (node.state === 'unknown' && node.reason === undefined),
      )
    if (!starting || Date.now() >= endMs) {
      const broken = state.value.nodes.some(
        (node) =>
          node.state === 'failed' || node.state === 'damaged' || (node.state === 'unknown' && node.pid === null),
      )
      return statusOutcome([{ info, state: state.value }], broken ? EXIT.failed : EXIT.ok)
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS))
  }
}

/**
 * Waits for the current operation to finish, and returns null if there is none to report. The console enforces a
 * timeout for each step. A cancelled operation counts as a failure, except for the caller that cancelled it.
 */
export async function waitForOperation(
  connection: Calls,
  info: ClusterInfo,
  isCancelling = false,
): Promise<Result<Operation | null>> {
  for (;;) {
    const state = await connection.call('sandbox.state', { clusterId: info.id })
    if (!state.ok) return state
    const { operation } = state.value
    if (operation?.phase === 'failed' && operation.failure) return { ok: false, error: operation.failure }
    if (operation?.phase === 'cancelled' && !isCancelling)
      return fail(
        'cancelled',
        'The operation was cancelled by another client.',
        'Check the members: completed steps are not rolled back.',
      )
    if (!isOperationInProgress(operation)) return ok(operation)
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS))
  }
}

export async function showClusterStatus(connection: Calls, info: ClusterInfo): Promise<Outcome> {
  const state = await connection.call('sandbox.state', { clusterId: info.id })
  return state.ok ? statusOutcome([{ info, state: state.value }]) : failed(state.error)
}

/** Starts a stopped cluster. */
export async function startCluster(dataDirectory: string, name: string | undefined, ssh: SshFlags): Promise<Outcome> {
  return withManagedCluster(
    dataDirectory,
    name,
    async (connection, info) => {
      const started = await connection.call('sandbox.start', { clusterId: info.id })
      return started.ok ? waitForStartup(connection, info) : failed(started.error)
    },
    ssh,
  )
}

/** Resolves once all members run this console's version. */
export async function upgradeCluster(dataDirectory: string, name: string | undefined, ssh: SshFlags): Promise<Outcome> {
  return withManagedCluster(
    dataDirectory,
    name,
    async (connection, info) => {
      const upgradeStarted = await connection.call('sandbox.upgrade', { clusterId: info.id }, CHANGE_CALL)
      if (!upgradeStarted.ok && upgradeStarted.error.code === 'nothing-to-do')
        return { ...(await showClusterStatus(connection, info)), stdout: `${upgradeStarted.error.message}\n` }
      const completed = upgradeStarted.ok ? await waitForOperation(connection, info) : upgradeStarted
      return completed.ok ? showClusterStatus(connection, info) : failed(completed.error)
    },
    ssh,
  )
}

export async function stopCluster(dataDirectory: string, name: string | undefined, ssh: SshFlags): Promise<Outcome> {
  return withManagedCluster(
    dataDirectory,
    name,
    async (connection, info) => {
      const stopped = await connection.call('sandbox.stop', { clusterId: info.id })
      return stopped.ok
        ? { ...(await showClusterStatus(connection, info)), stdout: `${info.name} was stopped.\n` }
        : failed(stopped.error)
    },
    { ...ssh, startsNoMember: true },
  )
}

export async function removeCluster(
  dataDirectory: string,
  cluster: string | undefined,
  ssh: SshFlags,
): Promise<Outcome> {
  return withManagedCluster(
    dataDirectory,
    cluster,
    async (connection, { id, name }) => {
      const removed = await connection.call('sandbox.delete', { clusterId: id, name })
      return removed.ok
        ? printed(`${name} was stopped and its directory removed.`, EXIT.ok, { removed: { id, name } })
        : failed(removed.error)
    },
    { ...ssh, startsNoMember: true },
  )
}

export async function runNodeAction(
  dataDirectory: string,
  cluster: string | undefined,
  nodeId: string,
  action: NodeAction,
): Promise<Outcome> {
  return withManagedCluster(dataDirectory, cluster, async (connection, info) => {
    const nodeError = await checkNodesExist(connection, info, [nodeId])
    if (nodeError !== null) return nodeError
    const done = await connection.call('sandbox.node', { clusterId: info.id, nodeId, action })
    return done.ok ? showClusterStatus(connection, info) : failed(done.error)
  })
}

export async function checkNodesExist(
  connection: ConsoleClient,
  info: ClusterInfo,
  nodeIds: readonly string[],
): Promise<Outcome | null> {
  const state = await connection.call('sandbox.state', { clusterId: info.id })
  if (!state.ok) return failed(state.error)
  const known = state.value.nodes.map((node) => node.nodeId)
  const unknownId = nodeIds.find((each) => !known.includes(each))
  return unknownId === undefined
    ? null
    : failed({ code: 'usage', message: `${info.name} has no node ${unknownId}.`, hint: `It has: ${known.join(', ')}.` })
}

export async function addFault(dataDirectory: string, cluster: string | undefined, fault: Fault): Promise<Outcome> {
  return withManagedCluster(dataDirectory, cluster, async (connection, info) => {
    const nodeError = await checkNodesExist(
      connection,
      info,
      fault.kind === 'link' ? [fault.from, fault.to] : fault.groups.flat(),
    )
    if (nodeError !== null) return nodeError
    const added = await connection.call('sandbox.addFault', { clusterId: info.id, fault })
    if (!added.ok) return failed(added.error)
    const { faultId: id } = added.value
    return printed(`Active: ${describeFault({ id, fault, sinceMs: 0 })}\nClear with: quorate cluster fault heal ${id}`)
  })
}

export async function healFaults(
  dataDirectory: string,
  cluster: string | undefined,
  faultId: string | undefined,
): Promise<Outcome> {
  return withManagedCluster(
    dataDirectory,
    cluster,
    async (connection, info) => {
      const done =
        faultId === undefined || (cluster === undefined && lookUpCluster([info], faultId))
          ? await connection.call('sandbox.healAll', { clusterId: info.id })
          : await connection.call('sandbox.removeFault', { clusterId: info.id, faultId })
      return done.ok ? showClusterStatus(connection, info) : failed(done.error)
    },
    { orNamed: faultId },
  )
}
