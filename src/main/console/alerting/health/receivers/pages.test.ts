import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { CONSOLE_ALERTS_ID, type AlertState } from '#contract/health'
import { groupedIncident } from '#contract/incident-groups'
import type { Incident } from '#contract/incidents'
import type { ServiceKind } from '#contract/receivers'
import { sharedFaultId } from '#contract/system'
import { ok } from '#core/base'
import type { Attempt } from './deliver'
import { notDelivered } from './delivery'
import type { Election } from './dispatcher'
import type { ReceiversPorts } from './receivers'
import { alert, closeAll, incident, receiversOf } from './receivers.fixture'
import { declaredSettings, type ReceiverSpec } from './settings'
import { SHARED_LIMITS } from './shared-record'

const network = vi.hoisted(() => ({ isDown: false, attempts: [] as Attempt[] }))
vi.mock('./deliver', () => ({
  deliver: (attempt: Attempt) => {
    if (!network.isDown) network.attempts.push(attempt)
    return Promise.resolve(network.isDown ? notDelivered('Down.') : null)
  },
}))
beforeEach(() => {
  vi.useFakeTimers({ now: 1_000_000 })
  Object.assign(network, { isDown: false, attempts: [] })
})
afterEach(() => {
  closeAll()
  vi.useRealTimers()
})

const sent = () => network.attempts.flatMap(({ notifications }) => notifications)
const heard = (): string[] =>
  sent().map(({ letter, resolvedAtMs }) => (resolvedAtMs === null ? (letter.labels['severity'] ?? '') : 'resolved'))
const wait = (ms: number): Promise<unknown> => vi.advanceTimersByTimeAsync(ms)
const CRITICAL = { severity: 'critical' } as const
const ended = (open: Incident): Incident => ({ ...open, untilMs: Date.now() })

interface Options extends Partial<Omit<ReceiverSpec, 'target'>> {
  readonly files?: Map<string, unknown[]>
  readonly election?: Election
  readonly ports?: Partial<ReceiversPorts>
}

function serverOf(kind: ServiceKind, { files, election, ports, ...route }: Options = {}) {
  const server = receiversOf({ nowMs: Date.now, ...ports }, files)
  const receiver = { name: 'pager', target: { kind, url: 'https://pager.test/x' }, ...route }
  const declare = (receivers: ReceiverSpec[] = [receiver]): void => {
    server.collection.declare('q.yaml', receivers.map(declaredSettings))
    server.receivers.configure({ url: 'https://ops.test/q/' }, election ?? null)
  }
  declare()
  const see = async (alerts: AlertState[], ...changed: Incident[]): Promise<void> => {
    server.observe(alerts, ...changed)
    await wait(0)
  }
  return { ...server, declare, see }
}

test.each(['slack', 'webhook'] as const)('%s: the cause follows the page, in one message', async (kind) => {
  const [server, alerts, open] = [serverOf(kind), [alert('a'), alert('b')], incident('i', ['a', 'b'])]
  const sentence = { key: 'diagnosis.crashed', parameters: { names: 'a' } }
  const link = { kind: 'crashed', isCause: true, atMs: 0, clusterId: 'c1', nodeIds: ['a'], sentence, lineIds: [] }
  await server.see(alerts, open)
  expect(network.attempts.splice(0)).not.toEqual([])
  for (const chain of [[], [link], [link, link]]) {
    const judgement = { ...open.judgement, cause: chain[0] ?? null }
    await server.see(alerts, { ...open, judgement, diagnosis: { chain, unread: [], savedLines: 0 } })
    await wait(5_000)
  }
  expect(sent().map(({ letter }) => letter.annotations['diagnosis'])).toEqual(['a crashed.'])
})

test.each([
  ['has ended', 0, ['warning', 'resolved']],
  ['ends just after that', 20_000, ['warning', 'resolved']],
  ['lasts', 120_000, ['warning', 'critical', 'resolved']],
])('blindness that %s when the receiver can be reached again', async (_name, lastsMs, expected) => {
  const blind = [alert('blind', { ...CRITICAL, clusterId: CONSOLE_ALERTS_ID, code: 'console-blind' })]
  const { see } = serverOf('slack')
  network.isDown = true
  await see(blind)
  await wait(20_000)
  network.isDown = false
  await wait(lastsMs)
  await see([])
  await wait(60_000)
  expect(heard()).toEqual(expected)
})

