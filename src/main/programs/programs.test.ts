import { expect, it } from 'vitest'
import { quoteForBatch } from '.'

it.each([
  ['--region', '--region'],
  ['', '""'],
  ['a & b', '"a & b"'],
  ['say "hi"', '"say ""hi"""'],
  ['C:\\My Files\\', '"C:\\My Files\\\\"'],
  ['%PATH%', '^%"PATH"^%'],
])('a batch file gets %s as %s', (word, quoted) => expect(quoteForBatch(word)).toBe(quoted))

it('a line break is refused, since it would end the command', () => {
  expect(() => quoteForBatch('a\nb')).toThrow('line break')
})
