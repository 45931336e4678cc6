/** Handlers of contract/managed.ts and contract/load.ts. */
import { confirmsName, t, textOf, type Result } from '#core/base'
import { fail, ok } from '#core/base'
import type { ClusterInfo } from '#contract/clusters'
import type { InputOf } from '#contract/define'
import type { ConsoleMessageKey } from '#contract/console-messages'
import type { loadContract, LoadState } from '#contract/load'
import type {
  NewCluster,
  managedContract,
  ManagedMemberChange,
  ManagedClusterState,
  OptionsPlan,
} from '#contract/managed'
import { checkShards } from '#contract/shards'
import { checkShape, PROTOCOLS } from '#managed/core/protocols'
import type { Caller, Handlers } from '#wire/handlers'
import { isHostAccessError, type Hosts } from '../hosts'
import type { Registry } from '../clusters/registry'
import { remoteHostsOf, waitForLeaders, type ClusterFile, type ManagedClusters } from '.'
import type { Notices } from '../platform/system'
import type { Topic } from '#wire/topic'
import { consoleEvent, faultEvent, lossEvents, type NewEvent } from '../clusters'
import type { ManagedCommands } from './commands'
import { describeChanges } from './options-plan'
import type { ChangeEvents } from './verbs/target'

const MEMBERS_CHANGED = 'operation-members-changed'

export interface ManagedHandlersOptions {
  readonly commandsOf: (caller: Caller) => Promise<ManagedCommands>
  readonly managed: ManagedClusters
  readonly hosts: Hosts
  readonly registry: Registry
  readonly notices: Notices
  readonly states: Topic<ManagedClusterState>
  readonly loads: Topic<LoadState>
  readonly nowMs: () => number
  readonly onEvent: (event: NewEvent) => void
  /** Called when the user requests an action that needs a connection to hosts. */
  readonly onConnectRequested: () => void
  readonly onCreated: (clusterId: string) => void
  /** Deletes everything recorded for a deleted cluster. */
  readonly onDeleted: (clusterId: string) => void
}

export function managedClusterInfo({ clusterId, name, createdAtMs, running, protocol }: ClusterFile): ClusterInfo {
  return {
    id: clusterId,
    name,
    kind: 'sandbox',
    isManaged: true,
    engine: PROTOCOLS[protocol].title,
    critical: false,
    group: null,
    createdAtMs,
    paused: !running,
  }
}

const nameTaken = (name: string) =>
  fail('name-taken', t`A cluster named ${name} already exists.`, t`Choose another name.`)

/** Starts a cluster and reports a failure as a notice, because no caller waits for the result. */
export async function startAndReport(
  clusterId: string,
  options: Pick<ManagedHandlersOptions, 'managed' | 'registry' | 'notices' | 'onEvent' | 'nowMs'>,
): ReturnType<ManagedClusters['start']> {
  const { managed, registry, notices, onEvent, nowMs } = options
  const cluster = registry.get(clusterId)?.name ?? clusterId
  const found = managed.cluster(clusterId)
  const wasRunning = found?.members.every(({ nodeId }) => found.node(nodeId)?.isStateUnknown)
  const started = await managed.start(clusterId)
  const id = `sandbox-not-started-${clusterId}`
  if (started.ok) {
    notices.withdraw(id)
    if (!wasRunning)
      onEvent(
        consoleEvent('operation-cluster-started', 'event.cluster-started', { atMs: nowMs(), clusterId }, { cluster }),
      )
  } else if (!wasRunning || !isHostAccessError(started.error.code))
    notices.raise(id, 'warning', 'notice.sandbox-not-started', { cluster, reason: textOf(started.error, 'message') })
  return started
}

