/**
 * The fake console: the real serving end, with handlers that answer from scenes. What it has no answer for it refuses.
 */
import { fail, ok, toJson, toPublicJson, type Result } from '../../../../core/base'
import { SANDBOX_TIMING } from '../../../../contract/agent'
import { viewChanges, type ClusterInfo, type ClusterView } from '../../../../contract/clusters'
import { consoleContract, type ConsoleContract } from '../../../../contract/console'
import { viewIn } from '../../../../contract/groups'
import type { AlertState } from '../../../../contract/health'
import { LOAD_DEFAULTS } from '../../../../contract/load'
import type { SandboxState } from '../../../../contract/sandbox'
import { isInForce, quietUntilMs, type Silence } from '../../../../contract/silences'
import { SETTINGS_DEFAULTS, type SystemStatus } from '../../../../contract/system'
import { listGroups } from '../../../../core/observe'
import { optionsOf, PROTOCOLS } from '../../../../core/protocols'
import { channelPair, type Channel } from '../../../../wire/channel'
import type { Connector } from '../../../../wire/client'
import type { Handlers, StreamSink } from '../../../../wire/handlers'
import { serveChannel } from '../../../../wire/serve'
import { idsOf, outageOf, type FakeCluster } from './cluster'
import { hostsOf, WAYS } from './hosts'
import { incidentsOf } from './incidents'
import { alertsAt, eventsOf, fits, oldEventsOf, recordedAt, seriesOf, viewOf, wholeOf } from './past'
import { SCENES, type PlannedCluster, type SceneName } from './scenes'

export const TICK_MS = 500
const MINUTE_MS = 60_000
const DIRECTORY = '/home/user/.local/share/quorate'

interface Member {
  info: ClusterInfo
  readonly cluster: FakeCluster
}

class World {
  members: Member[] = []
  settings = SETTINGS_DEFAULTS
  silences: readonly Silence[] = []
  /** What was said of alerts, by their id. */
  readonly said = new Map<string, Partial<AlertState>>()
  readonly listeners = new Set<() => void>()

  add(
    {
      id,
      name,
      engine,
      nodes,
      operationsPerSecond,
      critical = false,
      slow,
      queues,
      oldEvents = 0,
      story = [],
    }: PlannedCluster,
    bornMs: number,
    protocol: FakeCluster['protocol'] = 'raft',
  ): ClusterInfo {
    const nowMs = Date.now()
    const outages = story.map(({ nodeId, kind: how, from, to }) => ({
      nodeId,
      kind: how,
      fromMs: nowMs - from * MINUTE_MS,
      toMs: to === undefined ? Infinity : nowMs - to * MINUTE_MS,
    }))
    const info: ClusterInfo = {
      id,
      name,
      kind: engine?.split(' ')[0] ?? 'sandbox',
      isManaged: engine === undefined,
      engine: engine ?? PROTOCOLS[protocol].title,
      critical,
      group: null,
      createdAtMs: bornMs,
      paused: false,
    }
    this.members.push({
      info,
      cluster: {
        id,
        isManaged: info.isManaged,
        protocol,
        nodes,
        bornMs,
        operationsPerSecond,
        oldEvents,
        outages,
        ...(slow === undefined ? {} : { slow }),
        ...(queues === undefined ? {} : { queues }),
      },
    })
    return info
  }

  on<Value>(clusterId: string, work: (member: Member) => Value) {
    const member = this.members.find(({ info }) => info.id === clusterId)
    return member ? ok(work(member)) : fail('not-found', 'There is no such cluster.', 'It may have been removed.')
  }

  /** Tells the window how things are now. What a call changed is told this way too. */
  tell(): void {
    for (const listener of this.listeners) listener()
  }

  alerts(clusterId: string | null, atMs: number): readonly AlertState[] {
    const found = this.members
      .filter(({ info }) => clusterId === null || info.id === clusterId)
      .flatMap(({ cluster }) => alertsAt(cluster, atMs))
    return found.map((alert) => ({
      ...alert,
      ...this.said.get(alert.id),
      silencedUntilMs: quietUntilMs(
        this.silences.filter((each) => isInForce(each, atMs)),
        alert,
      ),
    }))
  }

  /** Calls `look` now and at every tick, until the stream ends. */
  follow(look: () => void): Result<() => void, never> {
    look()
    this.listeners.add(look)
    return ok(() => void this.listeners.delete(look))
  }

  /** Pushes what `read` gives, and again whenever that has changed. */
  watch<Value>(sink: StreamSink<Value>, read: () => Value | null): Result<() => void, never> {
    let last = ''
    return this.follow(() => {
      const value = read()
      const text = toJson(value)
      if (value !== null && text !== last) sink.push(value)
      last = text
    })
  }
}

