/**
 * `quorate serve` observes the clusters of its configuration file, while 20 viewers follow them all. Then it restarts.
 */
import { spawnSync } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import type { ClusterView } from '#contract/clusters'
import { affectedClusterIds, INCIDENTS_LISTED_MAX } from '#contract/incidents'
import { applyPatch } from '#core/base'
import { isFree, LOOPBACK } from '#console/hosts/local/ports'
import { formatInEnglish } from '#console/engines/messages'
import { WIRE_LIMITS } from '#wire/messages'
import { until } from '#test/integration/support/until'
import { say } from '../commit/clients'
import type { Build } from '../compare/builds'
import { atEnd, cleanUp, percentile, startNode, TIMEOUT_MS, value, type Figure } from '../fleet/stage'
import { ENGINES, INTERVAL_MS, startReal } from './clusters'
import type { Plan, RoundsSeen } from './members-process'
import { startWebhook, timePages, victimsAmong } from './pages'
import { ask, openPageSocket, startServe, temporaryFolder, usageOf, type RunOptions, type Serve } from './serve-process'

export interface FleetOptions extends RunOptions {
  readonly intervalMs: number
}

export interface Faults {
  /** So many clusters, from the first on, become unreachable after the warm-up. */
  readonly silent: number
  /** So many primaries of other clusters are killed, one at a time. With any, a webhook receives all alerts. */
  readonly kills: number
  readonly endsWithRestart: boolean
}

const CPU_TIME = 'processor time, % of a core'
const PAGE_TIME = 'slowest page for a killed primary, s'
const VIEWERS = 20
/** What a window on the overview may follow, depending on its release. */
const STREAMS = [
  'clusters.summaries',
  'clusters.views',
  'clusters.watch',
  'health.watch',
  'incidents.watch',
  'silences.watch',
  'system.watch',
]
const INPUTS: Readonly<Record<string, object>> = { 'clusters.summaries': { isShown: true } }
/** The range of `freePorts` is too small. This one ends below the ports of outgoing connections. */
const FIRST_PORT = 21_000

/** An overloaded server may fail a step, which must not cost the other figures of a long run. */
const orElse = <Value>(step: Promise<Value>, fallback: Value): Promise<Value> =>
  step.catch((error: unknown) => {
    say(`A step failed: ${String(error)}`)
    return fallback
  })

export async function startMembers(recording: Plan['recording'], count: number) {
  const clusters: Plan['clusters'][number][] = []
  for (let at = 0, port = FIRST_PORT; at < count; at += 1) {
    const ports: number[] = []
    for (; ports.length < 3 + (at % 3); port += 1) if (await isFree(LOOPBACK, port)) ports.push(port)
    clusters.push({ engine: ENGINES[at % ENGINES.length] ?? 'etcd', ports })
  }
  const members = startNode(['out/bench/observe-members.mjs'], ['ignore', 'inherit', 'inherit', 'ipc']).child
  await ask(members, { recording, clusters })
  return { members, addresses: clusters.map(({ engine, ports }) => `${engine}://${LOOPBACK}:${ports[0] ?? 0}`) }
}

/** Those that the build's page opens. */
const streamsOf = ({ root }: Build): string[] =>
  STREAMS.filter(
    (name) =>
      spawnSync('grep', ['-rqF', '--exclude=*.test.ts', `'${name}'`, `${root}/src/renderer/src/composables`]).status ===
      0,
  )

/** Confirms items as a window does, but does not parse them, which would take the processor from the server. */
function startViewer({ port, token }: Serve, streams: readonly string[]): { items: number; interruptions: number } {
  const seen = { items: 0, interruptions: 0 }
  const counts = streams.map(() => 0)
  const items = WIRE_LIMITS.streamItemsPerAcknowledgement
  const socket = openPageSocket(port, token)
  atEnd(() => socket.terminate())
  socket
    .on('open', () =>
      streams.forEach((name, id) => socket.send(JSON.stringify({ t: 'open', id, name, input: INPUTS[name] ?? {} }))),
    )
    .on('error', ({ message }) => say(`A viewer failed: ${message}`))
    .on('close', () => (seen.interruptions += 1))
    .on('message', (data: Buffer) => {
      const head = data.toString('latin1', 0, 40)
      if (!head.startsWith('{"t":"item"') || head.includes('"dropped"')) seen.interruptions += 1
      const id = Number(/"id":(\d+)/.exec(head)?.[1])
      seen.items += 1
      counts[id] = ((counts[id] ?? 0) + 1) % items
      if (counts[id] === 0) socket.send(JSON.stringify({ t: 'took', id, items }))
    })
  return seen
}

