/** One node: logs, transport, groups and state machine put together. */
import { fail, ok, present, type Failure, type Result } from '#core/base'
import { lineageOf, type ControlOutcome, type MachineEvent } from '../../core/machine'
import type { Alarm } from '#core/observation'
import { PROTOCOLS } from '../../core/protocols'
import { CONFIGURATION_GROUP, isForMembersOnly } from '../../core/shards'
import { ReplicatedMachine, Revocable, type StateMachine } from '../../core/statemachine'
import { SHARDED_PROTOCOL } from '../../core/wire'
import {
  type AgentFailureCode,
  type Behaviour,
  type FromAgent,
  type GroupControl,
  type LinkRule,
  type NodeStart,
  type PeerAddress,
} from '#contract/agent'
import { Rest, type DriverOptions } from '../driver'
import type { Log } from '../ports'
import { TcpTransport, type TcpOptions } from '../tcp'
import { postQuantumFailure, requirePostQuantum } from '#trust/key-exchange'
import { readCredentials, type Credentials } from '#trust/credentials'
import type { OpenFailureCode } from '../wal'
import { Accusations } from './accusations'
import { allAddresses } from './addresses'
import { DiskWatch } from './disk-watch'
import { GROUP, Groups, REST_FRAMES, type NodeGroups } from './groups'
import { toldBy } from './lies'
import { AGENT_PROCESS_LIMITS } from './limits'
import { closeLogs, openLogs, type Logs } from './logs'
import { Observer } from './observe'
import { openGroups } from './open-groups'
import { protocolOf, type ChosenProtocol } from './protocol'
import { serveClient, turnAway } from './requests'
import { ShardedGroups, type ShardedParts } from './sharded'
import { SignedCommands } from './signed-commands'
import { createTicker, type Ticker } from './ticker'
import { VitalsMeter } from './vitals'

export interface RunningNode {
  readonly port: number
  readonly recoveredEntries: number
  /** Sends what the node says of itself, as the answer to question `id`. */
  observe(id: number): void
  setRules(rules: readonly LinkRule[]): void
  /** What it does to other members and to clients from now on. */
  behave(behaviour: Behaviour): void
  /** Whatever was proved of this member is forgotten. */
  trust(nodeId: string): void
  /** Where the members are now. */
  setAddresses(addresses: readonly PeerAddress[]): void
  control(request: GroupControl, done: (outcome: ControlOutcome) => void): void
  /** Answers what waits, flushes, and gives everything back. */
  stop(stopped: () => void): void
}

export interface NodeHost {
  readonly send: (message: FromAgent) => void
  /** How many forced recoveries a group has had, as the console last said. */
  readonly recoveries: (group: number) => number
  /** The node cannot go on. */
  readonly onFailed: (failure: Failure<AgentFailureCode>) => void
}

const nowMs = (): number => performance.now()

const OPEN_CODES: Readonly<Record<OpenFailureCode, AgentFailureCode>> = {
  'no-space': 'no-space',
  'disk-failed': 'disk-failed',
  corrupt: 'log-corrupt',
  'wrong-folder': 'wrong-folder',
  'in-use': 'wrong-folder',
}

const agentFailure = (
  error: Failure<OpenFailureCode>,
  sentence: (message: string) => string,
): Failure<AgentFailureCode> => ({
  code: OPEN_CODES[error.code],
  message: sentence(error.message),
  hint: error.hint ?? 'Start the node again.',
})

