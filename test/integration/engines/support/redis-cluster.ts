/** Redis Cluster: three shards, each of a primary and one replica. */
import type { Target } from '#contract/engines'
import { freeNames, LENIENT_MS, monitorOf, portOf, RedisServers, targetAt } from './redis-servers'

const QUICK_MS = 2_000
const RANGES = [
  ['0', '5460'],
  ['5461', '10922'],
  ['10923', '16383'],
]

export class RedisCluster extends RedisServers {
  /** As they were at the start, in the order of their slots. */
  primaries: readonly string[] = []
  replicas: readonly string[] = []

  static async start(programs?: string | null): Promise<RedisCluster> {
    const [redis, names, buses] = [new RedisCluster(programs), await freeNames(6), (await freeNames(6)).map(portOf)]
    redis.primaries = names.slice(0, 3)
    redis.replicas = names.slice(3)
    for (const [at, name] of names.entries()) {
      redis.launch(name, 'redis-server', [
        monitorOf('Cluster'),
        'cluster-enabled yes',
        `cluster-port ${buses[at] ?? ''}`,
        `cluster-node-timeout ${QUICK_MS}`,
        'cluster-replica-validity-factor 0',
        'cluster-replica-no-failover yes',
      ])
    }
    await redis.untilAll(names, /PONG/, 'ping')
    for (const [at, name] of redis.primaries.entries()) {
      await redis.cli(name, 'cluster', 'set-config-epoch', String(at + 1))
      await redis.cli(name, 'cluster', 'addslotsrange', ...(RANGES[at] ?? []))
    }
    for (const name of names.slice(1))
      await redis.cli(name, 'cluster', 'meet', '127.0.0.1', portOf(names[0] ?? ''), buses[0] ?? '')
    for (const [at, name] of redis.replicas.entries())
      await redis.untilAll([name], /OK/, 'cluster', 'replicate', await redis.idOf(names[at] ?? ''))
    await redis.untilAll(redis.replicas, /master_link_status:up/, 'info', 'replication')
    await redis.configure('cluster-replica-no-failover', 'no')
    await redis.untilAll(names, /^(?![^]*fail)([^]*?slave){3}/, 'cluster', 'nodes')
    await redis.beLenient()
    await redis.untilAll(names, /cluster_state:ok/, 'cluster', 'info')
    return redis
  }

  get names(): readonly string[] {
    return [...this.primaries, ...this.replicas]
  }

  target(): Target {
    return targetAt(this.replicas[0] ?? '')
  }

  idOf(name: string): Promise<string> {
    return this.cli(name, 'cluster', 'myid')
  }

  /** Members that are down are passed over. */
  async configure(setting: string, value: string): Promise<void> {
    await Promise.allSettled(this.names.map((name) => this.cli(name, 'config', 'set', setting, value)))
  }

  beLenient(): Promise<void> {
    return this.configure('cluster-node-timeout', String(LENIENT_MS))
  }

  beQuick(): Promise<void> {
    return this.configure('cluster-node-timeout', String(QUICK_MS))
  }

  /** Kills the first primary. */
  async breakOne(): Promise<void> {
    await this.kill(this.primaries[0] ?? '')
    await this.beQuick()
  }
}
