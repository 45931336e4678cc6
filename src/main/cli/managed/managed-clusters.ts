/** `quorate cluster …`: commands for managed clusters, sent to the console of the data directory. */
import type { ClusterInfo } from '#contract/clusters'
import { CHANGE_CALL, isOperationInProgress, type Operation } from '#contract/managed-change'
import {
  CREATE_TIMEOUT_MS,
  type Fault,
  type ActiveFault,
  type LinkFault,
  type NewCluster,
  type ManagedNode,
  type ManagedClusterState,
} from '#contract/managed'
import { THREE_PHASE_WARNING } from '#contract/shards'
import type { ProtocolName } from '#managed/core/machine'
import { isSameName, lookUpCluster, oneLine } from '#core/base'
import { withStaleness } from '#core/observe'
import { PROTOCOLS, toleratedBy, type ProtocolOptions } from '#managed/core/protocols'
import type { Command } from 'commander'
import { describeOpenIncidents } from '../alerts/format-incident'
import { clusterNameOf, callsOf, type Context, type Calls } from '../context'
import type { Definition } from '../define-command'
import type { ConsoleSetup } from '../open-console'
import { differingSettings, type GivenSettings } from './existing-cluster'
import { EXIT } from '../exit-codes'
import { findCluster } from '../find-cluster'
import { CommandError, abort, must, failed, printed, type Outcome } from '../outcome'
import { hostOptions, sshOptions, type SshFlags } from '../ssh-options'
import { formatColumns } from '../columns'
import { publicClusterStatus } from '../../public-json/status'
import { requestStatus } from '../status-command'
import { observationTable } from '../table'

export type NodeAction = 'kill' | 'stop' | 'start' | 'restart' | 'pause' | 'resume'

/** Applies the user's SSH options before any other call connects to the hosts. */
function sshSetup(command: Command): ConsoleSetup {
  const flags = command.opts<SshFlags>()
  const requested = sshOptions(flags)
  return {
    savesChanges: flags.nodeFile !== undefined || flags.sshConfig !== undefined,
    first: async (client) => {
      const calls = callsOf(client)
      await setNodeFile(calls, flags.nodeFile)
      if (Object.keys(requested).length === 0) return
      const { id } = must(findCluster(await calls.call('clusters.list', {}), clusterNameOf(command), 'managed'))
      await calls.call('sandbox.reach', { clusterId: id, ...requested }, { timeoutMs: CREATE_TIMEOUT_MS })
    },
  }
}

async function setNodeFile({ call }: Calls, nodeFile: string | undefined): Promise<void> {
  if (nodeFile !== undefined) await call('system.setSettings', { nodeFile })
}

/** For the definition of a command that changes a managed cluster, and takes the options for SSH. */
export const ON_HOSTS = { intent: 'operates', options: hostOptions, setup: sshSetup } as const

