/** Many hosts are reached and read. This process is the window. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { HOST_POLL_INTERVAL_MS } from '#contract/hosts'
import { hostScript } from '#core/host'
import { socketChannel } from '#wire/channel'
import { clientOver, type ConsoleClient } from '#wire/client'
import type { Usage } from './console-process'
import {
  atEnd,
  millisecondsOf,
  percentile,
  startNode,
  startServers,
  TIMEOUT_MS,
  type Figure,
  type Servers,
} from './stage'

const HOSTS = 100
const HOSTS_BEHIND_JUMP = 60
const SSH_AT_ONCE = 32
const CALL_EVERY_MS = 20
const IDLE_MS = 4 * HOST_POLL_INTERVAL_MS

async function startConsole({ config, names }: Servers) {
  const { child, stop } = startNode(
    ['out/bench/console-process.mjs', config, ...names],
    ['ignore', 'ignore', 'inherit', 'pipe', 'ipc'],
  )
  const client = clientOver(socketChannel((child.stdio[3] as Socket).on('error', () => undefined)))
  atEnd(() => client.close())
  const usage = async (): Promise<Usage> => (child.send('usage'), (await once(child, 'message'))[0] as Usage)
  await call(client)
  return { client, usage, stop }
}

/** The console answers this call from memory. */
const call = (client: ConsoleClient): Promise<unknown> => client.call('hosts.answer', { questionId: '', answer: null })

/**
 * Calls at a steady rate, also while calls wait. Returns the function that stops, and gives the p99 in milliseconds.
 */
function keepCalling(client: ConsoleClient): () => Promise<number> {
  const calls: Promise<number>[] = []
  const timer = setInterval(() => void calls.push(millisecondsOf(() => call(client))), CALL_EVERY_MS)
  return async () => (clearInterval(timer), percentile(await Promise.all(calls), 0.99))
}

/** Watches as the Hosts page does. Returns how many hosts gave a sample in time. */
function firstSamples(client: ConsoleClient): Promise<number> {
  return new Promise((resolve) => {
    let heard = 0
    setTimeout(() => resolve(heard), TIMEOUT_MS).unref()
    client.open('hosts.watch', {}, () => undefined)
    client.open('hosts.used', {}, (hosts) => {
      heard = hosts.filter(({ figures }) => figures !== null).length
      if (heard === hosts.length) resolve(heard)
    })
  })
}

/** The same sample, with one process for each host. */
async function sampleBySsh({ config, names }: Servers): Promise<void> {
  const left = [...names]
  await Promise.all(
    Array.from({ length: SSH_AT_ONCE }, async () => {
      for (let host = left.shift(); host !== undefined; host = left.shift())
        await promisify(execFile)('ssh', [
          '-F',
          config,
          '-o',
          'BatchMode=yes',
          host,
          `echo 1 | {${hostScript('mark')}; }`,
        ])
    }),
  )
}

export async function measureHosts(): Promise<readonly Figure[]> {
  const servers = startServers(HOSTS, 0, '--plain')
  const idle = await startConsole({ ...servers, names: [] })
  const { client, usage, stop } = await startConsole(servers)
  const [before, idleBefore] = [await usage(), await idle.usage()]
  const calling = [client, idle.client].map(keepCalling)
  const ownMs = await millisecondsOf(async () => {
    if ((await firstSamples(client)) < HOSTS) throw new Error('Not every host gave a sample.')
  })
  const [busyP99Ms = Number.NaN, idleP99Ms = Number.NaN] = await Promise.all(calling.map((end) => end()))
  const reached = await usage()
  // The calls cost both processes the same, and are no part of reaching a host.
  const callsCpuMs = (await idle.usage()).cpuMs - idleBefore.cpuMs
  await sleep(IDLE_MS)
  const rested = await usage()
  await stop()
  const sshMs = await millisecondsOf(() => sampleBySsh(servers))
  return [
    {
      what: `${HOSTS} hosts to the first sample, share of ssh's time`,
      value: ownMs / sshMs,
      atMost: 0.5,
      from: { ownMs, sshMs },
    },
    {
      what: 'our CPU for that, ms a host',
      value: (reached.cpuMs - before.cpuMs - callsCpuMs) / HOSTS,
      atMost: 20,
      from: { notCountedCallsMs: callsCpuMs / HOSTS, notCountedSshLookUpMs: reached.childrenCpuMs / HOSTS },
    },
    {
      what: "the window's calls meanwhile, p99 in ms above an idle process",
      value: busyP99Ms - idleP99Ms,
      atMost: 50,
      from: { busyP99Ms, idleP99Ms },
    },
    { what: 'idle host, MB resident', value: (rested.residentMb - before.residentMb) / HOSTS, atMost: 0.5 },
    { what: 'idle host, % of a core', value: (100 * (rested.cpuMs - reached.cpuMs)) / IDLE_MS / HOSTS, atMost: 0.1 },
  ]
}

export async function measureJump(): Promise<readonly Figure[]> {
  const { client, usage } = await startConsole(startServers(HOSTS_BEHIND_JUMP, 1, '--plain'))
  const heard = await firstSamples(client)
  const { failures } = await usage()
  return [
    {
      what: 'hosts behind one jump host, read at the first try',
      value: Math.min(heard, Math.max(0, HOSTS_BEHIND_JUMP - failures)),
      atLeast: HOSTS_BEHIND_JUMP,
    },
  ]
}