/** Creates and registers a cluster without starting it. */
export async function createManagedCluster(
  {
    name,
    nodes,
    witnesses,
    shards,
    commit,
    protocol = 'raft',
    options: runWith,
    hosts,
    port,
    sshConfig,
    acceptNew = false,
    allowCommands = false,
  }: NewCluster,
  options: ManagedHandlersOptions,
) {
  const { managed, registry, onEvent, nowMs } = options
  if (registry.nameTaken(name)) return nameTaken(name)
  const sharded = checkShards({ protocol, nodes, shards, commit, options: runWith, isOnHosts: hosts !== undefined })
  const validated = sharded.ok ? checkShape({ protocol, nodes, witnesses, options: runWith }) : sharded
  if (!validated.ok) return validated
  const found = await Promise.all(
    (hosts ?? []).map((host) =>
      options.hosts.resolve(host.name, {
        address: host.address ?? null,
        config: sshConfig ?? null,
        acceptNew,
        allowCommands,
      }),
    ),
  )
  const lost = found.find((each) => !each.ok)
  if (lost?.ok === false) return lost
  const created = await managed.create(name, nodes, protocol, runWith, {
    places: found.flatMap((each) => (each.ok ? [each.value] : [])),
    port,
    witnesses,
    shards,
    commit,
  })
  if (!created.ok) return created
  const info = managedClusterInfo(created.value)
  const { clusterId } = created.value
  // Another cluster may have taken the name while ports were being allocated.
  const listed = registry.nameTaken(name) ? nameTaken(name) : registry.add(info)
  if (!listed.ok) {
    await managed.remove(clusterId)
    return listed
  }
  options.onCreated(clusterId)
  onEvent(
    consoleEvent(
      'operation-cluster-created',
      'event.cluster-created',
      { atMs: nowMs(), clusterId },
      { cluster: name, nodes, protocol: PROTOCOLS[protocol].title },
    ),
  )
  return ok(info)
}

/** Adopts and registers a cluster that another console created. */
async function adoptCluster(
  {
    host,
    name,
    sshConfig,
    acceptNew = false,
    allowCommands = false,
  }: InputOf<(typeof managedContract)['sandbox.attach']>,
  options: ManagedHandlersOptions,
) {
  const { managed, registry, onEvent, nowMs } = options
  const find = (each: string) =>
    options.hosts.resolve(each, { address: null, config: sshConfig ?? null, acceptNew, allowCommands })
  const place = await find(host)
  if (!place.ok) return place
  const attached = await managed.adoptFromHost(place.value, name ?? null, async (other, read) => {
    // `acceptNew` and `allowCommands` apply to every host of the cluster.
    if (acceptNew || allowCommands) await find(other.name)
    return read()
  })
  if (!attached.ok) return attached
  const made = managedClusterInfo(attached.value)
  // Two consoles may each have a cluster of this name.
  const info = registry.nameTaken(made.name) ? { ...made, name: `${made.name} on ${host}` } : made
  const listed = registry.add(info)
  if (!listed.ok) return listed
  options.onCreated(info.id)
  onEvent(
    consoleEvent(
      'operation-cluster-attached',
      'event.cluster-taken-up',
      { atMs: nowMs(), clusterId: info.id },
      { cluster: info.name, name: host },
    ),
  )
  return ok(info)
}

/** Connects to the hosts of a cluster. `acceptNew` and `allowCommands` apply to all of them. */
async function connectToHosts(
  {
    clusterId,
    sshConfig,
    acceptNew = false,
    allowCommands = false,
  }: InputOf<(typeof managedContract)['sandbox.reach']>,
  { managed, hosts }: ManagedHandlersOptions,
) {
  const cluster = managed.cluster(clusterId)
  if (!cluster) return managed.notManaged(clusterId)
  const found = await Promise.all(
    remoteHostsOf(cluster.file).map(({ name, address, config = null }) =>
      hosts.resolve(name, { address, config: sshConfig ?? config, acceptNew, allowCommands }),
    ),
  )
  const [first] = found
  if (first?.ok === false && found.every((each) => !each.ok)) return first
  return sshConfig === undefined || first === undefined ? ok(null) : managed.setSshConfig(clusterId, sshConfig)
}

