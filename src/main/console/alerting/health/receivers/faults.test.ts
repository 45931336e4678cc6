import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { CONSOLE_ALERTS_ID } from '#contract/health'
import type { ServiceKind } from '#contract/receivers'
import type { Attempt } from './deliver'
import { notDelivered, refused, type Delivery } from './delivery'
import { faultIdOf } from './dispatcher'
import type { LastDelivery } from './last-deliveries'
import type { ReceiversPorts } from './receivers'
import { alert, closeAll, receiversOf } from './receivers.fixture'
import { declaredSettings } from './settings'

const network = vi.hoisted(() => ({ answer: (_line: string): Delivery => null, tried: [] as string[] }))
vi.mock('./deliver', () => ({
  deliver: ({ target, notifications: [first] }: Attempt) => {
    const about = first ? [first.letter.labels['alertname'], first.resolvedAtMs === null ? 'firing' : 'resolved'] : []
    const line = [target.kind, ...about, ...(('to' in target && target.to) || [])].join(' ')
    network.tried.push(line)
    return Promise.resolve(network.answer(line))
  },
}))
beforeEach(() => {
  vi.useFakeTimers({ now: 1e9 })
  Object.assign(network, { answer: () => null, tried: [] })
})
afterEach(() => {
  closeAll()
  vi.useRealTimers()
})

const own = (code: string, change = {}) => alert(code, { clusterId: CONSOLE_ALERTS_ID, code, ...change })
const refuse = (pattern: RegExp): void =>
  void (network.answer = (line) => (pattern.test(line) ? refused('No.', '') : null))
/** Returns the attempts since the last call. */
const after = (ms: number): Promise<string[]> => vi.advanceTimersByTimeAsync(ms).then(() => network.tried.splice(0))

function serverOf(kinds: ServiceKind[], ports: Partial<ReceiversPorts> = {}) {
  const server = receiversOf({ nowMs: Date.now, ...ports })
  const settings = kinds.map((kind) =>
    declaredSettings({
      name: kind,
      target: { kind, url: 'https://a.test/x' },
      ...(kind === 'pagerduty' && { severity: 'critical' }),
    }),
  )
  server.collection.declare('q.yaml', settings)
  server.receivers.configure({}, null)
  server.observe([])
  return { ...server, ids: settings.map(({ id }) => id) }
}

test('the heartbeat stops while every receiver is down, and a refused page arrives once one works', async () => {
  const { observe } = serverOf(['slack', 'webhook', 'heartbeat'])
  refuse(/slack|webhook/)
  observe([own('disk')])
  await after(0)
  expect(await after(120_000)).not.toContain('heartbeat')
  refuse(/slack/)
  expect(await after(120_000)).toEqual(expect.arrayContaining(['webhook disk firing', 'heartbeat']))
})

test('a fault outlasts its page and a restart, until a probe arrives', async () => {
  let stored: LastDelivery[] = []
  const deliveries = { get: () => stored, set: (all: LastDelivery[]) => (stored = all) }
  refuse(/slack/)
  serverOf(['slack'], { deliveries }).observe([own('disk')])
  await after(0)
  closeAll()
  const { failures } = serverOf(['slack', 'heartbeat'], { deliveries })
  expect([await after(10_000), failures]).toEqual([['slack receiver-fails resolved'], ['No.']])
  refuse(/nothing/)
  expect([await after(60_000), failures]).toEqual([
    ['slack receiver-fails resolved', 'heartbeat'],
    ['No.', null],
  ])
})

test.each([
  ['is sent when the receiver works again', /nothing/, [], ['webhook disk resolved']],
  ['is retried only once', /disk/, [], ['webhook disk resolved']],
  ['does not close a newer page', /nothing/, [own('disk', { id: 'again' })], ['webhook disk firing']],
])('a refused resolution %s', async (_name, stillRefused, open, expected) => {
  const { observe } = serverOf(['webhook'])
  observe([own('disk')])
  await after(1_000)
  refuse(/webhook/)
  observe([])
  expect(await after(1_000)).toEqual(['webhook disk resolved'])
  refuse(stillRefused)
  observe(open)
  expect((await after(300_000)).filter((line) => line.includes('disk'))).toEqual(expected)
})

test('a receiver is not told of its own fault', async () => {
  const { observe, ids } = serverOf(['slack', 'webhook'])
  observe([own('receiver-fails', { issueKey: faultIdOf(ids[0] ?? '') })])
  expect(await after(1_000)).toEqual(['webhook receiver-fails firing'])
})

test.each([
  ['webhook', 'warning'],
  ['pagerduty', 'critical'],
] as const)('beside %s, a lost page is a fault of severity %s', async (other, severity) => {
  const onFailure = vi.fn()
  refuse(/slack lost/)
  serverOf(['slack', other], { onFailure }).observe([own('lost'), own('arrives')])
  await after(1_000)
  expect(onFailure.mock.lastCall?.slice(1)).toEqual(['No.', severity])
})

test('a full queue is a fault', () => {
  const { observe, failures } = serverOf(['slack'])
  observe(Array.from({ length: 1_001 }, (_, i) => own(`a${i}`)))
  expect(failures).toEqual([expect.stringContaining('queue is full')])
})

test('a chat is paced, and gets what is critical first', async () => {
  const warnings = Array.from({ length: 30 }, (_, i) => own(`a${i}`))
  serverOf(['dingtalk']).observe([...warnings, own('worst', { severity: 'critical' })])
  const first = await after(59_000)
  expect([first[0], first.length, (await after(60_000)).length]).toEqual(['dingtalk worst firing', 18, 13])
})

test('only a deferred recipient gets the mail again, and holds up no other mail', async () => {
  const { observe, failures } = serverOf(['email'])
  network.answer = (line) => (line.includes('first') ? { ...notDelivered('Later.'), missed: ['oncall'] } : null)
  observe([own('first'), own('second')])
  expect([await after(0), failures]).toEqual([['email first firing', 'email second firing'], ['Later.']])
  network.answer = () => null
  expect([await after(60_000), failures.at(-1)]).toEqual([['email first firing oncall'], null])
})

test('the heartbeat goes on when the clock is set back', async () => {
  serverOf(['heartbeat'], { hasPolledSince: (atMs) => Date.now() > atMs })
  await after(1_000)
  vi.setSystemTime(Date.now() - 3_600_000)
  expect(await after(90_000)).toEqual(['heartbeat', 'heartbeat'])
})
