/** The built `quorate serve` in a process of its own, and what a process uses. Linux only. */
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { WebSocket } from 'ws'
import { LOOPBACK_SOCKET_PATH, loopbackProtocols } from '#contract/loopback'
import { LOOPBACK } from '#console/hosts/local/ports'
import { webSocketChannel } from '#wire/channel'
import { clientOver } from '#wire/client'
import { freePorts } from '#test/integration/support/ports'
import { until } from '#test/integration/support/until'
import { say } from '../commit/clients'
import { atEnd, startNode, TIMEOUT_MS, value } from '../fleet/stage'

const CLOCK_TICK_MS = 10

export type Serve = Awaited<ReturnType<typeof startServe>>

export const buildApp = (): void =>
  void execFileSync(process.execPath, ['scripts/build.mjs'], { stdio: ['ignore', 2, 2] })

export function temporaryFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-observe-'))
  atEnd(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

export const profileFlags = (name: string, isProfiled: boolean): string[] =>
  isProfiled ? ['--cpu-prof', '--cpu-prof-dir=out/bench/profiles', `--cpu-prof-name=${name}.cpuprofile`] : []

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

export const openPageSocket = (port: number, token: string): WebSocket =>
  new WebSocket(`ws://${LOOPBACK}:${port}${LOOPBACK_SOCKET_PATH}`, [...loopbackProtocols(token)], {
    skipUTF8Validation: true,
  })

/** A second start in the same folder is a restart. */
export async function startServe(
  folder: string,
  addresses: readonly string[],
  intervalMs: number,
  nodeFlags: readonly string[],
) {
  const [file, token] = [path.join(folder, 'quorate.yaml'), randomBytes(32).toString('hex')]
  const [port = 0] = await freePorts(1)
  writeFileSync(path.join(folder, 'token'), token, { mode: 0o600 })
  const config = {
    settings: { pollInterval: `${intervalMs}ms` },
    users: [{ name: 'viewer', role: 'viewer', tokenFile: 'token' }],
    clusters: addresses.map((address, at) => ({ name: `${address.replace(/:.*/, '')} ${at}`, address })),
  }
  writeFileSync(file, `${JSON.stringify(config)}\n`)
  const flags = ['--config', file, '--data', path.join(folder, 'data'), '--port', String(port)]
  const started = startNode(
    [...nodeFlags, 'out/main/cli.js', 'serve', ...flags],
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
  return { ...started, port, token, client, countWell }
}