type LifecycleHandlers = Pick<
  Handlers<typeof managedContract>,
  | 'sandbox.create'
  | 'sandbox.attach'
  | 'sandbox.reach'
  | 'sandbox.start'
  | 'sandbox.look'
  | 'sandbox.stop'
  | 'sandbox.delete'
>

function lifecycleHandlers(options: ManagedHandlersOptions): LifecycleHandlers {
  const { managed, registry, onEvent, nowMs, onDeleted, onConnectRequested } = options
  const eventContext = (clusterId: string) => ({ atMs: nowMs(), clusterId })
  return {
    'sandbox.create': async (input) => {
      onConnectRequested()
      const created = await createManagedCluster(input, options)
      if (!created.ok) return created
      // Not awaited: the window shows the nodes while they start.
      const starting = startAndReport(created.value.id, options)
      if (input.shards === undefined) return created
      const [started, cluster] = [await starting, managed.cluster(created.value.id)]
      if (!started.ok && cluster?.phase === 'stopped') return started
      await waitForLeaders(cluster, true)
      return created
    },
    'sandbox.attach': async (input) => {
      onConnectRequested()
      const attached = await adoptCluster(input, options)
      if (attached.ok && !attached.value.paused) void startAndReport(attached.value.id, options)
      return attached
    },
    'sandbox.reach': (input) => {
      onConnectRequested()
      return connectToHosts(input, options)
    },
    'sandbox.start': async ({ clusterId }) => {
      onConnectRequested()
      const started = await managed.start(clusterId)
      if (started.ok)
        onEvent(
          consoleEvent('operation-cluster-started', 'event.cluster-started', eventContext(clusterId), {
            cluster: registry.get(clusterId)?.name ?? clusterId,
          }),
        )
      if (started.ok) await waitForLeaders(managed.cluster(clusterId))
      return started
    },
    'sandbox.look': ({ clusterId }) => managed.attachReadOnly(clusterId),
    'sandbox.stop': async ({ clusterId }) => {
      const stopped = await managed.stop(clusterId)
      if (stopped.ok)
        onEvent(
          consoleEvent('operation-cluster-stopped', 'event.cluster-stopped', eventContext(clusterId), {
            cluster: registry.get(clusterId)?.name ?? clusterId,
          }),
        )
      return stopped
    },
    'sandbox.delete': async ({ clusterId, name }) => {
      const known = registry.get(clusterId)
      if (!known || !managed.has(clusterId)) return managed.notManaged(clusterId)
      if (!confirmsName(name, known.name))
        return fail(
          'name-mismatch',
          t`The specified name does not match this cluster’s name.`,
          t`The cluster’s name is ${known.name}.`,
        )
      const removed = await managed.remove(clusterId)
      if (!removed.ok) return removed
      onDeleted(clusterId)
      return registry.remove(clusterId)
    },
  }
}

