/** Both halves of every scenario that needs no real process. `THEORY_SEEDS=100` runs each with so many other seeds. */
import { describe, expect, it } from 'vitest'
import { Inquiry, SCENARIOS } from '../../src/theory'

const OTHER_SEEDS = Number(process.env['THEORY_SEEDS'] ?? 0)
/** Far apart, so that no search meets the runs of another one. */
const SEED_STEP = 10_007
const FIRST_OTHER = Number(process.env['THEORY_SEED'] ?? Date.now() % 2 ** 30)

describe.each(SCENARIOS.map((scenario) => [scenario.id, scenario] as const))('%s', (_id, scenario) => {
  const seeds = OTHER_SEEDS === 0 ? [scenario.seed] : Array.from({ length: OTHER_SEEDS }, (_, i) => FIRST_OTHER + i * SEED_STEP)

  it.each(['holds', 'breaks'] as const)('%s as the theory says', (half) => {
    for (const seed of seeds) {
      const { asExpected, sentence, reason } = new Inquiry(scenario, { half, seed }).finish()
      expect(asExpected, `seed ${seed}: ${sentence.en}`).toBe(true)
      expect(`${sentence.en} ${sentence.zh}`).not.toMatch(/undefined|NaN|\[object/)
      const { breaks, assumptions } = scenario
      if (half === 'holds' || !('without' in breaks)) continue
      expect(sentence.en).toContain(assumptions.find(({ id }) => id === breaks.without)?.label.en)
      expect(reason).not.toBeNull()
    }
  })
})
