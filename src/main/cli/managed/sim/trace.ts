/** `quorate sim --trace FILE`. */
import { writeFileSync } from 'node:fs'
import { generatePlan, isShardProfile, raftTraceOf } from '#managed/sim'
import { EXIT } from '../../exit-codes'
import { failed, type Outcome } from '../../outcome'
import type { SimOptions } from './run'

export function writeTrace({ protocol, seed, profile }: SimOptions, file: string): Outcome {
  const lines = isShardProfile(profile)
    ? null
    : raftTraceOf(generatePlan(protocol, seed, profile === null ? {} : { profile }))
  if (lines === null)
    return failed({
      code: 'usage',
      message: 'The trace is of Raft only, with one group.',
      hint: 'Give --protocol raft.',
    })
  try {
    writeFileSync(file, `${lines.join('\n')}\n`)
  } catch (error) {
    return failed({
      code: 'usage',
      message: `The trace cannot be written: ${error instanceof Error ? error.message : String(error)}.`,
      hint: 'Name a file that can be written.',
    })
  }
  return { exitCode: EXIT.ok, stdout: `${lines.length} events of seed ${seed} are in ${file}\n` }
}
