import { expect, test } from 'vitest'
import { endOfRecord, parseDirectory } from './files-reading'

const LAYOUT = { alignment: 8n, pageBytes: 0x2000n, segmentBytes: 0x100_0000n }

const directory = ({ last = '0/3000', state = 'in production', lines = '', record = 'Transaction' } = {}): string =>
  `Database system identifier: 7
Database cluster state: ${state}
Latest checkpoint location: 0/1000
Latest checkpoint's REDO location: 0/1000
Minimum recovery ending location: 0/0
Maximum data alignment: 8
WAL block size: 8192
Bytes per WAL segment: 16777216
last=000000010000000000000000
segments=1
${lines}
rmgr: ${record} len (rec/tot): 34/ 34, tx: 9, lsn: ${last}, prev 0/1000, desc: ${record === 'XLOG' ? 'SWITCH' : 'COMMIT'}`

const parse = (options: Parameters<typeof directory>[0], isUnderPatroni = false) =>
  parseDirectory(directory(options), 'n1', isUnderPatroni)

test.each([
  ['is aligned', 0x100n, 34n, 0x128n],
  ['has no header at the end of a page', 0x1fe0n, 32n, 0x2000n],
  ['includes a page header', 0x1fe0n, 33n, 0x2020n],
  ['includes a header that an earlier one makes necessary', 0x1ff8n, 0x2000n, 0x4028n],
  ['includes the long header of a segment', 0xff_fff8n, 16n, 0x100_0030n],
])('the end of a record %s', (_, start, bytes, end) => {
  expect(endOfRecord(start, bytes, LAYOUT)).toBe(end)
})

test('the end is that of the last record, and a switch fills its segment', () => {
  expect(parse({}).end).toEqual({ unit: 'bytes', notation: 'lsn', lineage: '7/1', value: 0x3028n })
  expect(parse({ record: 'XLOG' }).end?.value).toBe(0x100_0000n)
})

test('each fork is in the lineage that it ends', () => {
  expect(parse({ lines: 'last=000000030000000000000000\n1\t0/1800\n2\t0/2800' })).toMatchObject({
    end: { lineage: '7/3' },
    epoch: { kind: 'pg-timeline', value: 3n },
    forks: [
      { lineage: '7/1', value: 0x1800n },
      { lineage: '7/2', value: 0x2800n },
    ],
  })
})

test.each([
  ['before the checkpoint', { last: '0/800' }],
  ['before its fork', { lines: 'last=000000020000000000000000\n1\t0/5000' }],
  ['after a missing segment', { last: '0/2000100', lines: 'last=000000010000000000000002\nsegments=2' }],
])('WAL that ends %s gives no position', (_, options) => {
  expect(parse(options)).toEqual({ role: 'primary', why: expect.anything() })
})

test('signal files give the role, but under Patroni the control file does', () => {
  const roles = ['', 'standby_signal=yes', 'recovery_signal=yes'].map((lines) => parse({ lines }).role)
  expect(roles).toEqual(['primary', 'replica', undefined])
  expect(parse({ state: 'in archive recovery' }).role).toBe('primary')
  expect(parse({ state: 'in archive recovery' }, true).role).toBe('replica')
  expect(parse({ lines: 'standby_signal=yes' }, true).role).toBe('primary')
})
