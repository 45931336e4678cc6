import { expect, it } from 'vitest'
import type { SshConnectionStep } from '#contract/ssh-connection'
import { hostConnectionState } from './connection-state'

const step = (
  name: SshConnectionStep['step'],
  code: string | null = null,
  ok = code === null,
): SshConnectionStep<string> => ({ step: name, ok, code, text: '', hint: null })

it.each([
  ['nothing was tried', [], 'waiting'],
  ['its name is known', [step('name')], 'connecting'],
  ['a key was not accepted, and the next is tried', [step('host-key'), step('login', null, false)], 'connecting'],
  ['it let the user in', [step('host-key'), step('login')], 'entering'],
  ['Quorate can run on this host', [step('login'), step('channel')], 'ready'],
  ['it has no Node', [step('login'), step('channel', 'no-node')], 'failed'],
] as const)('%s: %s', (_story, steps, state) => expect(hostConnectionState(steps)).toBe(state))