export async function startNode(
  start: NodeStart,
  rules: readonly LinkRule[],
  host: NodeHost,
): Promise<Result<RunningNode, AgentFailureCode>> {
  const opened = await openLogs(start, nowMs, () => {
    host.send({ kind: 'progress' })
  })
  if (!opened.ok)
    return { ok: false, error: agentFailure(opened.error, (message) => `The node did not start: ${message}`) }
  const logs = opened.value
  const log =
    (level: 'info' | 'warn' | 'error') =>
    (text: string): void => {
      host.send({ kind: 'log', level, text })
    }
  if ([...logs.fixed.values()].some(({ tornBytes }) => tornBytes > 0))
    log('info')(
      'The last write of the log had not been finished when the node ended; it was never acknowledged and was removed.',
    )
  const refused = async (
    error: Failure<AgentFailureCode>,
    groups?: NodeGroups,
  ): Promise<Result<RunningNode, AgentFailureCode>> => {
    // A turn may be due.
    groups?.stop()
    await closeLogs(logs)
    return { ok: false, error }
  }
  const credentials = credentialsOf(start)
  if (!credentials.ok) return refused(credentials.error)
  const chosen = protocolOf(start)
  if (!chosen.ok) return refused({ ...chosen.error, message: `The node did not start: ${chosen.error.message}` })
  const node = assemble({
    start,
    credentials: credentials.value,
    chosen: chosen.value,
    logs,
    host,
    log: { info: log('info'), warn: log('warn'), error: log('error') },
  })
  if (!node.ok) return refused(agentFailure(node.error, (message) => `The node did not start: ${message}`))
  node.value.transport.setRules(rules)
  const listening = await node.value.transport.start()
  if (!listening.ok)
    return refused(
      { ...listening.error, message: `The node did not start: ${listening.error.message}` },
      node.value.groups,
    )
  return ok(run(start, node.value, logs, listening.value, host.send))
}

function credentialsOf({
  credentialsFile,
  nodeId,
  clusterId,
  requiresPostQuantum = false,
}: NodeStart): Result<Credentials, 'bad-start'> {
  requirePostQuantum(requiresPostQuantum)
  const unmet = postQuantumFailure()
  if (unmet !== null) return fail('bad-start', `The node did not start: ${unmet.message}`, unmet.hint)
  const read = readCredentials(credentialsFile)
  if (read.ok && read.value.kind === 'peer' && read.value.name === nodeId && read.value.clusterId === clusterId)
    return read
  const why = read.ok ? 'its credentials file is of another node.' : read.error.message
  return fail(
    'bad-start',
    `The node did not start: it cannot prove who it is: ${why}`,
    'Stop the cluster and start it again: missing keys are made then.',
  )
}

interface Parts {
  readonly start: NodeStart
  readonly credentials: Credentials
  readonly chosen: ChosenProtocol
  readonly logs: Logs
  readonly host: NodeHost
  readonly log: Log
}

interface Assembled {
  readonly groups: NodeGroups
  readonly ticker: Ticker
  readonly rest: Rest
  readonly transport: TcpTransport
  readonly meter: VitalsMeter
  readonly accusations: Accusations
  /** That this node has lost data, where its leader knows it. */
  readonly losses: readonly Alarm[]
  readonly clients: () => number
  readonly behave: (behaviour: Behaviour) => void
  readonly setAddresses: (addresses: readonly PeerAddress[]) => void
  readonly recoveredEntries: number
}

