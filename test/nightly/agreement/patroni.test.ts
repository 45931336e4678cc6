import { PatroniCluster, patroniInstalled, MONITOR } from '../../integration/engines/support/patroni'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { freePorts } from '../../integration/support/ports'
import { until } from '../../integration/support/until'
import { agreement, type Situation } from './table'

type Row = Situation<PatroniCluster>

const configure = (settings: object) => (cluster: PatroniCluster) => cluster.call('PATCH', '/config', settings)
const firstStandby = async (cluster: PatroniCluster): Promise<string> => (await cluster.standbys())[0] ?? ''

async function onLeader(cluster: PatroniCluster, ...statements: string[]): Promise<void> {
  for (const statement of statements) await cluster.sql(await cluster.leader(), statement)
}

/** The leader, then standbys from the last. */
async function fail(cluster: PatroniCluster, count: number): Promise<void> {
  const names = [await cluster.leader(), ...(await cluster.standbys()).reverse()]
  for (const name of names.slice(0, count)) await cluster.servers.kill(name)
}

async function pause(cluster: PatroniCluster): Promise<void> {
  await cluster.call('PATCH', '/config', { pause: true })
  await until('all to be paused', PATIENCE_MS, () =>
    ['p1', 'p2', 'p3'].every((name) => cluster.stored(`members/${name}`).includes('"pause":true')),
  )
}

async function makeSynchronous(cluster: PatroniCluster, isStrict: boolean): Promise<void> {
  await cluster.call('PATCH', '/config', { synchronous_mode: true, synchronous_mode_strict: isStrict })
  await until('a synchronous standby', PATIENCE_MS, () => cluster.stored('sync').includes('"sync_standby":"p'))
}

/** Patroni restarts the leader's PostgreSQL for this. Until it runs again, the cluster really has no leader. */
async function makeStandbyCluster(cluster: PatroniCluster, source: object): Promise<void> {
  await cluster.call('PATCH', '/config', { standby_cluster: source })
  await until('a running standby leader', PATIENCE_MS, async () => {
    const response = await fetch(`http://${cluster.endpointOf(await cluster.leader())}/patroni`)
    const { role, state } = (await response.json()) as { role?: string; state?: string }
    return role === 'standby_leader' && state === 'running'
  })
}

const PAUSED = 'patroni.paused (pending)'

const STOPPED_FOR_UPGRADE: Row = {
  name: 'Patroni is stopped on the primary of a paused cluster',
  arrange: async (cluster) => {
    await pause(cluster)
    cluster.signalPatroni(await cluster.leader(), 'SIGTERM')
    await until('the lock to expire', PATIENCE_MS, () => cluster.stored('leader') === '')
  },
  writes: 'accepted',
  canLose: 0,
  says: /^Writes go on\..* Patroni on p\d is not responding, but PostgreSQL is running\..* paused/,
  alerts: ['patroni.api-silent', PAUSED],
}

