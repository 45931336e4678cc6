/** `quorate cluster …`: local clusters, through the console that runs on the data directory. */
import type { ClusterInfo } from '../../contract/clusters'
import type { InputOf } from '../../contract/define'
import { isUnderWay, type Operation } from '../../contract/operations'
import {
  CREATE_TIMEOUT_MS,
  type Fault,
  type FaultInForce,
  type LinkFault,
  type NewCluster,
  type sandboxContract,
  type SandboxNode,
  type SandboxState,
} from '../../contract/sandbox'
import { THREE_PHASE_WARNING } from '../../contract/shards'
import type { ProtocolName } from '../../core/machine'
import { fail, ok, type Result } from '../../core/base'
import { PROTOCOLS, toleratedBy, type ProtocolOptions } from '../../core/protocols'
import type { ConsoleClient } from '../../wire/client'
import { reachConsole, type ReachOptions } from './console-here'
import { EXIT } from './exit-codes'
import { noConsole } from './observe'
import { failed, printable, printed, type Outcome } from './outcome'
import { sshOptions, type GivenSshOptions } from './ssh-options'
import { columns } from './table'

type Calls = Pick<ConsoleClient, 'call'>

export type NodeAction = 'kill' | 'stop' | 'start' | 'restart' | 'pause' | 'resume'

export async function withConsole(
  dataDirectory: string,
  work: (connection: ConsoleClient) => Promise<Outcome>,
  options: ReachOptions = {},
): Promise<Outcome> {
  const reached = await reachConsole(dataDirectory, options)
  if (reached === null) return failed(noConsole(dataDirectory))
  if (!reached.ok) return failed(reached.error)
  try {
    return await work(reached.value.client)
  } finally {
    await reached.value.release()
  }
}

async function sandboxes(connection: Calls): Promise<Result<readonly ClusterInfo[]>> {
  const listed = await connection.call('clusters.list', {})
  return listed.ok ? ok(listed.value.filter((each) => each.isManaged)) : listed
}

/** The local cluster of that name or id; without a name the only one there is. */
async function choose(connection: ConsoleClient, name: string | undefined): Promise<Result<ClusterInfo>> {
  const listed = await sandboxes(connection)
  if (!listed.ok) return listed
  const names = listed.value.map((each) => each.name).join(', ')
  if (name === undefined) {
    const [only, another] = listed.value
    if (only === undefined)
      return fail('not-found', 'There is no local cluster.', 'Make one with `quorate cluster up`.')
    return another === undefined
      ? ok(only)
      : fail(
          'usage',
          `There are several local clusters: ${names}.`,
          'Say which: with --cluster NAME, or with its name where --help shows [name].',
        )
  }
  const found = listed.value.find((each) => each.id === name) ?? listed.value.find((each) => each.name === name)
  return found === undefined
    ? fail(
        'not-found',
        `There is no local cluster called ${name}.`,
        names === '' ? 'There is none at all.' : `There are: ${names}.`,
      )
    : ok(found)
}

/** The last argument says how its hosts are reached, if somebody says so. */
export async function onCluster(
  dataDirectory: string,
  name: string | undefined,
  work: (connection: ConsoleClient, cluster: ClusterInfo) => Promise<Outcome>,
  {
    onlyLooks = false,
    startsNoMember = false,
    ...ssh
  }: GivenSshOptions & Pick<ReachOptions, 'onlyLooks' | 'startsNoMember'> = {},
): Promise<Outcome> {
  return withConsole(
    dataDirectory,
    async (connection) => {
      const chosen = await choose(connection, name)
      return chosen.ok ? work(connection, chosen.value) : failed(chosen.error)
    },
    { ...reachedBy(name, ssh), onlyLooks, startsNoMember },
  )
}

const nameNode = (connection: Calls, nodeFile: string | undefined): Promise<Result<unknown>> =>
  nodeFile === undefined ? Promise.resolve(ok()) : connection.call('system.setSettings', { nodeFile })

