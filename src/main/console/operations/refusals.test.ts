import { expect, test } from 'vitest'
import type { Run } from '#contract/plans'
import { yieldsTo } from './refusals'

const runOf = (verb: string, fields = {}) =>
  ({
    plan: { verb, steps: [{ command: 'systemctl start db' }, { command: '' }] },
    state: 'running',
    steps: ['done', 'sent'],
    pausedSinceMs: null,
    ...fields,
  }) as unknown as Run

test.each(['restart', 'rolling-restart', 'rejoin'])('a waiting %s does not hold up the end of an outage', (verb) => {
  expect(['start', 'failover', 'stop'].map((next) => yieldsTo(runOf(verb), next, 'refused'))).toEqual([
    true,
    true,
    false,
  ])
})

test.each([
  ['writes may succeed', runOf('restart'), 'unknown'],
  ['a command is in flight', runOf('restart', { steps: ['sent', 'pending'] }), 'refused'],
  ['the run has paused writes itself', runOf('restart', { pausedSinceMs: 1 }), 'refused'],
  ['the run is promoting a member', runOf('failover'), 'refused'],
] as const)('a start cancels nothing if %s', (_why, run, writes) => expect(yieldsTo(run, 'start', writes)).toBe(false))
