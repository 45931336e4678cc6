import { describe, expect, it } from 'vitest'
import { canRun, deploy, postgres } from '../../bed'
import { FOLDERS } from '../../bed/engines/postgres'
import { pagesOf } from '../../bed/pages'
import { apply, change, ended, everywhere, LAYOUT, obstacles, planOf, shown } from './settings'

const AUTO_FILE = `${FOLDERS.pgdata}/postgresql.auto.conf`
const READ_FILES = `grant select on pg_file_settings to quorate; grant execute on function pg_show_all_file_settings() to quorate`

describe.runIf(canRun(postgres))('set on PostgreSQL', () => {
  it('refuses the traps, and changes only what it names', async () => {
    await using site = await deploy(postgres, LAYOUT)
    const { db, bed, quorate } = site
    for (const [text, reason] of [
      ['shared_buffers=900GB', /starts-with-values.*shared memory/],
      ['huge_pages=on', /starts-with-values.*huge pages/],
      ['work_mem=900GB', /session-memory/],
      ['max_connections=3', /at least/],
      ['statement_timeout=1', /at least 1s/],
      ['shared_buffers=10001kB', /multiple of 8kB/],
      ['log_timezone=Mars/Olympus', /pg_timezone_names/],
      ['synchronous_commit=off', /weaker/],
      ['shared_buffers=8192kB', /nothing to change/],
      ['track_counts=on', /nothing to change/],
      ['enable_seqscan=off', /privileges.*ALTER SYSTEM ON PARAMETER enable_seqscan/],
    ] as const)
      expect.soft(await obstacles(site, text), text).toMatch(reason)
    expect.soft(await obstacles(site, 'max_connections=50', 'max_wal_senders=20')).toMatch(/two separate plans/)

    const secret = await quorate.cli('plan', 'db', 'set', 'primary_conninfo=host=n1 password=hunter2')
    expect(secret.code).not.toBe(0)
    expect(secret.stdout + secret.stderr + quorate.log()).not.toContain('hunter2')
    expect(await quorate.host.run(`grep -rl hunter2 ${quorate.dataDirectory} || true`)).toBe('')
    expect((await quorate.cli('audit')).stdout).toContain('primary_conninfo')

    await db.query('n1', `alter role app set work_mem = '1MB'`)
    await db.until('n2', 'select count(*) from pg_db_role_setting', /1/)
    expect.soft(await obstacles(site, 'work_mem=8MB')).toMatch(/not-overridden/)
    await db.query('n1', 'alter role app reset work_mem')

    // Without pg_file_settings, the times of the files show an edit.
    await db.query('n2', `alter system set random_page_cost = 2`)
    expect.soft(await obstacles(site, 'work_mem=8MB')).toMatch(/no-other-edits.*postgresql.auto.conf/)
    await db.query('n1', READ_FILES)
    await db.until('n2', `select has_table_privilege('quorate', 'pg_file_settings', 'select')`, /t/)
    expect.soft(await obstacles(site, 'work_mem=8MB')).toMatch(/no-other-edits.*random_page_cost/)
    await db.query('n3', `alter system set max_files_per_process = 900`)
    await db.query('n3', 'select pg_reload_conf()')
    expect.soft(await obstacles(site, 'random_page_cost=2', 'shared_buffers=16MB')).toMatch(/max_files_per_process/)

    await db.query('n1', 'grant alter system on parameter log_timezone to quorate_operator')
    for (const name of ['n2', 'n3'])
      await db.until(name, `select has_parameter_privilege('quorate_operator', 'log_timezone', 'alter system')`, /t/)
    const prefix = `%m [%p] a=b, 'c' \\ `
    const run = await change(
      site,
      'work_mem=8192kb',
      'random_page_cost=2.0',
      `log_line_prefix=${prefix}`,
      'Log_TimeZone=asia/tokyo',
      'statement_timeout=120s',
    )
    expect(run.plan.undo.en).toContain('work_mem=4MB')
    expect(await shown(site, 'work_mem')).toEqual(everywhere('8MB'))
    expect(await shown(site, 'log_line_prefix')).toEqual(everywhere(prefix))

    await bed.host('n3').run(`echo 'host all nobody all reject' >>${FOLDERS.pgdata}/pg_hba.conf`)
    expect.soft(await obstacles(site, 'work_mem=9MB')).toMatch(/no-other-edits.*pg_hba.conf/)
    await bed.host('n3').stop('postgres')
    expect.soft(await obstacles(site, 'work_mem=9MB')).toMatch(/No response from n3/)
  })

  it('restarts in the order that the values need, and restores a member that does not start', async () => {
    await using site = await deploy(postgres, LAYOUT)
    const { bed, db, quorate } = site
    const [beganMs, writer] = [performance.now(), await site.startWriter()]
    await change(site, 'max_connections=120', 'shared_buffers=32MB', 'work_mem=8MB')
    expect(await shown(site, 'max_connections')).toEqual(everywhere('120'))
    const primary = await db.primary()
    await change(site, 'max_connections=90')
    expect([await db.primary(), await shown(site, 'max_connections'), await shown(site, 'work_mem')]).toEqual([
      primary,
      everywhere('90'),
      everywhere('8MB'),
    ])

    // The host loses its memory after the check.
    const failing = await planOf(site, 'shared_buffers=40MB', 'wal_buffers=2MB')
    const stop = failing.steps.find(({ id }) => id === '1.stop')
    const host = bed.host(failing.members[stop?.memberId ?? ''] ?? '')
    const before = await host.run(`sort ${AUTO_FILE}`)
    quorate.atStep({ phase: 'after', stepId: '1.stop' }, () => host.run(`sed -i s/40MB/9000GB/ ${AUTO_FILE}`))
    const failed = await apply(site, failing)
    expect([failed.state, failed.failure?.message.en]).toEqual(['rolled-back', expect.stringMatching(/did not start/)])
    expect(await host.run(`sort ${AUTO_FILE}`)).toBe(before)
    expect(await shown(site, 'shared_buffers')).toEqual(everywhere('32MB'))
    expect(pagesOf(bed, beganMs)).toEqual([])

    // The console dies while that member is stopped.
    const { id } = await planOf(site, 'shared_buffers=40MB')
    const killed = new Promise((resolve) => {
      quorate.atStep({ phase: 'after', stepId: '1.stop' }, () => quorate.host.kill('quorate').then(resolve))
    })
    await quorate.call('operations.apply', { id })
    await killed
    await quorate.start()
    await quorate.call('operations.undo', { id })
    expect((await ended(site, id)).state).toBe('rolled-back')
    expect(await shown(site, 'shared_buffers')).toEqual(everywhere('32MB'))

    // The old primary fails to start after its hand-over, where no rollback is possible.
    const last = bed.host(await db.primary())
    quorate.atStep({ phase: 'before', stepId: '3.hand-over.start-standby' }, () =>
      last.run(`sed -i s/40MB/9000GB/ ${AUTO_FILE}`),
    )
    const late = await apply(site, await planOf(site, 'shared_buffers=40MB'))
    expect([late.state, late.failure?.message.en]).toEqual(['failed', expect.stringMatching(/did not start/)])
    expect(await db.query(last.name, 'show shared_buffers')).toBe('32MB')
    expect(
      (await change(site, 'shared_buffers=40MB')).plan.steps.filter(({ id }) => id.endsWith('.stop')),
    ).toHaveLength(1)
    await writer.untilWriting()
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })
})