function assemble(parts: Parts): Result<Assembled, 'corrupt'> {
  const { start, credentials, chosen, logs, host, log } = parts
  let clients = 0
  let behaviour: Behaviour = 'honest'
  let told: readonly PeerAddress[] = start.members
  let addresses: readonly PeerAddress[] = told
  const accusations = new Accusations(nowMs, start.proofs)
  const losses: Alarm[] = []
  let peerIds: readonly string[] = []
  const { ticker, rest } = clockOf(
    start,
    () => groups,
    () => transport,
    () => peerIds,
  )
  const onTime = forInput(start, ticker, () => groups)
  const transport: TcpTransport = new TcpTransport({
    credentials,
    ...greetingOf(start),
    listen: start.listen,
    members: addresses,
    nowMs,
    random: Math.random,
    log,
    onGone: (peerId) => {
      rest.forget(peerId)
      groups.gone(peerId)
    },
    onFrame: (from, frame, group, isOptional) => {
      onTime()
      if (!isOptional || group !== REST_FRAMES || !rest.receive(from, frame)) groups.receive(from, frame, group)
    },
    onClient: (connection) =>
      !logs.fixed.has(GROUP.data)
        ? turnAway(connection)
        : serveClient(connection, {
            groups: onTime,
            meter,
            addressOf: (nodeId) => addresses.find((each) => each.nodeId === nodeId),
            told: (reply) => toldBy(behaviour, reply),
            onClients: (change) => {
              clients += change
            },
            accepts: (command) =>
              start.shards ? !isForMembersOnly(command) : (chosen.commands?.isSigned(command) ?? true),
          }),
  })
  const readdress = (): void => {
    addresses = allAddresses(told, groups.members)
    peerIds = addresses.map(({ nodeId }) => nodeId).filter((id) => id !== start.nodeId)
    transport.setMembers(addresses)
  }
  const changed = rateLimited(() => {
    host.send({ kind: 'changed' })
  })
  const onEvent = (event: MachineEvent, group: number): void => {
    if (event.kind === 'misbehaviour') {
      // A liar's own machine, which is honest, finds out about itself.
      if (event.nodeId !== start.nodeId) accusations.add(event.nodeId, event.what, event.proof)
    } else if (event.kind === 'members-changed') readdress()
    else if (event.kind === 'forgot') losses.splice(0, 1, lossOf(event, group, start))
    else if (event.kind === 'removed' && group === GROUP.data) log.info('This node is no member of its group any more.')
    changed()
  }
  const opened = groupsOf(parts, {
    transport,
    onEvent,
    onChanged: changed,
    onBusy: () => {
      rest.wake()
    },
    onStopped: (failure) => {
      groups.stop()
      transport.flush()
      host.onFailed(agentFailure(failure, (message) => `The node stopped because its log cannot be kept: ${message}`))
    },
  })
  if (!opened.ok) return opened
  const groups: NodeGroups = opened.value
  const meter = new VitalsMeter({
    wals: () => groups.counted.map(({ wal }) => wal),
    certificateEndsAtMs: Date.parse(credentials.certificate.validTo),
    nowMs,
  })
  readdress()
  return ok({
    groups,
    ticker,
    rest,
    transport,
    meter,
    accusations,
    losses,
    clients: () => clients,
    recoveredEntries: groups.main.driver.machine.status().lastIndex,
    behave: (next) => {
      behaviour = next
      chosen.behave(next)
    },
    setAddresses: (next) => {
      told = next
      readdress()
    },
  })
}

const greetingOf = ({ protocol, shards }: NodeStart): Pick<TcpOptions, 'protocol' | 'clientsMustKnow'> =>
  shards
    ? { protocol: SHARDED_PROTOCOL, clientsMustKnow: true }
    : { protocol, clientsMustKnow: PROTOCOLS[protocol].mayLie }

function groupsOf(
  { start, chosen, logs, host }: Parts,
  {
    onChanged,
    ...wiring
  }: Required<Pick<ShardedParts, 'transport' | 'onEvent' | 'onChanged' | 'onBusy' | 'onStopped'>>,
): Result<NodeGroups, 'corrupt'> {
  if (start.shards && logs.shards) {
    const configurationLog = present(
      logs.fixed.get(CONFIGURATION_GROUP),
      'every process of a sharded cluster has the log of group 0',
    )
    return ShardedGroups.open({
      ...wiring,
      start,
      shards: start.shards,
      configurationLog,
      logs: logs.shards,
      nowMs,
      recoveries: host.recoveries,
      onChanged,
    })
  }
  const groups = new Groups(nowMs)
  const opened = openGroups(groups, {
    ...wiring,
    start,
    logs,
    data: { protocol: chosen.protocol, stateMachine: stateMachineOf(start, chosen), ...levelsOf(start, host) },
  })
  if (!opened.ok) groups.stop()
  return opened.ok ? ok(groups) : opened
}

/** Clients believe no single member that may lie, so such a member need not know its age. */
const levelsOf = ({ protocol, clusterId }: NodeStart, { recoveries }: NodeHost): Pick<DriverOptions, 'levels'> =>
  PROTOCOLS[protocol].mayLie ? {} : { levels: { lineage: () => lineageOf(clusterId, recoveries(GROUP.data)), nowMs } }

function whoseLog(group: number, isSharded: boolean): string {
  if (group === (isSharded ? CONFIGURATION_GROUP : GROUP.configuration)) return ' of the configuration group'
  return isSharded ? ` of group ${group}` : ''
}

