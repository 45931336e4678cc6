/** The built `quorate serve` in a process of its own, and what a process uses. Linux only. */
import { execFileSync, type ChildProcess } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { build as bundle } from 'rolldown'
import { WebSocket } from 'ws'
import { LOOPBACK_SOCKET_PATH, loopbackProtocols } from '#contract/loopback'
import { LOOPBACK } from '#console/hosts/local/ports'
import { webSocketChannel } from '#wire/channel'
import { clientOver } from '#wire/client'
import { freePorts } from '#test/integration/support/ports'
import { until } from '#test/integration/support/until'
import { say } from '../commit/clients'
import { CURRENT, type Build } from '../compare/builds'
import { atEnd, percentile, startNode, TIMEOUT_MS, value } from '../fleet/stage'
import type { Detectors } from './console-process'
import type { Order } from './members-process'
import { describeProfile } from './stages'

const CLOCK_TICK_MS = 10
export const PROFILES = 'out/bench/profiles'

export interface RunOptions {
  readonly warmUpMs: number
  /** The time that is measured. */
  readonly forMs: number
  readonly isProfiled: boolean
}

export type Serve = Awaited<ReturnType<typeof startServe>>

export const buildApp = (): void =>
  void execFileSync(process.execPath, ['scripts/build.mjs'], { stdio: ['ignore', 2, 2] })

export function temporaryFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-observe-'))
  atEnd(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

export async function ask<Answer>(
  child: ChildProcess,
  order: Order | Detectors | 'profile' | 'profiled' | 0,
): Promise<Answer> {
  child.send(order)
  return (await once(child, 'message', { signal: AbortSignal.timeout(TIMEOUT_MS) }))[0] as Answer
}

/** Returns the entry of a bundle with source maps, which the app's lacks. */
async function bundleForProfile({ root }: Build): Promise<string> {
  const folder = temporaryFolder()
  const worker = path.join(root, 'src/main/console/history-worker.ts')
  await bundle({
    input: { cli: path.join(root, 'src/main/cli/main.ts'), ...(existsSync(worker) && { 'history-worker': worker }) },
    platform: 'node',
    external: (id) => !/^[.#/]/.test(id),
    output: { dir: path.join(folder, 'out/main'), sourcemap: true },
  })
  for (const name of ['package.json', 'node_modules', 'out/renderer', 'out/main/agent.js'])
    symlinkSync(path.join(root, name), path.join(folder, name))
  return path.join(folder, 'out/main/cli.js')
}

/** Reads proc(5). The CPU time is that of all threads, the kernel's share included. */
export function usageOf(pid = 0): Readonly<Record<'cpuMs' | 'residentMb' | 'peakMb' | 'anonymousMb', number>> {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/.*\) /, '').split(' ').map(Number)
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  const mb = (name: string): number => (1_024 * Number(new RegExp(`${name}:\\s*(\\d+)`).exec(status)?.[1])) / 1e6
  return {
    cpuMs: CLOCK_TICK_MS * ((fields[11] ?? 0) + (fields[12] ?? 0)),
    residentMb: mb('VmRSS'),
    peakMb: mb('VmHWM'),
    anonymousMb: mb('RssAnon'),
  }
}

export async function usedBy(
  pids: readonly number[],
  forMs: number,
): Promise<Record<'corePercent' | 'anonymousMb', number>> {
  const sum = (of: 'cpuMs' | 'anonymousMb'): number => pids.reduce((all, pid) => all + usageOf(pid)[of], 0)
  const [beganMs, cpuMs, samples] = [performance.now(), sum('cpuMs'), [] as number[]]
  while (performance.now() - beganMs < forMs) samples.push(await pause(1_000, sum('anonymousMb')))
  return {
    corePercent: (100 * (sum('cpuMs') - cpuMs)) / (performance.now() - beganMs),
    anonymousMb: percentile(samples, 0.5),
  }
}

export const openPageSocket = (port: number, token: string): WebSocket =>
  new WebSocket(`ws://${LOOPBACK}:${port}${LOOPBACK_SOCKET_PATH}`, [...loopbackProtocols(token)], {
    skipUTF8Validation: true,
  })

/**
 * A second start in the same folder is a restart. An interval of null is the build's default. `entryPoints` has
 * one for each address.
 */
export async function startServe(
  folder: string,
  addresses: readonly string[],
  intervalMs: number | null,
  {
    build = CURRENT,
    role = 'viewer',
    isProfiled = false,
    measuresPauses = false,
    webhookUrl = '',
    login = {},
    entryPoints = [] as readonly string[],
  } = {},
) {
  const entry = isProfiled ? await bundleForProfile(build) : path.join(build.root, 'out/main/cli.js')
  const preloads = [...(isProfiled ? ['profiler'] : []), ...(measuresPauses ? ['pauses'] : [])]
  const [file, token] = [path.join(folder, 'quorate.yaml'), randomBytes(32).toString('hex')]
  const [port = 0] = await freePorts(1)
  writeFileSync(path.join(folder, 'token'), token, { mode: 0o600 })
  const clusters = addresses.map((address, at) => ({ name: `${address.replace(/:.*/, '')} ${at}`, address, ...login }))
  const entries = entryPoints.map((address, at) => ({ cluster: clusters[at]?.name, address }))
  const config = {
    ...(intervalMs !== null && { settings: { pollInterval: `${intervalMs}ms` } }),
    ...(webhookUrl !== '' && { receivers: [{ name: 'pager', kind: 'webhook', url: webhookUrl }] }),
    users: [{ name: 'bench', role, tokenFile: 'token' }],
    clusters,
    ...(entries.length > 0 && { entries }),
  }
  writeFileSync(file, `${JSON.stringify(config)}\n`)
  const flags = ['--config', file, '--data', path.join(folder, 'data'), '--port', String(port)]
  const started = startNode(
    [...preloads.map((name) => `--import=./bench/observe/${name}.mjs`), entry, 'serve', ...flags],
    ['ignore', 'ignore', 'inherit', 'ipc'],
  )
  const channel = await until('the server', TIMEOUT_MS, () => {
    const socket = openPageSocket(port, token)
    return once(socket, 'open').then(
      () => webSocketChannel(socket),
      () => undefined,
    )
  })
  atEnd(() => channel.close())
  const client = clientOver(channel)
  const countWell = async (): Promise<number> => {
    const { clusters } = value(await client.call('clusters.status', {}))
    const others = clusters.filter(({ section }) => section !== 'well')
    if (others[0]) say(`${others.length} not well, such as ${others[0].cluster.name}: ${others[0].summary.sentence}`)
    return clusters.length - others.length
  }
  /** With `isProfiled`, prints and saves where the server's main thread spends its time during `measure`. */
  async function profiled<Value>(name: string, measure: () => Promise<Value>): Promise<Value> {
    if (!isProfiled) return measure()
    await ask(started.child, 'profile')
    const measured = await measure()
    const profile = await ask<Profiler.Profile>(started.child, 'profiled')
    mkdirSync(PROFILES, { recursive: true })
    writeFileSync(path.join(PROFILES, `${name}-${build.name}.cpuprofile`), JSON.stringify(profile))
    say(`Profile of ${name}, ${build.name}\n${describeProfile(profile)}`)
    return measured
  }
  return { ...started, build, port, token, client, countWell, profiled }
}
