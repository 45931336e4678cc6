import { expect, test } from 'vitest'
import { functionArguments } from '#contract/functions'
import { emptyDraft, toNewFunction, variablesOf } from './draft'

const lineOf = (fields) =>
  functionArguments(toNewFunction({ ...emptyDraft(), name: 'f', program: '/p', ...fields })).join(' ')

test('a request has no defaults, and nothing that its triggers hide', () => {
  const hidden = { schedule: '@daily', operations: 'switchover, restart', stops: false }
  expect(lineOf(hidden)).toBe('f --on leader.changed --skip-sandbox -- /p')
  expect(
    lineOf({
      ...hidden,
      on: ['operation.before'],
      secrets: 'A=/a',
      limits: { ...emptyDraft().limits, memoryBytes: 64 },
    }),
  ).toBe(
    'f --on operation.before --skip-sandbox --operation switchover --operation restart --on-failure continue --secret-file A=/a --memory 64M -- /p',
  )
})

test('variables need a name', () => {
  expect([variablesOf('A=b=c\n\n'), variablesOf('A=b\nc')]).toEqual([[['A', 'b=c']], null])
})
