import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { canRun, DATA, deploy, PATIENCE_MS, patroni } from '../../bed'
import { FOLDERS } from '../../bed/engines/postgres'
import { expectSaved, expectWhole, loseWrites, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { READ_WAL, untilOnIncident } from './support'

const engine = { ...patroni, serviceOptions: FOLDERS }

describe.runIf(canRun(patroni)).concurrent('Patroni', () => {
  it('rewinds once the lost writes are saved, and copies before the data is set aside', async () => {
    await using site = await deploy(engine, REPAIR_LAYOUT)
    const loss = await loseWrites(site)
    await untilOnIncident(site, 'on-disk')
    const run = await performOnce(site, 'rejoin', 'n1')
    expect(run.summary).toContain('rewound')
    await expectSaved(site, loss, run.savedWrites?.path, READ_WAL)
    expect((await performOnce(site, 'rejoin', 'n1', '--rebuild')).results.join()).toContain('old-data')
    await expectWhole(site, loss)
  })

  it('saves them through the wrapper when it rewinds by itself', async () => {
    await using site = await deploy(engine, REPAIR_LAYOUT)
    const [host, loss] = [site.bed.host('n1'), await loseWrites(site)]
    host.write(
      'wrapper',
      readFileSync(new URL('../../../resources/patroni/quorate-pg-rewind', import.meta.url), 'utf8'),
    )
    await host.run(`chmod 755 wrapper; sed -i 's|"bin_dir"|"bin_name":{"pg_rewind":"${DATA}/wrapper"},&|' patroni.yml`)
    await host.start('patroni')
    await expectWhole(site, loss)
    const { path, count } = await untilOnIncident(site, 'saved')
    expect(count).toBeGreaterThanOrEqual(loss.lost.length)
    await expectSaved(site, loss, path, READ_WAL)
  })

  it('says that they are gone without the wrapper, and copies onto a mount point', async () => {
    await using site = await deploy(engine, REPAIR_LAYOUT)
    const loss = await loseWrites(site)
    const { count } = await untilOnIncident(site, 'on-disk')
    await site.bed.host('n1').start('patroni')
    await expectWhole(site, loss)
    expect(await untilOnIncident(site, 'gone')).toMatchObject({ count })

    const [host, writer] = [site.bed.host('n1'), await site.startWriter()]
    await host.stop('patroni')
    await host.run('mount --bind pg pg; mkdir -m 700 pg/lost+found')
    expect((await performOnce(site, 'rejoin', 'n1', '--rebuild')).results.join()).toContain('.quorate-old-')
    await expectWhole(site, { writer, lost: [] })
  })

  it('deletes nothing for a copy that cannot work, and keeps its own files through one that can', async () => {
    const serviceOptions = { ...FOLDERS, configFile: `${DATA}/patroni.yml` }
    await using site = await deploy({ ...patroni, serviceOptions }, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    const writer = await site.startWriter()
    await bed.host('n3').run(`install -d -o postgres logs; ln -s ${DATA}/logs pg/log`)
    await bed.host('n1').run('install -m 600 /dev/null pg/postgresql.conf.bak')
    const plan = await quorate.readyPlan('reinitialize', 'n3')
    expect(JSON.stringify(plan.warnings)).toContain('remove them: log')
    expect((await quorate.apply(plan)).run?.failure?.message).toContain('Permission denied')
    expect(await db.query('n3', 'select pg_is_in_recovery()')).toBe('t')
    await bed.host('n1').run('rm pg/postgresql.conf.bak')
    await performOnce(site, 'rejoin', 'n3', '--rebuild', '--max-rate', '50M')
    expect(await bed.host('n3').run('readlink pg/log')).toBe(`${DATA}/logs`)
    await expectWhole(site, { writer, lost: [] })
  })

  it('leaves a PostgreSQL that has outlived it to start', async () => {
    await using site = await deploy(engine, REPAIR_LAYOUT)
    const writer = await site.startWriter()
    await site.bed.host('n2').kill('patroni')
    await expect
      .poll(async () => (await site.quorate.plan('rejoin', 'n2')).stdout, { timeout: PATIENCE_MS })
      .toContain('Use the start operation first')
    await site.quorate.perform('start', 'n2')
    expect((await site.quorate.plan('rejoin', 'n2', '--rebuild')).plan?.canApply).toBe(true)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  it('saves them before start and reinitialize', async () => {
    await using site = await deploy(engine, REPAIR_LAYOUT)
    const [host, loss] = [site.bed.host('n1'), await loseWrites(site)]
    await untilOnIncident(site, 'on-disk')
    await host.run(`sed -i 's|"bin_dir"|"use_pg_rewind":false,&|' patroni.yml`)
    const { id } = await site.quorate.readyPlan('start', 'n1')
    await site.quorate.call('operations.apply', { id })
    await expectSaved(site, loss, (await untilOnIncident(site, 'saved')).path, READ_WAL)
    await site.db.until('n1', 'select pg_is_in_recovery()', /t/)
    await site.quorate.cli('operations', 'cancel', id)
    const run = await site.quorate.perform('reinitialize', 'n1')
    await expectSaved(site, loss, run.savedWrites?.path, READ_WAL)
    await expectWhole(site, loss)
  })
})