const lossOf = (
  { index, lastIndex }: Extract<MachineEvent, { kind: 'forgot' }>,
  group: number,
  { shards }: NodeStart,
): Alarm => ({
  code: 'data-lost',
  text: `Its log${whoseLog(group, shards !== undefined)} ended at entry ${lastIndex} although it had acknowledged entry ${index}: its folder is an older copy, or data was lost. Replace this member.`,
})

function stateMachineOf({ options }: NodeStart, { commands }: ChosenProtocol): StateMachine {
  const bare = options.tentative === true ? new Revocable(new ReplicatedMachine()) : new ReplicatedMachine()
  return commands === undefined ? bare : new SignedCommands(bare)
}

/** The ticks of all groups, which slow down in a rest. */
function clockOf(
  start: NodeStart,
  groups: () => NodeGroups,
  transport: () => TcpTransport,
  peerIds: () => readonly string[],
): Pick<Assembled, 'ticker' | 'rest'> {
  const ticker = tickerOf(start, () => {
    // Over a link that the Lab disturbs, members could not wake each other in time.
    if (transport().hasRules) rest.wake()
    rest.tick()
    groups().tick()
  })
  const rest: Rest = new Rest({
    timing: start.timing,
    nowMs,
    peerIds,
    send: (to, frame) => {
      transport().sendOptional(to, REST_FRAMES, frame)
    },
    onGone: (peerId) => {
      groups().gone(peerId)
    },
    onChange: () => {
      ticker.setTickMs(rest.tickMs)
      transport().setResting(rest.isResting)
    },
  })
  return { ticker, rest }
}

/**
 * A lease is as good as the clock that it is measured by: with leases the ticks that a pause swallowed are made up for.
 */
function tickerOf({ timing, options }: NodeStart, tick: () => void): Ticker {
  const { ticksAtOnceMax, ticksAtOnceMaxLeased } = AGENT_PROCESS_LIMITS
  return createTicker({
    tickMs: timing.tickMs,
    ticksAtOnceMax: options.reads === 'lease' ? Math.max(ticksAtOnceMaxLeased, timing.electionTicks) : ticksAtOnceMax,
    nowMs,
    tick,
  })
}

/** The groups as every input is to find them: where an answer depends on the clock, with no tick outstanding. */
function forInput({ options }: NodeStart, ticker: Ticker, groups: () => NodeGroups): () => NodeGroups {
  if (options.reads !== 'lease') return groups
  return () => {
    ticker.catchUp()
    return groups()
  }
}

function run(start: NodeStart, node: Assembled, logs: Logs, port: number, send: NodeHost['send']): RunningNode {
  const {
    groups,
    ticker,
    rest,
    transport,
    meter,
    accusations,
    losses,
    clients,
    behave,
    setAddresses,
    recoveredEntries,
  } = node
  const disk = new DiskWatch(start.directory)
  const observer = new Observer({
    clusterId: start.clusterId,
    nodeId: start.nodeId,
    endpoint: `${start.listen.host}:${port}`,
    groups,
    rest,
    transport,
    meter,
    clients,
    alarms: () => [...disk.alarms(), ...losses, ...accusations.alarms()],
    nowMs,
    send,
  })
  ticker.start()
  return {
    port,
    recoveredEntries,
    behave,
    setAddresses,
    observe: (id) => {
      observer.answer(id)
    },
    setRules: (rules) => {
      // First, so that the others still hear of it.
      rest.wake()
      transport.setRules(rules)
    },
    trust: (nodeId) => {
      accusations.trust(nodeId)
    },
    control: (request, done) => {
      groups.control(request, done)
    },
    stop: (stopped) => {
      rest.wake()
      ticker.stop()
      disk.close()
      groups.stop()
      transport.close(() => {
        void closeLogs(logs).then(stopped)
      })
    },
  }
}

/** Calls at once, then at most once per `changedIntervalMs`; what came in between is told by one call at its end. */
function rateLimited(call: () => void): () => void {
  let waiting = false
  let again = false
  const wake = (): void => {
    waiting = false
    if (again) fire()
  }
  const fire = (): void => {
    if (waiting) {
      again = true
      return
    }
    again = false
    waiting = true
    call()
    setTimeout(wake, AGENT_PROCESS_LIMITS.changedIntervalMs).unref()
  }
  return fire
}
