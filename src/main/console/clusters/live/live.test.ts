import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { ViewChange } from '#contract/clusters'
import { applyPatch } from '#core/base'
import { unreachableObservation, unknown, type NodeObservation } from '#core/observation'
import { DEFAULT_THRESHOLDS, thresholdsFor } from '#core/observe'
import { createLive, type Live, type ClusterUpdate } from './live'

const none = unknown('not-measured')
const says = (nodeId: string, leaderId: string, term: bigint): NodeObservation => ({
  ...unreachableObservation(
    { clusterId: 'c', nodeId, name: nodeId, atMs: Date.now(), source: { endpoint: nodeId, path: 'simulated' } },
    'unknown',
    '',
  ),
  reachability: 'ok',
  groups: [
    {
      groupId: 'g',
      role: nodeId === leaderId ? 'leader' : 'follower',
      fence: { kind: 'raft-term', value: term },
      leaderId,
      members: none,
      log: { firstAvailable: none, last: none, persisted: none, committed: none, applied: none },
      peers: [],
    },
  ],
})

let live: Live
let settled: ClusterUpdate[]
let delayMs: number
beforeEach(() => {
  vi.useFakeTimers()
  settled = []
  delayMs = 0
  live = createLive({
    nowMs: Date.now,
    delayMs: () => delayMs,
    thresholds: () => DEFAULT_THRESHOLDS,
    onUpdate: (each) => settled.push(each),
  })
  live.expected(
    'c',
    ['n1', 'n2', 'n3'].map((id) => ({ id, name: id, endpoint: id, voter: true })),
  )
})
afterEach(() => {
  live.close()
  vi.useRealTimers()
})
const round = (leaderId: string, term: bigint): void => {
  for (const id of ['n1', 'n2', 'n3']) live.observe(says(id, leaderId, term))
  vi.advanceTimersByTime(100)
}

