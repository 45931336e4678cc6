import { expect, test, vi } from 'vitest'
import { findLocalServerPorts } from './local-servers'

vi.mock('node:fs/promises', () => {
  const listens = (port: number, uid: number): string =>
    `0: 0100007F:${port.toString(16)} 00000000:0000 0A 0:0 0:0 0 ${uid} 0 1`
  return {
    readFile: async (file: string) =>
      file === '/proc/net/tcp' ? [listens(5432, 54_321), listens(5433, 54_321), listens(6666, 1_001)].join('\n') : '',
    readdir: async () => ['.s.PGSQL.5432', '.s.PGSQL.5433', '.s.PGSQL.6666', '.s.PGSQL.7777'],
    stat: async () => ({ uid: 54_321 }),
  }
})

test('another user of the machine does not make a port a candidate by the name of a file in /tmp', async () => {
  expect(await findLocalServerPorts(5432, '')).toEqual([5433])
})
