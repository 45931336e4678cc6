/** Redis and Valkey: plain replication, Sentinel and Cluster. */
import { rmSync } from 'node:fs'
import { Redis } from 'ioredis'
import { expect, onTestFinished } from 'vitest'
import type { Target } from '#contract/engines'
import { RedisCluster } from '../../integration/engines/support/redis-cluster'
import { RedisSentinel } from '../../integration/engines/support/redis-sentinel'
import {
  ADMIN_PASSWORD,
  freeNames,
  LENIENT_MS,
  MONITOR,
  portOf,
  redisInstalled,
  RedisServers,
  targetAt,
} from '../../integration/engines/support/redis-servers'
import { programsOf } from '../../integration/engines/support/versions'
import { agreement, type Outcome, type Situation } from './table'

class Replication extends RedisServers {
  data: readonly string[] = []
  /** A client of the primary that stays connected. */
  open: Redis | null = null

  static async start(programs?: string | null): Promise<Replication> {
    const redis = new Replication(programs)
    redis.data = await freeNames(3)
    await redis.replicate(redis.data, ['enable-debug-command local'])
    return redis
  }

  target(): Target {
    return targetAt(this.data[0] ?? '')
  }
}

type Servers = RedisServers & { readonly data: readonly string[] }

const VALKEY = programsOf('valkey-server')
const nothing = async (): Promise<void> => undefined
const at = ({ data }: Servers, index: number): string => data[index] ?? ''
const onPrimary = (redis: Servers, ...command: readonly string[]) => redis.cli(at(redis, 0), ...command)
const configure =
  (...settings: readonly string[]) =>
  (redis: Servers) =>
    onPrimary(redis, 'config', 'set', ...settings)
const outcomeOf = (taken: readonly boolean[]): Outcome =>
  taken.every(Boolean) ? 'accepted' : taken.some(Boolean) ? 'partial' : 'refused'

/** A folder stands where the snapshot belongs. */
async function breakSnapshots(redis: Servers, ...settings: readonly string[]): Promise<void> {
  redis.folder(`${portOf(at(redis, 0))}/dump.rdb`)
  await configure('save', '3600 1', ...settings)(redis)
  await onPrimary(redis, 'bgsave')
  await redis.untilAll([at(redis, 0)], /rdb_last_bgsave_status:err/, 'info')
}

const FULL: Situation<Servers> = {
  name: 'the primary is full, with noeviction',
  arrange: configure('maxmemory', '512kb'),
  restore: configure('maxmemory', '0'),
  writes: 'refused',
  says: /^Writes have stopped.*has reached maxmemory/,
  alerts: ['redis.out-of-memory'],
  step: 'raise-memory-limit',
}
const MISCONF: Situation<Servers> = {
  name: 'a snapshot fails',
  arrange: (redis) => breakSnapshots(redis),
  writes: 'refused',
  says: /^Writes have stopped.*cannot save/,
  alerts: ['redis.not-saved'],
}
const BUSY: Situation<Servers> = {
  name: 'a script does not end',
  async arrange(redis) {
    await configure('busy-reply-threshold', '100')(redis)
    redis.send(at(redis, 0), 'eval', 'while true do end', '0')
  },
  restore: (redis) => onPrimary(redis, 'script', 'kill'),
  writes: 'refused',
  says: /^Writes have stopped.*BUSY/,
  alerts: ['redis.busy'],
  step: 'end-script',
}
const PAUSE = {
  name: 'CLIENT PAUSE WRITE',
  writes: 'refused',
  restore: (redis: Servers) => onPrimary(redis, 'client', 'unpause'),
  async arrange(redis: Servers) {
    await onPrimary(redis, 'client', 'pause', String(LENIENT_MS), 'write')
    redis.send(at(redis, 0), 'set', 'waiting', 'x')
  },
} as const

async function promoteByHand(redis: Replication, count: number): Promise<void> {
  for (const name of redis.data.slice(0, count)) await redis.kill(name)
  const [successor = '', ...others] = redis.data.slice(count)
  await redis.cli(successor, 'replicaof', 'no', 'one')
  for (const name of others) await redis.cli(name, 'replicaof', '127.0.0.1', portOf(successor))
}

