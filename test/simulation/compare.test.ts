/** The metrics on the page "Side by side" match what theory predicts for each protocol. */
import { expect, test } from 'vitest'
import { BANDS, comparisonPlan, PROTOCOLS, Simulation } from '#managed/sim'

test.each(PROTOCOLS)(
  '%s pauses only if it has a leader, and loses writes or reads old ones only if one copy confirms',
  (protocol) => {
    const plan = comparisonPlan(protocol, {
      seed: 1,
      tolerates: 1,
      hasFaults: true,
      writers: 3,
      readers: 2,
      valueBytes: 256,
    })
    const simulation = new Simulation(plan)
    expect(simulation.run().violation).toBeNull()
    const { lost = NaN, staleReads = NaN, pauses = [], writesPerSecond, busiestBytes } = simulation.meter?.metrics ?? {}
    const harm = plan.store?.write === 1 ? 1 : 0
    expect([lost, staleReads].map(Math.sign)).toEqual([harm, harm])
    expect(pauses.some(({ untilMs }) => untilMs > BANDS[0].atMs && untilMs < BANDS[0].untilMs)).toBe(
      plan.store === undefined,
    )
    expect(writesPerSecond).toBeGreaterThan(20)
    expect(busiestBytes).toBeGreaterThan(128)
  },
)