export function managedClusterHandlers(options: ManagedHandlersOptions): Handlers<typeof managedContract> {
  const { managed, states, onEvent, nowMs } = options
  const eventContext = (clusterId: string, nodeId?: string) =>
    nodeId === undefined ? { atMs: nowMs(), clusterId } : { atMs: nowMs(), clusterId, nodeId }
  return {
    ...lifecycleHandlers(options),
    'sandbox.state': ({ clusterId }) => managed.state(clusterId),
    'sandbox.node': async ({ clusterId, nodeId, action }, { caller }) => {
      const cluster = await managed.untilNodeVisible(clusterId, nodeId)
      const done = await (cluster?.act(nodeId, action, caller.name) ?? managed.notManaged(clusterId))
      if (done.ok)
        onEvent(
          consoleEvent(
            isFaultAction(action) ? 'fault-injected' : 'fault-removed',
            `event.node-${action}`,
            eventContext(clusterId, nodeId),
            { name: nodeId },
          ),
        )
      return done
    },
    'sandbox.lie': ({ clusterId, nodeId, behaviour }) => {
      const done = managed.cluster(clusterId)?.setBehaviour(nodeId, behaviour) ?? managed.notManaged(clusterId)
      if (done.ok)
        onEvent(
          consoleEvent(
            behaviour === 'honest' ? 'fault-removed' : 'fault-injected',
            `event.lie-${behaviour}`,
            eventContext(clusterId, nodeId),
            { name: nodeId },
          ),
        )
      return done
    },
    'sandbox.trust': ({ clusterId, nodeId }) => {
      const done = managed.cluster(clusterId)?.trust(nodeId) ?? managed.notManaged(clusterId)
      if (done.ok)
        onEvent(
          consoleEvent('operation-member-trusted', 'event.member-trusted', eventContext(clusterId, nodeId), {
            name: nodeId,
          }),
        )
      return done
    },
    ...memberHandlers(options),
    ...optionsHandlers(options),
    'sandbox.addFault': ({ clusterId, fault }) => {
      const added = managed.cluster(clusterId)?.addFault(fault) ?? managed.notManaged(clusterId)
      if (added.ok) onEvent(faultEvent(fault, eventContext(clusterId)))
      return added
    },
    'sandbox.removeFault': async ({ clusterId, faultId }) => {
      const removed = await (managed.cluster(clusterId)?.removeFault(faultId) ?? managed.notManaged(clusterId))
      if (removed.ok) onEvent(consoleEvent('fault-removed', 'event.fault-removed', eventContext(clusterId)))
      return removed
    },
    'sandbox.healAll': async ({ clusterId }) => {
      const healed = await (managed.cluster(clusterId)?.healAll() ?? managed.notManaged(clusterId))
      if (healed.ok) onEvent(consoleEvent('fault-healed', 'event.fault-healed', eventContext(clusterId)))
      return healed
    },
    'sandbox.watch': ({ clusterId }, sink) =>
      watch(managed.state(clusterId), states, clusterId, (state) => sink.push(state)),
  }
}

function memberEvent(change: ManagedMemberChange, name: string): ConsoleMessageKey {
  if (change.kind === 'refill') return name === change.nodeId ? 'event.members-refill' : 'event.members-replace'
  return change.kind === 'add' && change.member !== undefined && change.member !== 'voter'
    ? `event.members-add-${change.member}`
    : `event.members-${change.kind}`
}

/** Returns a function that records a change, also one whose outcome is unknown. */
const outcomeRecorder =
  (clusterId: string, { onEvent, nowMs }: ManagedHandlersOptions) =>
  (
    nodeId: string | null,
    key: ConsoleMessageKey,
    outcome: Result<unknown>,
    parameters: Record<string, string> = {},
    unknownKey: ConsoleMessageKey = 'event.members-unknown',
  ): void => {
    const context = { atMs: nowMs(), clusterId, ...(nodeId !== null && { nodeId }) }
    if (outcome.ok) onEvent(consoleEvent(MEMBERS_CHANGED, key, context, parameters))
    else if (outcome.error.code === 'unknown-outcome')
      onEvent(
        consoleEvent(
          MEMBERS_CHANGED,
          unknownKey,
          { ...context, severity: 'warning' },
          { reason: textOf(outcome.error, 'message') },
        ),
      )
  }

