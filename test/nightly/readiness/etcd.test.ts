import { etcd, type Database } from '../../bed'
import { BULK } from '../../bed/engine'
import { edit, prove, restart } from './experiment'

const flag = (added: string) => async (db: Database, member: string) => {
  await edit(db, member, '/run/services/etcd.sh', (script) => `${script.trimEnd()} ${added}\n`)
  await restart(db, member)
}
const put = (value: string): string => `kv/put ${JSON.stringify({ key: btoa('a'), value: btoa(value) })}`
const success = ['a', 'b', 'c'].map((key) => ({ request_put: { key: btoa(key) } }))

prove({
  engine: etcd,
  apply: async (db, member, line) => line.startsWith('--') && flag(line)(db, member),
  promote: (db) => db.primary(),
  faults: [
    {
      code: 'differs.max-txn-ops',
      set: flag('--max-txn-ops=2'),
      probe: `kv/txn ${JSON.stringify({ success })}`,
      harm: /too many operations/,
    },
    { code: 'differs.max-request-bytes', set: flag('--max-request-bytes=65536'), probe: put(BULK), harm: /too large/ },
    {
      code: 'smaller-quota',
      set: flag('--quota-backend-bytes=2000000'),
      probe: (db) => db.query('n3', put(BULK)),
      harm: /space exceeded/,
    },
  ],
})
