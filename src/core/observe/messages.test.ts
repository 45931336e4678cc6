import { expect, it } from 'vitest'
import { bySurface } from '../base'
import { message, messageForGroups } from './message-builders'
import { renderMessage } from './messages'

const reason = bySurface({ en: 'Use --x.', 'zh-CN': '请用 --x。' }, { en: 'Use X.', 'zh-CN': '请用 X。' })
const unread = message('state.unknown.unread', { reason })

it('a nested and stored message keeps every wording of a parameter', () => {
  const stored = JSON.parse(JSON.stringify(messageForGroups('queue', ['q'], 1, unread)))
  expect(stored.parameters.reason).toBe('Use --x.')
  expect(renderMessage(stored)).toBe('Queue q: Unknown. Use --x.')
  expect(renderMessage(stored, {}, { isWindow: true })).toBe('Queue q: Unknown. Use X.')
  expect(renderMessage(stored, {}, { isWindow: true, language: 'zh-CN' })).toContain('未知。请用 X。')
})

it('the group of the sentinels is named once', () =>
  expect(renderMessage(messageForGroups('watchers', ['sentinels'], 1, unread))).toMatch(/^Group sentinels: /))

it('a redacted parameter loses its translations', () =>
  expect(renderMessage({ ...unread, parameters: { reason: '?' } }, {}, { language: 'zh-CN' })).toBe('未知。?'))

it('a message that nests itself ends', () =>
  expect(renderMessage(message('writes.rule', { ruleKey: 'writes.rule' }))).toBe('..'))
