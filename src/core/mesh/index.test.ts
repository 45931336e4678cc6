import { expect, test } from 'vitest'
import { verdictOf, type MeshRule } from '.'

const rulesIn = (text: string): MeshRule[] =>
  text
    .split(', ')
    .map((each) => each.split(' '))
    .map(([action, from, to, audit]) => ({ action, from, to, audit: audit !== undefined }) as MeshRule)

test.each([
  ['deny blog web, deny shop db, deny web shop', 'allow'],
  ['deny shop web', 'deny'],
  ['deny * web, allow shop web', 'allow'],
  ['allow * web, deny shop web', 'deny'],
  ['deny * web, allow shop *', 'deny'],
  ['deny * *, allow shop *', 'allow'],
  ['deny shop web audit', 'would-deny'],
  ['deny * web, allow shop web, deny shop web audit', 'would-deny'],
  ['deny * web audit, allow shop web', 'allow'],
  ['deny * web audit, allow shop web audit', 'allow'],
  ['deny * *, allow shop web audit', 'deny'],
])('with "%s", the verdict on shop calling web is %s, in any order', (text, verdict) => {
  expect(verdictOf(rulesIn(text), 'shop', 'web')).toBe(verdict)
  expect(verdictOf(rulesIn(text).reverse(), 'shop', 'web')).toBe(verdict)
})
