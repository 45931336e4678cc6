/** Handlers of contract/sandbox.ts and contract/load.ts. */
import type { Result } from '../../core/base'
import { fail, ok } from '../../core/base'
import type { ClusterInfo } from '../../contract/clusters'
import type { InputOf } from '../../contract/define'
import type { ConsoleSentenceKey } from '../../contract/console-sentences'
import type { loadContract, LoadState } from '../../contract/load'
import type { NewCluster, sandboxContract, SandboxMemberChange, SandboxState } from '../../contract/sandbox'
import { checkShards } from '../../contract/shards'
import { checkShape, PROTOCOLS } from '../../core/protocols'
import type { Handlers } from '../../wire/handlers'
import { consoleEvent, faultEvent, lossEvents, type NewEvent } from './events'
import { optionsHandlers } from './options-handlers'
import { isOutOfReach, type Hosts } from './hosts'
import type { Registry } from './registry'
import { placesOf, risksWrites, untilLed, type ClusterFile, type Sandbox } from './sandbox'
import type { Notices } from './system'
import type { Topic } from './topic'

export interface SandboxHandlersOptions {
  readonly sandbox: Sandbox
  readonly hosts: Hosts
  readonly registry: Registry
  readonly notices: Notices
  readonly states: Topic<SandboxState>
  readonly loads: Topic<LoadState>
  readonly nowMs: () => number
  readonly onEvent: (event: NewEvent) => void
  /** A person wants hosts to be reached now. */
  readonly onWanted: () => void
  readonly onCreated: (clusterId: string) => void
  /** Forgets everything recorded of a cluster that was deleted. */
  readonly onDeleted: (clusterId: string) => void
}

