import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { isUnknown, positionLabel, type Measured, type Position } from '#core/observation'
import { formatInEnglish } from '#console/engines/messages'
import { value } from '../support/console'
import { MONITOR, PostgresCluster, program } from './support/postgres'
import { installed } from './support/servers'
import { watch, type Seen } from './support/watched'

const saidBy = ({ moment }: Seen, name: string) => moment.observations.find((each) => each.name === name)?.groups[0]
const lsn = (position: Measured<Position> | undefined): string =>
  position === undefined || isUnknown(position) ? '' : positionLabel(position)

describe.skipIf(!installed('postgresql', program('postgres')))('PostgreSQL', () => {
  let cluster: PostgresCluster
  beforeAll(async () => {
    cluster = await PostgresCluster.start()
  })
  afterAll(() => cluster.close())

  test('a server that compiles cheap queries compiles none of a poll', async () => {
    const eager = await PostgresCluster.start({ standbys: 0 })
    onTestFinished(() => eager.close())
    await eager.set('p1', { jit_above_cost: '20', jit_dump_bitcode: 'on' })
    await (await watch(eager.target())).untilWell()
    expect(await eager.sql('p1', `select count(*) from pg_ls_dir('.') file where file like '%.bc'`)).toBe('0')
  })

  test('a standby hangs, the primary dies, and the promoted standby no longer waits for anybody', async () => {
    const watched = await watch(cluster.target('p3'))
    // p3 names its primary. Nobody names the port of p2, so it is only listed.
    await watched.untilSeen('p2 as a candidate', ({ derivation }) =>
      derivation.issues.some(
        ({ code, sentence }) =>
          code === 'postgres.unlisted' && formatInEnglish(sentence).includes(cluster.endpoint('p2')),
      ),
    )
    expect(await cluster.sql('p2', `select count(*) from pg_stat_activity where usename = '${MONITOR.user}'`)).toBe('0')
    value(
      await watched.client.call('engines.addEndpoint', {
        clusterId: watched.clusterId,
        endpoint: cluster.endpoint('p2'),
      }),
    )
    await watched.untilSaid(
      /^Writes go on\. p1 (is the|has been) leader .*timeline 1.* 2 standbys are following; can lose 1\. Quorate sees no automatic failover\.$/,
    )
    await watched.untilWell()

    const well = await watched.untilSeen('the values of psql', async (seen) => {
      const { log, peers = [] } = saidBy(seen, 'p1') ?? {}
      const own = [
        lsn(log?.last),
        ...peers.map(({ stages = {}, sync }) => [...Object.values(stages).map(lsn), sync].join('|')),
        lsn(saidBy(seen, 'p2')?.log.applied),
      ]
      const told = await cluster.sql(
        'p1',
        'select pg_current_wal_lsn()',
        'select sent_lsn, write_lsn, flush_lsn, replay_lsn, sync_state from pg_stat_replication order by application_name',
      )
      return own.join('\n') === `${told}\n${await cluster.sql('p2', 'select pg_last_wal_replay_lsn()')}`
    })
    expect(await cluster.servers.run([program('pg_controldata'), 'p1'])).toMatch(
      new RegExp(`identifier: +${String(well.moment.observations[0]?.extras['system_identifier'])}\n`),
    )
    expect(
      saidBy(well, 'p1')
        ?.slots?.map(({ name, isActive }) => [name, isActive])
        .sort(),
    ).toEqual([
      ['p2', true],
      ['p3', true],
    ])
    expect(JSON.stringify(well, (_key, value: unknown) => (typeof value === 'bigint' ? '' : value))).not.toContain(
      'of-replication',
    )
    await watched.untilSeen(
      'no time lag of idle standbys',
      ({ derivation: { lag } }) =>
        lag.length === 2 && lag.every(({ bytes, seconds }) => bytes === 0n && isUnknown(seconds)),
    )

    let sinceMs = Date.now()
    cluster.servers.pause('p3')
    await cluster.sql('p1', `insert into notes select repeat('x', 100) from generate_series(1, 1000)`)
    await watched.untilFiring('node-failed')
    const hung = await watched.untilSaid(/^Writes go on\. p1 (is the|has been) leader .*p3 (is|has been) unreachable/)
    expect(hung.derivation.lag.find(({ name }) => name === 'p3')?.bytes).toBeGreaterThan(100_000n)
    cluster.servers.resume('p3')
    await watched.untilWell()
    expect(await watched.firedSince(sinceMs)).toEqual(['node-failed'])

    sinceMs = Date.now()
    await cluster.servers.kill('p1')
    await watched.untilSaid(
      /^Writes have stopped.*No member is primary, and Quorate sees no automatic failover\. p1 .*refus/,
    )
    await watched.untilFiring('no-leader')
    await cluster.sql('p2', `select pg_create_physical_replication_slot('p3')`)
    await cluster.set('p3', { primary_conninfo: cluster.conninfo('p2') })
    await cluster.sql('p2', 'select pg_promote()')
    const promoted = await watched.untilSaid(/^Writes go on\. p2 (is the|has been) leader .*timeline 2/)
    expect(await cluster.servers.run(['cat', 'p2/pg_wal/00000002.history'])).toContain(
      `1\t${lsn(saidBy(promoted, 'p2')?.forkedAt)}\t`,
    )
    await watched.untilFiring('postgres.sync-lost')
    await watched.untilSeen(
      'p3 in the new timeline',
      (seen) =>
        seen.derivation.margin.agreeing === 2 &&
        seen.derivation.matrix.rows.every(({ cells }) => cells[1]?.verdict !== 'behind'),
    )

    await cluster.set('p2', { synchronous_standby_names: 'p3' })
    await watched.untilSeen(
      'p1 can be removed',
      async ({ moment }) =>
        (
          await watched.client.call('engines.forget', {
            clusterId: watched.clusterId,
            nodeId: moment.expected[0]?.id ?? '',
          })
        ).ok,
    )
    await watched.untilWell()
    expect(await watched.firedSince(sinceMs)).toEqual(['no-leader', 'node-failed', 'postgres.sync-lost'])
  })
})
