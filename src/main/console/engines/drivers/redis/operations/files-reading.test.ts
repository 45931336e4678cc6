import { expect, test } from 'vitest'
import { dataInFiles } from './files-reading'

const AOF = { appendonly: 'yes' }
const ONLY_RDB = { aofBytes: 0, rdbHead: Buffer.from('REDIS') }

test('the configuration decides which file is loaded', () => {
  expect(dataInFiles(AOF, ONLY_RDB).data).toBe('nothing')
  expect(dataInFiles({}, { ...ONLY_RDB, aofBytes: 9 }).data).toBe('snapshot')
})

test('only a last report shows that an AOF is complete', () => {
  const last = { kind: 'log', keys: 1, logBytes: 10 } as const
  expect(dataInFiles(AOF, { ...ONLY_RDB, aofBytes: 9 }, last).data).toBe('outdated')
  expect(dataInFiles(AOF, { ...ONLY_RDB, aofBytes: 10 }, last).data).toBe('all')
  expect(dataInFiles(AOF, { ...ONLY_RDB, aofBytes: 10 }).data).toBe('unknown')
})

test('a frozen server without files is not empty', () => {
  expect(dataInFiles({}, { aofBytes: 0, rdbHead: Buffer.alloc(0), isRunning: true }).data).toBe('unknown')
})
