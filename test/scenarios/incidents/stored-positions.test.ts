/** From what the files of stopped members say to the member with the newest data. */
import { expect, test } from 'vitest'
import { POSITION as MYSQL } from '#console/engines/drivers/mysql-family/stored-position'
import { POSITION as POSTGRES } from '#console/engines/drivers/postgres/stored-position'
import { newestOf, type PositionReader } from '#console/engines/stored-position'

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562'
const FORKED = '1\t0/5000\ntimeline 2'

const wal = (last: string, state = 'in archive recovery', history = 'timeline 1'): string =>
  `Database system identifier: 7\nDatabase cluster state: ${state}\nLatest checkpoint location: 0/1000\n${history}
rmgr: Transaction len (rec/tot): 34/ 34, tx: 9, lsn: 0/${last}, prev 0/1000, desc: COMMIT`
const primary = (last: string, history?: string): string => wal(last, 'in production', history)
const galera = (seqno: number): string => `uuid:    ${UUID}\nseqno:   ${seqno}\n`

test.each<[string, PositionReader, string[], number | undefined]>([
  ['the furthest WAL, despite equal checkpoints', POSTGRES, [wal('2000'), wal('3000')], 1],
  ['the primary among equals', POSTGRES, [wal('2000'), primary('2000')], 1],
  ['a later timeline', POSTGRES, [wal('4000'), primary('6000', FORKED)], 1],
  ['nobody if a record follows the fork', POSTGRES, [wal('5000'), primary('6000', FORKED)], undefined],
  ['neither of two primaries', POSTGRES, [primary('2000'), primary('3000')], undefined],
  ['the highest Galera state', MYSQL, [galera(9), galera(10)], 1],
  ['the last of MariaDB’s GTIDs', MYSQL, ['gtids  [0-1-7]', 'gtids  [0-1-5]\ngtids 0-1-8'], 1],
  ['nobody if each has GTIDs of its own', MYSQL, ['gtids 0-1-7', 'gtids  [0-1-5]\ngtids 0-2-8'], undefined],
  ['the larger GTID set', MYSQL, [`gtids # ${UUID}:1-7`, `gtids # ${UUID}:1-5\ngtids ${UUID}:6-8`], 1],
])('the newest is %s', (_, { parse }, outputs, expected) => {
  expect(newestOf(outputs.map((each, index) => ({ ...parse(each)!, index })))?.index).toBe(expected)
})

test('files that do not prove a position give none', () => {
  expect([wal('800'), `WARNING: CRC\n${wal('2000')}`, ''].map(POSTGRES.parse)).toEqual([null, null, null])
  expect([galera(-1), 'gtids  []'].map(MYSQL.parse)).toEqual([null, null])
})