/** A lone optional argument selects the cluster, if it names one and no other is given. */
export async function managedClusterOr({ call, command }: Context, argument: string | undefined): Promise<ClusterInfo> {
  const listed = await call('clusters.list', {})
  return must(findCluster(listed, clusterNameOf(command) ?? lookUpCluster(listed, argument)?.id, 'managed'))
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
      ? [`Warning: losing ${name} would stop writes: it runs ${String(length)} of ${String(voters.length)} voters.`]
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
        `Warning: ${host} was unreachable, so a former member may still be on that host. Removing the cluster will also remove that member, provided the host is reachable by then.`,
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

export async function showStatus(context: Context, name?: string): Promise<Outcome> {
  const listed = await context.call('clusters.list', {})
  const chosen = name === undefined ? null : must(findCluster(listed, name))
  if (chosen?.isManaged === false) return showAttachedStatus(context, chosen)
  const statuses: ClusterStatusEntry[] = []
  for (const info of chosen === null ? listed.filter(({ isManaged }) => isManaged) : [chosen]) {
    const state = await context.attempt('sandbox.state', { clusterId: info.id })
    if (state.ok) statuses.push({ info, state: state.value })
    else if (chosen !== null || state.error.code !== 'not-a-sandbox') return failed(state.error)
  }
  const unread = chosen === null ? await formatUnreadableClusters(context) : ''
  return { ...statusOutcome(statuses), ...(unread !== '' && { stderr: unread }) }
}

/** An attached cluster has no processes or faults, so its members are shown as `observe` shows them. */
async function showAttachedStatus(context: Calls, info: ClusterInfo): Promise<Outcome> {
  const report = must(await requestStatus(context))
  const view = await context.call('clusters.view', { clusterId: info.id })
  const { moment, derivation, thresholds } = view
  const incidents = report.isLive ? await describeOpenIncidents(context, info.id) : []
  return printed(
    observationTable(
      { ...info, target: info.name },
      moment,
      withStaleness(derivation, report.atMs, thresholds),
      incidents,
    ),
    EXIT.ok,
    { clusters: report.clusters.filter(({ cluster }) => cluster.id === info.id).map(publicClusterStatus) },
  )
}

/** Returns a line for each cluster that the console cannot read. */
async function formatUnreadableClusters({ attempt }: Calls): Promise<string> {
  const system = await attempt('system.status', {})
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
export async function bringClusterUp(context: Calls, requested: ClusterSpec): Promise<Outcome> {
  const listed = await context.call('clusters.list', {})
  const known = listed.find((each) => each.isManaged && isSameName(each.name, requested.name))
  const { given, nodeFile, ...cluster } = requested
  await setNodeFile(context, nodeFile)
  if (known === undefined) {
    const created = await context.call('sandbox.create', cluster, { timeoutMs: CREATE_TIMEOUT_MS })
    return waitForStartup(context, created)
  }
  const state = await context.call('sandbox.state', { clusterId: known.id })
  const table = state.shards && (await context.attempt('shards.state', { clusterId: known.id }))
  const groups = table?.ok === true ? table.value.groups.length : state.initialGroups
  const { protocol: _protocol, nodes: _nodes, ...withoutDefaults } = cluster
  const differing = differingSettings({ ...withoutDefaults, ...given }, state, groups)
  if (differing.length > 0)
    return failed({
      code: 'usage',
      message: `${known.name} already exists, with ${differing.join(', ')}.`,
      hint: 'Use another name for the new cluster, or change this one with `quorate cluster member`, `options` or `shards`.',
    })
  if (requested.hosts !== undefined || requested.port !== undefined)
    return failed({
      code: 'name-taken',
      message: `${known.name} already exists, and cannot be moved.`,
      hint: 'Start the existing cluster with `quorate cluster start`, or give the new cluster another name.',
    })
  await context.call('sandbox.start', { clusterId: known.id })
  return waitForStartup(context, known)
}

/** Adopts a cluster that another console left running on its hosts. */
export const ADOPT: Definition<SshFlags, [host: string, name?: string]> = {
  name: 'adopt',
  description: 'manage a cluster that another console created, through one of its hosts',
  console: 'embedded',
  intent: 'operates',
  setup: (command) => ({
    startsNoMember: false,
    first: (client) => setNodeFile(callsOf(client), command.opts<SshFlags>().nodeFile),
  }),
  async run(context, host, name) {
    const requested = { host, ...(name !== undefined && { name }), ...sshOptions(context.flags) }
    return waitForStartup(context, await context.call('sandbox.attach', requested, { timeoutMs: CREATE_TIMEOUT_MS }))
  },
}

const START_WAIT_MS = 15_000
const POLL_INTERVAL_MS = 100

/** Returns the status once every node runs or has reported why it does not, or the current status after a timeout. */
async function waitForStartup({ call }: Calls, info: ClusterInfo): Promise<Outcome> {
  const endMs = Date.now() + START_WAIT_MS
  for (;;) {
    const state = await call('sandbox.state', { clusterId: info.id })
    // A host that has neither responded nor failed yet has no reason.
    const starting =
      state.phase === 'starting' ||
      state.nodes.some((node) => node.state === 'starting' || (node.state === 'unknown' && node.reason === undefined))
    if (!starting || Date.now() >= endMs) {
      const broken = state.nodes.some(
        (node) =>
          node.state === 'failed' || node.state === 'damaged' || (node.state === 'unknown' && node.pid === null),
      )
      return statusOutcome([{ info, state }], broken ? EXIT.failed : EXIT.ok)
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS))
  }
}

/**
 * Waits for the current operation to finish, and returns null if there is none to report. The console enforces a
 * timeout for each step. A cancelled operation counts as a failure, except for the caller that cancelled it.
 */
export async function waitForOperation(
  { call }: Calls,
  info: ClusterInfo,
  isCancelling = false,
): Promise<Operation | null> {
  for (;;) {
    const state = await call('sandbox.state', { clusterId: info.id })
    const { operation } = state
    if (operation?.phase === 'failed' && operation.failure) throw new CommandError(operation.failure)
    if (operation?.phase === 'cancelled' && !isCancelling)
      return abort(
        'cancelled',
        'The operation was cancelled by another client.',
        'Check the members: completed steps are not rolled back.',
      )
    if (!isOperationInProgress(operation)) return operation
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS))
  }
}

