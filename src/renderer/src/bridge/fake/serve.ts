/** The fake console: the real server with handlers that respond from a scene. Calls without a handler are refused. */
import { dailyAvailability } from '#contract/availability'
import { fail, ok, toJson, type Result } from '#core/base'
import { LOOPBACK_TIMING } from '#contract/agent'
import { viewChanges, type ClusterInfo, type ClusterView } from '#contract/clusters'
import { consoleContract, type ConsoleContract } from '#contract/console'
import { deriveView } from '#contract/groups'
import type { AlertState } from '#contract/health'
import { LOAD_DEFAULTS } from '#contract/load'
import type { ManagedClusterState } from '#contract/managed'
import { isSilenceActive, silenceEndMs, type Silence } from '#contract/silences'
import { summarize, SUMMARY_PACES } from '#contract/summaries'
import { SETTINGS_DEFAULTS, type SystemStatus } from '#contract/system'
import { domainsOf, impactOf, locationOf, listGroups, type ImpactSubject } from '#core/observe'
import { optionsOf, PROTOCOLS } from '#managed'
import { channelPair, type Channel } from '#wire/channel'
import type { Connector } from '#wire/client'
import type { Handlers, StreamSink } from '#wire/handlers'
import { hostedMembersOf } from '#contract/hosts'
import { serveChannel } from '#wire/serve'
import { idsOf, outageOf, type FakeCluster } from './cluster'
import { hostsOf, CONNECTION_TRACES } from './hosts'
import { incidentsOf } from './incidents'
import {
  alertsAt,
  eventsOf,
  matchesEventFilter,
  oldEventsOf,
  recordedAt,
  seriesOf,
  viewOf,
  fullMomentOf,
} from './history'
import { peaksOf } from './peaks'
import { SCENES, type FakeClusterSpec, type SceneName } from './scenes'

export const TICK_MS = 500
const MINUTE_MS = 60_000
const DIRECTORY = '/home/user/.local/share/quorate'

interface ClusterEntry {
  readonly info: ClusterInfo
  readonly cluster: FakeCluster
}

/** Puts the members of the last cluster on the hosts that `hosts.used` lists. */
const subjectsOf = ({
  members,
  settings,
}: FakeState): (Omit<ImpactSubject, 'derivation'> & Pick<ReturnType<typeof viewOf>, 'derivation'>)[] =>
  members.slice(-1).map(({ cluster, info }) => {
    const whole = fullMomentOf(cluster, Date.now())
    const expected = whole.moment.expected.map((member, at) => {
      const host = `db${(at % 3) + 1}`
      return { ...member, host, ...(settings.zones[host] && { domain: settings.zones[host] }) }
    })
    const { derivation } = viewOf(cluster, Date.now())
    return { ...whole, moment: { ...whole.moment, expected }, derivation, isPaused: info.paused }
  })

class FakeState {
  members: ClusterEntry[] = []
  settings = SETTINGS_DEFAULTS
  silences: readonly Silence[] = []
  readonly listeners = new Set<() => void>()
  private readonly views = new Map<FakeCluster, ClusterView>()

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
    }: FakeClusterSpec,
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

  withCluster<Value>(clusterId: string, work: (member: ClusterEntry) => Value) {
    const member = this.members.find(({ info }) => info.id === clusterId)
    return member ? ok(work(member)) : fail('not-found', 'There is no such cluster.', 'It may have been removed.')
  }

  /** The streams share one view in each tick, since deriving thousands of groups takes much of it. */
  publishedViewOf(cluster: FakeCluster): ClusterView {
    const view = this.views.get(cluster) ?? viewOf(cluster, Date.now())
    this.views.set(cluster, view)
    return view
  }

  /** Publishes the current state to all streams, including changes made by calls. */
  publish(): void {
    this.views.clear()
    for (const listener of this.listeners) listener()
  }

  alerts(clusterId: string | null, atMs: number): readonly AlertState[] {
    const found = this.members
      .filter(({ info }) => clusterId === null || info.id === clusterId)
      .flatMap(({ cluster }) => alertsAt(cluster, atMs))
    return found.map((alert) => ({
      ...alert,
      silencedUntilMs: silenceEndMs(
        this.silences.filter((each) => isSilenceActive(each, atMs)),
        alert,
      ),
    }))
  }

  /** Calls `listener` now and on every tick until the stream ends. */
  subscribe(listener: () => void): Result<() => void, never> {
    listener()
    this.listeners.add(listener)
    return ok(() => void this.listeners.delete(listener))
  }

  /** Pushes the result of `read` now and whenever it changes. */
  watch<Value>(sink: StreamSink<Value>, read: () => Value | null): Result<() => void, never> {
    let last = ''
    return this.subscribe(() => {
      const value = read()
      const text = toJson(value)
      if (value !== null && text !== last) sink.push(value)
      last = text
    })
  }
}

