/** Real clusters of three members on loopback, and their faults. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { Redis } from 'ioredis'
import pg from 'pg'
import type { Target } from '#contract/engines'
import { present } from '#core/base'
import { PatroniCluster } from '#test/integration/engines/support/patroni'
import { PostgresCluster, type Name } from '#test/integration/engines/support/postgres'
import { ADMIN_PASSWORD, freeNames, RedisServers, targetAt } from '#test/integration/engines/support/redis-servers'
import { EtcdTestCluster } from '#test/integration/support/etcd-cluster'
import { connectEtcd } from '../commit/etcd-client'
import { atEnd, TIMEOUT_MS } from '../fleet/stage'

type Roles = Readonly<Record<'leader' | 'follower', string>>
/** Leaves its repair in `undo`. */
export type Fault = (roles: Roles, undo: AsyncDisposableStack) => unknown
type Faults = Readonly<Record<string, Fault>>

export interface Subject {
  readonly target: Target
  readonly roles: () => Roles | Promise<Roles>
  /** Returns a function that starts one write. */
  readonly connect: (member: string, undo: AsyncDisposableStack) => (() => void) | Promise<() => void>
  /** In order. */
  readonly faults: Faults
}

const ETCD_QUOTA_BYTES = 1_200_000
const ignore = (): void => undefined

/** The killed leader is not repaired, so these come last. */
function processFaults(servers: Record<'pause' | 'resume' | 'kill' | 'restart', (name: string) => unknown>): Faults {
  const freeze = (name: string, undo: AsyncDisposableStack): void => {
    servers.pause(name)
    undo.defer(() => void servers.resume(name))
  }
  return {
    'frozen follower': ({ follower }, undo) => freeze(follower, undo),
    async 'killed follower'({ follower }, undo) {
      await servers.kill(follower)
      undo.defer(() => void servers.restart(follower))
    },
    'frozen leader': ({ leader }, undo) => freeze(leader, undo),
    'killed leader': ({ leader }) => servers.kill(leader),
  }
}

function sqlSubject(
  cluster: PostgresCluster | PatroniCluster,
  endpointOf: (member: string) => string,
): Omit<Subject, 'roles'> {
  atEnd(() => cluster.close())
  async function open(member: string, undo: AsyncDisposableStack): Promise<pg.Client> {
    const client = new pg.Client(`postgres://postgres@${endpointOf(member)}/postgres`).on('error', ignore)
    await client.connect()
    return undo.adopt(client, () => client.end())
  }
  return {
    target: cluster.target(),
    async connect(member, undo) {
      const client = await open(member, undo)
      let last: Promise<unknown> = client.query('create table if not exists load ()')
      return () => void (last = last.then(() => client.query('insert into load default values')).catch(ignore))
    },
    faults: {
      async 'stalled replication'({ follower }, undo) {
        const client = await open(follower, undo)
        const { rows } = await client.query<{ pid: number }>('select pid from pg_stat_wal_receiver')
        const { pid } = present(rows[0], 'the follower streams')
        process.kill(pid, 'SIGSTOP')
        undo.defer(() => void process.kill(pid, 'SIGCONT'))
      },
      'stalled writes': async ({ leader }, undo) => (await open(leader, undo)).query('begin; lock table load'),
      async 'connection limit'({ leader }, undo) {
        for (let isAccepted = true; isAccepted;) isAccepted = await open(leader, undo).then(Boolean, () => false)
      },
      ...processFaults(cluster.servers),
    },
  }
}

async function postgres(): Promise<Subject> {
  const cluster = await PostgresCluster.start({ isSynchronous: false })
  return {
    ...sqlSubject(cluster, (member) => cluster.endpoint(member as Name)),
    roles: () => ({ leader: 'p1', follower: 'p2' }),
  }
}