const ofReplication = {
  tryWrite: async (redis: Replication) =>
    outcomeOf([
      (await Promise.all(redis.data.map((name) => redis.takesWrite(name)))).includes(true),
      ...(redis.open === null ? [] : [(await redis.open.set('probe', 'x')) === 'OK']),
    ]),
}

function connect(redis: Servers, index = 0): Redis {
  const client = new Redis(Number(portOf(at(redis, index))), '127.0.0.1', {
    password: ADMIN_PASSWORD,
    retryStrategy: null,
  })
  onTestFinished(() => client.disconnect())
  return client.on('error', () => undefined)
}

/** The first replica forgets its history, and needs a full sync. */
async function resynchronize(redis: Servers): Promise<void> {
  await connect(redis, 1)
    .pipeline()
    .replicaof('NO', 'ONE')
    .replicaof('127.0.0.1', portOf(at(redis, 0)))
    .exec()
}
const SYNC_LOOP: Situation<Servers> = {
  name: 'a replica cannot store the snapshot of its full sync',
  async arrange(redis) {
    await configure('repl-diskless-sync-delay', '2')(redis)
    await redis.run(['prlimit', '--pid', await redis.field(at(redis, 1), 'process_id'), '--fsize=1'])
    await resynchronize(redis)
  },
  writes: 'accepted',
  canLose: 1,
  alerts: ['redis.sync-loop', 'standby-astray'],
  step: 'read-log',
}

