/** MongoDB replica sets. Only the rows that say so grant the optional action `inprog`. */
import { rmSync } from 'node:fs'
import { Long, UUID, type Document } from 'bson'
import { expect } from 'vitest'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { APPLICATION, CANARY, hasMongodb, MONITOR, ReplicaSet } from '../../integration/engines/support/mongodb'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { value } from '../../integration/support/console'
import { until } from '../../integration/support/until'
import { agreement, type Outcome, type Situation } from './table'

const WRITE_MS = 3_000
const CONNECTIONS_MAX = 60
const FLAGS = [
  `--maxConns=${CONNECTIONS_MAX}`,
  '--setParameter=enableTestCommands=1',
  '--setParameter=transactionLifetimeLimitSeconds=600',
  '--setParameter=storageEngineConcurrentWriteTransactions=16',
  '--setParameter=numInitialSyncAttempts=100',
]
const UPDATE = { update: 'orders', updates: [{ q: { _id: 1 }, u: { $inc: { n: 1 } }, upsert: true }] }
const INSERT = { insert: 'events', documents: [{}] }
const LAG = 'mongodb.lag (pending)'
const UNDATED = 'MongoDB does not date a wait'

/** A set with an application, which keeps one connection open and opens another for each update. */
async function start(members: readonly Document[]) {
  const set = await ReplicaSet.launch({ members, flags: FLAGS })
  const primary = await set.primary()
  const open = await set.connect(primary, APPLICATION)
  for (const write of [UPDATE, INSERT]) await open.command(write, 'shop')
  return {
    set,
    primary,
    open,
    others: set.names.filter((name) => name !== primary),
    /** What the open connection inserts. */
    insert: INSERT as Document,
    target: () => set.target(),
    close: () => set.servers.close(),
  }
}
type Cluster = Awaited<ReturnType<typeof start>>

async function tryWrite({ set, primary, others, open, insert }: Cluster): Promise<Outcome> {
  const limit = { maxTimeMS: WRITE_MS }
  const writes =
    set.servers.pidOf(primary) === null
      ? [set.ask(await set.primary(others), { ...UPDATE, ...limit }, 'shop', APPLICATION)]
      : [
          set.ask(primary, { ...UPDATE, ...limit, writeConcern: { w: 'majority' } }, 'shop', APPLICATION),
          open.command({ ...insert, ...limit }, 'shop'),
        ]
  const replies = await Promise.all(
    writes.map((each) =>
      withTimeoutOr(
        each.catch(() => null),
        2 * WRITE_MS,
        null,
      ),
    ),
  )
  const taken = replies.map((reply) => reply?.['n'] === 1 && !('writeConcernError' in reply))
  return taken.every(Boolean) ? 'accepted' : taken.some(Boolean) ? 'partial' : 'refused'
}

/** Starts clients that repeat a command until the set is closed. */
async function repeat({ set, primary }: Cluster, clients: number, command: Document): Promise<void> {
  for (let started = 0; started < clients; started += 1) {
    const client = await set.connect(primary, APPLICATION)
    void (async () => {
      for (;;) {
        client.connection.resetByteCount()
        await client.command(command, 'shop')
      }
    })().catch(() => undefined)
  }
}

const lock = ({ set }: Cluster, names: readonly string[]) =>
  Promise.all(names.map((name) => set.ask(name, { fsync: 1, lock: true })))
const grantInprog = ({ set, primary }: Cluster) =>
  set.ask(primary, {
    grantPrivilegesToRole: 'quorate',
    privileges: [{ resource: { cluster: true }, actions: ['inprog'] }],
  })
const leaveTransactionOpen = ({ set, primary }: Cluster) =>
  set.ask(
    primary,
    { ...UPDATE, lsid: { id: new UUID() }, txnNumber: Long.ONE, startTransaction: true, autocommit: false },
    'shop',
  )

const queueBehindMigration = (writers: number) => async (cluster: Cluster) => {
  await leaveTransactionOpen(cluster)
  await repeat(cluster, 1, { collMod: 'orders', validator: {} })
  await repeat(cluster, writers, { ...INSERT, insert: 'orders' })
}
async function queueForDocument(cluster: Cluster): Promise<void> {
  await leaveTransactionOpen(cluster)
  await repeat(cluster, 3, UPDATE)
}

const table = (members: readonly Document[], situations: readonly Situation<Cluster>[]) => ({
  isInstalled: hasMongodb(),
  start: () => start(members),
  tryWrite,
  situations,
})

