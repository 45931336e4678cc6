/** How quorum and multi-primary handle a session's position, whose counters and timestamp a client may have forged. */
import { describe, expect, test } from 'vitest'
import { POSITION_STAMP } from '#managed/core/machine'
import { IDS, LeaderlessGroup } from '#managed/core/replication/keys/group.fixture'
import { MultiPrimaryMachine } from '#managed/core/replication/multi-primary'
import { Group } from '#managed/core/replication/quorum/group.fixture'

const DAY_MS = 86_400_000
const LEVEL = 'read-your-writes'
const stamped = (stamp: number) => new Map([[POSITION_STAMP, stamp]])

/** Both use last-write-wins, and a member serves requests without the others. */
const KINDS = {
  quorum: () => new Group({ read: 1, write: 1 }),
  'multi-primary': () =>
    new LeaderlessGroup((config, out) => new MultiPrimaryMachine(config, out, { conflicts: 'last-write' })),
}

describe.each(Object.entries(KINDS))('%s', (_, open) => {
  const clockOf = (group: ReturnType<typeof open>, id: string): number => group.at(id).member.replica.clock.last

  test.each([
    [POSITION_STAMP, 7_258_118_400_000_000],
    [POSITION_STAMP, 2 ** 53 - 1],
    ['n1', 2 ** 53 - 1],
    ['n2', 2 ** 53 - 1],
  ])('a session that forges %s = %d does not change the state', (name, number) => {
    const group = open()
    const [position, before] = [new Map([[name, number]]), group.at('n1').snapshot()]
    expect(group.get('n1', 'k', LEVEL, position)).toBe(name === POSITION_STAMP ? 'not-found' : 'not-yet')
    expect(group.put('n1', 'k', 'forged', LEVEL, position)).toBe('not-yet')
    expect(group.at('n1').snapshot()).toEqual(before)
    expect([group.put('n1', 'k', 'v'), group.get('n2', 'k'), group.events]).toEqual(['done', 'v', []])
  })

  test('a session cannot push a clock ahead step by step', () => {
    const group = open()
    for (let i = 0; i < 9; i++)
      group.put(IDS[i % 3] ?? '', 'k', 'v', LEVEL, stamped(clockOf(group, 'n1') + 0.4 * DAY_MS * 1000))
    expect(clockOf(group, 'n1')).toBeLessThan(DAY_MS * 1000)
  })

  test.each([
    [3_650 * DAY_MS, 10, 'done'],
    [DAY_MS / 2, 0, 'done'],
    [3_650 * DAY_MS, 0, 'not-yet'],
  ])(
    'a write wins over what its session read at a member that is cut off, with a clock %d ms ahead for %d ticks before: %s',
    (aheadMs, ticks, atFirst) => {
      const group = open()
      group.aheadMs.set('n1', aheadMs)
      group.wait(ticks)
      group.isolate('n1')
      group.put('n1', 'k', 'read')
      const session = stamped(clockOf(group, 'n1'))
      expect(group.put('n2', 'k', 'mine', LEVEL, session)).toBe(atFirst)
      group.aheadMs.clear()
      group.heal()
      if (atFirst === 'not-yet') group.put('n2', 'k', 'mine', LEVEL, session)
      expect(group.get('n1', 'k')).toBe('mine')
    },
  )
})
