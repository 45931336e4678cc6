import { expect, test } from 'vitest'
import { createOutput } from './output'

test.each([
  [true, String.raw`\u001b1\u001b2\u001b3`],
  [false, '\\u001b1\\u001b2\u001b3'],
])('only a value is exact, and only off a terminal (terminal: %s)', (isTTY, expected) => {
  let written = ''
  const stream = { isTTY, write: (text: string) => (written += text) }
  const { out, err } = createOutput({ stdout: stream, stderr: stream })
  err('\u001b1')
  out('\u001b2')
  out('\u001b3', true)
  expect(written).toBe(expected)
})
