/** Drops SSH between the console and all members for 10 s at each step. The engine's own ports stay open. */
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { canRun, MEMBERS, type Engine } from '../../bed'
import { DELAY_MS_MAX, Rounds } from './rounds'

const OUTAGE_MS = 10_000

export function testLostSsh(engine: Engine): void {
  test.skipIf(!canRun(engine)).for([
    ['switchover', 'before'],
    ['restart', 'before'],
    ['restart', 'during'],
  ] as const)(
    'a %s pauses writes at most 15 s longer if SSH is lost %s a step',
    { timeout: 900_000 },
    async ([operation, when]) => {
      await using rounds = await Rounds.start(engine, operation)
      const { bed, quorate } = rounds.site
      const longestPauseSince = async (sinceMs: number): Promise<number> =>
        Math.round(Math.max(...(await rounds.gapsSince(sinceMs)).map(({ fromMs, toMs }) => toMs - fromMs)))

      const [undisturbed, beganAtMs] = [await rounds.plan(), performance.now()]
      await quorate.succeed('apply', undisturbed.id, '--yes')
      const usualMs = await longestPauseSince(beganAtMs)

      for await (const { plan, step } of rounds.steps()) {
        if (when === 'during' && step.host === undefined) continue
        const outages: Promise<void>[] = []
        const disarm = quorate.atStep({ phase: 'before', stepId: step.id }, async () => {
          const dropping = bed.drop('console', MEMBERS, { port: 22 })
          outages.push(dropping.then((heal) => delay(OUTAGE_MS).then(heal)))
          // Otherwise the step goes on while the filter is loaded, which cuts off its command or the reply.
          if (when === 'before') await dropping
        })
        const appliedAtMs = performance.now()
        await quorate.apply(plan)
        disarm()
        await Promise.all(outages)
        const { state, failure } = await rounds.untilSettled(plan)
        const pausedMs = await longestPauseSince(appliedAtMs)
        const where = `${engine.name} ${operation}, SSH ${outages.length > 0 ? 'lost' : 'not lost'} ${when} ${step.id}`
        console.log(
          `${where}: ${state}, writes paused ${pausedMs} ms, usually ${usualMs}. ${failure?.message.en ?? ''}`,
        )
        const evidence = `${where}\n${rounds.timelineOf(plan, appliedAtMs)}`
        expect.soft(pausedMs - usualMs, evidence).toBeLessThanOrEqual(DELAY_MS_MAX)
        expect(['done', 'rolled-back'], evidence).toContain(state)
      }
      await rounds.expectNoLoss()
    },
  )
}
