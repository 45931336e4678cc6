import { expect, test } from 'vitest'
import { localize, t, toPublicJson } from '#core/base'
import { inEnglish } from './records'

test('public JSON has no trace of translations', () =>
  expect(toPublicJson(inEnglish([{ title: t`Settings`, ...localize({ reason: t`timed out` }) }]))).toBe(
    '[{"title":"Settings","reason":"timed out"}]',
  ))
