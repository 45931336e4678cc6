/**
 * What the benchmarks of sharded clusters share: options, a folder on a real disk, and clusters that the built console
 * runs.
 */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { createClient } from '#managed/runtime/client'
import { credentialsIn } from '#test/integration/support/agent-process'
import { say } from '../commit/clients'
import { buildApp, hasLeader, startConsole, untilView } from '../fleet/cluster'
import { atEnd, percentile, value } from '../fleet/stage'

export const OPTIONS = {
  only: { type: 'string' },
  rounds: { type: 'string', default: '5' },
  seconds: { type: 'string', default: '3' },
  folder: { type: 'string', default: '/var/tmp' },
} as const

export interface Settings {
  readonly rounds: number
  readonly seconds: number
  /** Where the data lies. */
  readonly folder: string
}

/** Builds the app if its sources have changed. */
export function prepare(values: Readonly<Record<keyof Settings, string>>): Settings {
  const settings = {
    rounds: Number(values.rounds),
    seconds: Number(values.seconds),
    folder: path.resolve(values.folder),
  }
  if (!(settings.rounds >= 1 && settings.seconds > 0)) {
    say('--rounds and --seconds take a number above 0.')
    process.exit(2)
  }
  buildApp()
  say(`The load of this machine is ${os.loadavg()[0]?.toFixed(1)}, with ${os.availableParallelism()} cores.`)
  return settings
}

export function newFolder({ folder }: Settings): string {
  const made = mkdtempSync(path.join(folder, 'quorate-bench-'))
  // PostgreSQL may run as another user.
  chmodSync(made, 0o755)
  atEnd(() => rmSync(made, { recursive: true, force: true, maxRetries: 3 }))
  return made
}

export const median = (values: readonly number[]): number => percentile(values, 0.5)

/** Five nodes with a console of their own. Without `shards` they are one group. */
export async function startCluster(settings: Settings, shards?: number) {
  const { client: console, child } = await startConsole(path.join(newFolder(settings), 'data'))
  const { id: clusterId } = value(
    await console.call('sandbox.create', { name: 'bench', nodes: 5, ...(shards !== undefined && { shards }) }),
  )
  if (shards === undefined) await untilView(console, clusterId, hasLeader)
  const { nodes, credentialsFile } = value(await console.call('sandbox.state', { clusterId }))
  const connect = () => {
    const client = createClient({
      credentials: credentialsIn(credentialsFile),
      members: nodes.map(({ nodeId, address, port }) => ({ nodeId, host: address, port })),
      isSharded: shards !== undefined,
    })
    atEnd(() => client.close())
    return client
  }
  return { console, consolePid: child.pid, clusterId, nodes, connect }
}

export type Cluster = Awaited<ReturnType<typeof startCluster>>