export async function showClusterStatus({ call }: Calls, info: ClusterInfo): Promise<Outcome> {
  const state = await call('sandbox.state', { clusterId: info.id })
  return statusOutcome([{ info, state }])
}

/** Starts a stopped cluster. */
export async function startCluster(context: Context): Promise<Outcome> {
  const info = await context.cluster('managed')
  await context.call('sandbox.start', { clusterId: info.id })
  return waitForStartup(context, info)
}

/** Resolves once all members run this console's version. */
export async function upgradeCluster(context: Context): Promise<Outcome> {
  const info = await context.cluster('managed')
  const upgradeStarted = await context.attempt('sandbox.upgrade', { clusterId: info.id }, CHANGE_CALL)
  if (!upgradeStarted.ok && upgradeStarted.error.code === 'nothing-to-do')
    return { ...(await showClusterStatus(context, info)), stdout: `${upgradeStarted.error.message}\n` }
  must(upgradeStarted)
  await waitForOperation(context, info)
  return showClusterStatus(context, info)
}

export async function stopCluster(context: Context): Promise<Outcome> {
  const info = await context.cluster('managed')
  await context.call('sandbox.stop', { clusterId: info.id })
  return { ...(await showClusterStatus(context, info)), stdout: `${info.name} was stopped.\n` }
}

export async function removeCluster(context: Context): Promise<Outcome> {
  const { id, name } = await context.cluster('managed')
  await context.call('sandbox.delete', { clusterId: id, name })
  return printed(`${name} was stopped and its directory removed.`, EXIT.ok, { removed: { id, name } })
}

export async function runNodeAction(context: Context, nodeId: string, action: NodeAction): Promise<Outcome> {
  const info = await context.cluster('managed')
  await checkNodesExist(context, info, [nodeId])
  await context.call('sandbox.node', { clusterId: info.id, nodeId, action })
  return showClusterStatus(context, info)
}

export async function checkNodesExist({ call }: Calls, info: ClusterInfo, nodeIds: readonly string[]): Promise<void> {
  const state = await call('sandbox.state', { clusterId: info.id })
  const known = state.nodes.map((node) => node.nodeId)
  const unknownId = nodeIds.find((each) => !known.includes(each))
  if (unknownId !== undefined)
    abort('usage', `${info.name} has no node ${unknownId}.`, `Available nodes: ${known.join(', ')}.`)
}

export async function addFault(context: Context, fault: Fault): Promise<Outcome> {
  const info = await context.cluster('managed')
  await checkNodesExist(context, info, fault.kind === 'link' ? [fault.from, fault.to] : fault.groups.flat())
  const added = await context.call('sandbox.addFault', { clusterId: info.id, fault })
  const { faultId: id } = added
  return printed(`Active: ${describeFault({ id, fault, sinceMs: 0 })}\nClear with: quorate cluster fault heal ${id}`)
}

export async function healFaults(context: Context, faultId: string | undefined): Promise<Outcome> {
  const info = await managedClusterOr(context, faultId)
  if (faultId === undefined || (clusterNameOf(context.command) === undefined && lookUpCluster([info], faultId)))
    await context.call('sandbox.healAll', { clusterId: info.id })
  else await context.call('sandbox.removeFault', { clusterId: info.id, faultId })
  return showClusterStatus(context, info)
}
