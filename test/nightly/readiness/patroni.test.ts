import { patroni, type Database } from '../../bed'
import { until } from '../../integration/support/until'
import { elected, predict, prove } from './experiment'
import { grant, TIMEOUT } from './postgres-support'

const setup = {
  engine: patroni,
  settings: (member: string) => (member === 'n3' ? ['tags: {nofailover: true}'] : []),
  prepare: grant,
}
const apply = (db: Database, member: string, line: string) =>
  /^(patronictl|#)/.test(line)
    ? db.bed.host(member).run(`export PATRONICTL_CONFIG_FILE=patroni.yml\n${line}`)
    : db.query(member, line)

prove({
  ...setup,
  apply,
  promote: elected,
  faults: [
    TIMEOUT,
    {
      code: 'rewind-off',
      on: 'n1',
      set: (db, member) => apply(db, member, 'patronictl edit-config --force -s postgresql.use_pg_rewind=false'),
      // A write that the new primary lacks.
      async trigger(db) {
        const host = db.bed.host('n1')
        await host.run(
          `rm -f pg/postmaster.pid; echo 'create table lost ()' | runuser -u postgres -- $(cut -d' ' -f1 pg/postmaster.opts) --single -D pg postgres`,
        )
        const logged = host.log('patroni').length
        await host.boot()
        await until('Patroni to start PostgreSQL', 90_000, () =>
          host.log('patroni').includes('postmaster pid=', logged),
        )
      },
      probe: async (db) => db.bed.host('n1').log('patroni'),
      harm: /forked off current database system timeline|not in this server's history/,
    },
  ],
})
predict(setup, 20_000)
