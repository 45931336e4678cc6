import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { createPinia, disposePinia, type Pinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { App as VueApp } from 'vue'
import { createMemoryHistory, createRouter, type Router } from 'vue-router'
import { createConsoleClient, type ConsoleClient } from '#wire/client'
import type { SceneName } from '../bridge/fake/scenes'
import { createFakeConsole, type FakeConsole } from '../bridge/fake/serve'
import { provideConsole } from '../composables'
import App from './App.vue'
import { createAppRouter } from './router'

/** The whole window on a console made up in the page; `pass` lets its time go on. */
describe('the window', () => {
  let fake: FakeConsole
  let client: ConsoleClient
  let pinia: Pinia
  let router: Router
  let wrapper: VueWrapper
  async function open(scene: SceneName, path = '/'): Promise<void> {
    fake = createFakeConsole(scene, false)
    client = createConsoleClient(fake.connector)
    router = createRouter({ history: createMemoryHistory(), routes: createAppRouter().options.routes })
    await router.push(path)
    pinia = createPinia()
    const provideAll = { install: (app: VueApp) => provideConsole(app, client) }
    wrapper = mount(App, { attachTo: document.body, global: { plugins: [provideAll, pinia, router] } })
    await pass(1_000)
  }
  async function pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 500) {
      await vi.advanceTimersByTimeAsync(500)
      fake.tick()
    }
    await vi.dynamicImportSettled()
    await flushPromises()
    await vi.advanceTimersByTimeAsync(20)
    await flushPromises()
  }
  const press = (key: string, held: KeyboardEventInit = {}): boolean =>
    document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true, ...held }))
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => {
    wrapper.unmount()
    // The stores hold the shared clock, whose timer would not survive the change of timers.
    disposePinia(pinia)
    client.close()
    fake.stop()
    vi.useRealTimers()
    localStorage.clear()
    document.body.innerHTML = ''
  })

  it('begins with the first-run screen, starts a local cluster from it and shows it elect a leader', async () => {
    await open('empty')
    expect(wrapper.text()).toContain('Start the sandbox')
    await router.push('/create')
    await pass(100)
    await wrapper.find('form').trigger('submit')
    await pass(4_000)
    expect(router.currentRoute.value.name).toBe('topology')
    expect(wrapper.find('header .state').text()).toMatch(
      /Writes go on\. n\d (is the|has been) leader .*\(term 1\)\. 3 of 3 voters agree; can lose 1\.$/,
    )
    expect(wrapper.find('header dl').text()).toMatch(
      /^Leader\s*n\d.*Followers\s*2 up\s*Term\s*1\s*Tolerates\s*1 failure\s*Replication lag\s*0 entries$/,
    )
    await router.push({ query: { member: 'n2' } })
    await pass(100)
    expect(wrapper.find('[data-node][aria-pressed=true]').text()).toMatch(/^n2/)
    expect(document.title).toBe('Local cluster: Healthy · Quorate')
  })

  it('ranks the clusters, holds them still under the pointer, and ranks what is silenced lower', async () => {
    await open('fleet')
    const names = (): string[] => wrapper.findAll('tbody .name').map((row) => row.text())
    expect(names().slice(0, 2)).toEqual(['billing-ledger', 'sessions'])
    expect(wrapper.find('tr.row').text()).toMatch(/Writes have stopped.*1 short/)
    expect(wrapper.find('.cells .need').text()).toBe('1 Down')
    await wrapper.find('.board').trigger('pointermove')
    void client.call('sandbox.node', { clusterId: 'local', nodeId: 'n3', action: 'kill' })
    void client.call('silences.add', {
      clusterId: 'billing',
      members: [],
      rule: null,
      reason: 'Moving',
      fromMs: null,
      untilMs: Date.now() + 60_000,
    })
    await pass(4_000)
    expect([names()[0], wrapper.find('.changed').text(), wrapper.find('.cells .need').text()]).toEqual([
      'billing-ledger',
      '2 changed',
      '1 Down',
    ])
    await wrapper.find('.board').trigger('pointerleave')
    expect(names()).toEqual(['Local cluster', 'sessions', 'billing-ledger', 'orders-etcd'])
  })

  it('tells how hosts are, why one is not reached, and what a zone would take with it', async () => {
    await open('fleet', '/hosts')
    const rows = (): string[] => wrapper.findAll('main tbody > tr').map((row) => row.text())
    expect(wrapper.find('main [role=status]').text()).toMatch(/^1 unknown\s*2 healthy$/)
    expect(rows()[1]).toMatch(/^db2.*Healthy.*n2.*30 %.*93 %/)
    await wrapper.find('main .why').trigger('click')
    expect(rows().join()).toContain('What to do: Ask its owner.')
    const zone = wrapper.find('main input[aria-label="Zone of db3"]')
    await zone.setValue('rack b')
    await zone.trigger('submit')
    await pass(500)
    expect(rows()[2]).toMatch(/^db3.*rack b/)
    expect(rows().join('\n')).toMatch(/^rack b\s*Zone\s*\d\s*Unknown/m)
    for (const name of ['rack b', 'db1'])
      await wrapper.find(`main [role=checkbox][aria-label="${name}"]`).trigger('click')
    await pass(500)
    expect(wrapper.find('main [aria-label="Impact of losing rack b, db1 now"] article').text()).toMatch(
      /Stops writes.*Too few members would be left for a quorum\. n2 has no known location\.$/,
    )
  })

  it('selects tabs by digit, and keeps the tab selected in each of its views', async () => {
    await open('one', '/clusters/local/health/metrics')
    const links = (selector: string): string[] => wrapper.findAll(selector).map((link) => link.text())
    expect(links('nav.tabs a')).toEqual([
      'Topology',
      'Health',
      'Replication',
      'Consensus',
      'Incidents',
      'Readiness',
      'Lab',
      'Operations',
      'Settings',
    ])
    expect(links('main nav [aria-current]')).toEqual(['Health', 'All metrics'])
    press('3')
    await pass(500)
    expect(router.currentRoute.value.name).toBe('replication')
    expect(links('nav.views a')).toEqual([])
  })

  it('narrows the views of Health to one member, and keeps that filter between them', async () => {
    await open('one', '/clusters/local/health?member=n2')
    const views = wrapper.findAll('nav.views a')
    expect(views.map((link) => link.text())).toEqual(['Activity', 'All metrics'])
    await views[1]?.trigger('click')
    await pass(1_000)
    await pass(1_000)
    const legend = (): string[] => wrapper.findAll('.member-legend button').map((each) => each.text())
    expect(legend()).toEqual(['n2'])
    await wrapper.find('select[aria-label=Member]').setValue('0')
    await pass(500)
    expect([legend(), router.currentRoute.value.query['member']]).toEqual([['n1', 'n2', 'n3'], undefined])
  })

  it('holds the moment with Space, says so, and comes back live with L', async () => {
    await open('one', '/clusters/local/topology')
    press(' ')
    await pass(3_000)
    expect(wrapper.find('.bands .past').text()).toMatch(/^Viewing .+ ago/)
    press('l')
    await pass(500)
    expect(wrapper.find('.bands .past').exists()).toBe(false)
  })

  it('says when the console is gone and when it is back', async () => {
    await open('one')
    fake.gone = true
    fake.drop()
    await pass(9_000)
    expect(wrapper.find('[role=alert]').text()).toContain('The console service is not running.')
    fake.gone = false
    await pass(9_000)
    expect(wrapper.find('[role=alert]').exists()).toBe(false)
  })

  it('speaks Chinese as soon as the setting says so', async () => {
    await open('one', '/settings')
    press('p', { ctrlKey: true, shiftKey: true })
    await pass(500)
    const input = document.querySelector<HTMLInputElement>('[role=combobox]')
    if (input) input.value = '简体'
    input?.dispatchEvent(new Event('input'))
    await pass(100)
    input?.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true, cancelable: true }))
    await pass(1_000)
    expect(document.documentElement.lang).toBe('zh-CN')
    expect(wrapper.find('h1').text()).toBe('设置')
  })

  it('keeps an error of one page from blanking the window', async () => {
    await open('one')
    const silenced = vi.spyOn(console, 'error').mockImplementation(() => undefined)
    router.addRoute({
      path: '/broken',
      component: {
        render: () => {
          throw new Error('it broke')
        },
      },
    })
    await router.push('/broken')
    await pass(500)
    expect(wrapper.find('[role=alert]').text()).toContain('This page ran into an error')
    expect(wrapper.find('nav[aria-label=Clusters]').exists()).toBe(true)
    await router.push('/')
    await pass(500)
    expect(wrapper.find('h1').text()).toBe('Overview')
    silenced.mockRestore()
  })
})
