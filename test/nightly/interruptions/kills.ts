/** Kills the console at each step of a switchover, and starts it again at once, as a supervisor would. */
import { expect, test } from 'vitest'
import { canRun, PATIENCE_MS, type Engine } from '../../bed'
import { until } from '../../integration/support/until'
import { DELAY_MS_MAX, Rounds } from './rounds'

/** A shorter gap may be a writer's own reconnection. */
const PAUSE_MS_MIN = 1_000

export function testKills(engine: Engine): void {
  test.skipIf(!canRun(engine)).for(['before', 'sent', 'after'] as const)(
    'writes resume within 15 s of the start of a console that was killed in the phase %s',
    { timeout: 900_000 },
    async (phase) => {
      await using rounds = await Rounds.start(engine, 'switchover')
      const { quorate } = rounds.site
      let kills = 0
      for await (const { plan, step } of rounds.steps()) {
        const { id } = plan
        let isKilled = false
        const disarm = quorate.atStep({ phase, stepId: step.id }, async () => {
          await quorate.host.kill('quorate')
          isKilled = true
        })
        const { run: uninterrupted } = await quorate.apply(plan)
        disarm()
        // A step that is found done is not sent.
        if (uninterrupted?.state === 'done') continue
        await until(
          'the kill',
          PATIENCE_MS,
          () => isKilled,
          () => JSON.stringify(uninterrupted?.failure),
        )
        kills += 1

        const startedAtMs = performance.now()
        await quorate.start()
        const { state, steps, failure } = await rounds.untilSettled(plan)
        const pauses = (await rounds.gapsSince(startedAtMs)).filter(({ fromMs, toMs }) => toMs - fromMs > PAUSE_MS_MIN)
        const resumedMs = Math.round(Math.max(0, ...pauses.map(({ toMs }) => toMs - startedAtMs)))
        const where = `${engine.name}, killed ${phase} ${step.id}`
        console.log(`${where}: ${state}, writes resumed ${resumedMs} ms after the start. ${failure?.message.en ?? ''}`)
        const evidence = `${where}\n${JSON.stringify(pauses)}\n${rounds.timelineOf(plan, startedAtMs)}`
        expect.soft(resumedMs, evidence).toBeLessThanOrEqual(DELAY_MS_MAX)

        if (state !== 'interrupted') continue
        expect(steps[plan.steps.findIndex(({ pausesWrites }) => pausesWrites)], where).toBe('pending')
        await quorate.succeed('operations', 'undo', id)
      }
      expect(kills).toBeGreaterThan(0)
      await rounds.expectNoLoss()
    },
  )
}
