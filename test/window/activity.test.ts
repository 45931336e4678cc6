import { flushPromises, mount } from '@vue/test-utils'
import { createPinia, disposePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { defineComponent, h, type App, type VNode } from 'vue'
import { createMemoryHistory, createRouter } from 'vue-router'
import type { ActivityFinding, ActivityQuery, ActivityReport, ActivitySeries } from '#contract/activity'
import { createFakeConsole } from '#renderer/bridge/fake/serve'
import RelatedActivity from '#renderer/components/activity/RelatedActivity.vue'
import { provideConsole, useTime } from '#renderer/composables'
import { pointAt, stackedSeries } from '#renderer/composables/charts/points'
import { useTimeAddress } from '#renderer/composables/time/useTimeAddress'
import { pointsOf } from '#renderer/composables/charts/steps'
import { lagPeaks } from '#renderer/features/health/activity/model'
import Page from '#renderer/features/health/activity/Page.vue'
import { UiRoot } from '#renderer/ui'
import { createConsoleClient } from '#wire/client'

const NOW_MS = Date.UTC(2026, 0, 5, 12)
const PERIOD = { fromMs: NOW_MS - 20_000, toMs: NOW_MS }
const IDLE = [0, null, 0, 0]
const SERIES: ActivitySeries = {
  fromMs: NOW_MS - 40_000,
  toMs: NOW_MS,
  stepMs: 10_000,
  writesPerSecond: [410, null, 96, 96],
  latencyMs: [4, null, 240, 240],
  lag: [
    { nodeId: 'n2', unit: 'bytes', points: [0, null, 9_000, 0] },
    { nodeId: 'n3', unit: 'seconds', points: [50, null, 38, 2] },
  ],
  active: { cpu: [1, null, 1, 1], lock: [0, null, 20, 20], disk: IDLE, standby: IDLE, client: IDLE, other: IDLE },
}
const SHOP = { application: 'shop-api', user: 'shop' }
const SLOW: ActivityFinding = {
  kind: 'slow',
  holdup: 'lock',
  nodeId: 'n1',
  basis: 'sampled',
  latencyMs: 240,
  ...PERIOD,
}
const UNNAMED: ActivityReport = {
  period: PERIOD,
  before: { fromMs: SERIES.fromMs, toMs: PERIOD.fromMs },
  observedMs: 20_000,
  members: ['n1', 'n2', 'n3'].map((id) => ({ id, name: id })),
  writesPerSecond: { now: 96, before: 410 },
  latencyMs: { now: 240, before: 4, basis: 'sampled' },
  verdict: 'slow',
  findings: [SLOW],
  clients: null,
  lacks: [],
  series: SERIES,
}
const NAMED: ActivityReport = {
  ...UNNAMED,
  findings: [{ ...SLOW, client: SHOP, blocker: { application: 'nightly-import', user: 'etl', statement: 'LOCK t' } }],
  clients: [
    { ...SHOP, addresses: [], nodeId: 'n1', connections: 20, active: { lock: 20 }, blocks: 0, writing: 'slowly' },
  ],
}

beforeEach(() => void vi.useFakeTimers({ now: NOW_MS }))
afterEach(() => void vi.useRealTimers())

async function pass(ms: number): Promise<void> {
  await vi.advanceTimersByTimeAsync(ms)
  await vi.dynamicImportSettled()
  await flushPromises()
}

async function show({ named = NAMED, role = 'admin', query = '', content = (): VNode => h(Page, { clusterId: 'c' }) }) {
  const fake = createFakeConsole('empty', false)
  const caller = { name: 'vera', role, clusters: null, sites: [], isSignedIn: true }
  fake.script({
    calls: { 'activity.read': UNNAMED, 'activity.readNamed': named, 'access.caller': caller },
    streams: {},
  })
  const [client, pinia] = [createConsoleClient(fake.connector), createPinia()]
  const call = vi.spyOn(client, 'call')
  const routes = [{ name: 'health', path: '/:clusterId', component: {} }]
  const router = createRouter({ history: createMemoryHistory(), routes })
  await router.push(`/c${query}`)
  const shell = defineComponent(() => {
    useTimeAddress()
    return () => h(UiRoot, content)
  })
  const page = mount(shell, { global: { plugins: [(app: App) => provideConsole(app, client), pinia, router] } })
  onTestFinished(() => {
    page.unmount()
    disposePinia(pinia)
    client.close()
  })
  await pass(1_000)
  const queries = (): ActivityQuery[] =>
    call.mock.calls.flatMap(([name, input]) => (name.startsWith('activity.') ? (input as ActivityQuery) : []))
  return { page, router, queries, time: useTime(pinia), period: () => queries().findLast(({ range }) => !range) }
}

describe('the lines', () => {
  it('hold a value for its step, and have gaps where it is unknown, also when stacked', () => {
    const line = { id: 'a', label: 'a', colour: 1, points: pointsOf(SERIES, [1, null, 2]) }
    const top = stackedSeries([line, line])[1]?.points ?? []
    const values = [0, 9_999, 10_000, 29_999, 30_000].map((ms) => pointAt(top, SERIES.fromMs + ms)?.y)
    expect(values).toEqual([2, 2, undefined, 4, undefined])
  })
  it('compare no bytes with seconds', () =>
    expect(lagPeaks(SERIES, PERIOD)).toMatchObject([{ nodeId: 'n3', peak: 38 }]))
})

describe('Activity', () => {
  it('compares the last minute with the time before, and names the blocker', async () => {
    const { page, period } = await show({})
    expect(period()).toMatchObject({ fromMs: NOW_MS - 60_000, toMs: NOW_MS })
    expect(page.get('[data-figure=writes] .figure').text()).toMatch(/^96\/s.*410\/s/)
    expect(page.get('[data-figure=latency] .figure').text()).toMatch(/240 ms.*20 ms/)
    expect(page.get('[data-figure=lag] .figure').text()).toMatch(/^38 s.*n3.*50 s/)
    expect(page.get('[data-finding=slow]').text()).toMatch(/shop-api.*nightly-import.*LOCK t/s)
    expect(page.get('tbody th').text()).toBe('shop-api')
    expect(page.findAll('[role=slider]')).toHaveLength(4)
  })

  it('draws the peaks that the means of long steps hide', async () => {
    const peaks = { writesPerSecond: [9_000, null, 96, 96], latencyMs: [700, null, 240, 240] }
    const { page } = await show({ named: { ...NAMED, series: { ...SERIES, peaks } } })
    await page.get('[role=radio][value=table]').trigger('click')
    expect(page.findAll('.steps tbody tr').at(-1)?.text()).toMatch(/410.*9,?000.*700 ms/s)
  })

  it('shows a viewer the charts, but no names', async () => {
    const { page } = await show({ role: 'viewer' })
    expect(page.findAll('[role=slider]')).toHaveLength(4)
    expect(page.find('[data-testid=no-names]').exists()).toBe(true)
    expect(page.text()).not.toMatch(/shop-api|nightly-import|LOCK/)
  })

  it('gives a reason for what is unknown, and names the grant that would show sessions', async () => {
    const latencyMs = { now: null, before: null, basis: 'sampled' } as const
    const { page } = await show({
      named: { ...UNNAMED, latencyMs, lacks: ['PROCESS'], series: { ...SERIES, active: null } },
    })
    expect(page.get('[data-figure=latency] .figure').text()).toMatch(/^– \w/)
    expect(page.get('[data-testid=no-sessions]').text()).toContain('PROCESS')
    expect(page.find('[data-label="Active sessions"]').exists()).toBe(false)
  })

  it('selects a period in its table, and keeps it in the address', async () => {
    const { page, period, router } = await show({})
    await page.get('[role=radio][value=table]').trigger('click')
    const rows = page.findAll('.steps tbody tr')
    expect(rows[2]?.findAll('td').map((cell) => cell.text())).toEqual(['–', '–', '–', '–', '–'])
    for (const row of rows.slice(0, 2)) await row.trigger('click')
    await pass(1_000)
    expect(period()).toMatchObject(PERIOD)
    expect(router.currentRoute.value.fullPath).toBe(`/c?from=${PERIOD.fromMs}&to=${PERIOD.toMs}`)
  })

  it('goes back to the period that a link names, and reads it once', async () => {
    const [fromMs, toMs] = [NOW_MS - 7_200_000, NOW_MS - 7_000_000]
    const { time, queries } = await show({ query: `?from=${fromMs}&to=${toMs}` })
    await pass(30_000)
    expect(time.viewMs).toBe(toMs)
    expect(queries().filter(({ range }) => !range)).toMatchObject([{ fromMs, toMs }])
    expect(queries().at(-1)?.range?.fromMs).toBeLessThan(fromMs)
  })

  it.each(['?from=9&to=3', '?from=x&to=3', '?from=-5&to=3'])('ignores the period %s', async (query) =>
    expect((await show({ query })).period()).toMatchObject({ toMs: NOW_MS }),
  )

  it('reads once for each bucket, and nothing while hidden', async () => {
    const { queries } = await show({})
    await pass(20_000)
    expect(queries()).toHaveLength(6)
    const hidden = vi.spyOn(document, 'hidden', 'get').mockReturnValue(true)
    onTestFinished(() => hidden.mockRestore())
    await pass(120_000)
    expect(queries()).toHaveLength(6)
  })
})

describe('the activity of an incident or a run', () => {
  const about = (relevant: ActivityFinding['kind']) => (): VNode =>
    h(RelatedActivity, {
      subjectAt: () => ({
        query: { clusterId: 'c', ...PERIOD },
        isOpen: false,
        isRelevant: ({ kind }) => kind === relevant,
      }),
    })

  it('has the relevant findings, and a link to their period', async () => {
    const { page } = await show({ content: about('slow') })
    expect(page.get('[data-finding=slow] code').text()).toBe('LOCK t')
    expect(page.get('a').attributes('href')).toBe(`/c?from=${PERIOD.fromMs}&to=${PERIOD.toMs}`)
  })
  it('takes no space without any', async () =>
    expect((await show({ content: about('follow') })).page.find('section').exists()).toBe(false))
})
