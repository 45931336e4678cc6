/** What `quorate serve` spends on real clusters whose six clients keep writing. */
import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Redis } from 'ioredis'
import pg from 'pg'
import { MONITOR, PostgresCluster } from '#test/integration/engines/support/postgres'
import { ratioOf, sideBySide, type Build } from '../compare/builds'
import { atEnd, value, type Figure } from '../fleet/stage'
import { REAL } from './real'
import { startServe, temporaryFolder, usedBy, type RunOptions, type Serve } from './serve-process'

const INTERVAL_MS = 1_000
const WRITE_INTERVAL_MS = 500
const RATIO_MAX = 1.1
const ENTRY_RATIO_MAX = 1.15
const CLIENTS = ['shop', 'cart', 'mailer', 'billing', 'search', 'import']

type Engine = 'postgres' | 'redis'

interface Subject {
  /** Of the primary. */
  readonly endpoint: string
  readonly readLog: () => string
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
  return {
    endpoint: cluster.endpoint('p1'),
    readLog: () => cluster.servers.logOf('p1'),
    writes: await Promise.all(CLIENTS.map(connect)),
  }
}

async function redis(folder: string): Promise<Subject> {
  const { leader } = await REAL.redis(folder)
  const writes = CLIENTS.map((connectionName) => {
    const client = new Redis(leader, { connectionName })
    atEnd(() => client.disconnect())
    return () => client.incr(connectionName)
  })
  const readLog = (): string => readFileSync(path.join(folder, `${leader.split(':')[1]}.log`), 'utf8')
  return { endpoint: leader, readLog, writes }
}

async function startClusters(engine: Engine, count: number) {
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
  return { subjects, login, addresses: subjects.map(({ endpoint }) => `${engine}://${endpoint}`) }
}

export async function withClients(
  engine: Engine,
  count: number,
  { warmUpMs, forMs, isProfiled }: RunOptions,
): Promise<Figure[]> {
  const { addresses, login } = await startClusters(engine, count)
  async function prepare(build: Build) {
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

async function countRightEntries({ client }: Serve): Promise<number> {
  const clusters = value(await client.call('clusters.list', {}))
  const views = await Promise.all(clusters.map(({ id }) => client.call('clusters.view', { clusterId: id })))
  return views.filter((view) => value(view).derivation.entryPoints?.[0]?.result === 'right').length
}

/** Two servers poll the same clusters at their default interval. One also probes each primary as an entry point. */
export async function withEntryPoints(
  engine: Engine,
  count: number,
  { warmUpMs, forMs }: RunOptions,
): Promise<Figure[]> {
  const { subjects, addresses, login } = await startClusters(engine, count)
  const entryPoints = subjects.map(({ endpoint }) => endpoint)
  const plain = await startServe(temporaryFolder(), addresses, null, { login })
  const probing = await startServe(temporaryFolder(), addresses, null, { login, entryPoints })
  const countLines = (): number => subjects.flatMap(({ readLog }) => readLog().split('\n')).length
  const cpuOf = async ({ child }: Serve): Promise<number> => (await usedBy([child.pid ?? 0], forMs)).corePercent
  await pause(warmUpMs)
  const linesBefore = countLines()
  const [without, withThem] = await Promise.all([cpuOf(plain), cpuOf(probing)])
  return [
    { what: 'entry points that reach their primary', value: await countRightEntries(probing), atLeast: count },
    {
      what: 'CPU time, as a ratio to a server without entry points',
      value: withThem / without,
      atMost: ENTRY_RATIO_MAX,
      from: { 'percent of a core with them': withThem, 'percent of a core without': without },
    },
    { what: 'new lines in the logs of the primaries', value: countLines() - linesBefore, atMost: 0 },
  ]
}
