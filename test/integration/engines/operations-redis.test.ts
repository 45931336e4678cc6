/** The switchover of Redis with Sentinel, under a writer. The nightly parts `operations` and `verbs` have the rest. */
import { expect, test } from 'vitest'
import { blockersOf } from './support/operations'
import { Writer } from './support/operations-writer'
import { operatedSentinel } from './support/redis-operated'
import { redisInstalled } from './support/redis-servers'
import { expectPlansChangeNothing } from './support/planning'

test.skipIf(!redisInstalled())('a switchover under Sentinel loses nothing, also if the console is killed', async () => {
  const { redis, quorate, store, findPrimary, priorities } = await operatedSentinel()
  const [first = '', second = '', third = ''] = redis.data
  const changesAt = async (name: string) =>
    (await redis.cli(name, 'info', 'commandstats'))
      .match(/cmdstat_(replicaof|failover|set|config.(set|rewrite)|client.(pause|kill)):.*/g)
      ?.sort()
  await expectPlansChangeNothing(quorate, () =>
    Promise.all([findPrimary(), priorities(), ...redis.data.map(changesAt)]),
  )
  const writer = await Writer.start(store)

  await quorate.perform('switchover', '--to', third)
  expect(await findPrimary()).toBe(third)
  await writer.untilWriting()

  await redis.cli(second, 'config', 'set', 'replica-priority', '0')
  const refused = await quorate.plan('switchover', '--to', second)
  expect(refused.code).toBe(1)
  expect(blockersOf(refused.plan)).toContain('candidate-ready: not-met')

  for (const [stepId, decision, primary] of [
    ['release', 'undo', third],
    ['promote', 'continue', first],
  ] as const) {
    const plan = await quorate.readyPlan('switchover')
    await quorate.applyAndKill(plan, { phase: stepId === 'promote' ? 'sent' : 'after', stepId })
    await quorate.recover(plan, decision)
    expect(await findPrimary()).toBe(primary)
    await writer.untilWriting()
  }

  expect(await writer.finish()).toMatchObject({ lost: 0 })
  expect(await priorities()).toEqual(['100', '0', '100'])
})
