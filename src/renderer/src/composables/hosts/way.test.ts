import { expect, it } from 'vitest'
import type { ReachStep } from '../../../../contract/reach'
import { wayState } from './way'

const step = (name: ReachStep['step'], code: string | null = null, ok = code === null): ReachStep<string> => ({
  step: name,
  ok,
  code,
  text: '',
  hint: null,
})

it.each([
  ['nothing was tried', [], 'waiting'],
  ['its name is known', [step('name')], 'connecting'],
  ['a key was not accepted, and the next is tried', [step('host-key'), step('login', null, false)], 'connecting'],
  ['it let the user in', [step('host-key'), step('login')], 'entering'],
  ['Quorate works there', [step('login'), step('channel')], 'ready'],
  ['it has no Node', [step('login'), step('channel', 'no-node')], 'failed'],
] as const)('%s: %s', (_story, steps, state) => expect(wayState(steps)).toBe(state))