agreement<Replication>('Redis replication', {
  isInstalled: redisInstalled(),
  start: () => Replication.start(),
  ...ofReplication,
  situations: [
    FULL,
    {
      ...FULL,
      name: 'the primary is full, with volatile-lru and no key that expires',
      arrange: configure('maxmemory', '512kb', 'maxmemory-policy', 'volatile-lru'),
      restore: configure('maxmemory', '0', 'maxmemory-policy', 'noeviction'),
    },
    {
      name: 'a cache is at maxmemory, and evicts',
      async arrange(redis) {
        await configure('maxmemory', '8mb', 'maxmemory-policy', 'allkeys-lru')(redis)
        for (let key = 0; key < 40; key += 1) await onPrimary(redis, 'setrange', `cached:${key}`, '250000', 'x')
        await redis.untilAll([at(redis, 0)], /evicted_keys:[1-9]/, 'info')
      },
      restore: configure('maxmemory', '0', 'maxmemory-policy', 'noeviction'),
      writes: 'accepted',
      canLose: 2,
      alerts: [],
    },
    {
      name: 'a replica is full',
      arrange: (redis) => redis.cli(at(redis, 1), 'config', 'set', 'maxmemory', '512kb'),
      restore: (redis) => redis.cli(at(redis, 1), 'config', 'set', 'maxmemory', '0'),
      writes: 'accepted',
      canLose: 1,
      alerts: ['redis.maxmemory (pending)'],
    },
    BUSY,
    {
      ...PAUSE,
      step: 'read-log',
      needsHistoryBecause: 'Redis does not report a pause',
      alerts: ['writes-stalled'],
      passing: ['redis.writes-stalled'],
    },
    {
      name: 'a replica is writable',
      async arrange(redis) {
        await redis.cli(at(redis, 2), 'config', 'set', 'replica-read-only', 'no')
        await redis.cli(at(redis, 2), 'set', 'own', 'x')
      },
      writes: 'accepted',
      canLose: 2,
      says: /is a writable replica/,
      alerts: [],
      fail: promoteByHand,
    },
    MISCONF,
    {
      name: 'a snapshot fails, and stop-writes-on-bgsave-error is off',
      arrange: (redis) => breakSnapshots(redis, 'stop-writes-on-bgsave-error', 'no'),
      writes: 'accepted',
      alerts: ['redis.not-saved'],
      severity: 'critical',
    },
    {
      ...MISCONF,
      name: 'a snapshot fails, and the user may not PING',
      async arrange(redis, watched) {
        await onPrimary(redis, 'acl', 'setuser', MONITOR.user, '-ping')
        await breakSnapshots(redis)
        await watched.untilFiring('redis.not-saved')
      },
      needsHistoryBecause: 'only a rising count of errors shows the refusal',
      alerts: ['redis.not-saved', 'redis.right-missing'],
    },
    {
      ...MISCONF,
      name: 'the AOF cannot be written',
      async arrange(redis) {
        await configure('appendonly', 'yes')(redis)
        await redis.untilAll([at(redis, 0)], /aof_rewrite_in_progress:0[^]*aof_base_size:[1-9]/, 'info')
        await redis.run(['prlimit', '--pid', await redis.field(at(redis, 0), 'process_id'), '--fsize=1'])
      },
    },
    {
      name: 'min-replicas-to-write asks for more replicas than there are',
      async arrange(redis) {
        await onPrimary(redis, 'acl', 'setuser', MONITOR.user, '+config|get')
        await configure('min-replicas-to-write', '3')(redis)
      },
      restore: configure('min-replicas-to-write', '0'),
      writes: 'refused',
      alerts: ['quorum-lost'],
      step: 'quorum-lost',
    },
    {
      name: 'min-replicas-to-write takes one of two replicas',
      async arrange(redis) {
        for (const name of redis.data) await redis.cli(name, 'acl', 'setuser', MONITOR.user, '+config|get')
        for (const name of redis.data) await redis.cli(name, 'config', 'set', 'min-replicas-to-write', '1')
      },
      writes: 'accepted',
      canLose: 1,
      alerts: [],
      fail: promoteByHand,
    },
    {
      name: 'a replica hangs while the console is saturated',
      async arrange(redis, watched) {
        // The console runs in this process, and a blocked event loop counts as busy.
        const timer = setInterval(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20))
        onTestFinished(() => clearInterval(timer))
        redis.pause(at(redis, 1))
        await watched.untilFiring('node-failed')
        clearInterval(timer)
      },
      writes: 'accepted',
      alerts: ['node-failed'],
      step: 'reach-member',
    },
    {
      name: 'FAILOVER waits for a replica that hangs',
      async arrange(redis) {
        redis.pause(at(redis, 1))
        await redis.takesWrite(at(redis, 0))
        await onPrimary(redis, 'failover', 'to', '127.0.0.1', portOf(at(redis, 1)))
      },
      writes: 'refused',
      says: /has paused writes \(FAILOVER\)/,
      alerts: ['node-failed', 'redis.paused'],
      step: 'reach-member',
    },
    {
      name: 'the primary loads its data',
      async arrange(redis) {
        await configure(
          'rdbcompression',
          'no',
          'key-load-delay',
          '50000',
          'loading-process-events-interval-bytes',
          '1024',
        )(redis)
        await onPrimary(redis, 'debug', 'populate', '3000', 'key', '1024')
        redis.send(at(redis, 0), 'debug', 'reload')
      },
      writes: 'refused',
      says: /LOADING/,
      alerts: ['redis.primary-loading'],
    },
    {
      name: 'the primary has reached maxclients',
      async arrange(redis) {
        redis.open = connect(redis)
        await Promise.all([connect(redis).ping(), connect(redis).ping()])
        await redis.open.config('SET', 'maxclients', '6')
      },
      writes: 'partial',
      needsHistoryBecause: 'a single look gets no connection either',
      says: /has reached maxclients.*5 × default@127\.0\.0\.1/,
      alerts: ['redis.maxclients'],
      step: 'free-connections',
    },
    SYNC_LOOP,
    {
      ...SYNC_LOOP,
      name: 'each full sync overflows the output buffer',
      async arrange(redis) {
        await onPrimary(redis, 'eval', "for key = 1, 100 do redis.call('set', key, 'x') end", '0')
        await configure(
          'rdb-key-save-delay',
          '100000',
          'client-output-buffer-limit',
          'replica 2mb 0 0',
          'repl-diskless-sync',
          'no',
        )(redis)
        const write = "redis.call('set', 'large', string.rep('x', 100000))"
        redis.send(at(redis, 0), '-r', '-1', '-i', '0.2', 'eval', write, '0')
        await resynchronize(redis)
      },
    },
    {
      name: 'a replica has lost a key',
      async arrange(redis) {
        await onPrimary(redis, 'set', 'lost', 'x')
        await redis.cli(at(redis, 1), 'config', 'set', 'replica-read-only', 'no')
        await redis.untilAll([at(redis, 1)], /^1$/, 'del', 'lost')
        await redis.cli(at(redis, 1), 'config', 'set', 'replica-read-only', 'yes')
      },
      writes: 'accepted',
      canLose: 1,
      alerts: ['member-diverged'],
      severity: 'critical',
    },
    {
      name: 'a paused replica applies nothing',
      arrange: (redis) => redis.cli(at(redis, 1), 'client', 'pause', String(LENIENT_MS), 'write'),
      writes: 'accepted',
      canLose: 1,
      alerts: ['member-stalled'],
    },
    {
      name: 'a replica announces another address',
      async arrange(redis, watched) {
        await redis.cli(at(redis, 1), 'config', 'set', 'replica-announce-ip', '127.0.0.9')
        await redis.cli(at(redis, 1), 'client', 'kill', 'type', 'master')
        await redis.untilAll([at(redis, 0)], /ip=127\.0\.0\.9/, 'info')
        const sinceMs = Date.now() + 1_000
        const { derivation } = await watched.untilSeen('later polls', ({ moment }) =>
          moment.observations.every(({ atMs }) => atMs > sinceMs),
        )
        expect(JSON.stringify(derivation.sentence)).not.toContain('127.0.0.9')
      },
      writes: 'accepted',
      canLose: 2,
      alerts: [],
    },
    {
      name: 'a replica waits for its first sync',
      async arrange(redis) {
        await configure('repl-diskless-sync-delay', '600')(redis)
        await redis.kill(at(redis, 1))
        rmSync(redis.folder(portOf(at(redis, 1))), { recursive: true })
        redis.folder(portOf(at(redis, 1)))
        redis.restart(at(redis, 1))
      },
      writes: 'accepted',
      canLose: 1,
      alerts: ['standby-astray'],
      passing: ['node-failed'],
      step: 'read-log',
    },
  ],
})

