import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { isUnknown, positionLabel } from '#core/observation'
import { ALL_VARIANTS } from '../../variants'
import { hasMariadb, MariadbCluster, NUMBERS } from './support/mariadb'
import { watch, type Seen } from './support/watched'

function appliedBy({ moment }: Seen, n: number): string {
  const applied = moment.observations.find(({ nodeId }) => nodeId === String(n))?.groups[0]?.log.applied
  return applied === undefined || isUnknown(applied) ? '' : positionLabel(applied)
}

describe.skipIf(!hasMariadb())('MariaDB with GTID replication', () => {
  let cluster: MariadbCluster
  beforeAll(async () => {
    cluster = await MariadbCluster.start()
  })
  afterAll(() => cluster.close())

  test('attaching and a check of readiness abort no connection', async () => {
    const aborted = (): Promise<string[]> =>
      Promise.all(NUMBERS.map((n) => cluster.sql(n, "SHOW GLOBAL STATUS LIKE 'Aborted_c%'")))
    const before = await aborted()
    const watched = await watch(cluster.target(3))
    await watched.untilWell()
    expect(await watched.client.call('readiness.get', { clusterId: watched.clusterId, isFresh: true })).toMatchObject({
      ok: true,
    })
    expect(await aborted(), cluster.servers.logOf('m3')).toEqual(before)
  })

  test('a replica hangs, the primary dies, and the promoted replica silently stops waiting for the other', async () => {
    const watched = await watch(cluster.target(3))
    await watched.untilSaid(
      /^Writes go on\. \S+ (is the|has been) leader .*last writer 1.* 2 standbys are following; can lose 2\. Quorate sees no automatic failover\.$/,
    )
    await watched.untilWell()

    await cluster.sql(1, 'SET gtid_domain_id = 7, gtid_seq_no = 9007199254740993; INSERT INTO shop.orders VALUES ()')
    const position = await cluster.sql(1, 'SELECT @@gtid_binlog_pos')
    expect(position).toMatch(/^0-1-\d+,7-1-9007199254740993$/)
    await watched.untilSeen(
      'the position that the client tells',
      (seen) =>
        NUMBERS.every((n) => appliedBy(seen, n) === position) &&
        seen.derivation.lag.every(({ entries }) => entries === 0n),
    )

    let sinceMs = Date.now()
    cluster.servers.pause('m3')
    await cluster.sql(1, 'INSERT INTO shop.orders VALUES ()')
    await watched.untilFiring('node-failed')
    await watched.untilSaid(
      new RegExp(`^Writes go on\\. .*:${cluster.port(3)} (is|has been) unreachable.*can lose 1 more`),
    )
    cluster.servers.resume('m3')
    for (const n of [2, 3]) await cluster.catchUp(n, 1)
    await watched.untilWell()
    expect(await watched.firedSince(sinceMs)).toEqual(['node-failed'])

    sinceMs = Date.now()
    await cluster.servers.kill('m1')
    await watched.untilSaid(/^Writes have stopped.*No member is primary, and Quorate sees no automatic failover\./)
    await watched.untilFiring('no-leader')
    await cluster.sql(3, 'SET GLOBAL rpl_semi_sync_slave_enabled = 0')
    await cluster.follow(3, 2)
    await cluster.sql(
      2,
      'STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = 0, rpl_semi_sync_master_timeout = 1, rpl_semi_sync_master_enabled = 1; INSERT INTO shop.orders VALUES ()',
    )
    await watched.untilSaid(
      new RegExp(`^Writes go on\\. \\S+:${cluster.port(2)} (is the|has been) leader .*last writer 2`),
    )
    await watched.untilFiring('mariadb.asynchronous')

    await cluster.sql(2, 'SET GLOBAL rpl_semi_sync_master_enabled = 0')
    await watched.untilSeen(
      'm1 can be removed',
      async () => (await watched.client.call('engines.forget', { clusterId: watched.clusterId, nodeId: '1' })).ok,
    )
    await watched.untilWell()
    expect(await watched.firedSince(sinceMs)).toEqual(['mariadb.asynchronous', 'no-leader', 'node-failed'])
  })
})

test.runIf(ALL_VARIANTS && hasMariadb())(
  'a replica that its primary has passed again after RESET MASTER has no known lag',
  async () => {
    const cluster = await MariadbCluster.start()
    onTestFinished(() => cluster.close())
    await cluster.sql(1, 'SET gtid_seq_no = 500; INSERT INTO shop.orders VALUES ()')
    await cluster.catchUp(2, 1)
    await cluster.sql(2, 'STOP SLAVE')
    await cluster.sql(1, 'SET GLOBAL rpl_semi_sync_master_enabled = 0; RESET MASTER; INSERT INTO shop.orders VALUES ()')
    await cluster.sql(2, 'START SLAVE')
    await expect.poll(() => cluster.sql(2, 'SHOW SLAVE STATUS'), { timeout: 30_000 }).toContain('fatal error 1236')
    await cluster.sql(1, 'SET gtid_seq_no = 600; INSERT INTO shop.orders VALUES ()')

    const watched = await watch({ ...cluster.target(), endpoints: [1, 2].map((n) => cluster.endpoint(n)) })
    await watched.untilSeen('an unknown lag, after a log that went back', ({ derivation, moment }) => {
      const why = moment.observations.find(({ nodeId }) => nodeId === '2')?.groups[0]?.ineligible?.[0]
      return why?.hasSourceGoneBack === true && isUnknown(derivation.lag.find(({ nodeId }) => nodeId === '2')?.entries)
    })
  },
)
