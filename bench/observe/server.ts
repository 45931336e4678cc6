/**
 * `quorate serve` observes the clusters of its configuration file, while 20 viewers follow them all. Then it restarts.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { ClusterView } from '#contract/clusters'
import { applyPatch } from '#core/base'
import { isFree, LOOPBACK } from '#console/hosts/local/ports'
import { formatInEnglish } from '#console/engines/messages'
import { WIRE_LIMITS } from '#wire/messages'
import { until } from '#test/integration/support/until'
import { say } from '../commit/clients'
import { atEnd, cleanUp, percentile, startNode, TIMEOUT_MS, value, type Figure } from '../fleet/stage'
import { ask, ENGINES, INTERVAL_MS, startReal } from './clusters'
import type { Plan, RoundsSeen } from './members-process'
import { openPageSocket, profileFlags, startServe, temporaryFolder, usageOf, type Serve } from './serve-process'

const VIEWERS = 20
/** What a window on the overview follows. */
const STREAMS = [
  'clusters.views',
  'clusters.watch',
  'health.watch',
  'incidents.watch',
  'silences.watch',
  'system.watch',
]
/** The range of `freePorts` is too small. This one ends below the ports of outgoing connections. */
const FIRST_PORT = 21_000
const WARM_UP_MS = 30_000

/** An overloaded server may fail a step, which must not cost the other figures of a long run. */
const orElse = <Value>(step: Promise<Value>, fallback: Value): Promise<Value> =>
  step.catch((error: unknown) => {
    say(`A step failed: ${String(error)}`)
    return fallback
  })

async function planClusters(count: number): Promise<Plan['clusters']> {
  const clusters: Plan['clusters'][number][] = []
  for (let at = 0, port = FIRST_PORT; at < count; at += 1) {
    const ports: number[] = []
    for (; ports.length < 3 + (at % 3); port += 1) if (await isFree(LOOPBACK, port)) ports.push(port)
    clusters.push({ engine: ENGINES[at % ENGINES.length] ?? 'etcd', ports })
  }
  return clusters
}