describe('a disabled receiver', () => {
  test('sends nothing, also after a restart; enabled, it ends its pages and gets what is open', async () => {
    const first = serverOf('webhook')
    await first.see([alert('ends'), alert('stays')])
    network.isDown = true
    await first.see([alert('ends'), alert('stays'), alert('queued')])
    const target = { kind: 'webhook', url: 'https://pager.test/x' } as const
    first.declare([{ name: 'pager', target, enabled: false }])
    Object.assign(network, { isDown: false, attempts: [] })
    expect(first.failures).toEqual(['Down.', null])
    await first.see([alert('ends', CRITICAL), alert('stays'), alert('passes')])
    await wait(120_000)
    first.receivers.close()
    const second = serverOf('webhook', { files: first.files, enabled: false })
    await second.see([alert('stays'), alert('opens')])
    expect(await second.receivers.handlers['receivers.test']({ receiverId: 'pager' })).toMatchObject({ ok: false })
    expect(second.receivers.handlers['receivers.list']().value).toMatchObject([{ enabled: false, waiting: 0 }])
    expect(sent()).toEqual([])
    second.declare([{ name: 'pager', target }])
    await wait(120_000)
    expect([sent().map(({ letter }) => letter.labels['issue']), heard()]).toEqual([
      ['ends', 'opens'],
      ['resolved', 'warning'],
    ])
  })

  test('does not beat', async () => {
    await serverOf('heartbeat', { enabled: false }).see([])
    await wait(120_000)
    expect(network.attempts).toEqual([])
  })
})

