import { expect, test, vi } from 'vitest'
import { fromJson, toJson, toPublicJson } from '../json'
import { fail } from '../result'
import {
  addCatalogues,
  bySurface,
  compose,
  errorText,
  hasRemedy,
  joined,
  mapText,
  remedy,
  t,
  TextError,
  textOf,
} from '.'

addCatalogues({
  '{0} trails {1}.': '落后于 {1} 的是 {0}。',
  '[other] {0} trails {1}.': '{0} 跟随 {1}。',
  'the tail': '链尾',
  'Pick one with {0}.': '请用 {0} 挑选。',
})

test('a translation may reorder its values, and a context selects another', () => {
  expect(t`${'a'} trails ${2n}.`).toEqual({ en: 'a trails 2.', 'zh-CN': '落后于 2 的是 a。' })
  expect(t.context('other')`${'a'} trails ${2}.`['zh-CN']).toBe('a 跟随 2。')
})

test('a nested text is translated, and a string never is', () => {
  expect(t`${'the tail'} trails ${t`the tail`}.`['zh-CN']).toBe('落后于链尾的是 the tail。')
  expect(t`${'{1} $&'} trails ${'b'}.`['zh-CN']).toBe('落后于 b 的是 {1} $&。')
})

test('without an entry, a text reads as English', () => expect(t`constructor`['zh-CN']).toBe('constructor'))

test('nothing is built until it is read', () => {
  const render = vi.fn(() => 'a')
  const text = joined(t`${compose([], render)} trails ${remedy.flag('--to')}.`)
  expect(render).not.toHaveBeenCalled()
  expect(text.en).toBe('a trails --to.')
  expect(render).toHaveBeenCalledOnce()
})

test('a remedy survives nesting and storage', () => {
  const text = joined(t`Pick one with ${remedy.flag('--to')}.`, bySurface('See --help.', ''))
  expect(fromJson(toJson(text))).toEqual({
    en: 'Pick one with --to. See --help.',
    'zh-CN': '请用 --to 挑选。See --help.',
    window: { en: 'Pick one with “Hand over to”.', 'zh-CN': '请用“切换到”挑选。' },
    remedies: [{ kind: 'flag', name: '--to' }],
  })
  expect([hasRemedy(text, '--to'), hasRemedy(text, '--all')]).toEqual([true, false])
})

test('a redactor reaches every wording', () => {
  const text = t`${'hunter2'} trails ${remedy.flag('--to')}.`
  expect(toJson(text).match(/hunter2/g)).toHaveLength(4)
  expect(toJson(mapText(text, (each) => each.replace('hunter2', '')))).not.toContain('hunter2')
})

test('a failure is English in public, and its translation counts only while that English stands', () => {
  const { error } = fail('behind', errorText(new TextError(t`the tail`)), 'x')
  expect(toPublicJson(error)).toBe('{"code":"behind","message":"the tail","hint":"x"}')
  expect(textOf(error, 'message')).toMatchObject({ 'zh-CN': '链尾' })
  expect(textOf({ ...error, message: 'other' }, 'message')).toBe('other')
  expect(toPublicJson({ localized: 'a value of the user' })).toContain('user')
})
