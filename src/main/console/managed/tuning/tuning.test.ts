import { describe, expect, it } from 'vitest'
import type { Metric, SeriesPoints } from '#contract/history'
import type { TimeoutGuidance, TuningAction } from '#contract/tuning'
import { asTranslations, ok } from '#core/base'
import { skewOf, type LoadedGroup } from '#core/foresight'
import { slotsIn } from '#core/observation/slots'
import { openTuner } from './handlers'
import { leaderAdvice } from './leader'
import { Measurements } from './measurements'
import { Rebalancer, type RebalancerPorts } from './rebalancer'
import { attachedTimeoutAdvice, managedTimeoutAdvice } from './timeout'

const IDS = ['a', 'b', 'c']
function series(metric: Metric, nodeId: string, value: number, peerId?: string, count = 30): SeriesPoints {
  const values = Array.from({ length: count }, (_, at) => value * (at % 2 === 0 ? 0.9 : 1))
  const key = { metric, nodeId, ...(peerId && { peerId }) }
  return { key, atMs: [], minimum: values, maximum: values, last: values, stepMs: 1_000 }
}
const links = (ab: number, ac: number, bc: number, count?: number): Measurements =>
  new Measurements([
    series('link-rtt-ms', 'a', ab, 'b', count),
    series('link-rtt-ms', 'a', ac, 'c', count),
    series('link-rtt-ms', 'b', bc, 'c', count),
  ])

describe('the election timeout of a managed cluster', () => {
  const timing = { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 }
  const advise = (measured: Measurements) =>
    managedTimeoutAdvice({ protocol: 'raft', timing, minMs: 150 }, IDS, measured)

  it('needs history, and is fine on a fast network', async () => {
    expect(await advise(links(1, 1, 1, 5))).toMatchObject({ verdict: 'too-early' })
    expect(await advise(links(1, 1, 1))).toMatchObject({ verdict: 'fine' })
  })
  it('is raised for slow links, and replayed', { timeout: 60_000 }, async () => {
    const { action, replay, text: said } = await advise(links(200, 200, 200))
    expect(action).toEqual({ kind: 'election-timeout', timeoutMs: 1_800 })
    expect(replay?.advised.elections).toBe(0)
    expect(replay?.current.elections).toBeGreaterThan(0)
    expect(replay?.advised.failoverMs).toBeGreaterThan(1_000)
    expect(said.en).not.toContain('margin')
  })
  it('is called a margin if the replay shows no gain', { timeout: 60_000 }, async () => {
    expect((await advise(links(40, 40, 40))).text.en).toMatch(
      /^Raise .* 0 elections \(unchanged\).* only adds a safety margin/,
    )
  })
  it('is unknown, not too early, in a console that only reads the history', async () => {
    const tuner = openTuner({
      nowMs: () => 0,
      document: () => ({ get: () => [] }),
      registry: { get: () => ({ kind: 'sandbox' }) },
      managed: { cluster: () => undefined },
    } as never)
    tuner.close()
    expect(await tuner.handlers['tuning.advise']({ clusterId: 'c' }, {} as never)).toMatchObject({
      value: { advice: [{ verdict: 'unknown' }] },
    })
  })
})

it('judges an attached cluster only as far as the round trips of the console allow', () => {
  const guidance: TimeoutGuidance = {
    defaultMs: 1_000,
    minMs: 1_000,
    maxMs: 50_000,
    stepMs: 100,
    settings: (timeoutMs) => [`timeout=${timeoutMs}`],
    text: asTranslations(''),
    source: '',
  }
  const advise = (roundTripsMs: readonly number[], currentMs: number | null = null) =>
    attachedTimeoutAdvice(
      guidance,
      currentMs,
      IDS,
      new Measurements(IDS.map((id, at) => series('rtt-ms', id, roundTripsMs[at] ?? 0))),
    )
  expect(advise([2, 2, 2])).toMatchObject({ verdict: 'unknown', settings: ['timeout=1000'] })
  expect(advise([200, 200, 200])).toMatchObject({ verdict: 'unknown', settings: ['timeout=3600'] })
  expect(advise([2, 2, 200])).toMatchObject({ verdict: 'unknown', settings: ['timeout=1900'] })
  expect(advise([2, 2, 200], 1_000)).toMatchObject({ verdict: 'change', settings: ['timeout=1900'] })
  expect(advise([2, 2, 200], 5_000)).toMatchObject({ verdict: 'fine', settings: ['timeout=5000'] })
})

