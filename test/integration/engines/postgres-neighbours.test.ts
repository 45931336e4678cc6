/** Faults whose evidence is not in the member itself: at its pooler, and at a logical subscriber. */
import { spawnSync } from 'node:child_process'
import { userInfo } from 'node:os'
import pg from 'pg'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { ok } from '#core/base'
import { PRIVILEGES } from '#main/ssh/shell'
import { Logs } from '#console/diagnosis/logs'
import { engineOf } from '#console/engines/driver-table'
import { hostPlace } from '#console/hosts/places/host'
import { until } from '../support/until'
import { MONITOR, PostgresCluster, program } from './support/postgres'
import { installed, PATIENCE_MS } from './support/servers'
import { watch } from './support/watched'

const unused = () => Promise.reject(new Error('unused'))

/** The member's host is this machine. */
function logsOf(logFile: string): Logs {
  const service = { host: 'db1', logFiles: [logFile], runAs: userInfo().username }
  const run = (script: string): string =>
    spawnSync('sh', ['-c', `exec 2>&1\n${PRIVILEGES}\n${script}`]).stdout.toString()
  return new Logs({
    nameOf: (id) => id,
    nowMs: Date.now,
    hosts: {
      placesOf: () => [hostPlace(service, unused, unused)],
      read: (_host, script) => Promise.resolve(ok({ exitCode: 0, output: run(script) })),
    },
    membersOf: () => [{ id: 'p1', name: 'p1' }],
    storeOf: () => null,
    engineOf: () => engineOf({ engine: 'postgres' }),
    clockOffsetMs: () => 0,
    inspect: unused,
  })
}

describe.skipIf(!installed('postgresql pgbouncer', program('postgres'), 'pgbouncer'))('beside PostgreSQL', () => {
  let cluster: PostgresCluster
  beforeAll(async () => {
    cluster = await PostgresCluster.start({ standbys: 0 })
  })
  afterAll(() => cluster.close())

  test.runIf(process.platform === 'linux')('the log of a member has the errors of its PgBouncer', async () => {
    const logFile = `${cluster.servers.folder('elsewhere')}/pool.log`
    const endpoint = await cluster.startPooler([
      `logfile = ${logFile}`,
      'default_pool_size = 1',
      'query_wait_timeout = 1',
    ])
    const [holder, waiter] = [0, 1].map(
      () => new pg.Client(`postgres://${MONITOR.user}:${MONITOR.password}@${endpoint}/postgres`),
    )
    for (const each of [holder, waiter]) {
      await each?.on('error', () => undefined).connect()
      onTestFinished(() => each?.end())
    }
    const logs = logsOf(cluster.servers.pathOf('p1.log'))
    const read = () => logs.read({ clusterId: 'c', sinceMs: 0, skipsKernel: true }, new AbortController().signal)
    await holder?.query('begin')
    expect((await read()).sources).toHaveLength(1)

    await expect(waiter?.query('select 1')).rejects.toThrow('query_wait_timeout')
    const { entries, sources } = await read()
    const error = { severity: 'error', code: 'query_wait_timeout', fields: { user: MONITOR.user } }
    expect(entries.filter((each) => each.program === 'pgbouncer')).toMatchObject([error, error])
    expect(sources.at(-1)).toMatchObject({ kind: 'file', name: logFile, problem: null })
  })

  test('a subscriber that fails at each retry is stuck, until it gets on', async () => {
    const subscriber = await PostgresCluster.start({ standbys: 0 })
    onTestFinished(() => subscriber.close())
    await cluster.sql('p1', 'create publication news for table notes')
    await subscriber.set('p1', { wal_retrieve_retry_interval: '1500ms' })
    await subscriber.sql(
      'p1',
      `create subscription news connection '${cluster.conninfo('p1')}' publication news with (copy_data = false)`,
    )
    const watched = await watch(cluster.target())
    const slotCodes = async (): Promise<string[]> =>
      (await watched.see()).derivation.issues.map(({ code }) => code).filter((code) => code.startsWith('postgres.slot'))
    await watched.untilWell()

    await cluster.sql('p1', 'alter table notes add author text', `insert into notes values ('', '')`)
    await until('a stuck slot', PATIENCE_MS, async () => (await slotCodes()).join() === 'postgres.slot-stuck')
    await subscriber.sql('p1', 'alter table notes add author text')
    await until('a sound slot', PATIENCE_MS, async () => (await slotCodes()).length === 0)
  })
})
