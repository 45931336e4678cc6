/** The same faults and harmless loads on every engine. Each leaves its recording and timeline in `RESULTS`. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { test } from 'vitest'
import { canMakeBed } from '#test/bed'
import { FAULTS, recordFault } from '#test/bed/progress/faults'
import { recordHarmless } from '#test/bed/progress/harmless'
import { disagreementsOf, hasStopped, KNOWN_MISSES } from '#test/bed/progress/oracle'
import { KEPT, saveRecording } from '#test/bed/progress/recording'
import { replay, timelineOf } from '#test/bed/progress/replay'
import { chosenSetups } from '#test/bed/progress/setups'
import { report } from '../report'

const RESULTS = path.join(import.meta.dirname, '../../../../test-results/progress')

const setups = chosenSetups()
const runnable = setups.filter(({ engine }) => canMakeBed() && engine.isInstalled())

for (const scenario of ['harmless', ...Object.keys(FAULTS)]) {
  for (const setup of setups)
    test
      .runIf(runnable.includes(setup))
      .concurrent(`${setup.engine.name}.${scenario}`, { timeout: 600_000 }, async ({ expect, onTestFinished }) => {
        onTestFinished(({ task: { name, result } }) =>
          report({
            engine: 'generic',
            name,
            agrees: result?.state === 'pass' && !(name in KNOWN_MISSES),
            isUnknown: false,
          }),
        )
        const recording = await (scenario === 'harmless' ? recordHarmless(setup) : recordFault(setup, scenario))
        const [claims, bare] = [replay(recording), replay(recording, { hasOwnRules: false })]
        const file = path.join(RESULTS, `${recording.name}.txt`)
        saveRecording(recording, RESULTS)
        writeFileSync(
          file,
          `${timelineOf(recording, claims)}\n\nWithout its own rules:\n${timelineOf(recording, bare)}\n`,
        )
        expect(disagreementsOf(recording), file).toEqual([])
        const isTelling = scenario === 'harmless' || claims.some((claim) => hasStopped(recording, claim))
        if (process.env['RECORD'] === '1' && isTelling && !(recording.name in KNOWN_MISSES))
          saveRecording(recording, KEPT)
      })
}
