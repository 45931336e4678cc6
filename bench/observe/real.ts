/** Real clusters of three members on loopback. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync } from 'node:fs'
import path from 'node:path'
import { Redis } from 'ioredis'
import { freePorts } from '#test/integration/support/ports'
import { until } from '#test/integration/support/until'
import { connectEtcd } from '../commit/etcd-client'
import { startEtcd } from '../commit/servers'
import { atEnd, TIMEOUT_MS } from '../fleet/stage'

export interface RealCluster {
  readonly leader: string
  readonly endpoints: readonly string[]
  readonly write: () => void
}

const missing = (program: string): Error =>
  new Error(`This part needs ${program}. On Debian: apt-get install ${program}`)

/** Returns its process id. `program` is also the name of its package. */
export function startProgram(program: string, args: readonly string[]): number {
  const child = spawn(program, args, { stdio: 'ignore' }).on('error', () => undefined)
  if (child.pid === undefined) throw missing(program)
  const exited = once(child, 'exit')
  atEnd(() => (child.kill('SIGKILL'), exited))
  return child.pid
}

export const redisInfo = (endpoint: string): string =>
  execFileSync('sh', ['-c', `redis-cli -u redis://${endpoint} info 2>&1 || true`], { encoding: 'utf8' })

async function redis(folder: string): Promise<RealCluster> {
  const ports = await freePorts(3)
  for (const [at, port] of ports.entries())
    startProgram('redis-server', [
      ...`--port ${port} --bind 127.0.0.1 --dbfilename ${port}.rdb --repl-diskless-sync-delay 0`.split(' '),
      ...['--dir', folder, '--save', '3600 1', '--logfile', `${port}.log`],
      ...(at === 0 ? [] : ['--replicaof', '127.0.0.1', String(ports[0])]),
    ])
  const endpoints = ports.map((port) => `127.0.0.1:${port}`)
  const [leader = ''] = endpoints
  await until('the replicas of Redis', TIMEOUT_MS, () => redisInfo(leader).match(/state=online/g)?.length === 2)
  const client = new Redis(leader, { lazyConnect: true })
  atEnd(() => client.disconnect())
  return { leader, endpoints, write: () => void client.incr('key').catch(() => undefined) }
}

async function etcd(folder: string): Promise<RealCluster> {
  // At the default rate, the heartbeats of many clusters would take a small machine's processors.
  const cluster = await startEtcd(mkdtempSync(path.join(folder, 'etcd-')), [
    '--heartbeat-interval=1000',
    '--election-timeout=5000',
  ])
  if (cluster === undefined) throw missing('etcd-server')
  atEnd(() => cluster.stop())
  const leader = await cluster.leaderEndpoint()
  const [client, key] = [connectEtcd(leader), Buffer.from('key')]
  atEnd(() => client.close())
  return { leader, endpoints: cluster.endpoints, write: () => client.put(key, key, () => undefined) }
}

export const REAL = { redis, etcd } as const
