import { expect, test } from 'vitest'
import { demote } from '../../mysql-family/operations/demotion'
import { MARIADB_REPLICATION } from './mariadb-dialect'

test('a member that is still replicating resumes where it stopped, not where it was first read', async () => {
  const sent = []
  let applied = 197
  const control = {
    async change(_context, ...statements) {
      if (statements.includes('STOP SLAVE')) applied += 2
      sent.push(...statements)
    },
  }
  const dialect = {
    ...MARIADB_REPLICATION,
    gtids: { ...MARIADB_REPLICATION.gtids, whyDiverged: async () => null },
    semiSync: () => ({ isSource: false }),
    readState: async () => ({ server: { gtid_binlog_pos: `0-1-${applied}`, gtid_slave_pos: `0-1-${applied}` } }),
  }
  const channel = { Master_SSL_CA_File: '', Master_SSL_CA_Path: '', Master_SSL_Cert: '', Master_SSL_Key: '' }
  const roles = {
    dialect,
    primary: { id: '2', name: 'n2' },
    candidate: { id: '1', name: 'n1', channel },
    address: { host: 'n1', port: 3306 },
  }
  await demote(roles, 'copier').send({ control: () => control })
  expect(sent).toContain("SET GLOBAL gtid_slave_pos = '0-1-199'")
})
