/** `quorate serve` observes the clusters of its configuration file, while 20 viewers follow them all. */
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { WebSocket } from 'ws'
import { LOOPBACK_SOCKET_PATH, loopbackProtocols } from '../../src/contract/loopback'
import { isFree, LOOPBACK } from '../../src/main/console/hosts/local/ports'
import { dialServer } from '../../src/main/remote'
import { clientOver } from '../../src/wire/client'
import { WIRE_LIMITS } from '../../src/wire/messages'
import { freePorts } from '../../test/integration/support/ports'
import { until } from '../../test/integration/support/until'
import { say } from '../commit/clients'
import { atEnd, cleanUp, percentile, startNode, TIMEOUT_MS, value, type Figure } from '../fleet/stage'
import { ask, ENGINES, INTERVAL_MS, startReal } from './clusters'
import type { Plan, RoundsSeen } from './members-process'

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
const [CLOCK_TICK_MS, PAGE_BYTES] = [10, 4_096]

async function planClusters(count: number): Promise<Plan['clusters']> {
  const clusters: Plan['clusters'][number][] = []
  for (let at = 0, port = FIRST_PORT; at < count; at += 1) {
    const ports: number[] = []
    for (; ports.length < 3 + (at % 3); port += 1) if (await isFree(LOOPBACK, port)) ports.push(port)
    clusters.push({ engine: ENGINES[at % ENGINES.length] ?? 'etcd', ports })
  }
  return clusters
}

/** Reads proc(5). */
function usageOf(pid = 0): { readonly cpuMs: number; readonly residentMb: number } {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/.*\) /, '').split(' ').map(Number)
  const [user = 0, system = 0, pages = 0] = [fields[11], fields[12], fields[21]]
  return { cpuMs: CLOCK_TICK_MS * (user + system), residentMb: (PAGE_BYTES * pages) / 1e6 }
}

/** Confirms items as a window does, but does not parse them, which would take the processor from the server. */
function startViewer(port: number, token: string): { items: number; interruptions: number } {
  const seen = { items: 0, interruptions: 0 }
  const counts = STREAMS.map(() => 0)
  const items = WIRE_LIMITS.streamItemsPerAcknowledgement
  const socket = new WebSocket(`ws://${LOOPBACK}:${port}${LOOPBACK_SOCKET_PATH}`, [...loopbackProtocols(token)], {
    skipUTF8Validation: true,
  })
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

async function measure(recording: Plan['recording'], count: number, minutes: number, isProfiled: boolean) {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-server-'))
  atEnd(() => rmSync(folder, { recursive: true, force: true }))
  const clusters = await planClusters(count)
  const members = startNode(['out/bench/observe-members.mjs'], ['ignore', 'inherit', 'inherit', 'ipc']).child
  await ask(members, { recording, clusters })
  const [file, token, [port = 0]] = [
    path.join(folder, 'quorate.yaml'),
    randomBytes(32).toString('hex'),
    await freePorts(1),
  ]
  writeFileSync(path.join(folder, 'token'), token, { mode: 0o600 })
  writeFileSync(
    file,
    JSON.stringify({
      settings: { pollInterval: `${INTERVAL_MS / 1_000}s` },
      users: [{ name: 'viewer', role: 'viewer', tokenFile: 'token' }],
      clusters: clusters.map(({ engine, ports }, at) => ({
        name: `${engine} ${at}`,
        address: `${engine}://${LOOPBACK}:${ports[0] ?? 0}`,
      })),
    }),
  )
  const profile = isProfiled
    ? ['--cpu-prof', '--cpu-prof-dir=out/bench/profiles', '--cpu-prof-name=server.cpuprofile']
    : []
  const flags = ['--config', file, '--data', path.join(folder, 'data'), '--port', String(port)]
  const { pid } = startNode([...profile, 'out/main/cli.js', 'serve', ...flags], ['ignore', 'ignore', 'inherit']).child
  const { channel } = await until('the server', TIMEOUT_MS, async () => {
    const dialed = await dialServer({ url: `http://${LOOPBACK}:${port}/`, token, version: '0.0.0' })
    return dialed.ok && dialed.value
  })
  const client = clientOver(channel)
  atEnd(() => channel.close())
  const countWell = async (): Promise<number> => {
    const others = value(await client.call('clusters.status', {})).clusters.filter(({ section }) => section !== 'well')
    if (others[0]) say(`${others.length} not well, such as ${others[0].cluster.name}: ${others[0].summary.sentence}`)
    return count - others.length
  }
  const viewers = Array.from({ length: VIEWERS }, () => startViewer(port, token))
  await pause(WARM_UP_MS)
  await countWell()

  await ask(members, { intervalMs: INTERVAL_MS })
  const [before, beganMs, residentMb] = [usageOf(pid), performance.now(), [] as number[]]
  for (let round = 1; round <= (minutes * 60_000) / INTERVAL_MS; round += 1) {
    await pause(beganMs + round * INTERVAL_MS - performance.now())
    residentMb.push(usageOf(pid).residentMb)
  }
  const coreShare = (usageOf(pid).cpuMs - before.cpuMs) / (performance.now() - beganMs)
  const rounds = await ask<RoundsSeen>(members, { intervalMs: INTERVAL_MS })
  const alerts = value(await client.call('health.list', { clusterId: null, resolvedSinceMs: 0, limit: 500 }))
  for (const [code, { length }] of Map.groupBy(alerts, (alert) => `${alert.code} ${alert.phase}`))
    say(`Alerts ${code}: ${length}`)
  const fifth = Math.ceil(residentMb.length / 5)
  const fifthsMb = [0, 1, 2, 3, 4].map((at) => percentile(residentMb.slice(at * fifth, (at + 1) * fifth), 0.5))
  say(`Median memory in each fifth of the run, MB: ${fifthsMb.map(Math.round).join(' ')}`)
  const figures: readonly Figure[] = [
    { what: 'clusters that are well', value: await countWell(), atLeast: count },
    { what: 'processor time, % of a core', value: 100 * coreShare, atMost: 100 },
    { what: 'most memory, MB', value: Math.max(...residentMb), atMost: 1_000 },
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
  return figures.map((figure) => ({ ...figure, what: `${count} clusters: ${figure.what}` }))
}

/** The last of `sizes` runs for `minutes`, and the others for one minute. */
export async function sharedServer(
  sizes: readonly number[],
  minutes: number,
  isProfiled: boolean,
): Promise<readonly Figure[]> {
  execFileSync(process.execPath, ['scripts/build.mjs'], { stdio: ['ignore', 2, 2] })
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-observe-'))
  atEnd(() => rmSync(folder, { recursive: true, force: true }))
  const { recording } = await startReal(folder)
  const figures: Figure[] = []
  for (const [at, count] of sizes.entries()) {
    await cleanUp()
    say(`${count} clusters`)
    figures.push(...(await measure(recording, count, at === sizes.length - 1 ? minutes : 1, isProfiled)))
  }
  return figures
}