const ofSentinel = {
  tryWrite: async (redis: RedisSentinel) => outcomeOf([await redis.takesWrite(await redis.primary())]),
}
const priority =
  (value: string, ...indexes: readonly number[]) =>
  (redis: Servers) =>
    Promise.all(indexes.map((index) => redis.cli(at(redis, index), 'config', 'set', 'replica-priority', value)))
const onSentinels =
  (...command: readonly string[]) =>
  (redis: RedisSentinel) =>
    Promise.all(redis.sentinels.map((name) => redis.cli(name, 'sentinel', ...command)))
const WATCHED: Situation<RedisSentinel> = {
  name: 'two replicas and three sentinels',
  arrange: nothing,
  writes: 'accepted',
  canLose: 2,
  alerts: [],
  async fail(redis, count) {
    if (count > 1) await redis.kill(at(redis, 1))
    await redis.breakOne()
  },
}

agreement<RedisSentinel>('Redis Sentinel', {
  isInstalled: redisInstalled(),
  start: () => RedisSentinel.start(),
  ...ofSentinel,
  situations: [
    FULL,
    {
      name: 'both replicas have priority 0',
      arrange: priority('0', 1, 2),
      restore: priority('100', 1, 2),
      writes: 'accepted',
      canLose: 0,
      says: /replica-priority 0/,
      alerts: [],
    },
    {
      name: 'the quorum is larger than the number of sentinels',
      arrange: onSentinels('set', 'shop', 'quorum', '4'),
      restore: onSentinels('set', 'shop', 'quorum', '2'),
      writes: 'accepted',
      canLose: 0,
      says: /No failover is possible/,
      alerts: ['quorum-lost', 'redis.sentinel-no-quorum'],
      step: 'redis.sentinel-no-quorum',
      severity: 'critical',
    },
    WATCHED,
    {
      ...WATCHED,
      name: 'one replica has priority 0',
      arrange: priority('0', 1),
      canLose: 1,
      says: /replica-priority 0/,
    },
    {
      name: 'the only replica with a priority follows the other',
      async arrange(redis) {
        await priority('0', 1)(redis)
        // Sentinels would move it back while they know it.
        await redis.cli(at(redis, 2), 'replicaof', '127.0.0.1', portOf(at(redis, 1)))
        await redis.untilAll([at(redis, 0)], /connected_slaves:1/, 'info')
        await onSentinels('reset', 'shop')(redis)
      },
      writes: 'accepted',
      canLose: 0,
      says: /replicaof/,
      alerts: [],
      passing: ['standby-astray'],
    },
    {
      name: 'all sentinels are in TILT mode',
      arrange: onSentinels('debug', 'tilt-trigger', '1'),
      writes: 'accepted',
      canLose: 0,
      alerts: ['redis.sentinel-tilt', 'no-leader'],
      severity: 'critical',
    },
    {
      name: 'the replicas refuse the pings of the sentinels',
      async arrange(redis) {
        for (const name of redis.data.slice(1)) await redis.cli(name, 'acl', 'setuser', 'default', '-ping')
        await redis.noticeFailuresAfter(3_000)
      },
      writes: 'accepted',
      canLose: 0,
      alerts: ['redis.seen-as-down'],
    },
    {
      name: 'a primary that cannot save is replaced, and cannot store its full sync either',
      async arrange(redis) {
        await breakSnapshots(redis)
        await redis.noticeFailuresAfter(1_500)
      },
      writes: 'accepted',
      says: /^Writes go on(?!.*[Ss]plit)/,
      alerts: ['redis.not-saved', 'redis.seen-as-down', 'redis.sync-loop', 'standby-astray'],
      severity: 'critical',
      step: 'redis.not-saved',
    },
  ],
})

