import { expect, test, vi } from 'vitest'
import { readHost } from '#console/operations/repair/host'
import { findLostWal } from './lost-wal'
import { parseSwitches } from './timelines'

vi.mock('#console/operations/repair/host', async (original) => ({ ...(await original()), readHost: vi.fn() }))

const SWITCHES = '1\t0/906B28\n2\t0/915198'
const FOLLOWING = `Database cluster state: in archive recovery
Latest checkpoint location: 0/915200
Latest checkpoint's REDO location: 0/9151C8
Minimum recovery ending location: 0/915300
Bytes per WAL segment: 1048576
timeline=3
${SWITCHES}`
const REWOUND_FROM_TIMELINE_1 = 'START WAL LOCATION: 0/800028 (file 000000010000000000000008)\nBACKUP METHOD: pg_rewind'

test.each([
  ['0/906B28', 'gone'],
  [undefined, 'gone'],
  ['0/915198', 'none'],
])('after a rewind from timeline 1, the writes beyond the fork at %s are %s', async (forkedAt, state) => {
  readHost.mockResolvedValueOnce(FOLLOWING).mockResolvedValueOnce(REWOUND_FROM_TIMELINE_1)
  const leader = { timeline: 3, switches: parseSwitches(SWITCHES) }
  expect(await findLostWal({}, { proof: '' }, leader, forkedAt)).toMatchObject({ state })
})