const WITHOUT_LOGIN: readonly Row[] = [
  {
    name: 'paused',
    arrange: pause,
    restore: configure({ pause: null }),
    writes: 'accepted',
    canLose: 0,
    says: /paused/,
    alerts: [PAUSED],
  },
  {
    name: 'read-only by the dynamic configuration',
    arrange: configure({ postgresql: { parameters: { default_transaction_read_only: 'on' } } }),
    restore: async (cluster) => {
      await cluster.call('PATCH', '/config', { postgresql: { parameters: { default_transaction_read_only: null } } })
      await until('writes to resume', PATIENCE_MS, () => cluster.takesWrite())
    },
    writes: 'refused',
    says: /read-only/,
    alerts: ['patroni.read-only'],
    step: 'lift-read-only',
  },
  {
    name: 'the store is down, with failsafe mode',
    arrange: async (cluster) => {
      await cluster.call('PATCH', '/config', { failsafe_mode: true })
      await until('the key /failsafe', PATIENCE_MS, () =>
        ['p1', 'p2', 'p3'].every((name) => cluster.stored('failsafe').includes(name)),
      )
      cluster.store.signal('n1', 'SIGSTOP')
    },
    writes: 'accepted',
    canLose: 0,
    alerts: ['patroni.store-unseen'],
    step: 'reach-store',
  },
  {
    name: 'a standby has the tag nofailover',
    arrange: async (cluster) => cluster.setTags(await firstStandby(cluster), { nofailover: true }),
    writes: 'accepted',
    canLose: 1,
    fail,
    says: /nofailover/,
    alerts: [],
  },
  {
    name: 'a standby is beyond maximum_lag_on_failover',
    arrange: async (cluster) => {
      process.kill(
        Number(await cluster.sql(await firstStandby(cluster), 'select pid from pg_stat_wal_receiver')),
        'SIGSTOP',
      )
      await onLeader(cluster, `select pg_logical_emit_message(true, 'test', repeat('x', 4000000))`)
    },
    writes: 'accepted',
    canLose: 1,
    fail,
    says: /behind/,
    alerts: ['patroni.too-far-behind'],
    step: 'relieve-replica',
  },
  {
    name: 'strict mode without a standby',
    arrange: async (cluster) => {
      await makeSynchronous(cluster, true)
      for (const name of await cluster.standbys()) await cluster.servers.kill(name)
    },
    writes: 'refused',
    alerts: ['node-failed', 'quorum-lost'],
  },
  {
    name: 'the store is down, without failsafe mode',
    arrange: async (cluster) => cluster.store.signal('n1', 'SIGSTOP'),
    writes: 'refused',
    alerts: ['no-leader', 'patroni.store-unseen'],
    step: 'reach-store',
  },
  {
    name: 'a standby cluster',
    arrange: (cluster) => makeStandbyCluster(cluster, { restore_command: 'false' }),
    writes: 'refused',
    says: /standby cluster/,
    alerts: [],
    passing: ['no-leader'],
  },
  {
    name: 'a standby cluster is receiving nothing from its source',
    arrange: async (cluster) => makeStandbyCluster(cluster, { host: '127.0.0.1', port: (await freePorts(1))[0] }),
    writes: 'refused',
    says: /is not receiving WAL/,
    alerts: ['patroni.source-lost'],
    // It rejects writes by design.
    severity: 'warning',
    passing: ['no-leader'],
    step: 'read-log',
  },
  {
    name: 'a standby replays nothing',
    arrange: async (cluster) =>
      process.kill(
        Number(
          await cluster.sql(
            await firstStandby(cluster),
            `select pid from pg_stat_activity where backend_type = 'startup'`,
          ),
        ),
        'SIGSTOP',
      ),
    writes: 'accepted',
    canLose: 1,
    alerts: ['member-stalled'],
  },
  {
    name: 'a former primary has diverged, and is not rewound',
    arrange: async (cluster, watched) => {
      const former = await cluster.leader()
      await configure({ maximum_lag_on_failover: 1e9, postgresql: { use_pg_rewind: false } })(cluster)
      for (const pid of (await cluster.sql(former, 'select pid from pg_stat_replication')).split('\n'))
        process.kill(Number(pid), 'SIGSTOP')
      await onLeader(cluster, 'insert into written select from generate_series(1, 5000)')
      const writtenAtMs = Date.now()
      await until('a poll of these writes', PATIENCE_MS, async () =>
        (await watched.see()).moment.observations.every(({ atMs }) => atMs > writtenAtMs + 1_000),
      )
      await cluster.servers.kill(former)
      await until('a failover', PATIENCE_MS, () => cluster.takesWrite())
      cluster.servers.restart(former)
    },
    writes: 'accepted',
    says: /Patroni may promote it/,
    late: { because: 'no loss was seen, and this step begins with a backup too', steps: ['rebuild-by-hand'] },
    alerts: ['data-lost', 'patroni.diverged-candidate', 'standby-astray'],
    passing: ['no-leader', 'node-failed', 'patroni.not-running'],
    severity: 'critical',
    step: 'save-writes',
  },
  {
    ...STOPPED_FOR_UPGRADE,
    needsHistoryBecause: 'the member has left the store, and with it the address of its PostgreSQL',
  },
]

const WITH_LOGIN: readonly Row[] = [
  {
    name: 'a standby cascades, and a permanent slot is unused',
    arrange: async (cluster) => {
      const [first = '', second = ''] = await cluster.standbys()
      await configure({ slots: { spare: { type: 'physical' } } })(cluster)
      await cluster.setTags(second, { replicatefrom: first })
      await until(
        'the cascade',
        PATIENCE_MS,
        async () => (await cluster.sql(first, 'select state from pg_stat_replication')) === 'streaming',
      )
    },
    writes: 'accepted',
    alerts: ['patroni.slot-unused (pending)'],
    passing: ['standby-astray'],
  },
  {
    name: 'read-only by ALTER SYSTEM',
    arrange: (cluster) =>
      onLeader(cluster, 'alter system set default_transaction_read_only = on', 'select pg_reload_conf()'),
    restore: (cluster) =>
      onLeader(cluster, 'alter system reset default_transaction_read_only', 'select pg_reload_conf()'),
    writes: 'refused',
    says: /read-only/,
    alerts: ['postgres.read-only'],
    step: 'lift-read-only',
  },
  {
    name: 'synchronous mode',
    arrange: (cluster) => makeSynchronous(cluster, false),
    writes: 'accepted',
    canLose: 1,
    fail,
    says: /synchronous/,
    alerts: [],
  },
  {
    name: 'the database password was changed',
    arrange: (cluster) =>
      onLeader(
        cluster,
        `alter role ${MONITOR.user} password 'other'`,
        `select pg_terminate_backend(pid) from pg_stat_activity where usename = '${MONITOR.user}'`,
      ),
    writes: 'accepted',
    canLose: 2,
    fail,
    alerts: ['patroni.db-login'],
  },
  {
    name: 'strict mode with standbys that hang',
    arrange: async (cluster) => {
      await makeSynchronous(cluster, true)
      for (const name of await cluster.standbys()) cluster.servers.pause(name)
    },
    writes: 'refused',
    alerts: ['node-failed', 'quorum-lost'],
    step: 'reach-member',
  },
  { ...STOPPED_FOR_UPGRADE, name: 'Patroni is stopped on the primary, whose PostgreSQL is queried' },
]

for (const [engine, hasLogin, situations] of [
  ['Patroni', false, WITHOUT_LOGIN],
  ['Patroni with a database login', true, WITH_LOGIN],
] as const) {
  agreement(engine, {
    isInstalled: patroniInstalled(),
    situations,
    start: () => PatroniCluster.start({ hasLogin }),
    tryWrite: async (cluster) => ((await cluster.takesWrite()) ? 'accepted' : 'refused'),
  })
}
