import * as v from 'valibot'
import { expect, test } from 'vitest'
import { hasRemedy, remedy, t, TextError } from '#core/base'
import { areSameAdditions } from './restore'
import { Session } from './session'
import { sharedRecordsSchema } from './shared-schemas'
import { OperationError } from './verb'

const message = t`It rejects ${'hunter22'}. Correct it ${remedy.with('cluster operator')}`

test.each([new TextError(message), new OperationError({ message })])('every wording is redacted (%#)', (error) => {
  const logins = { operator: { user: 'ops', password: 'hunter22' }, replication: null }
  const explained = new Session({} as never, {} as never, logins, {} as never).explain(error).message
  expect(JSON.stringify(explained)).not.toContain('hunter22')
  expect(explained.window?.en).toContain('It rejects ***. Correct it under Settings')
  expect(hasRemedy(explained, 'cluster operator')).toBe(true)
})

test('the added steps of a stored plan match whatever their translations', () => {
  const fresh = {
    participant: 'p',
    id: 'a',
    at: 'before',
    command: 'c',
    timeoutMs: 1,
    isRequired: true,
    title: message,
  } as const
  const stored = { ...fresh, title: { en: message.en, 'zh-CN': 'earlier' } }
  expect(areSameAdditions([fresh], [stored])).toBe(true)
  expect(areSameAdditions([fresh], [{ ...stored, command: 'other' }])).toBe(false)
})

test('shared records are valid with and without the window’s wording', () => {
  const records = [message, { en: 'a', 'zh-CN': 'b' }].map((result) => ({ type: 'reported', atMs: 1, result }))
  expect(v.is(sharedRecordsSchema, JSON.parse(JSON.stringify(records)))).toBe(true)
})