function setOutage({ cluster }: ClusterEntry, nodeId: string, kind: 'killed' | 'stopped' | 'paused' | null): null {
  const nowMs = Date.now()
  const outage = outageOf(cluster, nodeId, nowMs)
  if (outage) outage.toMs = nowMs
  if (kind !== null) cluster.outages.push({ nodeId, kind, fromMs: nowMs, toMs: Infinity })
  return null
}

function managedClusterState({ info, cluster }: ClusterEntry): ManagedClusterState {
  const nowMs = Date.now()
  const options = optionsOf(cluster.protocol)
  const faults = cluster.outages
    .filter(({ toMs }) => toMs === Infinity)
    .map(({ nodeId, kind, fromMs }) => ({ id: `${kind}-${nodeId}`, fault: { kind, nodeId }, sinceMs: fromMs }))
  return {
    clusterId: info.id,
    protocol: cluster.protocol,
    phase: 'running',
    options,
    timing: LOOPBACK_TIMING,
    operation: null,
    faults,
    credentialsFile: `${DIRECTORY}/sandbox/${info.id}/credentials.json`,
    nodes: idsOf(cluster).map((nodeId, at) => {
      const state = outageOf(cluster, nodeId, nowMs)?.kind ?? 'running'
      const isRunning = state === 'running' || state === 'paused'
      return {
        nodeId,
        member: 'voter',
        state,
        pid: isRunning ? 40_210 + at : null,
        address: '127.0.0.1',
        port: 4_700 + at,
        directory: `${DIRECTORY}/sandbox/${info.id}/${nodeId}`,
        restarts: 0,
        runsWith: isRunning ? options : null,
      }
    }),
  }
}

type PartialHandlers = Partial<Handlers<ConsoleContract>>
const OUTAGE_BY_ACTION = {
  kill: 'killed',
  stop: 'stopped',
  pause: 'paused',
  start: null,
  restart: null,
  resume: null,
} as const

/** At the real console's pace, but with whole summaries. */
const summariesHandler =
  (fakeState: FakeState): Handlers<ConsoleContract>['clusters.summaries'] =>
  (_input, sink) => {
    const signatures = new Map<string, string>()
    const { quietMs, needsAttentionMs } = SUMMARY_PACES.shown
    return fakeState.subscribe(() => {
      const atMs = Date.now()
      const changes = fakeState.members.flatMap(({ cluster }) => {
        const view = fakeState.publishedViewOf(cluster)
        const summary = summarize(view, view.derivation)
        const { state, need, writes } = summary.status
        const period = Math.floor(atMs / (need === 'needs-you' ? needsAttentionMs : quietMs))
        const signature = toJson([state, need, writes, summary.canLose, summary.roster, period])
        if (signatures.get(cluster.id) === signature) return []
        signatures.set(cluster.id, signature)
        return [summary]
      })
      sink.push({ atMs, changes })
    })
  }

