import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import DateTimeInput from './DateTimeInput.vue'

it.each([
  ['2030-02-01 5:00', '2030-02-01T05:00'],
  ['2030-02-30 05:00', ''],
  ['2030-02-01', ''],
])('reads %s, and keeps it as typed', async (typed, time) => {
  const wrapper = mount(DateTimeInput, { props: { modelValue: '2030-01-31T17:00' } })
  const input = wrapper.get('input')
  expect(input.element.value).toBe('2030-01-31 17:00')
  await input.setValue(typed)
  expect([wrapper.emitted('update:modelValue'), input.element.value]).toEqual([[[time]], typed])
})
