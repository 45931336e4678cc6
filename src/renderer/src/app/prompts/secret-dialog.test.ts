import { flushPromises, mount } from '@vue/test-utils'
import { createPinia } from 'pinia'
import { expect, it, onTestFinished } from 'vitest'
import { h, type App } from 'vue'
import { createConsoleClient } from '#wire/client'
import { createFakeConsole } from '../../bridge/fake/serve'
import { provideConsole, useSystem } from '../../composables'
import { UiRoot } from '../../ui'
import SecretDialog from './SecretDialog.vue'

it.each([
  ['password', 'system', true],
  ['password', 'memory-only', false],
  ['answer', 'system', false],
] as const)('a %s, where secrets are kept by: %s, may be remembered: %s', async (kind, secretStore, mayKeep) => {
  const fake = createFakeConsole('one', false)
  const client = createConsoleClient(fake.connector)
  const question = { kind, id: '1', host: 'db1', text: 'ops@10.0.0.5', isVisible: false, isRepeated: false }
  const answers: unknown[][] = []
  const dialog = () =>
    h(SecretDialog, { question, more: 0, onAnswer: (...answer: unknown[]) => void answers.push(answer) })
  const wrapper = mount(UiRoot, {
    slots: { default: dialog },
    attachTo: document.body,
    global: { plugins: [{ install: (app: App) => provideConsole(app, client) }, createPinia()] },
  })
  onTestFinished(() => {
    wrapper.unmount()
    client.close()
    fake.stop()
  })
  const system = useSystem()
  await expect.poll(() => system.status).not.toBeNull()
  system.$patch({ status: { secretStore } })
  await flushPromises()
  const box = document.querySelector<HTMLElement>('[role=checkbox]')
  expect(box !== null).toBe(mayKeep)
  box?.click()
  await flushPromises()
  document.querySelector('input')?.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter' }))
  expect(answers).toEqual([['', mayKeep]])
})