agreement<Cluster>(
  'MongoDB',
  table(
    [{}, {}, {}],
    [
      {
        name: 'both secondaries are locked',
        async arrange(cluster) {
          await lock(cluster, cluster.others)
          await repeat(cluster, 3, { ...INSERT, writeConcern: { w: 'majority', wtimeout: 1_000 } })
        },
        writes: 'refused',
        says: /^Writes have stopped(?!.*as configured).*majority commit point is not advancing/,
        alerts: ['writes-stalled', 'member-stalled', LAG],
        passing: ['cannot-take-over'],
        step: 'relieve-replica',
      },
      {
        name: 'both secondaries are locked, and flow control lets some writes with w: 1 pass',
        async arrange(cluster) {
          await lock(cluster, cluster.others)
          cluster.insert = { ...INSERT, writeConcern: { w: 1 } }
          await repeat(cluster, 1, INSERT)
          await repeat(cluster, 1, { ...INSERT, writeConcern: { w: 1, j: true } })
        },
        writes: 'partial',
        alerts: ['writes-waiting', 'member-stalled', LAG],
        step: 'relieve-replica',
      },
      {
        name: 'one secondary is locked',
        arrange: (cluster) => lock(cluster, cluster.others.slice(1)),
        writes: 'accepted',
        canLose: 0,
        alerts: ['member-stalled', LAG],
      },
      {
        name: 'an initial sync keeps failing',
        async arrange({ set, primary, others: [name = '', other = ''] }) {
          await set.servers.kill(name)
          const data = {
            failCommands: ['listCollections'],
            namespace: 'shop',
            failInternalCommands: true,
            errorCode: 8,
          }
          const failPoint = { configureFailPoint: 'failCommand', mode: 'alwaysOn', data }
          for (const source of [primary, other]) await set.ask(source, failPoint)
          rmSync(set.folderOf(name), { recursive: true })
          set.run(name)
        },
        writes: 'accepted',
        canLose: 0,
        alerts: ['member-stalled'],
        passing: ['node-failed'],
      },
      {
        name: 'the canary writes, and members have collections of their own',
        async arrange({ set, others: [name = ''] }, { client, clusterId, untilSeen }) {
          await set.ask(name, { create: 'notes' }, 'local')
          await set.ask(name, { profile: 2 }, 'shop')
          const denied = await client.call('canary.start', { clusterId, auth: MONITOR })
          expect(JSON.stringify(denied)).toContain('insert and update actions on quorate.canary')
          value(await client.call('canary.start', { clusterId, auth: CANARY }))
          await untilSeen('the canary', ({ derivation }) => derivation.evidence?.kind === 'canary')
        },
        writes: 'accepted',
        canLose: 1,
        alerts: [],
        fail: ({ set, primary }) => set.servers.kill(primary),
      },
    ],
  ),
)

agreement<Cluster>(
  'MongoDB with an arbiter',
  table(
    [{}, {}, { arbiterOnly: true }],
    [
      {
        name: 'the secondary is locked',
        arrange: (cluster) => lock(cluster, cluster.others.slice(0, 1)),
        writes: 'partial',
        canLose: 0,
        alerts: ['mongodb.majority-writes', 'member-stalled', LAG],
        step: 'restore-members',
      },
    ],
  ),
)

agreement<Cluster>(
  'MongoDB alone',
  table(
    [{}],
    [
      {
        name: 'the primary is locked',
        async arrange(cluster) {
          await lock(cluster, [cluster.primary])
          await repeat(cluster, 2, INSERT)
        },
        writes: 'refused',
        needsHistoryBecause: UNDATED,
        says: /global lock.*fsyncLock/,
        alerts: ['writes-stalled'],
        step: 'read-log',
      },
      {
        name: 'writers queue behind a migration',
        arrange: queueBehindMigration(4),
        writes: 'partial',
        needsHistoryBecause: UNDATED,
        says: /table lock/,
        alerts: ['writes-waiting'],
        step: 'release-lock',
      },
      {
        name: 'writers queue behind a migration, with inprog',
        arrange: (cluster) => grantInprog(cluster).then(() => queueBehindMigration(4)(cluster)),
        writes: 'partial',
        says: /4 writes are waiting.*shop\.orders: opid \d+ .* is waiting for an exclusive lock; oldest open transaction/,
        alerts: ['writes-waiting'],
        step: 'release-lock',
      },
      {
        name: 'that queue takes all write tickets',
        arrange: queueBehindMigration(18),
        writes: 'refused',
        needsHistoryBecause: UNDATED,
        says: /no write ticket is free/,
        alerts: ['writes-stalled'],
        passing: ['writes-waiting'],
        step: 'release-lock',
      },
      {
        name: 'writers need a document of an open transaction',
        arrange: queueForDocument,
        writes: 'partial',
        needsHistoryBecause: UNDATED,
        says: /row lock/,
        alerts: ['writes-waiting'],
        step: 'release-lock',
      },
      {
        name: 'writers need a document of an open transaction, with inprog',
        arrange: (cluster) => grantInprog(cluster).then(() => queueForDocument(cluster)),
        writes: 'partial',
        says: /3 writes are waiting for a row lock.*oldest open transaction/,
        alerts: ['writes-waiting'],
        step: 'release-lock',
      },
      {
        name: 'user writes are blocked',
        arrange: ({ set, primary }) => set.ask(primary, { setUserWriteBlockMode: 1, global: true }),
        writes: 'refused',
        alerts: ['mongodb.write-block'],
      },
      {
        name: 'no connection is left, with inprog',
        async arrange(cluster) {
          await grantInprog(cluster)
          const hold = async () => (await cluster.set.connect(cluster.primary, null)).command({ hello: 1 })
          await until('a rejected connection', PATIENCE_MS, () =>
            hold().then(
              () => false,
              () => true,
            ),
          )
        },
        writes: 'partial',
        needsHistoryBecause: 'a single look gets no connection either',
        says: /has run out of connections.*\d+ × 127\.0\.0\.1/,
        alerts: ['mongodb.max-connections'],
        step: 'free-connections',
      },
    ],
  ),
)
