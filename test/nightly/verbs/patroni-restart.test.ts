/** Restarts through Patroni whose order or waits differ: lowered settings, and a member fed from the archive. */
import { describe, expect, test } from 'vitest'
import { blockersOf, CLUSTER } from '../../integration/engines/support/operations'
import { Writer } from '../../integration/engines/support/operations-writer'
import { patroniInstalled, type PatroniCluster } from '../../integration/engines/support/patroni'
import { MEMBERS, operatedPatroni } from '../../integration/engines/support/patroni-operated'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { until } from '../../integration/support/until'

const isPending = (cluster: PatroniCluster, name: string): boolean =>
  cluster.stored(`members/${name}`).includes('"pending_restart":true')

/** Skips the test on a Patroni that names no pending settings, which also lacks the tag nostream. */
async function configure(
  cluster: PatroniCluster,
  postgresql: object,
  skip: (condition: boolean) => void,
): Promise<void> {
  await cluster.call('PATCH', '/config', { postgresql })
  await until('a pending restart', PATIENCE_MS, () => MEMBERS.every((name) => isPending(cluster, name)))
  skip(!cluster.stored('members/p1').includes('pending_restart_reason'))
}

const valuesOf = (cluster: PatroniCluster, setting: string): Promise<string[]> =>
  Promise.all(MEMBERS.map((name) => cluster.sql(name, `show ${setting}`)))

describe.skipIf(!patroniInstalled())('Patroni', () => {
  test('a change made elsewhere is one item, whose plan announces it', async () => {
    const { cluster, quorate, store } = await operatedPatroni({ hasLogin: true })
    await configure(cluster, { parameters: { max_connections: 150, shared_buffers: '48MB' } }, () => {})
    const { stdout } = await quorate.cli('observe', CLUSTER)
    const items = JSON.parse(stdout).summary.issues.filter(({ code }) => code === 'patroni.pending-restart')
    expect(items.map((each) => JSON.stringify(each))).toEqual([
      expect.stringMatching(/p1.*p2.*p3.*max_connections: 100->150/),
    ])

    const writer = await Writer.start(store)
    const plan = await quorate.readyPlan('restart', '--all')
    const { run } = await quorate.succeed('apply', plan.id, '--yes')
    expect(JSON.stringify(plan.summary)).toMatch(
      /max_connections: 100->150.*shared_buffers|shared_buffers.*max_connections: 100->150/,
    )
    expect(run?.check?.findings).toEqual([])
    expect(await valuesOf(cluster, 'max_connections')).toEqual(['150', '150', '150'])
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('a rolling restart lowers a setting, also while it raises another', async ({ skip }) => {
    const { cluster, quorate, store, leader, second } = await operatedPatroni({ hasLogin: true })
    await cluster.sql(leader, 'create unlogged table carts ()')
    const switchover = await quorate.readyPlan('switchover')
    const writer = await Writer.start(store)
    await configure(cluster, { parameters: { max_connections: 60 } }, skip)
    const observed = await quorate.cli('observe', CLUSTER)
    const alone = await quorate.plan('restart', second)
    const plan = await quorate.readyPlan('restart', '--all')
    await quorate.succeed('apply', plan.id, '--yes')
    expect(await valuesOf(cluster, 'max_connections')).toEqual(['60', '60', '60'])
    expect(JSON.stringify(plan.summary)).toContain('max_connections: 100->60')
    expect(JSON.stringify(switchover.warnings)).toContain('carts')
    expect(observed.stdout).toContain('changed settings (max_connections: 100->60)')
    expect(blockersOf(alone.plan)).toEqual(['settings-order: unknown'])

    await configure(cluster, { parameters: { max_connections: 50, max_wal_senders: 12 } }, skip)
    expect(blockersOf((await quorate.plan('restart', leader)).plan)).toEqual(['settings-order: not-met'])
    await quorate.perform('restart', '--all')
    expect(await valuesOf(cluster, 'max_connections')).toEqual(['50', '50', '50'])
    expect(await valuesOf(cluster, 'max_wal_senders')).toEqual(['12', '12', '12'])
    expect(await cluster.leader()).toBe(leader)
    expect(await writer.finish()).toMatchObject({ lost: 0 })

    const stale = await quorate.readyPlan('restart', second)
    await configure(cluster, { parameters: { max_connections: 40 } }, skip)
    const { run } = await quorate.apply(stale)
    expect(run?.state).toBe('failed')
    expect(JSON.stringify(run?.failure)).toContain('max_connections: 50->40')
  })

  test('a member that is fed from the archive is restarted like any other', async ({ skip }) => {
    const { cluster, quorate, store } = await operatedPatroni()
    const archive = cluster.servers.folder('archive')
    const parameters = {
      archive_mode: 'on',
      archive_timeout: 3,
      archive_command: `cp %p ${archive}/%f.part && mv ${archive}/%f.part ${archive}/%f`,
    }
    await configure(cluster, { parameters, recovery_conf: { restore_command: `cp ${archive}/%f %p` } }, skip)
    await cluster.patronictl('restart', 'shop', '--force')
    const [fed = ''] = await cluster.standbys()
    await cluster.setTags(fed, { nostream: true })
    const writer = await Writer.start(store)
    await until('archive recovery', PATIENCE_MS, () => cluster.stored(`members/${fed}`).includes('in archive recovery'))
    await quorate.perform('restart', '--all')
    await quorate.perform('restart', fed)
    await configure(cluster, { parameters: { max_connections: 60 } }, skip)
    await quorate.perform('restart', '--all')
    expect(await valuesOf(cluster, 'max_connections')).toEqual(['60', '60', '60'])
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })
})
