/** An incident that spans clusters, in the whole window and as Markdown. */
import { flushPromises, mount } from '@vue/test-utils'
import { createPinia, disposePinia } from 'pinia'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { h, type App } from 'vue'
import { createMemoryHistory, createRouter, RouterView } from 'vue-router'
import type { Incident } from '#contract/incidents'
import { escapeMarkdown, incidentMarkdown } from '#contract/report/markdown'
import { formatInEnglish } from '#console/engines/messages'
import { createAppRouter } from '#renderer/app/router'
import { createFakeConsole } from '#renderer/bridge/fake/serve'
import { provideConsole, useIncidents } from '#renderer/composables'
import { captionsOf } from '#renderer/composables/tour/captions'
import { UiRoot } from '#renderer/ui'
import { createConsoleClient } from '#wire/client'
import { HOST_INCIDENT, HOST_SEEN_AT_MS, hostScript } from './host'

vi.setConfig({ testTimeout: 120_000 })
vi.setSystemTime(HOST_SEEN_AT_MS)
afterAll(() => vi.useRealTimers())

async function open(path: string, awaited: string, incident = HOST_INCIDENT, scene: 'empty' | 'fleet' = 'empty') {
  const fake = createFakeConsole(scene, false)
  fake.script(hostScript(incident))
  const [client, pinia] = [createConsoleClient(fake.connector), createPinia()]
  const router = createRouter({ history: createMemoryHistory(), routes: createAppRouter().options.routes })
  await router.push(path)
  const page = mount(() => h(UiRoot, { locale: 'en' }, () => h(RouterView)), {
    global: { plugins: [(app: App) => provideConsole(app, client), pinia, router] },
  })
  onTestFinished(() => {
    page.unmount()
    disposePinia(pinia)
    client.close()
  })
  await vi.waitFor(() => page.get(awaited), { timeout: 20_000 })
  await flushPromises()
  const textsOf = (selector: string): string[] => page.findAll(selector).map((each) => each.text())
  return { page, pinia, textsOf }
}

it.each([
  '/clusters/orders/incidents/local-0-1',
  '/clusters/sessions/alerts?incident=local-0-1',
  '/clusters/local/incidents/sessions-0-1',
])('%s leads to one page, with a row for each cluster and the header of none', async (path) => {
  const { textsOf } = await open(path, 'article')
  expect(textsOf('h1')).toEqual([expect.stringMatching(/^Host db1 is down/)])
  expect(textsOf('tbody th a')).toEqual(['orders', 'sessions', 'local'])
  expect(textsOf('tbody tr')[0]).toMatch(/db1 → db2.*About 42 s.*39 transactions/s)
  expect(textsOf('tbody details:not([open]) small')[0]).toBe('36 s to 48 s')
  expect(textsOf('.track i')).toHaveLength(3)
  expect(textsOf('[data-field=to-repair] li')).toEqual(['db1 (orders) is down', 'db1 (local) is down'])
})

it('a row has the present state of its cluster, and the host is the cause once', async () => {
  const { textsOf } = await open('/clusters/orders/incidents/local-0-1', 'article', HOST_INCIDENT, 'fleet')
  await vi.waitFor(() => expect(textsOf('tbody tr')[2]).toMatch(/Writes go on.*\d failures?$/s), { timeout: 20_000 })
  expect(textsOf('.link .cluster')).toEqual(['orders'])
})

it('a row opens the account of its cluster, with the bounds of its outage', async () => {
  const { page, textsOf } = await open('/clusters/orders/incidents/local-0-1', 'tbody a')
  await page.get('tbody tr:nth-child(2) a').trigger('click')
  await vi.waitFor(() => page.get('article [data-field=writes]'), { timeout: 20_000 })
  expect(textsOf('h1')).toEqual(['sessions'])
  expect(textsOf('[data-field=writes] details > *')).toEqual(['About 7 s', '6 s to 8 s'])
})

it('a cluster that is repaired lists the incident, but does not count it', async () => {
  const { pinia, textsOf } = await open('/clusters/sessions/incidents', 'li[data-incident]')
  expect(textsOf('li[data-incident]')).toEqual([expect.stringContaining('orders, sessions, local')])
  expect(['orders', 'sessions'].map((id) => useIncidents(pinia).badgeOf(id).count)).toEqual([1, 0])
})

it('a card with dependents but no accounts stays under its cluster', async () => {
  const { accounts: _accounts, subject: _subject, ...older } = HOST_INCIDENT
  const { textsOf } = await open('/clusters/sessions/incidents/local-0-1', 'article', older)
  expect(textsOf('h1')).toEqual(['sessions'])
  expect(textsOf('article [data-field]')).toHaveLength(4)
})

it('the tour speaks of a store only if that failed', () => {
  const kindOf = (subject: Incident['subject']) =>
    captionsOf({ ...HOST_INCIDENT, subject }, { fromMs: 0, toMs: HOST_SEEN_AT_MS })[1]?.kind
  expect(kindOf(HOST_INCIDENT.subject)).toBe('stop')
  expect(kindOf({ kind: 'cluster', clusterId: 'local' })).toBe('storeStop')
  expect(kindOf(undefined)).toBe('storeStop')
})

it('the post-mortem has each outage, new leader and loss once, the timeline and the repair', () => {
  const text = incidentMarkdown(HOST_INCIDENT, {
    language: 'en',
    formatMessage: formatInEnglish,
    span: String,
    clock: () => 'TIME',
    dated: String,
    clusterOf: (name) => ({ name }),
  })
  for (const fact of ['About 42 s', 'About 7 s', 'db1 → db2', 'db1 → db3', '39 transactions'])
    expect(text.split(fact), fact).toHaveLength(2)
  expect(text).toMatch(/^\| orders \| About 42 s.* \| db1 → db2 \| 39 transactions/m)
  expect(text).toMatch(/## Timeline\n\n- TIME \*\*orders\*\* db1/)
  expect(text).toContain('## What was done\n\n- TIME **sessions** Start db1, by alice: done')
})

it('Markdown leaves an address as it is, but starts no list', () => {
  expect(['127.0.0.1:6379 is down', '1. item'].map(escapeMarkdown)).toEqual(['127.0.0.1:6379 is down', '1\\. item'])
})