export function startViewers(serve: Serve, count = VIEWERS) {
  const streams = streamsOf(serve.build)
  say(`The viewers of ${serve.build.name} follow ${streams.join(', ')}`)
  return Array.from({ length: count }, () => startViewer(serve, streams))
}

/** The clusters that have had an incident, by whether they were given a fault. */
async function countWithIncident(
  { client }: Serve,
  hasFault: (position: number) => boolean,
): Promise<Record<'rightly' | 'falsely', number>> {
  const query = { clusterId: null, fromMs: 0, toMs: null, limit: INCIDENTS_LISTED_MAX }
  const ids = new Set(value(await client.call('incidents.list', query)).flatMap(affectedClusterIds))
  const affected = value(await client.call('clusters.list', {})).filter(({ id }) => ids.has(id))
  const rightly = affected.filter(({ name }) => hasFault(Number(name.split(' ')[1]))).length
  return { rightly, falsely: affected.length - rightly }
}

/** All members are healthy, so a summary may say only that, or that they have not been observed yet. */
const isFalse = ({ moment, derivation: { state, issues, writes } }: ClusterView): boolean =>
  !(moment.observations.length === 0 ? ['unknown', 'starting'] : ['quorate', 'behind']).includes(state) ||
  writes === 'refused' ||
  issues.length > 0

/** From the start of the process until every member has responded. The viewers come back at once. */
async function restart(start: () => Promise<Serve>, count: number): Promise<Figure[]> {
  const beganMs = performance.now()
  const serve = await start()
  const listeningS = (performance.now() - beganMs) / 1_000
  const [views, observed, misreported] = [new Map<string, ClusterView>(), new Set<string>(), new Map<string, string>()]
  serve.client.open('clusters.views', {}, ({ clusterId, patch }) => {
    const view = applyPatch(views.get(clusterId), patch) as ClusterView
    const { moment, derivation } = view
    views.set(clusterId, view)
    if (isFalse(view)) misreported.set(clusterId, formatInEnglish(derivation.sentence))
    const responding = moment.observations.filter(({ reachability }) => reachability === 'ok')
    if (derivation.state === 'quorate' && responding.length === moment.expected.length) observed.add(clusterId)
  })
  startViewers(serve, VIEWERS - 1)
  await until('all clusters', TIMEOUT_MS, () => observed.size === count).catch(() =>
    say(`Only ${observed.size} clusters were observed.`),
  )
  const tookS = (performance.now() - beganMs) / 1_000
  await pause(INTERVAL_MS)
  for (const [id, summary] of [...misreported].slice(-5)) say(`False summary of ${id}: ${summary}`)
  return [
    { what: 'restart until all are observed, s', value: tookS, atMost: 15, from: { listeningS } },
    { what: 'clusters with a false summary after the restart', value: misreported.size, atMost: 0 },
  ]
}

