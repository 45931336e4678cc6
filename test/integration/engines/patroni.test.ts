import { describe, expect, onTestFinished, test } from 'vitest'
import { positionLabel } from '#core/observation'
import { runHere } from '../support/command-here'
import { PatroniCluster, patroniInstalled } from './support/patroni'
import { watch } from './support/watched'

describe.skipIf(!patroniInstalled())('Patroni', () => {
  test('one address shows three members as patronictl and psql do; a standby hangs, and the primary is killed', async () => {
    const cluster = await PatroniCluster.start({ hasLogin: true })
    onTestFinished(() => cluster.close())
    const watched = await watch(cluster.target())
    const leader = await cluster.leader()
    await watched.untilSaid(
      new RegExp(
        `^Writes go on\\. ${leader} (is the|has been) leader.* \\(timeline \\d+\\)\\. 2 standbys are following; can lose 2\\. That is an upper bound:`,
      ),
    )

    const [rows, printed] = await Promise.all([
      cluster.list(),
      runHere('observe', `patroni://${cluster.endpointOf('p2')}`, '--timeout', '30000'),
    ])
    expect(printed).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`${leader} holds it (reported by p1, p2, p3)`) as string,
    })
    const { moment } = await watched.untilSeen(
      'all at the LSN that psql tells',
      async ({ moment: { observations } }) => {
        const lsn = await cluster.sql(leader, 'select pg_current_wal_lsn()')
        return observations.every(
          ({ groups: [group], extras }) =>
            group !== undefined &&
            'value' in group.log.applied &&
            positionLabel(group.log.applied) === lsn &&
            extras['lockHolder'] === leader,
        )
      },
    )
    expect(
      moment.observations
        .toSorted((one, other) => one.name.localeCompare(other.name))
        .map(({ name, groups: [group] }) => [name, group?.role, group?.fence]),
    ).toEqual(
      rows.map(({ Member, Role, TL }) => [
        Member,
        Role === 'Leader' ? 'primary' : 'standby',
        { kind: 'pg-timeline', value: BigInt(TL) },
      ]),
    )
    await watched.untilSeen('the slots and metrics of PostgreSQL', (seen) => {
      const primary = seen.moment.observations.find(({ name }) => name === leader)
      return (
        primary?.clientAddress === cluster.databaseOf(leader) &&
        primary.groups[0]?.slots?.length === 2 &&
        primary.metrics?.['postgres.xid-age'] !== undefined
      )
    })
    await watched.untilWell()

    const [standby = ''] = await cluster.standbys()
    const stoppedAtMs = Date.now()
    cluster.servers.pause(standby)
    await watched.untilSaid(
      new RegExp(`^Writes go on\\..* ${standby} is unreachable.*; can lose 1 more\\. That is an upper bound:`),
    )
    await watched.untilFiring('node-failed')
    cluster.servers.resume(standby)
    await watched.untilWell()
    expect(await watched.firedSince(stoppedAtMs)).toEqual(['node-failed'])

    await cluster.servers.kill(leader)
    await watched.untilSaid(
      new RegExp(
        `^Writes have stopped.*\\. No member is primary, and none has taken over yet\\. ${leader} is refusing connections`,
      ),
    )
    await watched.untilFiring('no-leader')
    const after = await watched.untilSaid(
      new RegExp(
        `^Writes go on\\. (?!${leader}).* ${leader} is refusing connections.*; can lose 1 more\\. That is an upper bound:`,
      ),
    )
    expect(after.sentence).toMatch(new RegExp(`${await cluster.leader()} (is the|has been) leader`))
    expect([cluster.stored(`members/${leader}`), after.moment.expected.length]).toEqual(['', 3])
    cluster.servers.restart(leader)
    await watched.untilWell()
    expect(await watched.firedSince(stoppedAtMs)).toEqual(['no-leader', 'node-failed'])
  })
})
