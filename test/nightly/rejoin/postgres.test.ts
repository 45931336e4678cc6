import { describe, expect, it } from 'vitest'
import type { VerbInput } from '#contract/plans'
import { canRun, CLUSTER, DATA, deploy, PATIENCE_MS, postgres, type Site } from '../../bed'
import { FOLDERS } from '../../bed/engines/postgres'
import { expectSaved, expectWhole, leaveFree, loseWrites, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { serviceFlags } from '../../integration/engines/support/host-commands'
import { connectAssistant, REVISIONS } from '../../integration/support/assistant'
import { until } from '../../integration/support/until'
import { expectListed, READ_WAL, untilOnIncident } from './support'

const failOver = (site: Site) => loseWrites(site, () => site.quorate.perform('failover', '--accept-loss'))
const settings = (member: string) => (member === 'n1' ? [`work_mem = '7MB'`] : [])
const OWN = `select current_setting('cluster_name'), current_setting('work_mem'), pg_is_in_recovery()`

/** Stands in for a rewind that writes far more than was expected. */
const FILLING_REWIND = `#!/bin/sh
fallocate -l $(($(df -k --output=avail ${DATA} | tail -1) - 4096))K ${DATA}/filler; sleep 600`

const planOf = async ({ quorate }: Site, verb: string, input: VerbInput) =>
  quorate.call('operations.plan', { clusterId: await quorate.clusterId(), verb, input, waive: [] })

async function expectRefused(site: Site, argv: string, reason: RegExp): Promise<void> {
  const [verb = '', member = '', flag] = argv.split(' ')
  const reply = await planOf(site, verb, { member, rebuild: flag === '--rebuild' })
  expect(JSON.stringify('plan' in reply ? reply.plan.conditions.map((each) => each.reason) : reply)).toMatch(reason)
}

/** Resolves once a slow copy is under way. */
async function startCopy(site: Site, member: string, maxRate: string) {
  const [{ quorate }, reply] = [site, await planOf(site, 'rejoin', { member, rebuild: true, maxRate })]
  if (!('plan' in reply)) throw new Error(reply.refusal.message.en)
  const { id, conditions } = reply.plan
  expect(conditions.flatMap(({ reason }) => reason?.message.en ?? [])).toEqual([])
  const run = async () => (await quorate.call('operations.get', { id })).run
  expect(await quorate.call('operations.apply', { id })).toHaveProperty('run')
  await until('progress', PATIENCE_MS, async () => {
    const now = await run()
    expect(now?.failure).toBeNull()
    return (now?.copied?.bytes ?? 0) > 0
  })
  const ended = async () => {
    await until('its end', PATIENCE_MS, async () => (await run())?.endedAtMs !== null)
    return run()
  }
  return { id, ended }
}

describe.runIf(canRun(postgres)).concurrent('PostgreSQL', () => {
  it('rewinds a former primary, and then stops and starts the new one', async () => {
    await using site = await deploy(postgres, { ...REPAIR_LAYOUT, settings })
    const loss = await failOver(site)
    await expectRefused(site, `rejoin ${loss.primary}`, /is the leader/)
    await expectRefused(site, 'start n1', /plan db rejoin n1/)
    const { count } = await untilOnIncident(site, 'on-disk')
    // The last commit may not have been acknowledged.
    expect([0, 1]).toContain(Number(count) - loss.lost.length)
    expect(await site.bed.host('n1').run('ls')).not.toContain('pg.quorate')
    await expectListed(site, 'on-disk', loss.lost)
    const run = await performOnce(site, 'rejoin', 'n1')
    expect(run.summary).toContain('rewound')
    await expectListed(site, 'saved', loss.lost)
    expect(await untilOnIncident(site, 'saved')).toMatchObject({ count, path: run.savedWrites?.path })
    await expectSaved(site, loss, run.savedWrites?.path, READ_WAL)
    expect(await site.db.query('n1', OWN)).toBe('n1\t7MB\tt')
    await performOnce(site, 'stop', loss.primary, '--max-pause', '30s')
    expect(site.bed.host(loss.primary).runs('postgres')).toBe(false)
    await performOnce(site, 'start', loss.primary)
    await expectWhole(site, loss)
  })

  it('keeps the old data through a cancelled copy, a full disk and a killed console', async () => {
    await using site = await deploy(postgres, { ...REPAIR_LAYOUT, settings })
    const [{ quorate }, host, loss] = [site, site.bed.host('n1'), await failOver(site)]
    const digest = (folder: string) => host.run(`cd ${folder}; find . -type f | sort | xargs cat | cksum`)
    const before = await digest('pg')
    const cancelled = await startCopy(site, 'n1', '200K')
    await quorate.call('operations.cancel', { id: cancelled.id })
    expect(await cancelled.ended()).toMatchObject({ state: 'rolled-back' })
    expect(await host.run('ls pg.quorate; ps -e')).not.toMatch(/new-data|pg_basebackup/)
    const full = await startCopy(site, 'n1', '2M')
    await leaveFree(host, 2_048)
    expect((await full.ended())?.failure?.message.en).toMatch(/No space/)
    expect(await digest('pg')).toBe(before)
    await expectRefused(site, 'rejoin n1 --rebuild', /--accept-loss/)
    await host.run(`mount -o remount,size=1g ${DATA}`)
    const last = await startCopy(site, 'n1', '4M')
    await quorate.host.kill('quorate')
    await until('the end of the copy', PATIENCE_MS, async () =>
      /^0$/m.test(await host.run('cat pg.quorate/*/job-copy/exit')),
    )
    await quorate.start()
    const run = await last.ended()
    expect([run?.state, run?.failure]).toEqual(['done', null])
    expect(await digest('pg.quorate/*/old-data')).toBe(before)
    await expectSaved(site, loss, run?.savedWrites?.path, READ_WAL)
    expect(await site.db.query('n1', OWN)).toBe('n1\t7MB\tt')
    await expectWhole(site, loss)
  })

  it('rebuilds after a failed rewind, and deletes for lack of space only if that makes room', async () => {
    const users = { ...postgres.users, replication: 'quorate' }
    const serviceOptions = { ...FOLDERS, binDir: `${DATA}/bin` }
    await using site = await deploy({ ...postgres, users, serviceOptions }, { ...REPAIR_LAYOUT, settings })
    await site.bed.host('n1').run('mkdir -m 755 bin')
    await site.db.query('n1', 'alter role quorate replication')
    const [{ quorate, db }, host, loss] = [site, site.bed.host('n1'), await failOver(site)]
    await db.query(loss.primary, `insert into bulk select repeat('x', 1000) from generate_series(1, 20000); checkpoint`)
    const rewind = await quorate.readyPlan('rejoin', 'n1')
    expect(JSON.stringify(rewind.warnings)).toContain('password for quorate_operator will be sent to n1')
    // The volume runs out once it is marked.
    const interrupt = 'cat >bin/pg_rewind; chmod 755 bin/pg_rewind'
    quorate.atStep({ phase: 'before', stepId: 'rewind' }, () => host.run(interrupt, FILLING_REWIND))
    const { run } = await quorate.apply(rewind)
    expect(JSON.stringify(run?.failure)).toMatch(/No space.*Do not start the member/)
    await host.run('rm bin/pg_rewind filler')
    await expectRefused(site, 'start n1', /incomplete/)
    await expectRefused(site, 'restart n1', /incomplete/)
    expect(
      (await host.exec(['runuser', '-u', 'postgres', '--', `${FOLDERS.binDir}/postgres`, '-D', FOLDERS.pgdata])).code,
    ).not.toBe(0)

    await leaveFree(host, 70_000)
    await expectRefused(site, 'rejoin n1', /--accept-loss/)
    const deletion = await quorate.readyPlan('rejoin', 'n1', '--accept-loss')
    expect(JSON.stringify(deletion.warnings)).not.toContain('quorate_operator')
    await host.run('cp -al pg/base linked; cp -al pg/pg_wal linked')
    expect((await quorate.apply(deletion)).run?.failure?.message).toContain('Nothing was deleted')
    await host.run('rm -r linked; test -d pg/base')

    quorate.atStep({ phase: 'sent', stepId: 'copy' }, async () => {
      await until('the copy', PATIENCE_MS, async () => (await host.run('ls pg.quorate/new-data || :')) !== '')
      await leaveFree(host, 4_096)
    })
    const full = await quorate.apply(await quorate.readyPlan('rejoin', 'n1', '--accept-loss', '--max-rate', '8M'))
    expect(JSON.stringify(full.run?.failure)).toMatch(/No space.*Enlarge/)
    expect(await host.run('ls pg')).toBe('')
    await leaveFree(host, 500_000)
    await performOnce(site, 'rejoin', 'n1')
    await expectSaved(site, loss, run?.savedWrites?.path, READ_WAL)
    expect(await db.query('n1', OWN)).toBe('n1\t7MB\tt')
    await expectWhole(site, loss)
  })

  it('refuses the wrong host, and rewinds a running second primary with links and outside configuration', async () => {
    await using site = await deploy(postgres, { ...REPAIR_LAYOUT, settings, isDeclared: false })
    const [{ quorate, db }, host] = [site, site.bed.host('n1')]
    for (const each of db.hosts) await each.run('install -d -o postgres space')
    await db.query('n1', `create tablespace space location '${DATA}/space'`)
    await db.query('n1', 'alter table written set tablespace space')
    const loss = await failOver(site)
    const setService = (service: object) =>
      quorate.succeed('cluster', 'service', CLUSTER, 'n1', ...serviceFlags({ ...site.serviceOf('n1'), ...service }))
    await setService({ host: loss.primary })
    await expectRefused(site, 'rejoin n1 --rebuild', /does not have the address/)
    await expectRefused(site, 'stop n1', /configured for \S+ belong to/)
    await setService({})
    await host.run(`mv pg/pg_wal wal; ln -s ${DATA}/wal pg/pg_wal; mv pg/postgresql.conf .; rm pg/standby.signal; chown root .
      sed -i '$s|$| -c config_file=${DATA}/postgresql.conf|' /run/services/postgres.sh`)
    await site.bed.reject('app', 'n1')
    await host.start('postgres')
    await db.until('n1', OWN, /f$/)
    await expectRefused(site, `rejoin ${loss.primary} --rebuild`, /not the other way round/)
    await expectRefused(site, 'rejoin n1 --rebuild', /tablespaces/)
    const run = await performOnce(site, 'rejoin', 'n1', '--save-to', '/tmp/it is')
    await expectSaved(site, loss, `'${run.savedWrites?.path}'`, READ_WAL)
    expect(await db.query('n1', OWN)).toBe('n1\t7MB\tt')
    await expectWhole(site, loss)
  })

  it('follows without a rewind, stops at a change of leader, and copies onto a mount point without its WAL', async () => {
    await using site = await deploy(postgres, { ...REPAIR_LAYOUT, settings })
    const [{ quorate, db, bed }, host] = [site, site.bed.host('n1')]
    await host.stop('postgres')
    await quorate.perform('failover', '--accept-loss', '--to', 'n2')
    expect((await performOnce(site, 'rejoin', 'n1')).summary).toContain('has not diverged')
    expect(await db.query('n1', 'select count(*) from pg_replication_slots')).toBe('0')
    quorate.atStep({ phase: 'after', stepId: 'copy' }, async () => {
      await bed.host('n2').stop('postgres')
      await db.query('n3', 'select pg_promote()')
    })
    const { run } = await quorate.apply(await quorate.readyPlan('rejoin', 'n1', '--rebuild'))
    expect(run?.failure?.message).toMatch(/no longer the only leader/)
    await quorate.succeed('resolve', CLUSTER, '--confirm', db.endpoint('n3'))
    const writer = await site.startWriter()
    await host.run('rm pg/pg_wal/????????????????????????; mount --bind pg pg')
    await performOnce(site, 'rejoin', 'n1')
    await performOnce(site, 'rejoin', 'n2')
    expect(await db.query('n1', OWN)).toBe('n1\t7MB\tt')
    await expectWhole(site, { writer, lost: [] })
  })
})

it.runIf(canRun(postgres))('an assistant gets from what is wrong to the repair of a failover', async () => {
  const serviceOptions = { ...postgres.serviceOptions, logFiles: [`/run/services/${postgres.service}.log`] }
  await using site = await deploy({ ...postgres, serviceOptions }, REPAIR_LAYOUT)
  const loss = await failOver(site)
  const { count } = await untilOnIncident(site, 'on-disk')
  for (const revision of REVISIONS) {
    const { ask } = await connectAssistant(['--data', site.quorate.dataDirectory], { revision })
    const { incidents } = await ask('what_needs_attention')
    const incident = await ask('explain_incident', { id: incidents[0].id })
    expect
      .soft(incident)
      .toMatchObject({
        cause: expect.stringContaining('n1'),
        'lost-writes': expect.stringContaining(`${count} transactions`),
        nextStep: { command: expect.stringContaining(`quorate plan ${CLUSTER} rejoin n1`) },
      })
    expect(JSON.stringify(incident)).not.toContain('untrustedClusterText')
  }
  const { ask } = await connectAssistant(['--data', site.quorate.dataDirectory, '--evidence'])
  const about = { cluster: CLUSTER, member: loss.primary }
  expect((await ask('list_sessions', about)).members[0].connections).toBeGreaterThan(0)
  expect((await ask('read_logs', { ...about, grep: 'timeline' })).untrustedClusterText.join()).toContain('new timeline')
})