export function sandboxInfo({ clusterId, name, createdAtMs, running, protocol }: ClusterFile): ClusterInfo {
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

const nameTaken = (name: string) => fail('name-taken', `A cluster is called ${name} already.`, 'Choose another name.')

/** Starts a cluster; what goes wrong is told by a notice, for nobody waits for the answer. */
export async function startTelling(
  clusterId: string,
  options: Pick<SandboxHandlersOptions, 'sandbox' | 'registry' | 'notices' | 'onEvent' | 'nowMs'>,
): ReturnType<Sandbox['start']> {
  const { sandbox, registry, notices, onEvent, nowMs } = options
  const cluster = registry.get(clusterId)?.name ?? clusterId
  const found = sandbox.cluster(clusterId)
  const ranAlready = found?.members.every(({ nodeId }) => found.node(nodeId)?.isUnseen)
  const started = await sandbox.start(clusterId)
  const id = `sandbox-not-started-${clusterId}`
  if (started.ok) {
    notices.withdraw(id)
    if (!ranAlready)
      onEvent(
        consoleEvent('operation-cluster-started', 'event.cluster-started', { atMs: nowMs(), clusterId }, { cluster }),
      )
  } else if (!ranAlready || !isOutOfReach(started.error.code))
    notices.raise(id, 'warning', 'notice.sandbox-not-started', { cluster, reason: started.error.message })
  return started
}

/** Creates it and has it listed; it is not started yet. */
export async function createSandboxCluster(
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
  options: SandboxHandlersOptions,
) {
  const { sandbox, registry, onEvent, nowMs } = options
  if (registry.nameTaken(name)) return nameTaken(name)
  const sharded = checkShards({ protocol, nodes, shards, commit, options: runWith, isOnHosts: hosts !== undefined })
  const possible = sharded.ok ? checkShape({ protocol, nodes, witnesses, options: runWith }) : sharded
  if (!possible.ok) return possible
  const found = await Promise.all(
    (hosts ?? []).map((host) =>
      options.hosts.find(host.name, {
        address: host.address ?? null,
        config: sshConfig ?? null,
        acceptNew,
        allowCommands,
      }),
    ),
  )
  const lost = found.find((each) => !each.ok)
  if (lost?.ok === false) return lost
  const created = await sandbox.create(name, nodes, protocol, runWith, {
    places: found.flatMap((each) => (each.ok ? [each.value] : [])),
    port,
    witnesses,
    shards,
    commit,
  })
  if (!created.ok) return created
  const info = sandboxInfo(created.value)
  const { clusterId } = created.value
  // Another may have taken the name while the ports were being looked for.
  const listed = registry.nameTaken(name) ? nameTaken(name) : registry.add(info)
  if (!listed.ok) {
    await sandbox.remove(clusterId)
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

/** Takes up a cluster that another console made, and has it listed. */
async function attachCluster(
  {
    host,
    name,
    sshConfig,
    acceptNew = false,
    allowCommands = false,
  }: InputOf<(typeof sandboxContract)['sandbox.attach']>,
  options: SandboxHandlersOptions,
) {
  const { sandbox, registry, onEvent, nowMs } = options
  const find = (each: string) =>
    options.hosts.find(each, { address: null, config: sshConfig ?? null, acceptNew, allowCommands })
  const place = await find(host)
  if (!place.ok) return place
  const attached = await sandbox.attach(place.value, name ?? null, async (other, read) => {
    // What somebody allows beforehand holds for each host of the cluster.
    if (acceptNew || allowCommands) await find(other.name)
    return read()
  })
  if (!attached.ok) return attached
  const made = sandboxInfo(attached.value)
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

/** What somebody allows beforehand holds for each host of the cluster. */
async function reachCluster(
  {
    clusterId,
    sshConfig,
    acceptNew = false,
    allowCommands = false,
  }: InputOf<(typeof sandboxContract)['sandbox.reach']>,
  { sandbox, hosts }: SandboxHandlersOptions,
) {
  const cluster = sandbox.cluster(clusterId)
  if (!cluster) return sandbox.missing(clusterId)
  const found = await Promise.all(
    placesOf(cluster.file).map(({ name, address, config = null }) =>
      hosts.find(name, { address, config: sshConfig ?? config, acceptNew, allowCommands }),
    ),
  )
  const [first] = found
  if (first?.ok === false && found.every((each) => !each.ok)) return first
  return sshConfig === undefined || first === undefined ? ok(null) : sandbox.moveTo(clusterId, sshConfig)
}

type LifeHandlers = Pick<
  Handlers<typeof sandboxContract>,
  | 'sandbox.create'
  | 'sandbox.attach'
  | 'sandbox.reach'
  | 'sandbox.start'
  | 'sandbox.look'
  | 'sandbox.stop'
  | 'sandbox.delete'
>

function lifeHandlers(options: SandboxHandlersOptions): LifeHandlers {
  const { sandbox, registry, onEvent, nowMs, onDeleted, onWanted } = options
  const about = (clusterId: string) => ({ atMs: nowMs(), clusterId })
  return {
    'sandbox.create': async (wanted) => {
      onWanted()
      const created = await createSandboxCluster(wanted, options)
      if (!created.ok) return created
      // Nodes come up while the window already shows them.
      const starting = startTelling(created.value.id, options)
      if (wanted.shards === undefined) return created
      const [started, cluster] = [await starting, sandbox.cluster(created.value.id)]
      if (!started.ok && cluster?.phase === 'stopped') return started
      await untilLed(cluster, true)
      return created
    },
    'sandbox.attach': async (wanted) => {
      onWanted()
      const attached = await attachCluster(wanted, options)
      if (attached.ok && !attached.value.paused) void startTelling(attached.value.id, options)
      return attached
    },
    'sandbox.reach': (wanted) => {
      onWanted()
      return reachCluster(wanted, options)
    },
    'sandbox.start': async ({ clusterId }) => {
      onWanted()
      const started = await sandbox.start(clusterId)
      if (started.ok)
        onEvent(
          consoleEvent('operation-cluster-started', 'event.cluster-started', about(clusterId), {
            cluster: registry.get(clusterId)?.name ?? clusterId,
          }),
        )
      if (started.ok) await untilLed(sandbox.cluster(clusterId))
      return started
    },
    'sandbox.look': ({ clusterId }) => sandbox.look(clusterId),
    'sandbox.stop': async ({ clusterId }) => {
      const stopped = await sandbox.stop(clusterId)
      if (stopped.ok)
        onEvent(
          consoleEvent('operation-cluster-stopped', 'event.cluster-stopped', about(clusterId), {
            cluster: registry.get(clusterId)?.name ?? clusterId,
          }),
        )
      return stopped
    },
    'sandbox.delete': async ({ clusterId, name }) => {
      const known = registry.get(clusterId)
      if (!known || !sandbox.has(clusterId)) return sandbox.missing(clusterId)
      if (known.name !== name)
        return fail('name-mismatch', 'The name given is not the name of this cluster.', `Its name is ${known.name}.`)
      const removed = await sandbox.remove(clusterId)
      if (!removed.ok) return removed
      onDeleted(clusterId)
      return registry.remove(clusterId)
    },
  }
}

export function sandboxHandlers(options: SandboxHandlersOptions): Handlers<typeof sandboxContract> {
  const { sandbox, states, onEvent, nowMs } = options
  const about = (clusterId: string, nodeId?: string) =>
    nodeId === undefined ? { atMs: nowMs(), clusterId } : { atMs: nowMs(), clusterId, nodeId }
  return {
    ...lifeHandlers(options),
    'sandbox.state': ({ clusterId }) => sandbox.state(clusterId),
    'sandbox.node': async ({ clusterId, nodeId, action }) => {
      const cluster = await sandbox.untilSeen(clusterId, nodeId)
      const done = await (cluster?.act(nodeId, action) ?? sandbox.missing(clusterId))
      if (done.ok)
        onEvent(
          consoleEvent(
            isHarm(action) ? 'fault-injected' : 'fault-removed',
            `event.node-${action}`,
            about(clusterId, nodeId),
            { name: nodeId },
          ),
        )
      return done
    },
    'sandbox.lie': ({ clusterId, nodeId, behaviour }) => {
      const done = sandbox.cluster(clusterId)?.lie(nodeId, behaviour) ?? sandbox.missing(clusterId)
      if (done.ok)
        onEvent(
          consoleEvent(
            behaviour === 'honest' ? 'fault-removed' : 'fault-injected',
            `event.lie-${behaviour}`,
            about(clusterId, nodeId),
            { name: nodeId },
          ),
        )
      return done
    },
    'sandbox.trust': ({ clusterId, nodeId }) => {
      const done = sandbox.cluster(clusterId)?.trust(nodeId) ?? sandbox.missing(clusterId)
      if (done.ok)
        onEvent(
          consoleEvent('operation-member-trusted', 'event.member-trusted', about(clusterId, nodeId), { name: nodeId }),
        )
      return done
    },
    ...memberHandlers(options),
    ...optionsHandlers(options),
    'sandbox.addFault': ({ clusterId, fault }) => {
      const added = sandbox.cluster(clusterId)?.addFault(fault) ?? sandbox.missing(clusterId)
      if (added.ok) onEvent(faultEvent(fault, about(clusterId)))
      return added
    },
    'sandbox.removeFault': async ({ clusterId, faultId }) => {
      const removed = await (sandbox.cluster(clusterId)?.removeFault(faultId) ?? sandbox.missing(clusterId))
      if (removed.ok) onEvent(consoleEvent('fault-removed', 'event.fault-removed', about(clusterId)))
      return removed
    },
    'sandbox.healAll': async ({ clusterId }) => {
      const healed = await (sandbox.cluster(clusterId)?.healAll() ?? sandbox.missing(clusterId))
      if (healed.ok) onEvent(consoleEvent('fault-healed', 'event.fault-healed', about(clusterId)))
      return healed
    },
    'sandbox.watch': ({ clusterId }, sink) =>
      watch(sandbox.state(clusterId), states, clusterId, (state) => sink.push(state)),
  }
}

function memberEvent(change: SandboxMemberChange, name: string): ConsoleSentenceKey {
  if (change.kind === 'refill') return name === change.nodeId ? 'event.members-refill' : 'event.members-replace'
  return change.kind === 'add' && change.member !== undefined && change.member !== 'voter'
    ? `event.members-add-${change.member}`
    : `event.members-${change.kind}`
}

type MemberHandlers = Pick<
  Handlers<typeof sandboxContract>,
  'sandbox.member' | 'sandbox.transfer' | 'sandbox.recover' | 'sandbox.restartTerms'
>

/** Every change of the members is in the list of events, and one whose end is not known too. */
function memberHandlers({
  sandbox,
  hosts,
  registry,
  onEvent,
  nowMs,
  onWanted,
}: SandboxHandlersOptions): MemberHandlers {
  const told = (
    clusterId: string,
    nodeId: string | null,
    key: ConsoleSentenceKey,
    outcome: Result<unknown>,
    parameters: Record<string, string> = {},
  ): void => {
    const about = nodeId === null ? { atMs: nowMs(), clusterId } : { atMs: nowMs(), clusterId, nodeId }
    if (outcome.ok) onEvent(consoleEvent('operation-members-changed', key, about, parameters))
    else if (outcome.error.code === 'unknown-outcome') {
      onEvent(
        consoleEvent(
          'operation-members-changed',
          'event.members-unknown',
          { ...about, severity: 'warning' },
          { reason: outcome.error.message },
        ),
      )
    }
  }
  return {
    'sandbox.member': async ({
      clusterId,
      change,
      sshConfig = sandbox.cluster(clusterId)?.state().sshConfig,
      acceptNew = false,
      allowCommands = false,
    }) => {
      onWanted()
      const host =
        'host' in change && change.host !== undefined
          ? await hosts.find(change.host.name, {
              address: change.host.address ?? null,
              config: sshConfig ?? null,
              acceptNew,
              allowCommands,
            })
          : null
      if (host?.ok === false) return host
      const cluster = sandbox.cluster(clusterId)
      const givenUp =
        cluster && 'acceptLoss' in change && change.acceptLoss && risksWrites(cluster, change.nodeId)
          ? change.nodeId
          : null
      const changed = await sandbox.changeMembers(clusterId, change, host?.value)
      if (changed.ok && givenUp !== null)
        onEvent(
          consoleEvent(
            'operation-members-changed',
            'event.members-given-up',
            { atMs: nowMs(), clusterId, nodeId: givenUp, severity: 'critical' },
            { name: givenUp },
          ),
        )
      // In a sharded cluster these have only begun. Their end is the event.
      if (changed.ok && cluster?.file.shards !== undefined && (change.kind === 'add' || change.kind === 'remove'))
        return changed
      const name = changed.ok ? changed.value.nodeId : ''
      told(
        clusterId,
        changed.ok ? name : null,
        memberEvent(change, name),
        changed,
        change.kind === 'replace' || change.kind === 'refill' ? { name, old: change.nodeId } : { name },
      )
      return changed
    },
    'sandbox.transfer': async ({ clusterId, to, group }) => {
      const done = await sandbox.transferLeadership(clusterId, to, group)
      told(
        clusterId,
        to,
        to === null ? 'event.leadership-handed-on' : 'event.leadership-handed-to',
        done,
        to === null ? {} : { name: to },
      )
      return done
    },
    'sandbox.restartTerms': async ({ clusterId, name }) => {
      if (registry.get(clusterId)?.name !== name)
        return fail('name-mismatch', 'The name given is not the name of this cluster.')
      const done = await sandbox.restartTerms(clusterId)
      told(clusterId, null, 'event.terms-restarted', done)
      return done
    },
    'sandbox.recover': async ({ clusterId, name }) => {
      const known = registry.get(clusterId)
      if (!known || !sandbox.has(clusterId)) return sandbox.missing(clusterId)
      if (known.name !== name)
        return fail('name-mismatch', 'The name given is not the name of this cluster.', `Its name is ${known.name}.`)
      const done = await sandbox.recover(clusterId)
      if (!done.ok) {
        told(clusterId, null, 'event.members-recovered', done)
        return done
      }
      const { nodeId, lost, losses } = done.value
      if (losses !== undefined) {
        for (const event of lossEvents(losses, { atMs: nowMs(), clusterId, severity: 'critical' })) onEvent(event)
        return ok({ nodeId, losses })
      }
      onEvent(
        consoleEvent(
          'operation-members-changed',
          'event.members-recovered',
          { atMs: nowMs(), clusterId, nodeId, severity: 'critical' },
          { name: nodeId, lost: lost.length > 0 ? lost.join(', ') : 'others' },
        ),
      )
      return ok({ nodeId })
    },
  }
}

const isHarm = (action: string): boolean =>
  action === 'kill' || action === 'stop' || action === 'pause' || action === 'restart'

export function loadHandlers(options: SandboxHandlersOptions): Handlers<typeof loadContract> {
  const { sandbox, loads, onEvent, nowMs } = options
  return {
    'load.start': async ({ clusterId, settings }) => {
      const started = await sandbox.startLoad(clusterId, settings)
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
      sandbox.loadOn(clusterId)?.adjust(settings) ?? fail('not-running', 'No load is running on this cluster.'),
    'load.stop': async ({ clusterId }) => {
      if (!sandbox.loadOn(clusterId)?.state().running) return ok(null)
      await sandbox.loadOn(clusterId)?.stop()
      onEvent(consoleEvent('operation-load-stopped', 'event.load-stopped', { atMs: nowMs(), clusterId }))
      return ok(null)
    },
    'load.watch': ({ clusterId }, sink) => {
      const state = sandbox.loadOn(clusterId)?.state()
      return watch(state ? ok(state) : fail('not-found', 'This is not a local cluster.'), loads, clusterId, (each) =>
        sink.push(each),
      )
    },
  }
}

/** The state now, then every later one of the same cluster. */
function watch<State extends { readonly clusterId: string }>(
  now: Result<State>,
  topic: Topic<State>,
  clusterId: string,
  push: (state: State) => void,
): Result<() => void, 'not-found'> {
  if (!now.ok) return fail('not-found', now.error.message)
  push(now.value)
  return ok(
    topic.subscribe((state) => {
      if (state.clusterId === clusterId) push(state)
    }),
  )
}