describe('people', () => {
  test.each<[ServiceKind, Options, string[]]>([
    ['slack', {}, ['warning', 'critical', 'resolved']],
    ['slack', CRITICAL, ['critical', 'resolved']],
    ['pagerduty', {}, ['warning', 'critical', 'resolved']],
    ['slack', { clusters: ['Orders'] }, ['warning', 'critical', 'resolved']],
    ['slack', { clusters: ['cache'] }, []],
  ])('on %s with %j hear of an incident that escalates: %j', async (kind, options, expected) => {
    const { see } = serverOf(kind, options)
    const open = incident('i1', ['n1', 'lag', 'quorum'])
    await see([alert('n1', { phase: 'pending' })], open)
    await see([alert('n1'), alert('lag')])
    await see([alert('n1'), alert('lag'), alert('quorum', CRITICAL)])
    await see([])
    expect(heard()).not.toContain('resolved')
    await see([], ended(open))
    expect(heard()).toEqual(expected)
    for (const { link } of sent()) expect(link).toBe('https://ops.test/q/#/clusters/c1/alerts?incident=i1')
  })

  test('hear nothing of what is silenced, until the silence ends', async () => {
    const { see } = serverOf('slack')
    const [first, second] = [incident('i1', ['n1']), incident('i2', ['n2'])]
    await see([alert('n1', { silencedUntilMs: 1 }), alert('n2', { silencedUntilMs: 1 })], first, second)
    await see([alert('n2', { silencedUntilMs: 1 })], ended(first))
    expect(heard()).toEqual([])
    await see([alert('n2')])
    expect(heard()).toEqual(['warning'])
  })

  test.each([
    ['critical', 'c1'],
    ['warning', 'c2'],
  ] as const)('hear of an outage into which a %s page is merged', async (severity, clusterId) => {
    const { see } = serverOf('slack')
    const [part, whole] = [incident('part', ['disk']), incident('whole', ['n1', 'disk'], { clusterId })]
    const disk = alert('disk', { severity })
    await see([disk], part)
    await see([disk, alert('n1', { clusterId, ...CRITICAL })], { ...part, partOf: 'whole' }, whole)
    await see([], ended(whole))
    await wait(60_000)
    expect(heard()).toEqual([severity, 'critical', 'resolved', 'resolved'])
  })

  describe('of an incident that spans clusters', () => {
    const STOPPED = { state: 'stopped', isPartial: false, sinceMs: 1, untilMs: null, downtime: null } as const
    const [ORDERS, CACHE] = ['c1/orders/0', 'c2/cache/0']
    const orders = (change = {}) => alert(ORDERS, { ...CRITICAL, ...change })
    const cache = (change = {}) => alert(CACHE, { clusterId: 'c2', ...CRITICAL, ...change })
    function alone(clusterId: string, alertId: string, hasStopped = true): Incident {
      const own = incident(`${clusterId}-i`, [alertId], { clusterId })
      const title = { key: `Title of ${clusterId}.`, parameters: {} }
      return { ...own, judgement: { ...own.judgement, title, ...(hasStopped && { writes: STOPPED }) } }
    }
    /** Returns what is published when the second account joins the first. */
    function joined(first: Incident, other: Incident): Incident[] {
      const accounts = [first, other].map((each) => ({ ...each, clusterName: each.clusterId, isStore: false }))
      return [
        { ...other, partOf: first.id },
        groupedIncident(first.id, { kind: 'host', name: 'db1', isSilent: true }, accounts),
      ]
    }
    const titles = () => sent().map(({ letter }) => letter.annotations['summary'])
    const BOTH = 'Members on db1 went down: writes stopped in c1 and c2'

    test.each(['slack', 'pagerduty'] as const)(
      'on %s get one page, and an update for the second stop',
      async (kind) => {
        const { see } = serverOf(kind)
        const [ofOrders, ofCache] = [alone('c1', ORDERS), alone('c2', CACHE)]
        await see([cache()], ofCache)
        await see([cache(), orders()], ...joined(ofCache, ofOrders))
        await wait(60_000)
        expect(titles()).toEqual(['Title of c2.', BOTH])
        expect(new Set(sent().map(({ letter }) => letter.fingerprint)).size).toBe(1)
        await see([], ...joined(ended(ofCache), ended(ofOrders)))
        await wait(60_000)
        expect(heard()).toEqual(['critical', 'critical', 'resolved'])
      },
    )

    test.each([
      ['slack', 1],
      ['pagerduty', 2],
    ] as const)('on %s, where both had paged, get %i ends', async (kind, count) => {
      const { see } = serverOf(kind)
      const [ofOrders, ofCache] = [alone('c1', ORDERS), alone('c2', CACHE)]
      await see([cache(), orders()], ofCache, ofOrders)
      await wait(10_000)
      await see([cache(), orders()], ...joined(ofCache, ofOrders))
      await wait(60_000)
      await see([], ...joined(ended(ofCache), ended(ofOrders)))
      await wait(60_000)
      expect(heard().filter((each) => each === 'resolved')).toHaveLength(count)
    })

    test('go on with the page of an account that joins an incident which has not paged them', async () => {
      const { see } = serverOf('slack', { clusters: ['orders'] })
      const [ofOrders, ofCache] = [alone('c1', ORDERS), alone('c2', CACHE)]
      await see([orders()], ofOrders)
      await see([cache(), orders()], ...joined(ofCache, ofOrders))
      await wait(60_000)
      await see([cache()], ...joined(ofCache, ended(ofOrders)))
      await wait(60_000)
      expect(heard()).toEqual(['critical', 'resolved'])
      expect(JSON.stringify(sent().map(({ letter }) => letter))).not.toMatch(/cache|c2|no-longer-observed/)
    })

    test.each<[string, Options, object]>([
      ['is silenced', {}, { silencedUntilMs: 1 }],
      ['is not routed to them', { clusters: ['orders'] }, {}],
    ])('hear of a stop alone if the other cluster %s', async (_name, options, change) => {
      const ofCache = { ...alone('c2', CACHE), isSilenced: 'silencedUntilMs' in change }
      for (const clusters of [joined(ofCache, alone('c1', ORDERS)), joined(alone('c1', ORDERS), ofCache)]) {
        network.attempts = []
        await serverOf('slack', options).see([cache(change), orders()], ...clusters)
        await wait(60_000)
        expect(titles()).toEqual(['Title of c1.'])
      }
    })

    test('get the news that falls together in one update', async () => {
      const { see } = serverOf('slack')
      const failedOver = (each: Incident): Incident => ({ ...each, failover: { from: 'db1', to: 'db2' } })
      const [ofOrders, ofCache] = [alone('c1', ORDERS), alone('c2', CACHE)]
      await see([cache(), orders()], ...joined(ofOrders, ofCache))
      await wait(30_000)
      await see([cache(), orders()], ...joined(ofOrders, failedOver(ofCache)))
      await see([cache(), orders()], ...joined(failedOver(ofOrders), failedOver(ofCache)))
      await wait(60_000)
      expect(sent().map(({ letter }) => letter.annotations['fields']?.match(/db1 → db2/g)?.length)).toEqual([
        undefined,
        2,
      ])
    })
  })

  test('hear of an alert of the console itself, whatever their clusters', async () => {
    const { see } = serverOf('slack', { clusters: ['cache'] })
    await see([alert('file', { clusterId: CONSOLE_ALERTS_ID, ...CRITICAL })])
    await see([])
    expect([heard(), sent()[0]?.letter.labels['cluster']]).toEqual([['critical', 'resolved'], 'Quorate'])
  })

  test('get nothing twice and miss nothing across crashes, reloads and a long outage', async () => {
    const [one, two] = [incident('i1', ['n1']), incident('i2', ['n2'])]
    const first = serverOf('slack')
    await first.see([alert('n1')], one)
    first.declare()
    network.isDown = true
    await first.see([alert('n1'), alert('n2', CRITICAL)], two)
    const files = structuredClone(first.files)
    closeAll()
    const second = serverOf('slack', { files })
    await second.see([alert('n1')], one, ended(two))
    for (let minutes = 0; minutes < 70; minutes += 1) await wait(60_000)
    network.isDown = false
    await wait(60_000)
    expect(heard()).toEqual(['warning', 'critical', 'resolved'])
    expect(JSON.stringify([...files])).not.toContain('pager.test')
  })
})

