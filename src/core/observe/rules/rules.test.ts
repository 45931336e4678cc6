import { expect, test } from 'vitest'
import { MESSAGE_PARAMETERS } from '../message-keys'
import { SHARED_RULES } from '.'

test('no code, threshold or message key is defined twice', () => {
  const names = SHARED_RULES.flatMap(({ code, limit, translations }) =>
    [code, limit?.threshold ?? [], Object.keys(translations.en).filter((key) => key.includes('.'))].flat(),
  )
  expect(names.filter((name, index) => names.indexOf(name) !== index || name in MESSAGE_PARAMETERS)).toEqual([])
})

test.each(SHARED_RULES)('$code is complete', ({ code, limit, detect, detectLasting, detectOnHost, translations }) => {
  expect(code).toMatch(/^[a-z-]+$/)
  expect(Object.keys(translations['zh-CN'])).toEqual(Object.keys(translations.en))
  const english = new Map(Object.entries(translations.en))
  for (const [key, text] of Object.entries(translations['zh-CN']))
    expect(english.get(key)?.match(/\{\w+\}/g) ?? [], key).toEqual(expect.arrayContaining(text.match(/\{\w+\}/g) ?? []))
  const needsThreshold = limit !== undefined && (detect ?? detectLasting ?? detectOnHost) !== undefined
  expect(needsThreshold && limit.threshold === undefined, 'its detector gets no limit').toBe(false)
})
