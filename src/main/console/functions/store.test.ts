import { expect, it } from 'vitest'
import { FUNCTION_LIMITS } from '#contract/functions'
import { textOf } from '#core/base'
import { BACKLOG_FULL, LOOP } from './dispatcher'
import { Store } from './store'

it.each([
  [FUNCTION_LIMITS.chainMax, LOOP, true],
  [0, BACKLOG_FULL, false],
])('keeps why an event of depth %i was refused, in each language', (depth, reason, isLoop) => {
  const store = new Store(':memory:', null, () => undefined)
  const about = { owner: 'f', clusterId: null, trigger: 'http', eventId: 'e', subject: '', atMs: 1, depth }
  store.refuse('r', store.insert({ ...about, isTest: 0, attempts: 1, failures: 0, dueMs: 1 }, 'failed', {}), reason)

  expect(textOf(store.run('r'), 'reason')).toEqual(reason)
  expect(store.isStoppedLoop('r')).toBe(isLoop)
})
