import { mount } from '@vue/test-utils'
import { expect, test } from 'vitest'
import NumberInput from './NumberInput.vue'

async function enter(text: string) {
  const field = mount(NumberInput, { props: { modelValue: 1, max: 3_600, timeUnit: 's' } })
  await field.get('input').setValue(text)
  await field.get('input').trigger('keydown', { key: 'Enter' })
  return [field.emitted('update:modelValue')?.at(-1)?.[0], field.find('[role=alert]').exists()]
}

test.each([
  ['20', 20],
  ['1,000', 1_000],
  ['1M 30s', 90],
  ['500ms', 0.5],
])('a duration field takes %s', async (text, seconds) => expect(await enter(text)).toEqual([seconds, false]))

test.each(['soon', '2h', '7200', '1m30'])('a duration field refuses %s', async (text) =>
  expect(await enter(text)).toEqual([undefined, true]),
)