test('a declared receiver is removed only in its file', () => {
  const { receivers, declare } = serverOf('slack')
  expect(receivers.handlers['receivers.remove']({ receiverId: 'pager' })).toMatchObject({ error: { code: 'declared' } })
  declare([])
  expect(receivers.handlers['receivers.list']()).toEqual(ok([]))
})

test('Alertmanager gets what is open again, in one message', async () => {
  const { see } = serverOf('alertmanager')
  await see([alert('n1'), alert('n2')])
  await wait(60_000)
  await see([])
  await wait(60_000)
  expect(network.attempts.map(({ notifications }) => notifications.length)).toEqual([1, 1, 2, 2, 1, 1])
})

test('a heartbeat stops when polling does', async () => {
  let polledUntilMs = Date.now() + 90_000
  const { see } = serverOf('heartbeat', { ports: { hasPolledSince: (atMs) => polledUntilMs > atMs } })
  await see([alert('n1')])
  await wait(10 * 60_000)
  expect([network.attempts.length, sent()]).toEqual([3, []])
  polledUntilMs = Infinity
  await wait(1_000)
  expect(network.attempts).toHaveLength(4)
})

describe('of two servers', () => {
  function groupOf(kind: ServiceKind = 'pagerduty') {
    const state = { active: 'a', entries: [] as never[] }
    const join = (name: string) => {
      const list = {
        isNew: true,
        get: () => structuredClone(state.entries),
        set: (entries: unknown[]) => ok(void (state.entries = entries as never[]) ?? null),
        onChange: () => () => undefined,
      }
      const election = { mayNotify: () => state.active === name, onChange: list.onChange, openList: () => list }
      const { see, receivers } = serverOf(kind, { election })
      let [open, count] = [incident('', []), 0]
      return {
        receivers,
        see,
        /** Each server has its own ids and times, and may name another cause. */
        async fail() {
          const id = `${name}-${++count}`
          open = incident(`i-${id}`, [id], { cause: name })
          await see([alert(id, { issueKey: 'node-failed:n1', firedAtMs: Date.now() })], open)
          await wait(700)
        },
        async recover() {
          await see([], ended(open))
          await wait(700)
        },
      }
    }
    const [a, b] = [join('a'), join('b')]
    const takeOver = async (): Promise<void> => {
      state.active = 'b'
      await wait(250)
    }
    return { a, b, join, takeOver }
  }
  const PAGE = ['warning', 'resolved']

  test.each<[string, string, string[]]>([
    ['the successor ends the page', 'a+ b+ ! b-', PAGE],
    ['the successor pages what was not paged', 'b+ ! b-', PAGE],
    ['the successor tells what began and ended while nobody was active', 'b+ b- !', PAGE],
    ['what the active server has ended is over', 'b+ a+ b- a- !', PAGE],
    ['an end that the successor sees late is not paged again', 'a+ b+ a- ! b-', PAGE],
    ['an end that only the successor has seen is sent', 'a+ b+ b- !', PAGE],
    ['what stays open on the successor is paged again', 'a+ b+ a- ! . b-', [...PAGE, ...PAGE]],
    ['a recurrence is a new page', 'a+ b+ a- b- . b+ ! b-', [...PAGE, ...PAGE]],
    ['what only the standby saw long ago is dropped', 'b+ b- . . . . . !', []],
  ])('%s', async (_name, story, expected) => {
    for (const kind of ['pagerduty', 'webhook'] as const) {
      network.attempts = []
      const { a, b, takeOver } = groupOf(kind)
      const steps: Record<string, () => Promise<unknown>> = {
        'a+': () => a.fail(),
        'a-': () => a.recover(),
        'b+': () => b.fail(),
        'b-': () => b.recover(),
        '!': takeOver,
        '.': () => wait(15_000),
      }
      for (const step of story.split(' ')) await steps[step]?.()
      await wait(30_000)
      expect(heard(), kind).toEqual(expected)
      const fingerprints = sent().map(({ letter }) => letter.fingerprint)
      expect([fingerprints[1], fingerprints[3]]).toEqual([fingerprints[0], fingerprints[2]])
      closeAll()
    }
  })

  test.each(['pagerduty', 'webhook'] as const)('a silent site is one page for %s, across a takeover', async (kind) => {
    const { a, b, takeOver } = groupOf(kind)
    const fault = { clusterId: CONSOLE_ALERTS_ID, issueKey: sharedFaultId('site-silent:eu'), firedAtMs: Date.now() }
    await b.see([alert('of-b', fault)])
    expect(heard()).toEqual([])
    await a.see([alert('of-a', fault)])
    await takeOver()
    await b.see([])
    await wait(30_000)
    expect(heard()).toEqual(PAGE)
  })

  test('one that starts later ends a page that it never saw, but not while its alert is pending', async () => {
    const { a, b, takeOver } = groupOf()
    await a.fail()
    await takeOver()
    await b.see([alert('late', { issueKey: 'node-failed:n1', phase: 'pending' })])
    await wait(4 * SHARED_LIMITS.orphanMs)
    expect(heard()).toEqual(['warning'])
    await b.see([])
    await wait(4 * SHARED_LIMITS.orphanMs)
    expect(heard()).toEqual(PAGE)
  })

  test('the successor takes up the repeats', async () => {
    const { a, b, takeOver } = groupOf('alertmanager')
    await Promise.all([a.see([]), b.see([])])
    await a.fail()
    await b.fail()
    await takeOver()
    await wait(30_000)
    expect(heard()).toEqual(['warning', 'warning'])
    expect(sent()[1]?.letter.labels).toEqual(sent()[0]?.letter.labels)
  })
})

test.each([
  ['out-of-sight', 5_000, false, ['critical', 'resolved']],
  ['out-of-sight', 5_000, true, []],
  ['out-of-sight', 600_000, false, []],
  ['closed', 5_000, false, []],
] as const)('an outage that ended %s, %i ms ago, silenced: %s', async (reason, agoMs, isSilenced, expected) => {
  const untilMs = Date.now() - agoMs
  const found = incident('i1', [], { untilMs, isSilenced, reconstructed: { fromMs: 0, toMs: untilMs, reason } })
  const writes = { ...found.judgement.writes, state: 'resumed', untilMs } as const
  const outage: Incident = { ...found, judgement: { ...found.judgement, ...CRITICAL, writes } }
  const { see } = serverOf('slack')
  await see([], outage)
  await wait(120_000)
  // It is amended later.
  await see([], outage)
  expect(heard()).toEqual(expected)
})
