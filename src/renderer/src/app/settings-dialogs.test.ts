import { DOMWrapper, flushPromises, mount } from '@vue/test-utils'
import { createPinia } from 'pinia'
import { describe, expect, it, onTestFinished } from 'vitest'
import { h, ref, type App, type Component } from 'vue'
import { createMemoryHistory, createRouter } from 'vue-router'
import { fail, ok } from '#core/base'
import { provideConsole } from '../composables'
import { usePrometheusSources } from '../composables/charts/prometheus-sources'
import { UiRoot } from '../ui'
import ServiceDialog from '../features/cluster-settings/ServiceDialog.vue'
import CanaryDialog from '../features/cluster-settings/CanaryDialog.vue'
import PrometheusDialog from '../features/cluster-settings/PrometheusDialog.vue'

const [body, cluster] = [new DOMWrapper(document.body), { id: 'c1', name: 'orders' }]

async function press(name: string): Promise<void> {
  const button = body.findAll('button').find((each) => each.text() === name)
  button?.element.focus()
  await button?.trigger('click')
  await flushPromises()
}

/** Returns the names of the calls. Texts are shown as their keys. */
async function open(dialog: Component, props: object, responses: Record<string, unknown> = {}): Promise<string[]> {
  const [calls, isOpen] = [[] as string[], ref(false)]
  const client = {
    state: 'connected',
    onState: () => () => undefined,
    open: () => () => undefined,
    async call(name: string) {
      calls.push(name)
      return name in responses ? ok(responses[name]) : fail('not-found', 'No such call.')
    },
  }
  const page = () => [
    h('button', { onClick: () => (isOpen.value = true) }, 'open'),
    isOpen.value && h(dialog, { ...props, onClose: () => (isOpen.value = false) }),
  ]
  const plugins = [
    createPinia(),
    createRouter({ history: createMemoryHistory(), routes: [{ path: '/', component: {} }] }),
    { install: (app: App) => provideConsole(app, client as never) },
  ]
  const wrapper = mount(UiRoot, { slots: { default: page }, attachTo: document.body, global: { plugins } })
  onTestFinished(() => wrapper.unmount())
  await press('open')
  return calls
}

describe.each([true, false])('with a change by somebody else: %s', (isChanged) => {
  const expectSaved = (calls: string[], name: string) =>
    expect([calls.includes(name), body.text().includes('The item has changed since it was read.')]).toEqual([
      !isChanged,
      isChanged,
    ])

  it('host access is saved only if it is as it was shown', async () => {
    const calls = await open(
      ServiceDialog,
      { clusterId: 'c1', member: { id: 'n1', name: 'n1' }, service: { host: 'db1', logFiles: ['/log'] } },
      { 'operations.settings': { services: { n1: { logFiles: ['/log'], host: isChanged ? 'db2' : 'db1' } } } },
    )
    await press('Approve and save')
    expectSaved(calls, 'operations.setService')
  })

  it('so is the Prometheus server', async () => {
    const calls = await open(PrometheusDialog, { cluster })
    await body.get('input').setValue('http://mine:9090')
    if (isChanged) usePrometheusSources().sources = [{ clusterId: 'c1', url: 'http://theirs:9090' } as never]
    await press('Save')
    expectSaved(calls, 'prometheus.set')
  })
})

it('returns the focus from the canary to its button', async () => {
  await open(CanaryDialog, { cluster, engine: {} }, { 'canary.start': {} })
  await press('Enable')
  await expect.poll(() => document.activeElement?.outerHTML, { timeout: 5_000 }).toMatch(/^<button[^>]*>open</)
})