export async function sharedServer(
  recording: Plan['recording'],
  count: number,
  { intervalMs, warmUpMs, forMs, isProfiled }: FleetOptions,
  { silent, kills, endsWithRestart }: Faults,
): Promise<Figure[]> {
  const folder = temporaryFolder()
  const { members, addresses } = await startMembers(recording, count)
  const victims = victimsAmong(count, kills)
  const webhook = kills > 0 ? await startWebhook() : null
  const serve = await startServe(folder, addresses, intervalMs, {
    isProfiled,
    measuresPauses: true,
    webhookUrl: webhook?.url ?? '',
  })
  const { child, stop, client, countWell } = serve
  const { pid } = child
  const viewers = startViewers(serve)
  await pause(warmUpMs)
  await orElse(countWell(), Number.NaN)

  await ask(members, { silent })
  await ask(members, { intervalMs })
  await ask(child, 0)
  const [before, beganMs, residentMb] = [usageOf(pid), performance.now(), [] as number[]]
  const paged = webhook && timePages(members, webhook.pages, victims, forMs)
  await serve.profiled(`${silent > 0 ? 'unreachable' : 'server'}-${count}`, async () => {
    while (performance.now() - beganMs < forMs) residentMb.push(await pause(1_000, usageOf(pid).residentMb))
  })
  const coreShare = (usageOf(pid).cpuMs - before.cpuMs) / (performance.now() - beganMs)
  const pagesS = await paged
  const rounds = await ask<RoundsSeen>(members, { intervalMs })
  const pauses = await orElse(ask<Record<'wallMs' | 'cpuMs', number>>(child, 0), {
    wallMs: Number.NaN,
    cpuMs: Number.NaN,
  })
  const alerts = await orElse(
    client.call('health.list', { clusterId: null, resolvedSinceMs: 0, limit: 500 }).then((listed) => value(listed)),
    [],
  )
  for (const [code, { length }] of Map.groupBy(alerts, (alert) => `${alert.code} ${alert.phase}`))
    say(`Alerts ${code}: ${length}`)
  const hasFault = (position: number): boolean => position < silent || victims.includes(position)
  const incidents = await orElse(countWithIncident(serve, hasFault), { rightly: Number.NaN, falsely: Number.NaN })
  const fifth = Math.ceil(residentMb.length / 5)
  const fifthsMb = [0, 1, 2, 3, 4].map((at) => percentile(residentMb.slice(at * fifth, (at + 1) * fifth), 0.5))
  say(`Median memory in each fifth of the run, MB: ${fifthsMb.map(Math.round).join(' ')}`)
  const figures: Figure[] = [
    { what: 'clusters that are well', value: await orElse(countWell(), Number.NaN), atLeast: count - silent - kills },
    { what: 'clusters with a false incident', value: incidents.falsely, atMost: 0, from: incidents },
    { what: CPU_TIME, value: 100 * coreShare, atMost: 100 },
    { what: 'most memory, MB', value: usageOf(pid).peakMb, atMost: 1_000 },
    { what: 'longest pause, ms', value: pauses.wallMs, atMost: 250, from: { inCpuTimeMs: pauses.cpuMs } },
    {
      what: 'growth of memory from the second to the last fifth, %',
      value: 100 * (percentile(residentMb.slice(-fifth), 0.5) / (fifthsMb[1] ?? Number.NaN) - 1),
      atMost: 5,
    },
    {
      what: 'missed polls of healthy clusters',
      value: rounds.missed,
      atMost: 0,
      from: { longestGapMs: rounds.longestGapMs },
    },
    {
      what: 'viewers that lost an item or their connection',
      value: viewers.filter(({ interruptions }) => interruptions > 0).length,
      atMost: 0,
      from: { fewestItems: Math.min(...viewers.map(({ items }) => items)) },
    },
  ]
  if (pagesS) figures.push({ what: PAGE_TIME, value: Math.max(...pagesS), from: Object.fromEntries(pagesS.entries()) })
  if (!endsWithRestart) return figures
  say(`Before the restart: ${JSON.stringify(figures)}`)
  await stop()
  const failed: Figure[] = [{ what: 'failed restarts', value: 1, atMost: 0 }]
  const restarted = restart(() => startServe(folder, addresses, intervalMs), count)
  return [...figures, ...(await orElse(restarted, failed))]
}

/** Compares the figures of two runs that differ only in the outage. */
export function costOfOutage(healthy: readonly Figure[], unreachable: readonly Figure[]): Figure[] {
  return unreachable.flatMap(({ what, value: during }) => {
    const without = healthy.find((each) => each.what === what)?.value ?? Number.NaN
    if (what.endsWith(CPU_TIME))
      return { what: `${what}, as a ratio to no outage`, value: during / without, atMost: 1.1 }
    return what.endsWith(PAGE_TIME) ? { what: `${what}, added by the outage`, value: during - without, atMost: 2 } : []
  })
}

export async function forEachSize(
  sizes: readonly number[],
  measure: (recording: Plan['recording'], count: number) => Promise<Figure[]>,
): Promise<readonly Figure[]> {
  const { recording } = await startReal(temporaryFolder())
  const figures: Figure[] = []
  for (const count of sizes) {
    await cleanUp()
    say(`${count} clusters`)
    for (const figure of await measure(recording, count))
      figures.push({ ...figure, what: `${count} clusters: ${figure.what}` })
  }
  return figures
}
