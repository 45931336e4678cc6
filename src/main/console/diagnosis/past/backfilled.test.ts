import { expect, test } from 'vitest'
import { EMPTY_HISTORY, withEvidence } from '#core/leadership'
import type { NodeObservation } from '#core/observation'
import { expectedMembers, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { findBackfilledEpisodes } from './backfilled'

const IDS = ['n1', 'n2', 'n3']
const SECONDS = Array.from({ length: 60 }, (_, second) => second)
const at = (second: number): number => NOW + second * 1_000
const secondOf = (atMs: number | null): number | null => atMs && (atMs - NOW) / 1_000

interface Scenario {
  /** When each leader after n1 is elected. */
  readonly elections?: readonly (readonly [second: number, leaderId: string])[]
  readonly down?: Readonly<Record<string, readonly [fromSecond: number, untilSecond: number]>>
  /** Until then, n1 has not heard of its successor. */
  readonly cutOffUntil?: number
}

function episodesIn({ elections = [], down = {}, cutOffUntil = 0 }: Scenario) {
  function reportOf(id: string, second: number): NodeObservation {
    const [fromSecond, untilSecond] = down[id] ?? [0, 0]
    if (second >= fromSecond && second < untilSecond) return unreachable(id, 'ended', at(second))
    const known = id === 'n1' && second < cutOffUntil ? [] : elections.filter(([elected]) => elected <= second)
    const leader = known.at(-1)?.[1] ?? 'n1'
    return responding(id, {
      leader,
      role: id === leader ? 'leader' : 'follower',
      term: known.length + 1,
      atMs: at(second),
    })
  }
  const reportsAt = (second: number) => IDS.map((id) => reportOf(id, second))
  const events = Object.entries(down).flatMap(([nodeId, [fromSecond, untilSecond]]) => [
    { kind: 'node-down', nodeId, atMs: at(fromSecond) },
    ...(untilSecond < Infinity ? [{ kind: 'node-up', nodeId, atMs: at(untilSecond) }] : []),
  ])
  return findBackfilledEpisodes({
    clusterId: 'c1',
    fromMs: at(0),
    toMs: at(60),
    terms: withEvidence(EMPTY_HISTORY, { kind: 'backfilled', reports: SECONDS.flatMap(reportsAt) }).terms,
    events,
    momentAt: (atMs) => momentOf(reportsAt(Math.floor((atMs - NOW) / 1_000)), expectedMembers(IDS), atMs),
  })
}

function episodesOf(scenario: Scenario) {
  return episodesIn(scenario).map(({ kind, members, failovers, sinceMs, untilMs, writes }) => [
    kind,
    members[0]?.name,
    failovers[0]?.to.name,
    secondOf(sinceMs),
    secondOf(untilMs),
    writes,
  ])
}

test('an uneventful period has no episode', () => {
  expect(episodesOf({})).toEqual([])
})

test('two failovers are two episodes, each from the failure until the return', () => {
  const elections = [
    [11, 'n2'],
    [32, 'n3'],
  ] as const
  expect(episodesOf({ elections, down: { n1: [10, 13], n2: [30, Infinity] } })).toEqual([
    ['failover', 'n1', 'n2', 10, 13, 'resumed'],
    ['failover', 'n2', 'n3', 30, null, 'resumed'],
  ])
})

test('the crash of a follower stops no writes', () => {
  expect(episodesOf({ down: { n3: [20, 40] } })).toEqual([['crash', 'n3', undefined, 20, 40, 'unaffected']])
})

test.each([12, 50])('a leader that is cut off until second %i has been replaced at the election', (cutOffUntil) => {
  expect(episodesOf({ elections: [[11, 'n2']], cutOffUntil })).toMatchObject([
    ['failover', 'n1', 'n2', 11, 11, 'resumed'],
  ])
})

test('a failover has the exit that the host recorded, and the bounds of its polls', () => {
  const [episode] = episodesIn({ elections: [[11, 'n2']], down: { n1: [10, 13] } })
  expect(episode?.exit).toBeTruthy()
  expect(episode!.bounds!.beforeMs - episode!.bounds!.afterMs).toBeLessThanOrEqual(2_000)
})
