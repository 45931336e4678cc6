/** One short round each, with a fixed draw. `npm run nightly -- nemesis` draws at random. */
import { describe, test } from 'vitest'
import { variants } from '../../variants'
import { canRun, MEMBERS, postgres, sentinel } from '../../bed'
import { checkRound, SUBJECTS } from '../../bed/nemesis'

describe.skipIf(!canRun(postgres, sentinel)).concurrent('the nemesis', () => {
  test.for(variants('postgres', 'sentinel'))('cuts the console off while a switchover of %s pauses writes', (name) =>
    checkRound(name, SUBJECTS[name], {
      outage: null,
      operation: { verb: 'switchover', member: 'n2' },
      fault: { kind: 'drop', from: ['console'], to: MEMBERS },
      at: { among: 'paused', place: 0, phase: 'after' },
      durationMs: 6_000,
      tailMs: 8_000,
      consoles: 1,
    }),
  )
})