function act({ cluster }: Member, nodeId: string, kind: 'killed' | 'stopped' | 'paused' | null): null {
  const nowMs = Date.now()
  const outage = outageOf(cluster, nodeId, nowMs)
  if (outage) outage.toMs = nowMs
  if (kind !== null) cluster.outages.push({ nodeId, kind, fromMs: nowMs, toMs: Infinity })
  return null
}

function sandboxState({ info, cluster }: Member): SandboxState {
  const nowMs = Date.now()
  const options = optionsOf(cluster.protocol)
  const faults = cluster.outages
    .filter(({ toMs }) => toMs === Infinity)
    .map(({ nodeId, kind, fromMs }) => ({ id: `${kind}-${nodeId}`, fault: { kind, nodeId }, sinceMs: fromMs }))
  return {
    clusterId: info.id,
    protocol: cluster.protocol,
    phase: info.paused ? 'stopped' : 'running',
    options,
    timing: SANDBOX_TIMING,
    operation: null,
    faults,
    credentialsFile: `${DIRECTORY}/sandbox/${info.id}/credentials.json`,
    nodes: idsOf(cluster).map((nodeId, at) => {
      const state = outageOf(cluster, nodeId, nowMs)?.kind ?? 'running'
      const runs = state === 'running' || state === 'paused'
      return {
        nodeId,
        member: 'voter',
        state,
        pid: runs ? 40_210 + at : null,
        address: '127.0.0.1',
        port: 4_700 + at,
        directory: `${DIRECTORY}/sandbox/${info.id}/${nodeId}`,
        restarts: 0,
        runsWith: runs ? options : null,
      }
    }),
  }
}

type Some = Partial<Handlers<ConsoleContract>>
const HOW = { kill: 'killed', stop: 'stopped', pause: 'paused', start: null, restart: null, resume: null } as const

function clusterHandlers(world: World): Some {
  const infos = (): readonly ClusterInfo[] => world.members.map(({ info }) => info)
  const run = (clusterId: string, paused: boolean) =>
    world.on(clusterId, (member) => {
      member.info = { ...member.info, paused }
      for (const nodeId of idsOf(member.cluster)) act(member, nodeId, paused ? 'stopped' : null)
      return null
    })
  return {
    'clusters.list': () => ok(infos()),
    'clusters.rename': ({ clusterId, name }) =>
      world.on(clusterId, (member) => ((member.info = { ...member.info, name }), null)),
    'clusters.zone': ({ clusterId }) => world.on(clusterId, () => null),
    'clusters.group': ({ clusterId, group }) =>
      world.on(clusterId, (member) => ((member.info = { ...member.info, group }), null)),
    'clusters.mark': ({ clusterId, critical }) =>
      world.on(clusterId, (member) => ((member.info = { ...member.info, critical }), null)),
    'clusters.view': ({ clusterId }) => world.on(clusterId, ({ cluster }) => viewOf(cluster, Date.now())),
    'groups.list': ({ clusterId, atMs, ...query }) =>
      world.on(clusterId, ({ cluster }) => {
        const { moment, thresholds, earlier } = wholeOf(cluster, atMs ?? Date.now())
        return listGroups(query, moment, thresholds, earlier)
      }),
    'groups.view': ({ clusterId, atMs, groupId }) => {
      const whole = world.on(clusterId, ({ cluster }) => wholeOf(cluster, atMs ?? Date.now()))
      return whole.ok ? viewIn(whole.value, groupId) : whole
    },
    'clusters.watch': (_input, sink) => world.watch(sink, infos),
    'clusters.views': (_input, sink) => {
      const told = new Map<string, ClusterView>()
      return world.follow(() =>
        world.members.forEach(({ cluster }) => {
          const view = viewOf(cluster, Date.now())
          for (const change of viewChanges(told.get(cluster.id) ?? null, view)) sink.push(change)
          told.set(cluster.id, view)
        }),
      )
    },
    'sandbox.create': ({ name, nodes, protocol = 'raft' }) =>
      ok(world.add({ id: `c${Date.now().toString(36)}`, name, nodes, operationsPerSecond: 120 }, Date.now(), protocol)),
    'sandbox.start': ({ clusterId }) => run(clusterId, false),
    'sandbox.stop': ({ clusterId }) => run(clusterId, true),
    'sandbox.delete': ({ clusterId }) =>
      world.on(clusterId, (member) => ((world.members = world.members.filter((each) => each !== member)), null)),
    'sandbox.state': ({ clusterId }) => world.on(clusterId, sandboxState),
    'sandbox.node': ({ clusterId, nodeId, action }) =>
      world.on(clusterId, (member) => act(member, nodeId, HOW[action])),
    'sandbox.watch': ({ clusterId }, sink) =>
      world.watch(sink, () => {
        const member = world.members.find(({ info }) => info.id === clusterId)
        return member ? sandboxState(member) : null
      }),
    'load.watch': ({ clusterId }, sink) => {
      sink.push({
        clusterId,
        running: false,
        settings: LOAD_DEFAULTS,
        startedAtMs: null,
        samples: [],
        totals: { completed: 0, errors: 0, unknownOutcomes: 0, outvoted: 0 },
      })
      return ok(() => undefined)
    },
  }
}