describe('live', () => {
  it('drops the last response of a member that was removed', () => {
    round('n1', 1n)
    live.expected(
      'c',
      ['n1', 'n2'].map((id) => ({ id, name: id, endpoint: id, voter: true })),
    )
    live.observe(says('n1', 'n1', 1n))
    vi.advanceTimersByTime(1_000)
    expect(
      settled
        .at(-1)
        ?.moment.observations.map(({ nodeId }) => nodeId)
        .sort(),
    ).toEqual(['n1', 'n2'])
  })

  it('tells what arrives together as one moment, and what changed since the last', () => {
    round('n1', 1n)
    expect(settled).toHaveLength(1)
    expect(settled[0]).toMatchObject({ observations: [{}, {}, {}], derivation: { state: 'quorate' }, events: [] })
    round('n2', 2n)
    expect(settled[1]?.events.map((event) => event.kind)).toEqual(['role-changed', 'epoch-changed', 'leader-elected'])
  })

  it('goes on listening after the clock was set back', () => {
    round('n1', 1n)
    vi.setSystemTime(Date.now() - 600_000)
    round('n2', 2n)
    expect(settled.at(-1)).toMatchObject({
      derivation: { leader: { value: 'n2' } },
      events: [{}, {}, { kind: 'leader-elected' }],
    })
  })

  it('lets answers grow stale after the clock was set back', () => {
    round('n1', 1n)
    vi.setSystemTime(Date.now() - 600_000)
    for (let passedMs = 0; passedMs < 2 * DEFAULT_THRESHOLDS.staleAfterMs; passedMs += 500) {
      live.tick()
      vi.advanceTimersByTime(500)
    }
    expect(settled.at(-1)?.derivation.state).toBe('unknown')
  })

  it('derives clusters that answer one after the other in one go, and lets none wait long however many follow', () => {
    const beganMs = Date.now()
    for (let i = 0; i < 30; i++) {
      live.observe({ ...says('n1', 'n1', 1n), clusterId: `c${i}` })
      if (i === 3) live.remove('c2')
      vi.advanceTimersByTime(10)
    }
    vi.advanceTimersByTime(40)
    const toldAfterMs = settled
      .filter(({ observations }) => observations.length > 0)
      .map(({ moment }) => moment.atMs - beganMs)
    expect(toldAfterMs).toHaveLength(29)
    expect([...new Set(toldAfterMs)]).toEqual([140, 250, 330])
  })

  it('lets a new leader wait for no other cluster', () => {
    round('n1', 1n)
    live.observe(says('n1', 'n2', 2n))
    for (let i = 0; i < 4; i++) {
      live.observe({ ...says('n1', 'n1', 1n), clusterId: `c${i}` })
      vi.advanceTimersByTime(10)
    }
    expect(settled.map(({ moment }) => moment.clusterId)).toEqual(['c', 'c'])
  })

  it('tells who watches the whole view once, then what changed', () => {
    round('n1', 1n)
    const changes: ViewChange[] = []
    const stop = live.watch((change) => changes.push(change))
    let view = applyPatch(undefined, changes[0]?.patch ?? {})
    expect(view).toMatchObject({ moment: settled.at(-1)?.moment, derivation: settled.at(-1)?.derivation })
    live.observe(says('n3', 'n1', 1n))
    vi.advanceTimersByTime(100)
    view = applyPatch(view, changes[1]?.patch ?? {})
    expect(view).toMatchObject({ moment: settled.at(-1)?.moment, derivation: settled.at(-1)?.derivation })
    // n1 and n2 said nothing new: their answers do not travel again.
    expect(Object.keys((changes[1]?.patch as { moment: { observations: object } }).moment.observations)).toEqual(['2'])
    stop()
    round('n2', 2n)
    expect(changes).toHaveLength(2)
  })

  it('tells a round of many members in pieces, which together give the view', () => {
    const answer = (term: bigint): void => {
      for (let i = 1; i <= 250; i++) live.observe(says(`n${i}`, 'n1', term))
      vi.advanceTimersByTime(100)
    }
    answer(1n)
    const changes: ViewChange[] = []
    live.watch((change) => changes.push(change))
    answer(2n)
    expect(changes.length).toBeGreaterThan(4)
    expect(changes.flatMap(({ isPartial }, i) => (isPartial ? [] : [i]))).toEqual([0, changes.length - 1])
    const { moment, derivation } = settled.at(-1) ?? {}
    expect(changes.reduce<unknown>((view, { patch }) => applyPatch(view, patch), undefined)).toEqual({
      moment,
      derivation,
      thresholds: DEFAULT_THRESHOLDS,
    })
  })

  it('lets what nobody renews grow stale with time alone', () => {
    round('n1', 1n)
    vi.advanceTimersByTime(10_000)
    live.tick()
    expect(settled.at(-1)).toMatchObject({ observations: [], derivation: { state: 'unknown' } })
  })

  it('derives a cluster that is rarely asked not at each beat, and least often while it is well', () => {
    live.close()
    live = createLive({
      nowMs: Date.now,
      delayMs: () => 0,
      thresholds: () => thresholdsFor(5_000),
      onUpdate: (each) => settled.push(each),
    })
    live.expected(
      'c',
      ['n1', 'n2', 'n3'].map((id) => ({ id, name: id, endpoint: id, voter: true })),
    )
    const viewsIn = (beats: number): number => {
      settled = []
      for (let beat = 0; beat < beats; beat += 1) {
        vi.advanceTimersByTime(500)
        live.tick()
      }
      return settled.length
    }
    round('n1', 1n)
    expect(viewsIn(9)).toBe(1)
    viewsIn(51)
    expect([settled.at(-1)?.derivation.state, viewsIn(9)]).toEqual(['unknown', 3])
  })

  it.each([
    ['timeout', [7, 7, 1], 4],
    ['refused', [7, 7, 7, 7, 7, 7, 1], 7],
  ])(
    'reuses the view of a rarely polled cluster whose polls all end in %s, until a member responds',
    (failure, derivations, updates) => {
      const thresholds = thresholdsFor(10_000)
      live.close()
      live = createLive({
        nowMs: Date.now,
        delayMs: () => 0,
        thresholds: () => thresholds,
        onUpdate: (each) => settled.push(each),
      })
      const ids = ['n1', 'n2', 'n3']
      live.expected(
        'c',
        ids.map((id) => ({ id, name: id, endpoint: id, voter: true })),
      )
      const derivationsInFailedRound = (): number => {
        settled = []
        for (const id of ids) {
          const source = { endpoint: id, path: 'direct' }
          live.observe(unreachableObservation({ ...says(id, 'n1', 1n), source }, failure, ''))
        }
        for (let beat = 0; beat < 20; beat += 1) {
          vi.advanceTimersByTime(500)
          live.tick()
        }
        return new Set(settled.map(({ derivation }) => derivation.issues)).size
      }
      round('n1', 1n)
      expect(derivations.map(derivationsInFailedRound)).toEqual(derivations)
      expect(
        settled.map(({ derivation }) => derivation.issues.some(({ severity }) => severity === 'critical')),
      ).toEqual(Array(updates).fill(true))
      round('n1', 1n)
      expect(settled.at(-1)?.derivation.state).toBe('quorate')
    },
  )

  it('sends a window nothing between the rounds of a calm cluster, while alerts still hear that it is watched; a new limit counts at once', () => {
    let thresholds = thresholdsFor(5_000)
    live.close()
    live = createLive({
      nowMs: Date.now,
      delayMs: () => 0,
      thresholds: () => thresholds,
      onUpdate: (each) => settled.push(each),
    })
    live.expected(
      'c',
      ['n1', 'n2', 'n3'].map((id) => ({ id, name: id, endpoint: id, voter: true })),
    )
    round('n1', 1n)
    const changes: unknown[] = []
    live.watch((change) => changes.push(change))
    vi.advanceTimersByTime(3_000)
    live.tick()
    expect([changes.length, settled.at(-1)?.derivation.atMs]).toEqual([1, Date.now()])
    thresholds = { ...thresholds, highLatencyMs: 7 }
    vi.advanceTimersByTime(3_000)
    live.tick()
    expect(changes.slice(1)).toMatchObject([{ patch: { thresholds: { highLatencyMs: [7] } } }])
  })

  it('blames no member for its own delay: what it knew stays, marked as old', () => {
    round('n1', 1n)
    vi.advanceTimersByTime(10_000)
    delayMs = 10_000
    live.tick()
    expect(settled.at(-1)).toMatchObject({
      events: [],
      derivation: {
        state: 'behind',
        leader: { value: 'n1' },
        issues: [],
        margin: { canLose: 1 },
        topology: { nodes: [{ stale: true, role: 'leader' }, {}, {}] },
      },
    })
    // The deadlines of questions that could not be read in time.
    for (const id of ['n1', 'n2', 'n3']) {
      live.observe(
        unreachableObservation(
          { clusterId: 'c', nodeId: id, name: id, atMs: Date.now(), source: { endpoint: id, path: 'simulated' } },
          'timeout',
          '',
        ),
      )
    }
    vi.advanceTimersByTime(100)
    expect(live.view('c').derivation).toMatchObject({ state: 'behind', leader: { value: 'n1' } })
    round('n1', 1n)
    delayMs = 0
    live.tick()
    expect(live.view('c').derivation.state).toBe('quorate')
    expect(settled.flatMap((each) => each.events)).toEqual([])
  })

  it('finds no events across a time that nobody saw', () => {
    round('n1', 1n)
    live.resetBaseline()
    round('n2', 2n)
    expect(settled.at(-1)?.events).toEqual([])
  })
})

it('an answer counts as proof of what was committed, though it is replaced within its batch', () => {
  const at = (value: bigint) => ({ unit: 'entries', lineage: 'g', value }) as const
  const holding = (nodeId: string, term: bigint, entries: bigint): NodeObservation => {
    const said = says(nodeId, nodeId, term)
    const log = {
      firstAvailable: none,
      last: at(entries),
      persisted: at(entries),
      committed: at(entries),
      applied: at(entries),
      keptAfter: term,
    }
    return { ...said, groups: said.groups.map((group) => ({ ...group, log })) }
  }
  const last = holding('n1', 1n, 60n)
  live.observe(last)
  live.observe(unreachableObservation(last, 'ended', 'The process was killed.'))
  vi.advanceTimersByTime(100)
  live.observe(holding('n2', 2n, 5n))
  vi.advanceTimersByTime(100)
  expect(settled.at(-1)?.derivation.issues).toContainEqual(expect.objectContaining({ code: 'data-lost', nodeId: 'n1' }))
})