export function changeEvents(clusterId: string, options: ManagedHandlersOptions): ChangeEvents {
  const [{ managed, onEvent, nowMs }, record] = [options, outcomeRecorder(clusterId, options)]
  const context = () => ({ atMs: nowMs(), clusterId })
  const recordLoss = (key: ConsoleMessageKey, nodeId: string, parameters = {}): void =>
    onEvent(
      consoleEvent(
        MEMBERS_CHANGED,
        key,
        { ...context(), nodeId, severity: 'critical' },
        { name: nodeId, ...parameters },
      ),
    )
  return {
    member(change, result, isLossy) {
      if (result.ok && isLossy && 'nodeId' in change) recordLoss('event.members-given-up', change.nodeId)
      // In a sharded cluster these changes have only started. The event is recorded when they finish.
      if (result.ok && managed.cluster(clusterId)?.file.shards && ['add', 'remove'].includes(change.kind)) return
      const name = result.ok ? result.value.nodeId : ''
      const parameters = change.kind === 'replace' || change.kind === 'refill' ? { name, old: change.nodeId } : { name }
      record(result.ok ? name : null, memberEvent(change, name), result, parameters)
    },
    recovery(result) {
      if (!result.ok) return record(null, 'event.members-recovered', result)
      const { nodeId, lost, losses } = result.value
      if (losses === undefined) recordLoss('event.members-recovered', nodeId, { lost: lost.join(', ') || 'others' })
      else for (const event of lossEvents(losses, { ...context(), severity: 'critical' })) onEvent(event)
    },
    terms: (result) => record(null, 'event.terms-restarted', result),
    options: (plan) => onEvent(changeEvent(plan, context())),
    upgrade: () => onEvent(consoleEvent(MEMBERS_CHANGED, 'event.upgrade-begun', context())),
    shards(change, { added, slots, replicas }) {
      const group =
        change.kind === 'remove' ? change.group : change.kind === 'move' ? change.to : (added[0]?.group ?? 0)
      onEvent(
        consoleEvent('operation-shards-changed', `event.shards-${change.kind}`, context(), {
          group,
          slots,
          replicas: replicas.length,
        }),
      )
    },
  }
}

/** Connects to the host of a new member. */
export function resolveMemberHost(
  { name, address }: { readonly name: string; readonly address?: string },
  {
    clusterId,
    sshConfig,
    acceptNew = false,
    allowCommands = false,
  }: InputOf<(typeof managedContract)['sandbox.reach']>,
  { managed, hosts, onConnectRequested }: ManagedHandlersOptions,
): ReturnType<Hosts['resolve']> {
  onConnectRequested()
  const config = sshConfig ?? managed.cluster(clusterId)?.state().sshConfig ?? null
  return hosts.resolve(name, { address: address ?? null, config, acceptNew, allowCommands })
}

type MemberHandlers = Pick<
  Handlers<typeof managedContract>,
  'sandbox.member' | 'sandbox.transfer' | 'sandbox.recover' | 'sandbox.restartTerms'
>

function memberHandlers(options: ManagedHandlersOptions): MemberHandlers {
  const { managed, registry, commandsOf } = options
  return {
    'sandbox.member': async ({ change, ...input }, { caller }) => {
      options.onConnectRequested()
      const host = 'host' in change ? await resolveMemberHost(change.host, input, options) : null
      if (host?.ok === false) return host
      const changed = await (await commandsOf(caller)).changeMembers(input.clusterId, change, host?.value)
      if (!changed.ok && host && !managed.cluster(input.clusterId)?.operations.busyError)
        managed.closeIfUnused(host.value)
      return changed
    },
    'sandbox.transfer': async ({ clusterId, to, group }, { caller }) => {
      const done = await (await commandsOf(caller)).transferLeadership(clusterId, to, group)
      const key = to === null ? 'event.leadership-handed-on' : 'event.leadership-handed-to'
      outcomeRecorder(clusterId, options)(
        to,
        key,
        done,
        to === null ? {} : { name: to },
        'event.leadership-unconfirmed',
      )
      return done
    },
    'sandbox.restartTerms': async ({ clusterId, name }, { caller }) =>
      confirmsName(name, registry.get(clusterId)?.name ?? '')
        ? (await commandsOf(caller)).restartTerms(clusterId)
        : fail('name-mismatch', t`The specified name does not match this cluster’s name.`),
    'sandbox.recover': async ({ clusterId, name }, { caller }) => {
      const known = registry.get(clusterId)
      if (!known || !managed.has(clusterId)) return managed.notManaged(clusterId)
      if (!confirmsName(name, known.name))
        return fail(
          'name-mismatch',
          t`The specified name does not match this cluster’s name.`,
          t`The cluster’s name is ${known.name}.`,
        )
      const done = await (await commandsOf(caller)).recover(clusterId)
      return done.ok ? ok({ nodeId: done.value.nodeId, ...(done.value.losses && { losses: done.value.losses }) }) : done
    },
  }
}