function pastHandlers(world: World): Some {
  const events = (filter: Parameters<typeof fits>[1]) =>
    world.members
      .flatMap(({ cluster }) => eventsOf(cluster, Date.now()))
      .filter((event) => fits(event, filter))
      .sort((one, other) => other.atMs - one.atMs)
  const say = (alertId: string, part: Partial<AlertState>): Result<null, never> => {
    world.said.set(alertId, { ...world.said.get(alertId), ...part })
    return ok(null)
  }
  return {
    'history.extent': ({ clusterId }) => {
      const born = world.members
        .filter(({ info }) => clusterId === null || info.id === clusterId)
        .map(({ cluster }) => cluster.bornMs)
      return ok(born.length === 0 ? { fromMs: null, toMs: null } : { fromMs: Math.min(...born), toMs: Date.now() })
    },
    'history.series': ({ clusterId, metrics, nodeIds, fromMs, toMs, pointsMax }) =>
      world.on(clusterId, ({ cluster }) => ({ series: seriesOf(cluster, metrics, nodeIds, fromMs, toMs, pointsMax) })),
    'history.moment': ({ clusterId, atMs }) => world.on(clusterId, ({ cluster }) => recordedAt(cluster, atMs)),
    'history.recording': ({ clusterId, fromMs, toMs, changesMax, groupId }) =>
      world.on(clusterId, ({ cluster }) => {
        const stepMs = Math.max(1_000, Math.ceil(((toMs - fromMs) * cluster.nodes) / changesMax))
        const times = Array.from(
          { length: Math.floor((toMs - fromMs) / stepMs) },
          (_, at) => fromMs + (at + 1) * stepMs,
        )
        return {
          base: recordedAt(cluster, fromMs, groupId),
          changes: times.flatMap((atMs) => recordedAt(cluster, atMs, groupId).observations),
          completeUntilMs: toMs,
        }
      }),
    'history.events': ({ filter, beforeId, limit }) => {
      const told = events(filter)
      const from = beforeId === null ? 0 : told.findIndex(({ id }) => id === beforeId) + 1 || told.length
      const found = [
        ...told.slice(from),
        ...world.members
          .flatMap(({ cluster }) => oldEventsOf(cluster, beforeId, limit + 1))
          .filter((event) => fits(event, filter)),
      ]
      return ok({ events: found.slice(0, limit), more: found.length > limit })
    },
    'history.exportEvents': ({ filter }) =>
      ok({
        text: events(filter)
          .map((event) => toPublicJson(event))
          .join('\n'),
        rows: events(filter).length,
        truncated: false,
      }),
    'history.tail': ({ filter }, sink) => {
      let toldMs = Date.now()
      return world.follow(() => {
        for (const event of events(filter)
          .filter(({ atMs }) => atMs > toldMs)
          .reverse())
          sink.push(event)
        toldMs = Date.now()
      })
    },
    'health.list': ({ clusterId }) => ok(world.alerts(clusterId, Date.now())),
    'health.at': ({ clusterId, atMs }) => ok(world.alerts(clusterId, atMs)),
    'health.acknowledge': ({ alertId, note }) => say(alertId, { acknowledged: { atMs: Date.now(), note } }),
    'silences.add': (wanted) => {
      const silence = {
        ...wanted,
        id: crypto.randomUUID(),
        fromMs: wanted.fromMs ?? Date.now(),
        createdAtMs: Date.now(),
      }
      world.silences = [silence, ...world.silences.filter(({ id }) => id !== wanted.replaces)]
      return ok(silence)
    },
    'silences.end': ({ silenceId }) => {
      world.silences = world.silences.filter(({ id }) => id !== silenceId)
      return ok(null)
    },
    'silences.watch': (_input, sink) => world.watch(sink, () => world.silences),
    'receivers.watch': (_input, sink) => world.watch(sink, () => []),
    'health.ruleSet': () => ok(null),
    'health.rules': () => ok([]),
    'health.watch': (_input, sink) =>
      world.watch(sink, () => world.alerts(null, Date.now()).map((alert) => ({ ...alert, seenAtMs: 0 }))),
  }
}

