import { afterEach, expect, test } from 'vitest'
import { present, toJson, type Result } from '#core/base'
import { derive, renderMessage } from '#core/observe'
import { expectedMembers } from '#core/observe/cluster.fixture'
import { broker, BROKERS, queueReport } from '#core/observe/groups.fixture'
import { expandAllGroups, GroupCompactor, narrowToGroup } from './group-compaction'
import { createTempHistory, START } from './recorded.fixture'

const place = createTempHistory()
afterEach(() => place.dispose())
const value = <Value>(result: Result<Value>): Value =>
  present(result.ok ? result.value : null, 'the history can be read')

test('2,000 busy queues that come and go take little room, and are all there after a restart', () => {
  const history = place.open()
  history.recordExpected('c1', START, expectedMembers(BROKERS))
  for (let round = 0; round < 10; round += 1) {
    const word = (id: string, at: number) =>
      queueReport(id, at, { committed: 100 + round, ...(at === 1_500 && round >= 5 && { leaderId: 'mq2', term: 4 }) })
    const odd = (id: string) => ['__proto__', '$bigint'].map((groupId) => ({ ...word(id, 0), groupId }))
    for (const id of BROKERS)
      history.record(
        broker(
          id,
          [...odd(id), ...Array.from({ length: 2_000 + round }, (_, at) => word(id, at))],
          START + round * 1_000,
        ),
        new Set(['q7']),
      )
    if (round === 7) history.closeSegments('c1')
    history.tick()
  }
  history.close()
  const again = place.open()
  expect(again.bytes()).toBeLessThan(500_000)

  const moment = value(again.fullMoment('c1', START + 6_000))
  expect(renderMessage(derive(moment, moment.atMs).sentence)).toBe('Writes go on. Each of 2,008 queues can lose 1.')
  const wordOn = (groupId: string) => moment.observations[0]?.groups.find((each) => each.groupId === groupId)
  expect(wordOn('q7')).toEqual(queueReport('mq1', 7, { committed: 106 }))
  expect(wordOn('q1500')).toMatchObject({
    leaderId: 'mq2',
    fence: { value: 4n },
    log: { committed: { unknown: 'not-measured' } },
  })

  expect(toJson(value(again.recording('c1', START, START + 9_000, 100))).length).toBeLessThan(20_000)
  const { changes } = value(again.recording('c1', START + 3_000, START + 6_000, 100, 'q1500'))
  expect(changes.filter(({ nodeId }) => nodeId === 'mq2').map(({ groups }) => groups.map(({ role }) => role))).toEqual([
    ['follower'],
    ['leader'],
    ['leader'],
  ])
})

test('partitions keep their in-sync replicas and epochs', () => {
  const sets = [BROKERS, BROKERS.slice(1)].map((ids) => ({ ids, minimum: 2, wanted: 3 }))
  const reports = sets.flatMap((isr, half) =>
    Array.from({ length: 50 }, (_, at) => ({ ...queueReport('mq1', 50 * half + at, { term: at }), isr })),
  )
  const recorded = new GroupCompactor().compact(broker('mq1', reports), new Set())
  const stateOf = (groups: typeof recorded.groups) =>
    new Map(groups.map(({ groupId, isr, fence, leaderId }) => [groupId, [isr, fence, leaderId]]))
  expect(recorded.groups).toEqual([])
  expect(stateOf(expandAllGroups(recorded).groups)).toEqual(stateOf(reports))
  expect(stateOf(narrowToGroup(recorded, 'q7').groups)).toEqual(stateOf(reports.slice(7, 8)))
})
