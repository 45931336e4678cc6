/**
 * A store of three parts gets a fourth while clients write: ours by `shards add`, Redis Cluster by `redis-cli --cluster
 * rebalance`. Each round has new clusters.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { Cluster as RedisClient } from 'ioredis'
import { isOperationInProgress } from '#contract/managed-change'
import { installed, Servers } from '#test/integration/engines/support/servers'
import { freePorts } from '#test/integration/support/ports'
import { until } from '#test/integration/support/until'
import { say } from '../commit/clients'
import { atEnd, cleanUp, TIMEOUT_MS, value, type Figure } from '../fleet/stage'
import { median, newFolder, startCluster, type Settings } from './stage'
import { keyOf, putsOf, VALUE, writeDuring, type Write, type Written } from './writers'

const KEYS = 30_000
const WRITERS = 8
const FILLERS = 250
const LOOK_EVERY_MS = 20

async function fill(send: Write): Promise<void> {
  await Promise.all(
    Array.from({ length: FILLERS }, async (_, client) => {
      for (let count = client; count < KEYS; count += FILLERS) await send(client, count)
    }),
  )
}

function checkMoved(keys: readonly (number | null)[]): void {
  if (keys.reduce((sum: number, each) => sum + (each ?? 0), 0) !== KEYS || (keys[3] ?? 0) < KEYS / 5)
    throw new Error(`After the move the four parts hold ${keys.join(', ')} keys.`)
}

/**
 * The time runs from the call until the console reports the end. It includes the start of the new group, and deleting
 * the keys at their sources.
 */
async function addGroup(settings: Settings): Promise<Written> {
  const { console, clusterId, connect } = await startCluster(settings, 3)
  const send = await putsOf(connect(), FILLERS, KEYS)
  await fill(send)
  const written = await writeDuring(send, WRITERS, async () => {
    value(await console.call('shards.change', { clusterId, change: { kind: 'add' } }))
    const { phase, failure } = await until('the end of the move', TIMEOUT_MS, async () => {
      const { operation } = value(await console.call('sandbox.state', { clusterId }))
      return operation === null || isOperationInProgress(operation) ? sleep(LOOK_EVERY_MS, false as const) : operation
    })
    if (phase !== 'done') throw new Error(`The move has ended as ${phase}. ${failure?.message ?? ''}`)
  })
  checkMoved(value(await console.call('shards.state', { clusterId })).groups.map(({ keys }) => keys))
  return written
}

/** Four masters without replicas, which flush every write. The fourth has joined before the time runs. */
async function rebalanceRedis(settings: Settings): Promise<Written> {
  const [ports, buses] = [await freePorts(4), await freePorts(4)]
  const names = ports.map((port) => `127.0.0.1:${port}`)
  const [first = ''] = names
  const data = ports.map(() => newFolder(settings))
  const servers = new Servers('redis')
  atEnd(() => servers.close())
  const cli = (port: number | undefined, ...args: readonly string[]) =>
    servers.run(['redis-cli', '-p', String(port), ...args])
  const untilAll = (pattern: RegExp, ...args: readonly string[]) =>
    until(`Redis to say ${pattern.source}`, TIMEOUT_MS, async () =>
      (await Promise.all(ports.map((port) => cli(port, ...args).catch(() => '')))).every((said) => pattern.test(said)),
    )
  for (const [at, port] of ports.entries()) {
    const options = {
      port: port,
      bind: '127.0.0.1',
      dir: data[at],
      save: '',
      appendonly: 'yes',
      appendfsync: 'always',
      'cluster-enabled': 'yes',
      'cluster-port': buses[at],
    }
    servers.start(String(port), [
      'redis-server',
      ...Object.entries(options).flatMap(([name, setting]) => [`--${name}`, String(setting)]),
    ])
  }
  await untilAll(/PONG/, 'ping')
  await servers.run(['redis-cli', '--cluster', 'create', ...names.slice(0, 3), '--cluster-yes'])
  await cli(ports[3], 'cluster', 'meet', '127.0.0.1', String(ports[0]), String(buses[0]))
  await untilAll(/cluster_state:ok[^]*cluster_slots_ok:16384[^]*cluster_known_nodes:4/, 'cluster', 'info')
  await untilAll(/^(?![^]*handshake)/, 'cluster', 'nodes')

  const client = new RedisClient([first])
  atEnd(() => client.disconnect())
  const send: Write = (_, count) => client.set(keyOf(count % KEYS), VALUE)
  await fill(send)
  const written = await writeDuring(send, WRITERS, () =>
    servers.run(['redis-cli', '--cluster', 'rebalance', first, '--cluster-use-empty-masters']),
  )
  checkMoved(await Promise.all(ports.map(async (port) => Number(await cli(port, 'dbsize')))))
  return written
}

export async function measureMove(settings: Settings): Promise<readonly Figure[]> {
  const hasRedis = installed('redis-server', 'redis-server', 'redis-cli')
  const [ours, theirs]: [Written[], Written[]] = [[], []]
  const take = async (name: string, measure: typeof addGroup): Promise<Written> => {
    const run = await measure(settings).finally(cleanUp)
    say(
      `${name.padEnd(8)} ${Math.round(run.tookMs)} ms, ${run.done} writes, ${run.failed} failed, the longest ${Math.round(run.longestMs)} ms`,
    )
    return run
  }
  for (let round = 0; round < settings.rounds; round++) {
    ours.push(await take('quorate', addGroup))
    if (hasRedis) theirs.push(await take('redis', rebalanceRedis))
  }
  const of = (runs: readonly Written[], name: keyof Written): number[] => runs.map((run) => run[name])
  const failed = (runs: readonly Written[]): number => of(runs, 'failed').reduce((sum, each) => sum + each, 0)
  const [quorateMs, redisMs] = [median(of(ours, 'tookMs')), median(of(theirs, 'tookMs'))]
  return [
    {
      what: 'a fourth group is added: share of the time of Redis Cluster',
      value: quorateMs / redisMs,
      atMost: 0.2,
      from: { quorateMs, redisMs },
    },
    {
      what: 'failed writes meanwhile, in all rounds',
      value: failed(ours),
      atMost: 0,
      from: { redis: hasRedis ? failed(theirs) : Number.NaN },
    },
    {
      what: 'longest write meanwhile, ms',
      value: median(of(ours, 'longestMs')),
      atMost: 200,
      from: { ofAllRounds: Math.max(...of(ours, 'longestMs')), redis: median(of(theirs, 'longestMs')) },
    },
  ]
}
