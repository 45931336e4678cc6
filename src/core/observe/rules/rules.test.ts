import { expect, test } from 'vitest'
import { MESSAGES } from '../messages'
import { SHARED_RULE_MESSAGES, SHARED_RULES } from '.'

test('no code, threshold or message key is defined twice', () => {
  const names = SHARED_RULES.flatMap(({ code, limit, messages = {} }) =>
    [code, limit?.threshold ?? [], Object.keys(messages)].flat(),
  )
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([])
  expect(Object.keys(SHARED_RULE_MESSAGES).filter((key) => MESSAGES[key] !== SHARED_RULE_MESSAGES[key])).toEqual([])
})

test.each(SHARED_RULES)('$code is complete', ({ code, limit, detect, detectLasting, detectOnHost, messages = {} }) => {
  expect(code).toMatch(/^[a-z-]+$/)
  for (const [key, { en, 'zh-CN': text }] of Object.entries(messages))
    expect(en.match(/\{\w+\}/g) ?? [], key).toEqual(expect.arrayContaining(text.match(/\{\w+\}/g) ?? []))
  const needsThreshold = limit !== undefined && (detect ?? detectLasting ?? detectOnHost) !== undefined
  expect(needsThreshold && limit.threshold === undefined, 'its detector gets no limit').toBe(false)
})