/** Hosts are met with what somebody allows before anything else happens. */
function reachedBy(name: string | undefined, ssh: GivenSshOptions): ReachOptions {
  const wanted = sshOptions(ssh)
  return {
    first: async (connection) => {
      const named = await nameNode(connection, ssh.nodeFile)
      if (!named.ok || Object.keys(wanted).length === 0) return named
      const chosen = await choose(connection, name)
      return chosen.ok
        ? connection.call('sandbox.reach', { clusterId: chosen.value.id, ...wanted }, { timeoutMs: CREATE_TIMEOUT_MS })
        : chosen
    },
  }
}

export function describeFault({ fault }: FaultInForce): string {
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
export function crowdedHosts(
  protocol: ProtocolName,
  nodes: readonly Pick<SandboxNode, 'member' | 'host'>[],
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

function describeState(info: ClusterInfo, state: SandboxState): string {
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
        `Warning: ${host} was out of reach, so a former member may still be there. Removing the cluster clears it, if the host is back.`,
    ) ?? []
  const unsafe = state.shards?.commit === 'three-phase' ? [`Warning: ${THREE_PHASE_WARNING}`] : []
  const faults = state.faults.map((fault) => `  ${fault.id}: ${describeFault(fault)}`)
  const phase = state.nodes.every((node) => node.state === 'unknown') ? 'unknown' : state.phase
  return [
    `${info.name} (${info.id}, ${PROTOCOLS[state.protocol].title}${state.shards ? ', sharded' : ''}): ${phase}`,
    columns(rows),
    ...crowdedHosts(state.protocol, state.nodes, state.options),
    ...unsafe,
    ...left,
    ...(state.isGone ? ['Another console has removed this cluster from its hosts. Remove it here too.'] : []),
    ...(faults.length === 0 ? [] : ['Faults in force', ...faults]),
  ].join('\n')
}

export async function status(dataDirectory: string, name: string | undefined, ssh: GivenSshOptions): Promise<Outcome> {
  return withConsole(
    dataDirectory,
    async (connection) => {
      const listed = await sandboxes(connection)
      if (!listed.ok) return failed(listed.error)
      const chosen = name === undefined ? null : await choose(connection, name)
      if (chosen !== null && !chosen.ok) return failed(chosen.error)
      const told: Told[] = []
      for (const info of chosen === null ? listed.value : [chosen.value]) {
        const state = await connection.call('sandbox.state', { clusterId: info.id })
        if (state.ok) told.push({ info, state: state.value })
        else if (chosen !== null || state.error.code !== 'not-a-sandbox') return failed(state.error)
      }
      const unread = chosen === null ? await leftAlone(connection) : ''
      return { ...described(told), ...(unread !== '' && { stderr: unread }) }
    },
    { ...reachedBy(name, ssh), onlyLooks: true },
  )
}

/** A line for each cluster that the console cannot read. */
async function leftAlone(connection: Calls): Promise<string> {
  const system = await connection.call('system.status', {})
  const sentences = system.ok
    ? system.value.notices.map(({ sentence }) => sentence).filter(({ key }) => key === 'notice.sandbox-unreadable')
    : []
  return sentences
    .map(
      ({ parameters: { directory, reason } }) =>
        `${printable(`Left alone: ${String(reason)} (${String(directory)})`)}\n`,
    )
    .join('')
}

interface Told {
  readonly info: ClusterInfo
  readonly state: SandboxState
}

const described = (told: readonly Told[], exitCode: Outcome['exitCode'] = EXIT.ok): Outcome =>
  printed(
    told.map(({ info, state }) => printable(describeState(info, state))).join('\n\n') ||
      'There is no local cluster. Make one with: quorate cluster up',
    exitCode,
    documentOf(told),
  )

function documentOf(told: readonly Told[]): object {
  return {
    clusters: told.map(({ info, state }) => ({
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

/** What `create` was asked for. */
export type Wanted = NewCluster & {
  readonly protocol: ProtocolName
  /**
   * The number of nodes that somebody asked for: a cluster of that name with another number is not the one that is
   * meant.
   */
  readonly mustHave?: number
  readonly nodeFile?: string | undefined
}

export interface UpRequest extends Wanted {
  readonly dataDirectory: string
}

/** Makes the cluster, or starts the one that has this name already. */
export async function up(connection: Calls, wanted: Wanted): Promise<Outcome> {
  const { name } = wanted
  const listed = await sandboxes(connection)
  if (!listed.ok) return failed(listed.error)
  const known = listed.value.find((each) => each.name === name)
  const { mustHave, nodeFile, ...cluster } = wanted
  const named = await nameNode(connection, nodeFile)
  if (!named.ok) return failed(named.error)
  if (known === undefined) {
    const made = await connection.call('sandbox.create', cluster, { timeoutMs: CREATE_TIMEOUT_MS })
    return made.ok ? describeStarted(connection, made.value) : failed(made.error)
  }
  if (wanted.hosts !== undefined || wanted.port !== undefined)
    return failed({
      code: 'name-taken',
      message: `${name} exists already, and stays where it is.`,
      hint: 'Start it with `quorate cluster start`, or give the new cluster another name.',
    })
  const state = await connection.call('sandbox.state', { clusterId: known.id })
  if (state.ok && mustHave !== undefined && state.value.nodes.length !== mustHave) {
    return failed({
      code: 'usage',
      message: `${name} exists already, with ${String(state.value.nodes.length)} nodes.`,
      hint: 'Give the new cluster another name, or change this one with `quorate cluster member add`.',
    })
  }
  if (
    state.ok &&
    wanted.shards !== undefined &&
    state.value.shards?.commit !== (wanted.commit ?? state.value.shards?.commit ?? null)
  ) {
    return failed({
      code: 'usage',
      message: `${name} exists already, ${state.value.shards ? `with ${state.value.shards.commit} commit` : 'without shards'}.`,
      hint: 'Give the new cluster another name.',
    })
  }
  const started = await connection.call('sandbox.start', { clusterId: known.id })
  if (!started.ok) return failed(started.error)
  const outcome = await describeStarted(connection, known)
  const kept = `${name} exists already, and keeps the groups that it has. \`quorate cluster shards ${name} add\` adds one.`
  return wanted.shards === undefined || outcome.stdout === undefined
    ? outcome
    : { ...outcome, stdout: `${printable(kept)}\n${outcome.stdout}` }
}

/** Takes up a cluster that another console left running on its hosts. */
export async function attach(
  dataDirectory: string,
  wanted: InputOf<(typeof sandboxContract)['sandbox.attach']>,
  nodeFile?: string,
): Promise<Outcome> {
  return withConsole(
    dataDirectory,
    async (connection) => {
      const attached = await connection.call('sandbox.attach', wanted, { timeoutMs: CREATE_TIMEOUT_MS })
      return attached.ok ? describeStarted(connection, attached.value) : failed(attached.error)
    },
    { isNeeded: true, first: (connection) => nameNode(connection, nodeFile) },
  )
}

const START_WAIT_MS = 15_000
const LOOK_MS = 100

/** Once every node runs or has said why it does not; as it is then, if that takes too long. */
async function describeStarted(connection: Calls, info: ClusterInfo): Promise<Outcome> {
  const endMs = Date.now() + START_WAIT_MS
  for (;;) {
    const state = await connection.call('sandbox.state', { clusterId: info.id })
    if (!state.ok) return failed(state.error)
    // A host that has neither answered nor failed yet gives no reason.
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
      return described([{ info, state: state.value }], broken ? EXIT.failed : EXIT.ok)
    }
    await new Promise((resolve) => setTimeout(resolve, LOOK_MS))
  }
}

/**
 * Waits until what is being done to the cluster has ended; null if nothing is left to tell of it. Each step has a limit
 * of its own in the console. One that somebody cancelled has failed, but for who cancelled it.
 */
export async function untilEnded(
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
        'It was cancelled from elsewhere before it was done.',
        'Look at the members: those that were done stay as they are.',
      )
    if (!isUnderWay(operation)) return ok(operation)
    await new Promise((resolve) => setTimeout(resolve, LOOK_MS))
  }
}

export async function describeAfter(connection: Calls, info: ClusterInfo): Promise<Outcome> {
  const state = await connection.call('sandbox.state', { clusterId: info.id })
  return state.ok ? described([{ info, state: state.value }]) : failed(state.error)
}

/** One that was stopped. */
export async function start(dataDirectory: string, name: string | undefined, ssh: GivenSshOptions): Promise<Outcome> {
  return onCluster(
    dataDirectory,
    name,
    async (connection, info) => {
      const started = await connection.call('sandbox.start', { clusterId: info.id })
      return started.ok ? describeStarted(connection, info) : failed(started.error)
    },
    ssh,
  )
}

/** Answers once all members run the program of this console. */
export async function upgrade(dataDirectory: string, name: string | undefined, ssh: GivenSshOptions): Promise<Outcome> {
  return onCluster(
    dataDirectory,
    name,
    async (connection, info) => {
      const begun = await connection.call('sandbox.upgrade', { clusterId: info.id })
      if (!begun.ok && begun.error.code === 'nothing-to-do')
        return { ...(await describeAfter(connection, info)), stdout: `${begun.error.message}\n` }
      const ended = begun.ok ? await untilEnded(connection, info) : begun
      return ended.ok ? describeAfter(connection, info) : failed(ended.error)
    },
    ssh,
  )
}

export async function stop(dataDirectory: string, name: string | undefined, ssh: GivenSshOptions): Promise<Outcome> {
  return onCluster(
    dataDirectory,
    name,
    async (connection, info) => {
      const stopped = await connection.call('sandbox.stop', { clusterId: info.id })
      return stopped.ok
        ? { ...(await describeAfter(connection, info)), stdout: `${info.name} was stopped.\n` }
        : failed(stopped.error)
    },
    { ...ssh, startsNoMember: true },
  )
}

export async function remove(
  dataDirectory: string,
  cluster: string | undefined,
  ssh: GivenSshOptions,
): Promise<Outcome> {
  return onCluster(
    dataDirectory,
    cluster,
    async (connection, { id, name }) => {
      const removed = await connection.call('sandbox.delete', { clusterId: id, name })
      return removed.ok
        ? printed(`${name} was stopped and its folder removed.`, EXIT.ok, { removed: { id, name } })
        : failed(removed.error)
    },
    { ...ssh, startsNoMember: true },
  )
}

export async function nodeAction(
  dataDirectory: string,
  cluster: string | undefined,
  nodeId: string,
  action: NodeAction,
): Promise<Outcome> {
  return onCluster(dataDirectory, cluster, async (connection, info) => {
    const wrong = await unknownNode(connection, info, [nodeId])
    if (wrong !== null) return wrong
    const done = await connection.call('sandbox.node', { clusterId: info.id, nodeId, action })
    return done.ok ? describeAfter(connection, info) : failed(done.error)
  })
}

export async function unknownNode(
  connection: ConsoleClient,
  info: ClusterInfo,
  nodeIds: readonly string[],
): Promise<Outcome | null> {
  const state = await connection.call('sandbox.state', { clusterId: info.id })
  if (!state.ok) return failed(state.error)
  const known = state.value.nodes.map((node) => node.nodeId)
  const stranger = nodeIds.find((each) => !known.includes(each))
  return stranger === undefined
    ? null
    : failed({ code: 'usage', message: `${info.name} has no node ${stranger}.`, hint: `It has: ${known.join(', ')}.` })
}

export async function addFault(dataDirectory: string, cluster: string | undefined, fault: Fault): Promise<Outcome> {
  return onCluster(dataDirectory, cluster, async (connection, info) => {
    const wrong = await unknownNode(
      connection,
      info,
      fault.kind === 'link' ? [fault.from, fault.to] : fault.groups.flat(),
    )
    if (wrong !== null) return wrong
    const added = await connection.call('sandbox.addFault', { clusterId: info.id, fault })
    if (!added.ok) return failed(added.error)
    const { faultId: id } = added.value
    return printed(`In force: ${describeFault({ id, fault, sinceMs: 0 })}\nUndo with: quorate cluster fault heal ${id}`)
  })
}

export async function heal(
  dataDirectory: string,
  cluster: string | undefined,
  faultId: string | undefined,
): Promise<Outcome> {
  return onCluster(dataDirectory, cluster, async (connection, info) => {
    const done =
      faultId === undefined
        ? await connection.call('sandbox.healAll', { clusterId: info.id })
        : await connection.call('sandbox.removeFault', { clusterId: info.id, faultId })
    return done.ok ? describeAfter(connection, info) : failed(done.error)
  })
}