const isFaultAction = (action: string): boolean =>
  action === 'kill' || action === 'stop' || action === 'pause' || action === 'restart'

export function loadHandlers(options: ManagedHandlersOptions): Handlers<typeof loadContract> {
  const { managed, loads, onEvent, nowMs } = options
  return {
    'load.start': async ({ clusterId, settings }) => {
      const started = await managed.startLoad(clusterId, settings)
      if (started.ok)
        onEvent(
          consoleEvent(
            'operation-load-started',
            'event.load-started',
            { atMs: nowMs(), clusterId },
            { clients: settings.clients },
          ),
        )
      return started
    },
    'load.adjust': ({ clusterId, settings }) =>
      managed.loadGenerator(clusterId)?.adjust(settings) ??
      fail('not-running', t`No test load is running on this cluster.`),
    'load.stop': async ({ clusterId }) => {
      if (!managed.loadGenerator(clusterId)?.state().running) return ok(null)
      await managed.loadGenerator(clusterId)?.stop()
      onEvent(consoleEvent('operation-load-stopped', 'event.load-stopped', { atMs: nowMs(), clusterId }))
      return ok(null)
    },
    'load.watch': ({ clusterId }, sink) => {
      const state = managed.loadGenerator(clusterId)?.state()
      return watch(state ? ok(state) : fail('not-found', t`This is not a local cluster.`), loads, clusterId, (each) =>
        sink.push(each),
      )
    },
  }
}

/** Pushes the current state, then every later state of the same cluster. */
function watch<State extends { readonly clusterId: string }>(
  now: Result<State>,
  topic: Topic<State>,
  clusterId: string,
  push: (state: State) => void,
): Result<() => void, 'not-found'> {
  if (!now.ok) return fail('not-found', textOf(now.error, 'message'))
  push(now.value)
  return ok(
    topic.subscribe((state) => {
      if (state.clusterId === clusterId) push(state)
    }),
  )
}

/** Returns the event for the start of a change. `operationEvents` reports the progress of the restarts. */
function changeEvent({ changes, restarts }: OptionsPlan, context: Parameters<typeof consoleEvent>[2]): NewEvent {
  const key =
    restarts.length === 0
      ? 'event.options-set'
      : changes.length === 0
        ? 'event.options-continued'
        : 'event.options-begun'
  return consoleEvent('operation-options-changed', key, context, {
    what: describeChanges(changes),
    names: restarts.map(({ nodeId }) => nodeId).join(', '),
  })
}

type OptionsHandlers = Pick<
  Handlers<typeof managedContract>,
  'sandbox.planOptions' | 'sandbox.setOptions' | 'sandbox.upgrade' | 'sandbox.cancel'
>

function optionsHandlers({ managed, commandsOf }: ManagedHandlersOptions): OptionsHandlers {
  return {
    'sandbox.planOptions': ({ clusterId, options }) => managed.planOptions(clusterId, options),
    'sandbox.setOptions': async ({ clusterId, options }, { caller }) =>
      (await commandsOf(caller)).setOptions(clusterId, options),
    'sandbox.upgrade': async ({ clusterId }, { caller }) => (await commandsOf(caller)).upgrade(clusterId),
    'sandbox.cancel': async ({ clusterId, kind }, { caller }) => (await commandsOf(caller)).cancel(clusterId, kind),
  }
}