it('advises the responding member that is nearest to a majority to lead', () => {
  const advise = (leaderId: string, down = '') =>
    leaderAdvice(
      IDS.map((id) => ({ id, name: id, role: 'follower', reachability: id === down ? 'timeout' : 'ok' })),
      leaderId,
      links(80, 90, 2),
    )
  expect(advise('a').action).toEqual({ kind: 'switchover', to: 'b' })
  expect(advise('a', 'b').action).toEqual({ kind: 'switchover', to: 'c' })
  expect(advise('c').verdict).toBe('fine')
})

describe('automatic rebalancing', () => {
  /** Runs ten minutes of a cluster in which one member leads all groups, and one group has most slots. */
  async function run(
    writesOfSlot: (slot: number) => number,
    change: Partial<RebalancerPorts> = {},
    everyMs: number | null = 10_000,
  ) {
    const owners = Array.from({ length: 1_024 }, (_, slot): number => (slot < 900 ? 0 : 1 + (slot % 2)))
    const [leaders, steps] = [['a', 'a', 'a'], [] as (TuningAction & { atMs: number })[]]
    const groups = (): LoadedGroup[] =>
      leaders.map((leaderId, id) => {
        const slots = [...owners.keys()].filter((slot) => owners[slot] === id)
        return {
          id,
          leaderId,
          voters: IDS,
          slots,
          writesPerSecond: slots.reduce((sum, slot) => sum + writesOfSlot(slot), 0),
        }
      })
    let nowMs = 0
    let stored: ReturnType<RebalancerPorts['stored']['get']> = []
    const rebalancer = new Rebalancer({
      nowMs: () => nowMs,
      stored: { get: () => stored, set: (all) => ((stored = all), ok(null)) },
      groupsOf: groups,
      whyHeld: () => null,
      perform: (_, action) => {
        steps.push({ ...action, atMs: nowMs })
        if (action.kind === 'move') for (const slot of slotsIn(action.slots)) owners[slot] = action.to
        if (action.kind === 'switchover') leaders[Number(action.group)] = action.to
        return Promise.resolve(ok(null))
      },
      ...change,
    })
    rebalancer.set('shop', everyMs)
    for (; nowMs < 600_000; nowMs += 2_000) await rebalancer.tick()
    return { steps, leaders, skew: skewOf(groups()), advice: rebalancer.advice('shop') }
  }

  it('evens a skewed load at a limited rate, then stops', async () => {
    const { steps, leaders, skew, advice } = await run(() => 1)
    expect(skew).toBeLessThan(1.1)
    expect(leaders.toSorted()).toEqual(IDS)
    expect(steps.map(({ atMs }) => atMs)).toEqual([10_000, 22_000, 34_000, 46_000])
    expect(advice.verdict).toBe('fine')
  })
  it('gives up on a single busy key', async () => {
    const { steps, advice } = await run((slot) => (slot === 899 ? 500 : 0))
    expect(steps.map(({ kind }) => kind)).toEqual(['move'])
    expect(advice.verdict).toBe('unknown')
  })
  it('spreads only the leaders of an idle cluster', async () => {
    expect((await run(() => 0)).steps.map(({ kind }) => kind)).toEqual(['switchover', 'switchover'])
  })
  it('does nothing while it is off, held, or the cluster is unsettled', async () => {
    expect((await run(() => 1, {}, null)).steps).toEqual([])
    expect((await run(() => 1, { whyHeld: () => asTranslations('') })).steps).toEqual([])
    expect((await run(() => 1, { groupsOf: () => null })).steps).toEqual([])
  })
})
