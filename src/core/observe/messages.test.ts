import { expect, test } from 'vitest'
import { renderMessage } from './messages'

test.each([
  ['.clusters[0]', 'See .clusters[0].'],
  ['../ca.pem', 'See ../ca.pem.'],
  ['', 'See.'],
])('the space before the parameter %j stays only if a word follows', (what, text) => {
  expect(renderMessage({ key: 'see', parameters: { what } }, { see: 'See {what}.' })).toBe(text)
})
