/** What `quorate serve` spends on real clusters whose six clients keep writing. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Redis } from 'ioredis'
import pg from 'pg'
import { MONITOR, PostgresCluster } from '#test/integration/engines/support/postgres'
import { ratioOf, sideBySide, type Build } from '../compare/builds'
import { atEnd, type Figure } from '../fleet/stage'
import { REAL } from './real'
import { startServe, temporaryFolder, usedBy, type RunOptions } from './serve-process'

const INTERVAL_MS = 1_000
const WRITE_INTERVAL_MS = 500
const RATIO_MAX = 1.1
const CLIENTS = ['shop', 'cart', 'mailer', 'billing', 'search', 'import']

interface Subject {
  readonly address: string
  readonly writes: readonly (() => Promise<unknown>)[]
}

async function postgres(): Promise<Subject> {
  const cluster = await PostgresCluster.start()
  atEnd(() => cluster.close())
  await cluster.sql('p1', 'create table written (client text)')
  const connect = async (name: string) => {
    const target = { host: cluster.servers.directory, port: Number(cluster.port('p1')), user: 'postgres' }
    const client = new pg.Client({ ...target, application_name: name }).on('error', () => undefined)
    await client.connect()
    atEnd(() => client.end())
    return () => client.query('insert into written values ($1)', [name])
  }
  return { address: `postgres://${cluster.endpoint('p1')}`, writes: await Promise.all(CLIENTS.map(connect)) }
}

async function redis(folder: string): Promise<Subject> {
  const { leader } = await REAL.redis(folder)
  const writes = CLIENTS.map((connectionName) => {
    const client = new Redis(leader, { connectionName })
    atEnd(() => client.disconnect())
    return () => client.incr(connectionName)
  })
  return { address: `redis://${leader}`, writes }
}

export async function withClients(
  engine: 'postgres' | 'redis',
  count: number,
  { warmUpMs, forMs, isProfiled }: RunOptions,
): Promise<Figure[]> {
  const folder = temporaryFolder()
  const subjects: Subject[] = []
  while (subjects.length < count) subjects.push(await { postgres, redis }[engine](folder))
  const writer = setInterval(() => {
    for (const write of subjects.flatMap(({ writes }) => writes)) write().catch(() => undefined)
  }, WRITE_INTERVAL_MS)
  atEnd(() => clearInterval(writer))
  const passwordFile = path.join(folder, 'password')
  writeFileSync(passwordFile, MONITOR.password, { mode: 0o600 })
  const login = engine === 'postgres' ? { user: MONITOR.user, passwordFile } : {}
  async function prepare(build: Build) {
    const addresses = subjects.map(({ address }) => address)
    const serve = await startServe(temporaryFolder(), addresses, INTERVAL_MS, { build, isProfiled, login })
    return async () => ({
      ...(await serve.profiled(engine, () => usedBy([serve.child.pid ?? 0], forMs))),
      well: await serve.countWell(),
    })
  }
  const measured = await sideBySide(prepare, () => pause(warmUpMs))
  const { well, corePercent, anonymousMb } = measured.current
  return [
    { what: 'clusters that are well', value: Math.min(well, measured.baseline?.well ?? well), atLeast: count },
    { what: 'CPU time, in percent of a core', value: corePercent },
    { what: 'anonymous memory, in MB', value: anonymousMb },
    ...ratioOf('CPU time', measured, (each) => each.corePercent, RATIO_MAX),
    ...ratioOf('anonymous memory', measured, (each) => each.anonymousMb, RATIO_MAX),
  ]
}
