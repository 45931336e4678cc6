import { describe, expect, it } from 'vitest'
import { canRun, deploy } from '../../bed'
import { FOLDERS } from '../../bed/engines/postgres'
import { patroni } from '../../bed/engines/patroni'
import { pagesOf } from '../../bed/pages'
import { apply, change, everywhere, LAYOUT, obstacles, planOf, shown } from './settings'

describe.runIf(canRun(patroni))('set on Patroni', () => {
  it('refuses what Patroni would ignore, restarts in order, and reverts for a member that does not start', async () => {
    await using site = await deploy(patroni, LAYOUT)
    const { db, bed, quorate } = site
    const [beganMs, writer] = [performance.now(), await site.startWriter()]
    expect.soft(await obstacles(site, 'max_connections=10')).toMatch(/below 25/)
    expect.soft(await obstacles(site, 'work_mem=lots')).toMatch(/takes a number/)
    // The bed has it in each member's YAML.
    expect.soft(await obstacles(site, 'shared_buffers=16MB')).toMatch(/YAML/)
    await db.query('n2', `alter system set temp_buffers = '9MB'`)
    await db.query('n2', 'select pg_reload_conf()')
    await db.until('n2', 'show temp_buffers', /9MB/)
    expect.soft(await obstacles(site, 'temp_buffers=16MB')).toMatch(/ALTER SYSTEM RESET/)

    await change(site, 'work_mem=8MB', 'jit=false')
    expect(await shown(site, 'work_mem')).toEqual(everywhere('8MB'))
    await change(site, 'max_connections=120')
    expect(await shown(site, 'max_connections')).toEqual(everywhere('120'))
    await change(site, 'max_connections=90')
    expect(await shown(site, 'max_connections')).toEqual(everywhere('90'))

    // With huge pages that it lacks, the host stands for one that has changed since the check.
    const failing = await planOf(site, 'huge_pages=off')
    const restart = failing.steps.find(({ id }) => id.startsWith('restart-'))
    const host = bed.host(failing.members[restart?.memberId ?? ''] ?? '')
    const base = `${FOLDERS.pgdata}/postgresql.auto.conf`
    quorate.atStep({ phase: 'before', stepId: restart?.id ?? '' }, () => host.run(`echo 'huge_pages = on' >>${base}`))
    quorate.atStep({ phase: 'sent', stepId: restart?.id ?? '' }, () => host.run(`sed -i /huge_pages/d ${base}`))
    const failed = await apply(site, failing)
    expect([failed.state, failed.failure?.message.en]).toEqual(['failed', expect.stringMatching(/did not start/)])
    expect(await shown(site, 'huge_pages')).toEqual(everywhere('try'))
    expect(await writer.finish()).toMatchObject({ lost: 0 })
    expect(pagesOf(bed, beganMs)).toEqual([])
  })
})