/** Confirms items as a window does, but does not parse them, which would take the processor from the server. */
function startViewer(port: number, token: string): { items: number; interruptions: number } {
  const seen = { items: 0, interruptions: 0 }
  const counts = STREAMS.map(() => 0)
  const items = WIRE_LIMITS.streamItemsPerAcknowledgement
  const socket = openPageSocket(port, token)
  atEnd(() => socket.terminate())
  socket
    .on('open', () => STREAMS.forEach((name, id) => socket.send(JSON.stringify({ t: 'open', id, name, input: {} }))))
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

/** All members are healthy, so a summary may say only that, or that they have not been observed yet. */
const isFalse = ({ moment, derivation: { state, issues, writes } }: ClusterView): boolean =>
  !(moment.observations.length === 0 ? ['unknown', 'starting'] : ['quorate', 'behind']).includes(state) ||
  writes === 'refused' ||
  issues.length > 0

/** From the start of the process until every member has responded. The viewers come back at once. */
async function restart(start: () => Promise<Serve>, clusters: Plan['clusters']): Promise<Figure[]> {
  const beganMs = performance.now()
  const { client, port, token } = await start()
  const listeningS = (performance.now() - beganMs) / 1_000
  const [views, observed, misreported] = [new Map<string, ClusterView>(), new Set<string>(), new Map<string, string>()]
  client.open('clusters.views', {}, ({ clusterId, patch }) => {
    const view = applyPatch(views.get(clusterId), patch) as ClusterView
    const { moment, derivation } = view
    views.set(clusterId, view)
    if (isFalse(view)) misreported.set(clusterId, formatInEnglish(derivation.sentence))
    const responding = moment.observations.filter(({ reachability }) => reachability === 'ok')
    if (derivation.state === 'quorate' && responding.length === moment.expected.length) observed.add(clusterId)
  })
  for (let viewer = 1; viewer < VIEWERS; viewer += 1) startViewer(port, token)
  await until('all clusters', TIMEOUT_MS, () => observed.size === clusters.length).catch(() =>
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

async function measure(recording: Plan['recording'], count: number, minutes: number, isProfiled: boolean) {
  const folder = temporaryFolder()
  const clusters = await planClusters(count)
  const members = startNode(['out/bench/observe-members.mjs'], ['ignore', 'inherit', 'inherit', 'ipc']).child
  await ask(members, { recording, clusters })
  const addresses = clusters.map(({ engine, ports }) => `${engine}://${LOOPBACK}:${ports[0] ?? 0}`)
  const start = (name: string): Promise<Serve> =>
    startServe(folder, addresses, INTERVAL_MS, [
      '--import=./bench/observe/pauses.mjs',
      ...profileFlags(name, isProfiled),
    ])
  const { child, stop, port, token, client, countWell } = await start('server')
  const { pid } = child
  const viewers = Array.from({ length: VIEWERS }, () => startViewer(port, token))
  await pause(WARM_UP_MS)
  await orElse(countWell(), Number.NaN)

  await ask(members, { intervalMs: INTERVAL_MS })
  await ask(child, 0)
  const [before, beganMs, residentMb] = [usageOf(pid), performance.now(), [] as number[]]
  for (let round = 1; round <= (minutes * 60_000) / INTERVAL_MS; round += 1) {
    await pause(beganMs + round * INTERVAL_MS - performance.now())
    residentMb.push(usageOf(pid).residentMb)
  }
  const coreShare = (usageOf(pid).cpuMs - before.cpuMs) / (performance.now() - beganMs)
  const rounds = await ask<RoundsSeen>(members, { intervalMs: INTERVAL_MS })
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
  const fifth = Math.ceil(residentMb.length / 5)
  const fifthsMb = [0, 1, 2, 3, 4].map((at) => percentile(residentMb.slice(at * fifth, (at + 1) * fifth), 0.5))
  say(`Median memory in each fifth of the run, MB: ${fifthsMb.map(Math.round).join(' ')}`)
  const figures: Figure[] = [
    { what: 'clusters that are well', value: await orElse(countWell(), Number.NaN), atLeast: count },
    { what: 'processor time, % of a core', value: 100 * coreShare, atMost: 100 },
    { what: 'most memory, MB', value: usageOf(pid).peakMb, atMost: 1_000 },
    { what: 'longest pause, ms', value: pauses.wallMs, atMost: 250, from: { inCpuTimeMs: pauses.cpuMs } },
    {
      what: 'growth of memory from the second to the last fifth, %',
      value: 100 * (percentile(residentMb.slice(-fifth), 0.5) / (fifthsMb[1] ?? Number.NaN) - 1),
      atMost: 5,
    },
    { what: 'missed polls', value: rounds.missed, atMost: 0, from: { longestGapMs: rounds.longestGapMs } },
    {
      what: 'viewers that lost an item or their connection',
      value: viewers.filter(({ interruptions }) => interruptions > 0).length,
      atMost: 0,
      from: { fewestItems: Math.min(...viewers.map(({ items }) => items)) },
    },
  ]
  say(`Before the restart: ${JSON.stringify(figures)}`)
  await stop()
  const failed: Figure[] = [{ what: 'failed restarts', value: 1, atMost: 0 }]
  figures.push(
    ...(await orElse(
      restart(() => start('restart'), clusters),
      failed,
    )),
  )
  return figures.map((figure) => ({ ...figure, what: `${count} clusters: ${figure.what}` }))
}

/** The last of `sizes` runs for `minutes`, and the others for one minute. */
export async function sharedServer(
  sizes: readonly number[],
  minutes: number,
  isProfiled: boolean,
): Promise<readonly Figure[]> {
  const { recording } = await startReal(temporaryFolder())
  const figures: Figure[] = []
  for (const [at, count] of sizes.entries()) {
    await cleanUp()
    say(`${count} clusters`)
    figures.push(...(await measure(recording, count, at === sizes.length - 1 ? minutes : 1, isProfiled)))
  }
  return figures
}
