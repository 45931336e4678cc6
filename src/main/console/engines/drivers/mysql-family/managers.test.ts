import { expect, test } from 'vitest'
import { buildObservation, NOT_REPORTED } from '../../polling/observation-builders'
import { ManagerMarks } from './managers'

const report = buildObservation({ groups: [], rttMs: 1, version: NOT_REPORTED })

async function managerWith(query: () => Promise<unknown>, Connection_name = '', Master_User = 'copier') {
  const marks = new ManagerMarks()
  await marks.refresh(query)
  return marks.annotate({ clusterId: 'c', memberId: '1', members: null, report }, [{ Connection_name, Master_User }])
    .report.manager?.name
}

test.each([
  ['aurora_version', '3.05.2', 'Amazon Aurora'],
  ['basedir', '/rdsdbbin/mysql-8.0.28.R4/', 'Amazon RDS'],
  ['version', '8.0.31-google', 'Cloud SQL'],
  ['aad_auth_only', 'OFF', 'Azure Database for MySQL'],
  ['maxscale_lock', '17', 'MaxScale'],
  ['account', 'maxscale_monitor', 'MaxScale'],
  ['account', 'orchestrator', 'Orchestrator'],
  ['maxscale_lock', null, undefined],
  ['basedir', '/usr', undefined],
])('%s = %s marks %s', async (Variable_name, Value, name) => {
  expect(await managerWith(async () => [{ Variable_name, Value }])).toBe(name)
})

test.each([
  ['', 'moco-repl', 'MOCO'],
  ['', 'vt_repl', 'Vitess'],
  ['mariadb-operator', 'repl', 'mariadb-operator'],
])('the channel %j of %s marks %s', async (channel, user, name) => {
  expect(await managerWith(async () => [], channel, user)).toBe(name)
})

test('a refused query or an odd reply fails no poll', async () => {
  expect(
    await managerWith(() => Promise.reject(Object.assign(new Error('denied'), { sqlState: '42000' }))),
  ).toBeUndefined()
  expect(await managerWith(async () => [{ Value: 1 }])).toBeUndefined()
})
