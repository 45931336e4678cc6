import { expect, test } from 'vitest'
import { modeOf, PERSISTENCE } from './persistence'

test.each([
  [{}, {}, false],
  [{ super_read_only: 'ON', read_only: 'OFF' }, {}, true],
  [{ super_read_only: 'ON' }, { read_only: false }, false],
  [{ read_only: 'ON' }, { super_read_only: false }, true],
  [{ read_only: 'OFF' }, { super_read_only: true }, true],
  [{}, { super_read_only: true, read_only: false }, null],
])('options %j and persisted %j start read-only: %s', (given, persisted, isReadOnly) => {
  const options = new Map(Object.entries<string>(given).map(([name, value]) => [name, { value, origin: 'my.cnf' }]))
  expect(modeOf(options, persisted)).toMatchObject({ isReadOnly })
})

test('a rollback brings back what was persisted, and never makes the primary read-only', () => {
  expect(PERSISTENCE.restore({ read_only: false })).toEqual([
    'RESET PERSIST IF EXISTS super_read_only',
    'SET PERSIST read_only = 0',
  ])
  expect(PERSISTENCE.restore({ super_read_only: true, read_only: true })).toEqual([])
})
