/** Kills the console before and after every step of a switchover under Sentinel. */
import { describe, expect, test } from 'vitest'
import { until } from '../../integration/support/until'
import type { KillPoint } from '../../integration/engines/support/operations'
import { underWriter } from '../../integration/engines/support/operations-writer'
import { operatedSentinel } from '../../integration/engines/support/redis-operated'
import { LENIENT_MS, redisInstalled } from '../../integration/engines/support/redis-servers'
import { PATIENCE_MS } from '../../integration/engines/support/servers'

const REVERSIBLE = ['prefer', 'catch-up', 'pause', 'drain', 'demote', 'release']
const FINAL = ['promote', 'restore-priorities', 'save-configuration', 'settle', 'redirect-clients']
/** These send nothing, and may be found done at once. */
const WAITS = ['drain', 'settle']

const pointsOf = (stepIds: readonly string[]): KillPoint[] =>
  stepIds.flatMap((stepId) =>
    (WAITS.includes(stepId) ? (['after'] as const) : (['before', 'after'] as const)).map((phase) => ({
      phase,
      stepId,
    })),
  )
const inFlight = (stepId: string): KillPoint => ({ phase: 'sent', stepId })

describe.skipIf(!redisInstalled())('Redis with Sentinel', () => {
  test.each([
    ['undo', 'before', [...pointsOf(REVERSIBLE), inFlight('pause'), inFlight('demote')]],
    ['continue', 'before', [...pointsOf(REVERSIBLE), inFlight('demote')]],
    ['continue', 'after', [...pointsOf(FINAL), inFlight('promote')]],
  ] as const)(
    '%s finishes a run that was killed %s the point of no return',
    { timeout: 600_000 },
    async (decision, _when, points) => {
      const { quorate, store, findPrimary, priorities } = await operatedSentinel()
      for (const point of points) {
        const [where, before] = [`${point.phase} ${point.stepId}`, await findPrimary()]
        const { lost } = await underWriter(store, async () => {
          const plan = await quorate.readyPlan('switchover')
          expect(plan.steps.map(({ id }) => id)).toEqual([...REVERSIBLE, ...FINAL])
          await quorate.applyAndKill(plan, point)
          await quorate.recover(plan, decision)
          expect(await findPrimary(), where).toBe(
            decision === 'undo' ? before : plan.members[plan.candidate?.memberId ?? ''],
          )
        })
        expect({ lost, priorities: await priorities() }, where).toEqual({ lost: 0, priorities: ['100', '100', '100'] })
      }
    },
  )

  test('if nobody comes back, the pause lapses, and the sentinels replace a demoted primary', async () => {
    const { redis, quorate, store, findPrimary, priorities } = await operatedSentinel()
    const [first = '', , third = ''] = redis.data
    await redis.noticeFailuresAfter(5_000)

    const paused = await quorate.readyPlan('switchover', '--to', third)
    expect(
      await underWriter(store, () => quorate.applyAndKill(paused, { phase: 'after', stepId: 'drain' })),
    ).toMatchObject({ lost: 0 })
    expect(await findPrimary()).toBe(first)
    await quorate.recover(paused, 'undo')

    const demoted = await quorate.readyPlan('switchover', '--to', third)
    const { lost } = await underWriter(store, async () => {
      await quorate.applyAndKill(demoted, { phase: 'after', stepId: 'demote' })
      await until('an election', PATIENCE_MS, async () => (await findPrimary()) === third)
      await redis.noticeFailuresAfter(LENIENT_MS)
      await quorate.restart()
      expect((await quorate.untilStopped(demoted.id)).run?.state).toBe('done')
    })
    expect({ lost, priorities: await priorities() }).toEqual({ lost: 0, priorities: ['100', '100', '100'] })
  })
})
