import { expect, test } from 'vitest'
import { fieldsOf } from '#contract/marks'
import { verbInputSchema } from '#contract/plans'
import { isProvisional, newcomerOf } from './newcomer'

const COMMANDS = { stop: 'systemctl stop db', start: 'systemctl start db', unit: 'db' }

const clusterWith = (second = {}) => ({
  moment: {
    expected: ['db1', 'db2'].map((id) => ({ id, name: id, endpoint: `${id}:5432` })),
    observations: ['db1', 'db2'].map((nodeId) => ({ nodeId, groups: [{}] })),
  },
  services: { db1: { host: 'ops@db1', ...COMMANDS }, db2: { host: 'ops@db2', ...COMMANDS, ...second } },
})

test('an address suffices where the members are alike', () => {
  expect(newcomerOf(clusterWith(), { address: 'db4' }, 'db1')).toMatchObject({
    endpoint: 'db4:5432',
    service: { host: 'ops@db4', ...COMMANDS },
  })
})

test.each([
  [{ address: 'DB2' }, {}],
  [{ address: '-oProxyCommand=x' }, {}],
  [{ address: 'db4:70000' }, {}],
  [{ address: 'db2:5433' }, {}],
  [{ address: 'db4', start: 'run' }, {}],
  [{ address: 'db4', dataDir: 'data' }, {}],
  [{ address: 'db4' }, { start: 'systemctl start other' }],
])('%j is refused beside a member with %j', (input, second) => {
  expect(newcomerOf(clusterWith(second), input, 'db1')).toMatchObject({ code: 'bad-argument' })
})

test('only an admin may give an address, and no signed-in user a command', () => {
  const [address, start] = fieldsOf(verbInputSchema, { address: 'db4', start: 'run' })
  expect([address?.marks, start?.marks]).toEqual([['audited', 'address'], ['local']])
})

test('a second server on the host of a member is reached as that member is', () => {
  const input = { address: 'db2:5433', start: 'start other', stop: 'stop other' }
  expect(newcomerOf(clusterWith({ host: 'alias' }), input, 'db1')).toMatchObject({ service: { host: 'alias' } })
})

test.each([
  ['running', 'new', true],
  ['interrupted', 'new', true],
  ['running', 'db1', false],
  ['done', 'new', false],
])('while the run is %s, whether %s is kept from routes', (state, id, expected) => {
  expect(isProvisional({ state, plan: { input: { address: 'db4' }, members: { db1: 'db1' } } }, id)).toBe(expected)
})