function incidentHandlers(world: World): Some {
  const all = () =>
    world.members
      .flatMap(({ cluster }) => incidentsOf(cluster, Date.now()))
      .sort((one, other) => other.sinceMs - one.sinceMs)
  return {
    'incidents.list': ({ clusterId, fromMs, toMs, limit }) =>
      ok(
        all()
          .filter(
            (each) =>
              (clusterId === null || each.clusterId === clusterId) &&
              each.sinceMs <= (toMs ?? Infinity) &&
              (each.untilMs ?? Infinity) >= fromMs,
          )
          .slice(0, limit),
      ),
    'incidents.notifications': () => ok(() => undefined),
    'incidents.watch': (_input, sink) => {
      const openedMs = Date.now()
      const each = {
        ...sink,
        push: (incidents: ReturnType<typeof all>) => incidents.forEach((incident) => sink.push(incident)),
      }
      return world.watch(each, () => all().filter(({ untilMs }) => (untilMs ?? Infinity) >= openedMs))
    },
  }
}

function systemHandlers(world: World): Some {
  const status: SystemStatus = {
    version: '0.1.0',
    transport: 'loopback',
    dataDirectory: DIRECTORY,
    databaseBytes: 50_331_648,
    secretStore: 'memory-only',
    startedAtMs: Date.now(),
    notices: [],
  }
  return {
    'engines.known': () =>
      ok([
        {
          id: 'etcd',
          name: 'etcd',
          tls: { scheme: 'etcds' },
          rules: [],
          defaultPort: 2379,
          fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
        },
      ]),
    'dependencies.get': () => ok({ on: null, suggested: null }),
    'hosts.list': () => ok([]),
    'hosts.used': (_input, sink) =>
      world.watch(sink, () =>
        world.members.slice(-1).flatMap(({ cluster }) => hostsOf(cluster.id, idsOf(cluster), Date.now())),
      ),
    'hosts.watch': (_input, sink) => world.watch(sink, () => WAYS),
    'hosts.questions': (_input, sink) => world.watch(sink, () => []),
    'metrics.access': () =>
      ok({
        token: 'made-up',
        tokenFile: `${DIRECTORY}/metrics-token`,
        address: world.settings.metrics && `127.0.0.1:${world.settings.metrics.port}`,
        failure: null,
      }),
    'prometheus.watch': (_input, sink) => world.watch(sink, () => ({ sources: [], engines: [] })),
    'system.status': () => ok(status),
    'system.settings': () => ok(world.settings),
    'system.setSettings': (change) => ok((world.settings = Object.assign({}, world.settings, change))),
    'system.watch': (_input, sink) => world.watch(sink, () => status),
  }
}

export interface FakeConsole {
  readonly connector: Connector
  serve(channel: Channel): void
  /** Tells the window how things are now; done by itself where `runs` was asked for. */
  tick(): void
  /** Ends every connection, as if the service had died. `gone` refuses new ones until it is set back. */
  drop(): void
  gone: boolean
  stop(): void
}

export function createFakeConsole(scene: SceneName, runs = true): FakeConsole {
  const world = new World()
  const { clusters, pastMinutes } = SCENES[scene]
  clusters.forEach((plan, at) => world.add(plan, Date.now() - (pastMinutes + at) * MINUTE_MS))
  const refuse = () =>
    fail('not-found', 'A console inside the page cannot do this.', 'Use the real one: npm start -- --serve')
  const refusals = Object.fromEntries(
    Object.keys(consoleContract).map((name) => [name, refuse]),
  ) as unknown as Handlers<ConsoleContract>
  const handlers = {
    ...refusals,
    ...clusterHandlers(world),
    ...pastHandlers(world),
    ...incidentHandlers(world),
    ...systemHandlers(world),
  } as Handlers<ConsoleContract>
  const channels = new Set<Channel>()
  const timer = runs ? setInterval(() => world.tell(), TICK_MS) : undefined
  const fake: FakeConsole = {
    gone: false,
    connector: async () => {
      if (fake.gone) return fail('disconnected', 'The console service is not running.')
      const [near, far] = channelPair()
      fake.serve(far)
      return ok(near)
    },
    serve: (channel) => {
      channels.add(channel)
      serveChannel(channel, consoleContract, handlers, { log: console })
    },
    tick: () => world.tell(),
    drop: () => {
      for (const channel of channels) channel.close()
      channels.clear()
    },
    stop: () => clearInterval(timer),
  }
  return fake
}
