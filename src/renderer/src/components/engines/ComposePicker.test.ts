import { flushPromises, mount } from '@vue/test-utils'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { App } from 'vue'
import { ok } from '#core/base'
import { provideConsole } from '../../composables'
import ComposePicker from './ComposePicker.vue'

it('lists projects only on request, and only for the current host', async () => {
  const containers = [true, false].map((isRunning) => ({ name: 'db', image: 'db:1', isRunning }))
  const call = vi.fn(async () => ok([{ kind: 'project', name: 'shop', address: 'compose://shop', containers }]))
  const plugins = [{ install: (app: App) => provideConsole(app, { call }) }]
  const picker = mount(ComposePicker, { global: { plugins } })
  onTestFinished(() => picker.unmount())
  expect(call).not.toHaveBeenCalled()
  await picker.get('button').trigger('click')
  await flushPromises()
  expect(picker.get('li').text()).toContain('1 of 2 running')
  await picker.get('li button').trigger('click')
  expect(picker.emitted('pick')).toEqual([['compose://shop']])
  await picker.setProps({ via: 'other' })
  expect(picker.find('li').exists()).toBe(false)
})