/** One key of each shard. */
const KEYS = ['b', 'c', 'a']
const ofCluster = {
  async tryWrite(redis: RedisCluster) {
    const isTaken = async (key: string) =>
      (await Promise.all(redis.names.map((name) => redis.takesWrite(name, key)))).includes(true)
    return outcomeOf(await Promise.all(KEYS.map(isTaken)))
  },
}
const first = ({ primaries }: RedisCluster): string => primaries[0] ?? ''
const SHARDED: Situation<RedisCluster> = {
  name: 'three shards with a replica each',
  arrange: nothing,
  writes: 'accepted',
  canLose: 1,
  alerts: [],
  fail: (redis) => redis.breakOne(),
}
const FULL_SHARD: Situation<RedisCluster> = {
  name: 'one shard is full',
  arrange: (redis) => redis.cli(first(redis), 'config', 'set', 'maxmemory', '512kb'),
  restore: (redis) => redis.cli(first(redis), 'config', 'set', 'maxmemory', '0'),
  writes: 'partial',
  says: /maxmemory/,
  alerts: ['redis.out-of-memory'],
  step: 'raise-memory-limit',
}

/** The slot of the first key loses its primary. */
const uncover = (coverage: string) => async (redis: RedisCluster) => {
  await redis.configure('cluster-require-full-coverage', coverage)
  for (const name of redis.names) await redis.cli(name, 'cluster', 'delslots', '3300')
}
async function cover(redis: RedisCluster): Promise<void> {
  await redis.cli(first(redis), 'cluster', 'addslots', '3300')
  await redis.untilAll(redis.names, /cluster_state:ok\s+cluster_slots_assigned:16384/, 'cluster', 'info')
}
const loseShard = (coverage: string) => async (redis: RedisCluster) => {
  await redis.configure('cluster-require-full-coverage', coverage)
  await redis.kill(redis.replicas[0] ?? '')
  await redis.breakOne()
}
const SHARD_LOST = ['node-failed', 'quorum-lost', 'redis.slots-failed']