function clusterHandlers(fakeState: FakeState): PartialHandlers {
  const infos = (): readonly ClusterInfo[] => fakeState.members.map(({ info }) => info)
  return {
    'clusters.view': ({ clusterId }) => fakeState.withCluster(clusterId, ({ cluster }) => viewOf(cluster, Date.now())),
    'groups.list': ({ clusterId, atMs, ...query }) =>
      fakeState.withCluster(clusterId, ({ cluster }) => {
        const { moment, thresholds, prior } = fullMomentOf(cluster, atMs ?? Date.now())
        return listGroups(query, moment, thresholds, prior)
      }),
    'groups.view': ({ clusterId, atMs, groupId }) => {
      const whole = fakeState.withCluster(clusterId, ({ cluster }) => fullMomentOf(cluster, atMs ?? Date.now()))
      return whole.ok ? deriveView(whole.value, groupId) : whole
    },
    'clusters.watch': (_input, sink) => fakeState.watch(sink, infos),
    'clusters.summaries': summariesHandler(fakeState),
    'clusters.follow': ({ clusterId }, sink) => {
      let published: ClusterView | null = null
      return fakeState.subscribe(() =>
        fakeState.withCluster(clusterId, ({ cluster }) => {
          const view = fakeState.publishedViewOf(cluster)
          for (const change of viewChanges(published, view)) sink.push(change)
          published = view
        }),
      )
    },
    'sandbox.create': ({ name, nodes, protocol = 'raft' }) =>
      ok(
        fakeState.add(
          { id: `c${Date.now().toString(36)}`, name, nodes, operationsPerSecond: 120 },
          Date.now(),
          protocol,
        ),
      ),
    'sandbox.delete': ({ clusterId }) =>
      fakeState.withCluster(
        clusterId,
        (member) => ((fakeState.members = fakeState.members.filter((each) => each !== member)), null),
      ),
    'sandbox.node': ({ clusterId, nodeId, action }) =>
      fakeState.withCluster(clusterId, (member) => setOutage(member, nodeId, OUTAGE_BY_ACTION[action])),
    'sandbox.watch': ({ clusterId }, sink) =>
      fakeState.watch(sink, () => {
        const member = fakeState.members.find(({ info }) => info.id === clusterId)
        return member ? managedClusterState(member) : null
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

function historyHandlers(fakeState: FakeState): PartialHandlers {
  const events = (filter: Parameters<typeof matchesEventFilter>[1]) =>
    fakeState.members
      .flatMap(({ cluster }) => eventsOf(cluster, Date.now()))
      .filter((event) => matchesEventFilter(event, filter))
      .sort((one, other) => other.atMs - one.atMs)
  return {
    'history.extent': ({ clusterId }) => {
      const born = fakeState.members
        .filter(({ info }) => clusterId === null || info.id === clusterId)
        .map(({ cluster }) => cluster.bornMs)
      return ok(born.length === 0 ? { fromMs: null, toMs: null } : { fromMs: Math.min(...born), toMs: Date.now() })
    },
    'history.series': ({ clusterId, metrics, nodeIds, fromMs, toMs, pointsMax }) =>
      fakeState.withCluster(clusterId, ({ cluster }) => ({
        series: seriesOf(cluster, metrics, nodeIds, fromMs, toMs, pointsMax),
      })),
    'activity.peaks': ({ clusterIds, ...period }) =>
      ok(
        peaksOf(
          fakeState.members.flatMap(({ cluster }) => (clusterIds.includes(cluster.id) ? cluster : [])),
          period,
        ),
      ),
    'history.availability': ({ clusterId, boundaries }) =>
      fakeState.withCluster(clusterId, ({ info }) =>
        dailyAvailability([{ fromMs: info.createdAtMs, toMs: Infinity, state: 'up' }], boundaries),
      ),
    'history.moment': ({ clusterId, atMs }) =>
      fakeState.withCluster(clusterId, ({ cluster }) => recordedAt(cluster, atMs)),
    'history.recording': ({ clusterId, fromMs, toMs, changesMax, groupId }) =>
      fakeState.withCluster(clusterId, ({ cluster }) => {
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
      const published = events(filter)
      const from = beforeId === null ? 0 : published.findIndex(({ id }) => id === beforeId) + 1 || published.length
      const found = [
        ...published.slice(from),
        ...fakeState.members
          .flatMap(({ cluster }) => oldEventsOf(cluster, beforeId, limit + 1))
          .filter((event) => matchesEventFilter(event, filter)),
      ]
      return ok({ events: found.slice(0, limit), more: found.length > limit })
    },
    'history.tail': ({ filter }, sink) => {
      let lastPublishedMs = Date.now()
      return fakeState.subscribe(() => {
        for (const event of events(filter)
          .filter(({ atMs }) => atMs > lastPublishedMs)
          .reverse())
          sink.push(event)
        lastPublishedMs = Date.now()
      })
    },
    'health.at': ({ clusterId, atMs }) => ok(fakeState.alerts(clusterId, atMs)),
    'silences.add': (wanted) => {
      const silence = {
        ...wanted,
        id: crypto.randomUUID(),
        fromMs: wanted.fromMs ?? Date.now(),
        createdAtMs: Date.now(),
      }
      fakeState.silences = [silence, ...fakeState.silences.filter(({ id }) => id !== wanted.replaces)]
      return ok(silence)
    },
    'silences.watch': (_input, sink) => fakeState.watch(sink, () => fakeState.silences),
    'maintenance.watch': (_input, sink) => fakeState.watch(sink, () => []),
    'receivers.watch': (_input, sink) => fakeState.watch(sink, () => []),
    'functions.watch': (_input, sink) =>
      fakeState.watch(sink, () => ({
        functions: [],
        settings: { concurrency: 16, prices: null, isDeclared: false },
        isActive: true,
        missingVetoes: [],
      })),
    'functions.runs': () => ok([]),
    'health.ruleSet': () => ok(null),
    'health.rules': () => ok([]),
    'health.watch': (_input, sink) =>
      fakeState.watch(sink, () => fakeState.alerts(null, Date.now()).map((alert) => ({ ...alert, seenAtMs: 0 }))),
  }
}

function incidentHandlers(fakeState: FakeState): PartialHandlers {
  const all = () =>
    fakeState.members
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
      return fakeState.watch(each, () => all().filter(({ untilMs }) => (untilMs ?? Infinity) >= openedMs))
    },
  }
}

function systemHandlers(fakeState: FakeState): PartialHandlers {
  const status: SystemStatus = {
    version: '0.7.0',
    transport: 'loopback',
    dataDirectory: DIRECTORY,
    databaseBytes: 50_331_648,
    secretStore: 'memory-only',
    startedAtMs: Date.now(),
    notices: [],
  }
  return {
    'access.caller': () => ok({ name: 'demo (browser)', role: 'admin', clusters: null, sites: [], isSignedIn: false }),
    'tokens.list': () => ok([]),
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
    'placement.get': () => ok([]),
    'placement.domains': () => ok(domainsOf(subjectsOf(fakeState))),
    'placement.impact': ({ names }) =>
      ok(
        impactOf(subjectsOf(fakeState), names).map((impact) => ({
          ...impact,
          clusterName: fakeState.members.find(({ info }) => info.id === impact.clusterId)?.info.name ?? '',
          text: '',
          operation: null,
        })),
      ),
    'dependencies.get': () => ok({ on: null, suggested: null }),
    'hosts.members': () =>
      ok(
        subjectsOf(fakeState).flatMap(({ derivation, moment }) =>
          hostedMembersOf(derivation, moment.expected, locationOf, () => true),
        ),
      ),
    'hosts.list': () => ok([]),
    'hosts.used': (_input, sink) =>
      fakeState.watch(sink, () =>
        fakeState.members.slice(-1).flatMap(({ cluster }) => hostsOf(cluster.id, idsOf(cluster), Date.now())),
      ),
    'hosts.watch': (_input, sink) => fakeState.watch(sink, () => CONNECTION_TRACES),
    'hosts.questions': (_input, sink) => fakeState.watch(sink, () => []),
    'metrics.access': () =>
      ok({
        token: 'made-up',
        tokenFile: `${DIRECTORY}/metrics-token`,
        address: fakeState.settings.metrics && `127.0.0.1:${fakeState.settings.metrics.port}`,
        failure: null,
      }),
    'prometheus.watch': (_input, sink) => fakeState.watch(sink, () => ({ sources: [], engines: [] })),
    'system.status': () => ok(status),
    'system.settings': () => ok(fakeState.settings),
    'system.setSettings': (change) => ok((fakeState.settings = Object.assign({}, fakeState.settings, change))),
    'system.watch': (_input, sink) => fakeState.watch(sink, () => status),
  }
}

/** By name: the value that a call returns, and the one item that a stream publishes. */
export type Script = Readonly<Record<'calls' | 'streams', Partial<Record<keyof ConsoleContract, unknown>>>>

export interface FakeConsole {
  readonly connector: Connector
  serve(channel: Channel): void
  /** Publishes the current state. Called on a timer if the console was created with `isRunning`. */
  tick(): void
  /** Closes all connections, as if the service had crashed. New connections are refused while `gone` is set. */
  drop(): void
  gone: boolean
  /** Replaces the scene's responses, for later connections. */
  script(script: Script): void
  stop(): void
}

export function createFakeConsole(scene: SceneName, isRunning = true): FakeConsole {
  const fakeState = new FakeState()
  const { clusters, pastMinutes } = SCENES[scene]
  clusters.forEach((plan, at) => fakeState.add(plan, Date.now() - (pastMinutes + at) * MINUTE_MS))
  const refuse = () =>
    fail('not-found', 'A console inside the page cannot do this.', 'Use the real one: npm start -- --serve')
  const refusals = Object.fromEntries(
    Object.keys(consoleContract).map((name) => [name, refuse]),
  ) as unknown as Handlers<ConsoleContract>
  const handlers = {
    ...refusals,
    ...clusterHandlers(fakeState),
    ...historyHandlers(fakeState),
    ...incidentHandlers(fakeState),
    ...systemHandlers(fakeState),
  } as Handlers<ConsoleContract>
  const channels = new Set<Channel>()
  const timer = isRunning ? setInterval(() => fakeState.publish(), TICK_MS) : undefined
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
    script: ({ calls, streams }) => {
      for (const [name, value] of Object.entries(calls)) Object.assign(handlers, { [name]: () => ok(value) })
      for (const [name, item] of Object.entries(streams))
        Object.assign(handlers, {
          [name]: (_input: unknown, sink: StreamSink<unknown>) => fakeState.watch(sink, () => item),
        })
    },
    tick: () => fakeState.publish(),
    drop: () => {
      for (const channel of channels) channel.close()
      channels.clear()
    },
    stop: () => clearInterval(timer),
  }
  return fake
}
