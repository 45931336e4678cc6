import { expect, it } from 'vitest'
import { toDateTimeInput } from '../../composables/format/date-input'
import { silenceRangeError, fullHourAfter, morningAfter } from './silence-draft'

const at = (text: string): number => Date.parse(`2030-01-${text}`)

it('offers the coming morning and the next full hour, in local time', () => {
  expect(
    [morningAfter(at('31T03:14')), morningAfter(at('31T08:00')), fullHourAfter(at('31T03:14'))].map(toDateTimeInput),
  ).toEqual(['2030-01-31T08:00', '2030-02-01T08:00', '2030-01-31T04:00'])
})

it('names what is wrong with an end', () => {
  const nowMs = at('01T12:00')
  expect(
    [at('01T12:01'), Date.parse(''), nowMs, 2 * nowMs].map((untilMs) => silenceRangeError(nowMs, untilMs, nowMs)),
  ).toEqual([null, 'incomplete', 'backwards', 'far'])
})
