import { describe, expect, it } from 'vitest'
import { ConsumerAlerts } from './consumer-alerts'
import { judgeGroup, type GroupMemory } from './consumer-lag'
import type { Partition } from './metadata'

const PARTITIONS = ['t-0', 't-1'].map((groupId) => ({ groupId }) as Partition)
const byId = (offsets: readonly number[]) => new Map(offsets.map((each, at) => [`t-${at}`, BigInt(each)]))

/** Returns a function that takes a sample, 10 s after the last. */
function watch(name = 'billing') {
  let memory: GroupMemory | undefined
  return (committed: number[], ends: number[], { state = 'Stable', owned = 2, starts = [] as number[] } = {}) => {
    const read = {
      name,
      state,
      protocol: 'classic',
      members: state === 'Empty' ? 0 : 1,
      consumers: new Map(PARTITIONS.slice(0, state === 'Stable' ? owned : 0).map((each) => [each, 'app'])),
      committed: new Map(PARTITIONS.slice(0, committed.length).map((each, at) => [each, BigInt(committed[at] ?? 0)])),
    }
    const judged = judgeGroup(read, { starts: byId(starts), ends: byId(ends) }, memory, (memory?.atMs ?? 0) + 10_000)
    memory = judged.memory
    return {
      ...judged.group,
      found: judged.readings.map(({ rule, detail, value }) => `${rule} ${detail} ${value}`).join(),
    }
  }
}

describe('a consumer group', () => {
  it('stalls on one partition while another moves, through a rebalance, until it commits', () => {
    const sample = watch()
    sample([5, 5], [10, 10])
    sample([15, 5], [20, 20], { state: 'PreparingRebalance' })
    expect(sample([25, 5], [30, 30])).toMatchObject({
      lag: 30,
      trendPerSecond: 1,
      found: 'kafka.consumer-stalled t-1 20000',
    })
    expect(sample([26, 6], [30, 30]).found).toBe('')
  })

  it('is not stalled by an idle topic, a transaction marker, or a former subscription', () => {
    const sample = watch()
    for (const end of [5, 5, 6, 6, 900]) expect(sample([5, 5], [end, 70], { owned: 1 }).found).toBe('')
  })

  it('has an unknown lag beyond the end of its log', () => {
    expect(watch()([50], [10], { owned: 1 }).lag).toBeNull()
  })

  it('has stopped only if it was seen active', () => {
    const [leftOver, crashed, tool, committing] = [watch(), watch(), watch('console-consumer-7'), watch()]
    const empty = { state: 'Empty' }
    for (const each of [crashed, tool]) each([5], [5])
    committing([4], [5], empty)
    const all = () => [leftOver, crashed, tool, committing].map((each) => each([5], [9], empty).found)
    all()
    expect(all()).toEqual(['', 'kafka.consumer-stopped t-0 10000', '', 'kafka.consumer-stopped t-0 10000'])
    expect([leftOver([5], [9]).found, crashed([5], [9]).found]).toEqual(['', ''])
  })

  it('has no lag of 0 where an offset is unknown', () => {
    expect(watch()([], [9, 9])).toMatchObject({ lag: null, isLowerBound: false, partitionCount: 2 })
    expect(watch()([5, 5], [9])).toMatchObject({ lag: 4, isLowerBound: true, trendPerSecond: null })
  })

  it('nears the end of retention only in a log that has been cut', () => {
    expect(watch()([0, 105], [200, 200], { starts: [0, 100] }).found).toBe('kafka.consumer-retention t-1 0.95')
  })
})

it('a stall stands while its coordinator is missing, and ends with a recovery or with the group', () => {
  const [alerts, stall] = [new ConsumerAlerts(), { rule: 'kafka.consumer-stalled' } as const]
  for (const group of ['deleted', 'recovered']) alerts.set(group, [stall], 0, 40_000)
  expect(alerts.at(900_000, true)).toHaveLength(2)
  alerts.set('recovered', [], 910_000, 40_000)
  expect(alerts.at(910_000, false)).toHaveLength(1)
  expect(alerts.at(950_000, false)).toEqual([])
})
