import { expect, test } from 'vitest'
import { judgeRepository, type Primary } from './judge'

/** `2:FF` is that segment of 16 MiB on timeline 2. */
function wal(short: string): string {
  const [timeline = 0, segment = 0] = short.split(':').map((each) => parseInt(each, 16))
  return [timeline, segment >> 8, segment & 255]
    .map((each) => each.toString(16).toUpperCase().padStart(8, '0'))
    .join('')
}
const BACKUP = {
  label: 'b',
  atMs: 1,
  systemId: '7',
  startWal: wal('1:FD'),
  stopWal: wal('1:FE'),
  stopLsn: '0/FE000100',
}
const FORK = '1\t1/2000100\tno recovery target specified\n'

test.each<[string, string, string, Partial<Primary>, string | undefined, string[]]>([
  ['whole, across two logs', '1:FD-1:FF 1:100-1:103', '', {}, '1/4000000', []],
  ['a gap at the end of a log', '1:FD-1:FE 1:100-1:103', '', {}, '0/FF000000', ['wal-gap']],
  ['a push in parallel', '1:FD-1:FE 1:100-1:103', '', { lastArchived: wal('1:FE') }, '0/FF000000', []],
  ['a lost end', '1:FD-1:FF', '', { lastArchived: wal('1:100') }, '1/0', ['wal-not-stored']],
  ['a gap within the backup', '1:FD-1:FD 1:FF-1:FF', '', {}, undefined, ['backup-unusable']],
  ['a former primary that went on', '1:FD-1:109 2:102-2:103', FORK, {}, '1/4000000', []],
  ['a gap at the fork', '1:FD-1:109 2:103-2:103', FORK, {}, '1/2000000', ['wal-gap']],
  ['a backup after the fork', '1:FD-1:FF 2:FE-2:FF', '1\t0/FE000028\t', {}, undefined, ['backup-unusable']],
  ['another cluster', '1:FD-1:FF', '', { systemId: '8' }, undefined, ['backup-of-another-cluster']],
])('%s', (_name, listing, history, differences, position, codes) => {
  const ranges = listing
    .split(' ')
    .map((each) => each.split('-').map(wal))
    .map(([first = '', last = '']) => ({ first, last, atMs: 2 }))
  const segmentBytes = 2 ** 24
  const { recoverableUntil, findings } = judgeRepository(
    { backups: [BACKUP], ranges, timelines: [], backupCommand: '' },
    { ranges, segmentBytes, history, timeline: history ? 2 : 1 },
    { systemId: '7', segmentBytes, currentWal: null, archives: true, lastArchived: null, ...differences },
    3,
  )
  expect([recoverableUntil?.position, findings.map(({ code }) => code)]).toEqual([position, codes])
})