agreement<RedisCluster>('Redis Cluster', {
  isInstalled: redisInstalled(),
  start: () => RedisCluster.start(),
  ...ofCluster,
  situations: [
    FULL_SHARD,
    {
      name: 'a slot has no primary, and full coverage is not required',
      arrange: uncover('no'),
      restore: cover,
      writes: 'partial',
      alerts: ['redis.slots-uncovered'],
      step: 'cover-slots',
    },
    {
      name: 'a slot has no primary, and full coverage is required',
      arrange: uncover('yes'),
      restore: cover,
      writes: 'refused',
      alerts: ['redis.cluster-down', 'redis.slots-uncovered'],
      step: 'cover-slots',
    },
    {
      name: 'a replica may not fail over',
      arrange: (redis) => redis.cli(redis.replicas[0] ?? '', 'config', 'set', 'cluster-replica-no-failover', 'yes'),
      restore: (redis) => redis.configure('cluster-replica-no-failover', 'no'),
      writes: 'accepted',
      canLose: 0,
      says: /cluster-replica-no-failover/,
      alerts: [],
    },
    {
      ...SHARDED,
      name: 'a replica is wiped, and joins again at its address',
      async arrange(redis) {
        const [replica = ''] = redis.replicas
        const [, bus = ''] = (await redis.cli(first(redis), 'config', 'get', 'cluster-port')).split('\n')
        await redis.kill(replica)
        rmSync(redis.folder(portOf(replica)), { recursive: true })
        redis.folder(portOf(replica))
        redis.restart(replica)
        await redis.untilAll(
          [replica],
          /OK/,
          'config',
          'set',
          'cluster-replica-no-failover',
          'no',
          'cluster-node-timeout',
          String(LENIENT_MS),
        )
        await redis.cli(replica, 'cluster', 'meet', '127.0.0.1', portOf(first(redis)), bus)
        await redis.untilAll([replica], /OK/, 'cluster', 'replicate', await redis.idOf(first(redis)))
      },
      says: /^Writes go on\. Each of 3 shards can lose 1\.$/,
      alerts: ['redis.stale-node'],
      followsRestart: true,
      passing: ['node-failed', 'quorum-at-risk'],
    },
    {
      name: 'two primaries are no majority without each other',
      async arrange(redis) {
        const [, second = '', third = ''] = redis.primaries
        const move = [
          '--cluster-from',
          await redis.idOf(third),
          '--cluster-to',
          await redis.idOf(second),
          '--cluster-slots',
          '5461',
          '--cluster-yes',
        ]
        await redis.cli(second, '--cluster', 'reshard', second, ...move)
      },
      writes: 'accepted',
      canLose: 0,
      says: /majority of the 2 primaries/,
      alerts: [],
    },
    {
      name: 'a shard is lost, and full coverage is not required',
      arrange: loseShard('no'),
      writes: 'partial',
      alerts: SHARD_LOST,
    },
    {
      name: 'a shard is lost, and full coverage is required',
      arrange: loseShard('yes'),
      writes: 'refused',
      alerts: [...SHARD_LOST, 'redis.cluster-down'],
    },
  ],
})

agreement<Replication>('Valkey replication', {
  isInstalled: VALKEY !== null,
  start: () => Replication.start(VALKEY),
  ...ofReplication,
  situations: [
    { ...PAUSE, says: /has paused writes \(client_pause\)/, alerts: ['redis.paused'] },
    BUSY,
    MISCONF,
    SYNC_LOOP,
  ],
})
agreement<RedisSentinel>('Valkey Sentinel', {
  isInstalled: VALKEY !== null,
  start: () => RedisSentinel.start(VALKEY),
  ...ofSentinel,
  situations: [FULL, WATCHED],
})
agreement<RedisCluster>('Valkey Cluster', {
  isInstalled: VALKEY !== null,
  start: () => RedisCluster.start(VALKEY),
  ...ofCluster,
  situations: [FULL_SHARD, SHARDED],
})
