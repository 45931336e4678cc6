/** `npm run estate` runs this, with its options in the variable ESTATE. */
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { canRun, estatePatroni, estateSentinel, MEMBERS } from '../bed'
import { drawMany, type Draw } from './draw'
import { Estate } from './estate'
import type { Kind } from './events'
import { playRound, RESULTS } from './round'
import { describeOutcome, isMiss, scoreOf, type Outcome } from './score'

interface Options {
  readonly seed: number
  readonly events: number
  readonly only: readonly string[]
  readonly parallel: number
  readonly endMs: number
}

/** No event begins with less time left, since hardly any would end. */
const EVENT_MS_MIN = 75_000
const SHUTDOWN_MS = 5_000
/** Starting takes the most processor time, so estates start in turn. */
const STAGGER_MS = 12_000
/** A later fault could reopen the incident of these, which would add up the figures of both. */
const REOPENABLE: readonly Kind[] = [
  'killed',
  'upgrade',
  'stays-down',
  'store-majority',
  'disk-full',
  'proxy-dies',
  'no-backend',
  'pool-full',
  'pooler-paused',
]

const { seed, events, only, parallel, endMs }: Options = JSON.parse(process.env['ESTATE'] ?? '{}')

/** Plays events from the queue on one estate, for as long as each leaves it as good as new. */
async function useEstate(queue: Draw[], report: (outcome: Outcome) => void): Promise<void> {
  let draw = queue.shift()
  let estate: Estate | undefined
  let beganMs = Date.now()
  try {
    estate = await Estate.start()
    let leaders: string | null = MEMBERS[0]
    while (draw && leaders !== null) {
      const verdict = await playRound(estate, leaders, draw)
      report({ ...verdict, draw, durationMs: Date.now() - beganMs })
      const isSpent: boolean = REOPENABLE.includes(draw.kind) || verdict.failures.some(({ point }) => point === 7)
      draw = undefined
      beganMs = Date.now()
      leaders = isSpent ? null : await estate.hostOfLeaders()
      if (leaders !== null && endMs - beganMs > EVENT_MS_MIN) draw = queue.shift()
    }
  } catch (error) {
    if (draw) report({ draw, failures: [], error: String(error), durationMs: Date.now() - beganMs })
  } finally {
    await estate?.close()
  }
}

test('the estate', async () => {
  expect(canRun(estatePatroni, estateSentinel), 'this machine can run the test bed').toBe(true)
  const queue = drawMany(seed, events, only)
  const outcomes: Outcome[] = []
  function report(outcome: Outcome): void {
    outcomes.push(outcome)
    console.log(describeOutcome(outcome))
  }
  async function work(_: unknown, at: number): Promise<void> {
    await delay(at * STAGGER_MS)
    while (queue.length > 0 && endMs - Date.now() > EVENT_MS_MIN) await useEstate(queue, report)
  }
  console.log(`${events} events from seed ${seed}, on ${parallel} estates at a time.`)
  // Estates that still run at the deadline end with this process.
  await Promise.race([
    Promise.all(Array.from({ length: parallel }, work)),
    delay(endMs - SHUTDOWN_MS - Date.now(), null, { ref: false }),
  ])
  console.log(`\n${scoreOf(outcomes, events)}`)
  expect(outcomes.length, 'graded events').toBeGreaterThan(0)
  expect(outcomes.filter(isMiss).length, `misses, with their evidence in ${RESULTS}`).toBe(0)
})
