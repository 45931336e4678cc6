/** The settings that PostgreSQL 18 has added or changed. It needs `ENGINE_VERSIONS=current`. */
import { expect, test } from 'vitest'
import { canRun, deploy, postgres } from '../../bed'
import { chosenPrograms, IS_OLDEST } from '../../integration/engines/support/versions'
import { change, everywhere, LAYOUT, obstacles, shown } from './settings'

test.runIf(canRun(postgres) && chosenPrograms('postgresql') !== null && !IS_OLDEST)(
  'set knows the list of log_connections, and the cap on autovacuum workers',
  { timeout: 300_000 },
  async () => {
    await using site = await deploy(postgres, LAYOUT)
    await site.db.query('n1', 'grant alter system on parameter autovacuum_worker_slots to quorate_operator')
    const writer = await site.startWriter()
    expect(await obstacles(site, 'autovacuum_max_workers=32')).toMatch(/autovacuum_worker_slots would limit \S+ to 16/)
    expect(await obstacles(site, 'autovacuum_worker_slots=2')).toMatch(/to 2 workers, not the 3/)
    expect(await obstacles(site, 'log_connections=receipt,nonsense')).toMatch(/setup_durations/)
    for (const [typed, value] of [
      ['Receipt, authorization', 'receipt,authorization'],
      ['all', 'all'],
      ['', ''],
    ] as const) {
      await change(site, `log_connections=${typed}`)
      expect(await shown(site, 'log_connections')).toEqual(everywhere(value))
    }
    await change(site, 'autovacuum_max_workers=20', 'autovacuum_worker_slots=20')
    expect(await shown(site, 'autovacuum_worker_slots')).toEqual(everywhere('20'))
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  },
)
