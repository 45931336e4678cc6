import { afterEach, describe, expect, test, vi } from 'vitest'
import type { AuditRecord } from '#contract/audit'
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import { unknown, type NodeObservation } from '#core/observation'
import { DEFAULT_THRESHOLDS, derive, INITIAL_DERIVATION_STATE, renderMessage } from '#core/observe'
import { expectedMembers, leader, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import type { SharedKeys } from './grants'
import { DrainGuard, type DrainGuardPorts, type Eviction } from './index'
import type { Attached } from './pod-clusters'
import type { Pod } from './verdict'

const SETTINGS = { secret: 'sixteen-characters', except: [], grantLifetimeMs: 60_000 }
const SCOPE = { context: 'prod', namespace: 'shop', isListed: true }
const ALONE: SharedKeys = { role: () => null, read: () => undefined, write: () => Promise.resolve(false) }
const healthy = (): NodeObservation[] => [
  leader('n1'),
  responding('n2', { leader: 'n1' }),
  responding('n3', { leader: 'n1' }),
]
const silent = (id: string, how: 'timeout' | 'refused' | 'tunnel-down' = 'timeout'): NodeObservation => ({
  ...unreachable(id, how),
  source: { endpoint: `${id}:1`, path: 'direct' },
})

/** One key, whose writes arrive a moment later. */
function etcd(): SharedKeys {
  let value: unknown
  return {
    role: () => 'standby',
    read: () => value,
    write: async (_key, content) => {
      const seen = value
      await Promise.resolve()
      if (seen === value) value = content
      return value === content
    },
  }
}

function guarded(observations = healthy(), ports: Partial<DrainGuardPorts> = {}) {
  const state = {
    nowMs: NOW,
    observations,
    pods: {} as Record<string, Partial<Pod>>,
    scope: SCOPE as typeof SCOPE | null,
  }
  const [events, audit]: [string[], AuditRecord[]] = [[], []]
  const attached = (): Attached => ({
    target: { via: 'k8s://prod/shop' },
    observed: {
      expected: expectedMembers(['n1', 'n2', 'n3']),
      podScope: state.scope,
      podOf: (id) => ({
        namespace: 'shop',
        name: `pod-${id}`,
        uid: `uid-${id}`,
        isTerminating: false,
        isGone: false,
        ...state.pods[id],
      }),
    },
  })
  const guard = new DrainGuard({
    nowMs: () => state.nowMs,
    loaded: () => Promise.resolve(),
    clusters: () => [{ id: 'c1', name: 'store' }],
    attached,
    poll: () => Promise.resolve(state.observations),
    subjectOf: () => {
      const moment = momentOf(state.observations)
      return {
        moment,
        thresholds: DEFAULT_THRESHOLDS,
        prior: INITIAL_DERIVATION_STATE,
        derivation: derive(moment, NOW),
        isPaused: false,
      }
    },
    shared: ALONE,
    formatInEnglish: (message) => renderMessage(message, CONSOLE_MESSAGES),
    event: ({ kind, nodeId }) => events.push(`${kind} ${nodeId ?? '-'}`),
    audit: (record) => audit.push(record),
    ...ports,
  })
  guard.declare(SETTINGS)
  const review = (id: string, more: Partial<Eviction> = {}) =>
    guard.review({ context: 'prod', namespace: 'shop', name: `pod-${id}`, isDryRun: false, user: 'kim', ...more })
  const allows = async (id: string, more: Partial<Eviction> = {}) => (await review(id, more)).isAllowed
  return { guard, state, events, audit, review, allows }
}

afterEach(() => void vi.useRealTimers())

describe('the verdict', () => {
  test.each(['n1', 'n2'])('a healthy cluster can do without %s', async (id) => {
    expect(await guarded().review(id)).toEqual({
      isAllowed: true,
      text: `Quorate allowed the eviction of shop/pod-${id}.`,
    })
  })

  test.each(['timeout', 'refused', 'tunnel-down'] as const)('after a %s, only that member may go', async (how) => {
    const { review, allows } = guarded(healthy().with(2, silent('n3', how)))
    expect(await review('n2')).toEqual({
      isAllowed: false,
      text: 'Quorate blocked the eviction of shop/pod-n2: store would stop accepting writes without this pod (already unavailable: n3).',
    })
    expect(await allows('n3')).toBe(true)
  })

  test('a member on a reserved host counts as lost, and only it may go', async () => {
    const { allows, guard } = guarded(healthy(), { reservedIn: () => new Map([['n3', 'db3']]) })
    expect([await allows('n2'), await allows('n3')]).toEqual([false, true])
    expect(guard.evictedIn('c1')).toEqual(['n3'])
  })

  test('a member that fails the poll of this request counts, before the view shows it', async () => {
    const poll = () => Promise.resolve(healthy().with(2, silent('n3')))
    expect(await guarded(healthy(), { poll }).allows('n2')).toBe(false)
  })

  test('without a quorum, a failed member may go and the last one may not', async () => {
    const { allows } = guarded([responding('n1', { leader: null }), silent('n2', 'refused'), silent('n3', 'refused')])
    expect([await allows('n1'), await allows('n2'), await allows('n3')]).toEqual([false, true, true])
  })

  test('members that Quorate cannot reach have not failed', async () => {
    const { review } = guarded(['n1', 'n2', 'n3'].map((id) => silent(id, 'tunnel-down')))
    expect(await review('n1')).toEqual({
      isAllowed: false,
      text: expect.stringContaining('unknown whether store') as unknown,
    })
  })

  test('a primary that only a person would replace waits for a switchover', async () => {
    const { review, allows } = guarded(
      ['n1', 'n2', 'n3']
        .map((id) => responding(id, { rule: 'primary', role: id === 'n1' ? 'primary' : 'standby', leader: 'n1' }))
        .map((each) => ({
          ...each,
          groups: each.groups.map((group) => ({ ...group, members: unknown('not-reported'), failover: 'manual' })),
        })),
    )
    expect((await review('n1')).text).toContain('switch over first')
    expect(await allows('n2')).toBe(true)
  })

  test('other pods, namespaces and contexts pass unrecorded, and so does an excepted cluster', async () => {
    const { guard, review, events } = guarded(healthy().with(2, silent('n3')))
    const passed = { isAllowed: true, text: null }
    for (const other of [{ name: 'web' }, { namespace: 'blog' }, { context: 'staging' }])
      expect(await review('n2', other)).toEqual(passed)
    guard.declare({ ...SETTINGS, except: ['Store'] })
    expect([await review('n2'), events]).toEqual([passed, []])
  })

  test.each([{ ...SCOPE, isListed: false }, null])(
    'while the pods are unknown, any may be a member (%j)',
    async (scope) => {
      const { state, review, allows } = guarded()
      state.scope = scope
      expect((await review('web')).text).toContain('unknown which pods belong to store')
      for (const other of [{ namespace: 'blog' }, { context: 'staging' }]) expect(await allows('web', other)).toBe(true)
    },
  )

  test('a poll that never ends is a refusal, before the API server gives up', async () => {
    vi.useFakeTimers()
    const verdict = guarded(healthy(), { poll: () => new Promise(() => undefined) }).review('n1')
    await vi.advanceTimersByTimeAsync(8_000)
    expect(await verdict).toEqual({ isAllowed: false, text: expect.stringContaining('in time') as unknown })
  })
})

describe('grants', () => {
  test('of two evictions at once one passes, and may be repeated', async () => {
    const { allows } = guarded()
    expect(await Promise.all([allows('n2'), allows('n3')])).toEqual([true, false])
    expect(await allows('n2')).toBe(true)
  })

  test('a dry run grants and records nothing, but heeds grants', async () => {
    const { allows, events } = guarded()
    expect([
      await allows('n2', { isDryRun: true }),
      await allows('n3'),
      await allows('n2', { isDryRun: true }),
    ]).toEqual([true, true, false])
    expect(events).toEqual(['eviction-granted n3'])
  })

  test('a grant expires, and a pod that is terminating counts beyond it', async () => {
    const { state, allows } = guarded()
    await allows('n2')
    state.nowMs += SETTINGS.grantLifetimeMs
    state.pods['n2'] = { isTerminating: true }
    expect([await allows('n3'), await allows('n2')]).toEqual([false, true])
    state.pods = {}
    expect(await allows('n3')).toBe(true)
  })

  test('a grant ends once the member responds from a new pod', async () => {
    const { state, allows } = guarded()
    await allows('n3')
    Object.assign(state, { pods: { n3: { uid: 'new' } }, observations: healthy().with(2, silent('n3', 'refused')) })
    expect(await allows('n2')).toBe(false)
    state.observations = healthy()
    expect(await allows('n2')).toBe(true)
  })

  test('of two evictions at two servers one passes', async () => {
    const shared = etcd()
    const verdicts = await Promise.all(['n2', 'n3'].map((id) => guarded(healthy(), { shared }).review(id)))
    expect(verdicts.map(({ text }) => text)).toEqual([
      expect.stringContaining('allowed'),
      expect.stringContaining('unavailable: n2'),
    ])
  })

  test('a server without its etcd lets only a member go that does not respond', async () => {
    vi.useFakeTimers()
    const shared = { ...ALONE, role: () => 'isolated' }
    const verdict = guarded(healthy(), { shared }).review('n2')
    await vi.advanceTimersByTimeAsync(3_000)
    expect((await verdict).text).toContain('other Quorate servers')
    expect(await guarded(healthy().with(2, silent('n3')), { shared }).allows('n3')).toBe(true)
  })
})

test('each change of a verdict is recorded, and a retry is not', async () => {
  const { state, allows, events, audit } = guarded(healthy().with(2, silent('n3')))
  for (const _ of [1, 2, 3]) await allows('n2')
  state.observations = healthy()
  await allows('n2')
  expect(events).toEqual(['eviction-refused n2', 'eviction-granted n2'])
  const entry = { caller: 'kim (kubernetes)', clusterId: 'c1', details: { context: 'prod', pod: 'shop/pod-n2' } }
  expect(audit).toMatchObject([
    { ...entry, outcome: 'stops-writes' },
    { ...entry, outcome: 'ok' },
  ])
})

test('a key stands for its context, under its secret, while the guard is on', async () => {
  const { guard } = guarded()
  const [{ path, namespaces } = { path: null, namespaces: [] }] = (await guard.handlers['drainGuard.setup']()).value
    .contexts
  const key = path?.split('/').at(-1) ?? ''
  expect([guard.contextOf(key), namespaces]).toEqual(['prod', ['shop']])
  const ofStaging = key.replace(/^[^.]+/, Buffer.from('staging').toString('base64url'))
  for (const wrong of ['', '.', key.slice(0, -1), `${key}/`, ofStaging]) expect(guard.contextOf(wrong)).toBeNull()
  guard.declare({ ...SETTINGS, secret: 'another-long-secret' })
  expect(guard.contextOf(key)).toBeNull()
  guard.declare(null)
  expect(guard.contextOf(key)).toBeNull()
})