async function patroni(): Promise<Subject> {
  const cluster = await PatroniCluster.start({ hasLogin: true })
  const subject = sqlSubject(cluster, (member) => cluster.databaseOf(member))
  // With the default, the lock outlasts a frozen leader's measurement.
  await cluster.call('PATCH', '/config', { ttl: 30 })
  const [leader, [follower = '']] = [await cluster.leader(), await cluster.standbys()]
  return {
    ...subject,
    target: { ...subject.target, endpoints: [cluster.endpointOf(leader)] },
    roles: () => ({ leader, follower }),
  }
}

async function redis(): Promise<Subject> {
  const [servers, endpoints] = [new RedisServers(), await freeNames(3)]
  const [leader = '', follower = ''] = endpoints
  atEnd(() => servers.close())
  await servers.replicate(endpoints)
  const open = (member: string, undo: AsyncDisposableStack): Redis =>
    undo.adopt(new Redis(member, { password: ADMIN_PASSWORD }).on('error', ignore), (client) => client.disconnect())
  async function pauseWrites(member: string, undo: AsyncDisposableStack): Promise<void> {
    await servers.cli(member, 'client', 'pause', String(TIMEOUT_MS), 'write')
    undo.defer(async () => void (await servers.cli(member, 'client', 'unpause')))
  }
  return {
    target: targetAt(leader, { endpoints }),
    roles: () => ({ leader, follower }),
    connect(member, undo) {
      const client = open(member, undo)
      return () => void client.incr('load').catch(ignore)
    },
    faults: {
      'stalled replication': (_roles, undo) => pauseWrites(follower, undo),
      'stalled writes': (_roles, undo) => pauseWrites(leader, undo),
      async 'connection limit'(_roles, undo) {
        const client = open(leader, undo)
        await client.config('SET', 'maxclients', 4)
        undo.defer(async () => void (await client.config('SET', 'maxclients', 1_000)))
        // It is rejected, and keeps trying.
        open(leader, undo)
      },
      ...processFaults(servers),
    },
  }
}

async function etcd(): Promise<Subject> {
  const cluster = await EtcdTestCluster.start({ isCalm: true, quotaBytes: ETCD_QUOTA_BYTES })
  atEnd(() => cluster.close())
  const key = Buffer.from('load')
  const open = (member: string, undo: AsyncDisposableStack) =>
    undo.adopt(connectEtcd(cluster.member(member).endpoint), (client) => client.close())
  async function hangDisk(member: string, undo: AsyncDisposableStack): Promise<void> {
    const flags = ['-f', '--trace=fdatasync', `--inject=fdatasync:delay_enter=${TIMEOUT_MS}ms`]
    const tracer = spawn('strace', [...flags, '-p', String(cluster.pidOf(member))], { stdio: 'ignore' })
    await once(tracer, 'spawn')
    undo.defer(() => void tracer.kill('SIGKILL'))
  }
  return {
    target: { endpoints: cluster.endpoints, tls: null, auth: null },
    async roles() {
      const [leader = '', follower = ''] = (await cluster.byRank()).map(({ name }) => name)
      return { leader, follower }
    },
    connect(member, undo) {
      const client = open(member, undo)
      return () => client.put(key, key, ignore)
    },
    faults: {
      'stalled replication': ({ follower }, undo) => hangDisk(follower, undo),
      'stalled writes': ({ leader }, undo) => hangDisk(leader, undo),
      'refused writes'({ leader }, undo) {
        open(leader, undo).put(key, Buffer.alloc(ETCD_QUOTA_BYTES), ignore)
        undo.defer(() => void cluster.must('alarm disarm'))
      },
      ...processFaults({
        pause: (name) => cluster.signal(name, 'SIGSTOP'),
        resume: (name) => cluster.signal(name, 'SIGCONT'),
        kill: (name) => cluster.kill(name),
        restart: (name) => cluster.restart(name),
      }),
    },
  }
}

export const SUBJECTS = new Map(Object.entries({ postgres, patroni, redis, etcd }))
