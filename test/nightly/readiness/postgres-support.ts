/** What the experiments of PostgreSQL and Patroni share. */
import { PASSWORD, type Database } from '../../bed'
import { grantsOf } from '../../integration/engines/support/grants'
import type { Fault } from './experiment'

export const grant = (db: Database): Promise<string> =>
  db.query('n1', grantsOf('postgres', /^GRANT .* TO quorate;/, PASSWORD).join('\n'))

export const alter = (assignment: string) => async (db: Database, member: string) => {
  await db.query(member, `alter system set ${assignment}`)
  await db.query(member, 'select pg_reload_conf()')
}

export const TIMEOUT: Fault = {
  code: 'differs.statement_timeout',
  set: alter(`statement_timeout = '2s'`),
  probe: 'select pg_sleep(2.2)',
  harm: /statement timeout/,
}
