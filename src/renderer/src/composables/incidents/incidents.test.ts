import { createPinia, disposePinia } from 'pinia'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createApp } from 'vue'
import type { AlertState } from '#contract/health'
import type { Incident, IncidentPart } from '#contract/incidents'
import { withJudgement } from '#contract/incident.fixture'
import { incidentMarkdown } from '#contract/report/markdown'
import { createConsoleClient } from '#wire/client'
import { createFakeConsole } from '../../bridge/fake/serve'
import { useAlerts } from '../alerts/alerts'
import { provideConsole } from '../connection/console'
import { useTime } from '../time/time'
import { useIncidents } from './incidents'
import { lanesOf, visibleAtMs } from './model'
import { incidentRowsOf, sectionsOf } from './rows'

const part = (atMs: number, kind: IncidentPart['kind'], key: string): IncidentPart => ({
  atMs,
  kind,
  sentence: { key, parameters: {} },
})
const incident = (given: Partial<Incident>): Incident =>
  withJudgement({
    id: 'a',
    clusterId: 'c',
    sinceMs: 1_000,
    untilMs: null,
    need: 'watch',
    cause: 'killed',
    nodeIds: [],
    faultIds: [],
    alertIds: [],
    what: [],
    advice: 'do',
    isSilenced: false,
    cost: { leaderlessMs: 0, leaderlessSinceMs: null, requests: null },
    parts: [],
    counts: { fault: 0, member: 0, election: 0, link: 0, alert: 0, unseen: 0 },
    ...given,
  })
const listed = (incidents: readonly Incident[], viewMs: number | null, alerts: readonly AlertState[] = []): string[] =>
  incidentRowsOf(incidents, alerts, viewMs, []).map((row) => `${row.incident.id} ${row.state}`)

describe('incidents at a moment', () => {
  const night = [
    incident({ id: 'quiet', need: 'needs-you', isSilenced: true }),
    incident({ id: 'late', sinceMs: 9_000 }),
    incident({ id: 'worst', need: 'needs-you', untilMs: 5_000 }),
  ]

  it('are not listed as open once only their acknowledgement is left', () => {
    const rows = night.toReversed().map((each) => ({ incident: each, alerts: [], state: 'unacknowledged' as const }))
    expect(sectionsOf(rows, null).map(([name, own]) => `${name} ${own.length}`)).toEqual(['current 2', 'ended 1'])
  })

  it('are those of that moment, the worst first and the silenced last', () => {
    expect(listed(night, 2_000)).toEqual(['worst open', 'quiet silenced'])
    expect(listed(night, null)).toEqual(['late open', 'quiet silenced', 'worst resolved'])
  })

  it('open where all that failed together is seen to be down, before any of it is back', () => {
    const parts = [
      part(1_000, 'fault', 'kill'),
      part(1_100, 'link', 'cut'),
      part(1_300, 'member', 'down'),
      part(1_800, 'member', 'down'),
      part(2_000, 'member', 'up'),
      part(9_000, 'member', 'down'),
    ]
    expect(visibleAtMs(incident({ parts }))).toBe(1_800)
    expect(visibleAtMs(incident({ untilMs: 1_200 }))).toBe(1_200)
  })

  it.each([
    ['member', [part(9_000, 'member', 'event.node-up'), part(9_000, 'link', 'event.link-down')]],
    ['link', [part(9_000, 'link', 'event.link-up')]],
  ])('do not open at the return of a %s that failed just before their start', (_, recovery) => {
    const parts = [part(1_000, 'fault', 'kill'), part(1_400, 'election', 'elected'), ...recovery]
    expect(visibleAtMs(incident({ parts }))).toBe(1_400)
  })

  const alert = (id: string, given: Partial<AlertState> = {}) =>
    ({
      members: [],
      id,
      sinceMs: 1,
      firedAtMs: 1,
      resolvedAtMs: null,
      silencedUntilMs: null,
      acknowledged: null,
      severity: 'warning',
      sentence: { key: 'issue', parameters: {} },
      ...given,
    }) as AlertState

  it('hide no alert that fired', () => {
    const alerts = [alert('folded'), alert('lone'), alert('pending', { firedAtMs: null })]
    expect(listed([incident({ alertIds: ['folded'] })], null, alerts)).toEqual([
      'a unacknowledged',
      'lone unacknowledged',
    ])
  })

  it('keep lost writes in one row until they are acknowledged', () => {
    const ended = [incident({ untilMs: 2_000, alertIds: ['loss'] })]
    expect(listed(ended, null, [alert('loss', { needsAcknowledgement: true })])).toEqual(['a unacknowledged'])
    expect(listed(ended, null)).toEqual(['a resolved'])
  })
})

it('the report lets no member write Markdown', () => {
  const hostile = part(1_000, 'member', '- ![x](https://a.example)\n\n# <b>`\u001b\u202e')
  const words = { formatMessage: ({ key }: { key: string }) => key, span: String, clock: String, dated: String }
  const report = incidentMarkdown(incident({ what: [hostile.sentence], parts: [hostile] }), {
    ...words,
    language: 'en',
    clusterOf: () => ({ name: hostile.sentence.key, engine: 'e' }),
  })
  expect(report.split('\\- !\\[x\\](https\\://a.example) \\# \\<b\\>\\`')).toHaveLength(5)
  expect(report).not.toContain('\u001b')
})

it('the store learns what ended while it had no connection, counts for the moment shown, and forgets a removed cluster', async () => {
  vi.useFakeTimers()
  const fake = createFakeConsole('one', false)
  const client = createConsoleClient(fake.connector)
  const pinia = createPinia()
  onTestFinished(() => {
    disposePinia(pinia)
    client.close()
    vi.useRealTimers()
  })
  provideConsole(createApp({}).use(pinia), client)
  const store = useIncidents(pinia)
  const after = async (call: Promise<unknown>, then: () => void): Promise<void> => {
    await Promise.all([call, vi.advanceTimersByTimeAsync(100)])
    then()
    await vi.advanceTimersByTimeAsync(1_000)
  }
  await after(client.call('sandbox.node', { clusterId: 'local', nodeId: 'n1', action: 'kill' }), () => fake.tick())
  expect(store.badgeOf('local').count).toBe(1)
  await after(client.call('sandbox.node', { clusterId: 'local', nodeId: 'n1', action: 'start' }), () => fake.drop())
  expect([store.badgeOf('local').count, store.all.length]).toEqual([0, 1])
  store.add(incident({ clusterId: 'local', untilMs: 2_000, need: 'needs-you', alertIds: ['loss'] }))
  useAlerts(pinia).active = [{ id: 'loss', needsAcknowledgement: true, acknowledged: null } as AlertState]
  expect(store.badgeOf()).toEqual({ count: 1, tone: 'lost' })
  useTime(pinia).goTo(Date.now() - 1_500)
  expect(store.badgeOf('local').count).toBe(1)
  await after(client.call('sandbox.delete', { clusterId: 'local', name: 'Local cluster' }), () => fake.tick())
  expect(store.all).toEqual([])
})

it('overlapping incidents get lanes of their own, and a free lane is used again', () => {
  const spans = [0, 1, 2, 4].map((fromMs) => ({ fromMs, toMs: fromMs === 0 ? Infinity : fromMs + 2 }))
  expect(lanesOf(spans)).toEqual([0, 1, 2, 1])
})
