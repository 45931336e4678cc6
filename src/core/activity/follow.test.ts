import { describe, expect, test } from 'vitest'
import type { ClientSample } from '../observation'
import { followingIn } from './follow'
import { RecentActivity } from './recent'

const CHANGE_MS = 63_000
const ELECTION = [{ atMs: CHANGE_MS, leaderId: 'p2' }]

const writer = (application: string): ClientSample => ({ application, user: 'app', connections: 1, writers: 1 })
const reader = (application: string): ClientSample => ({ ...writer(application), writers: 0 })

/** p1 leads until `CHANGE_MS`, then p2. */
function polled(clientsOn: (nodeId: string, sinceChangeMs: number) => ClientSample[], fromMs = 0, toMs = 120_000) {
  const recent = new RecentActivity(() => undefined)
  for (let atMs = fromMs; atMs < toMs; atMs += 500)
    for (const nodeId of ['p1', 'p2'])
      recent.add(nodeId, atMs, (nodeId === 'p1') === atMs < CHANGE_MS, { clients: clientsOn(nodeId, atMs - CHANGE_MS) })
  return recent.all
}

const outcomes = (...given: Parameters<typeof followingIn>) =>
  followingIn(...given).map(({ client, outcome, afterMs }) => [client.application, outcome, afterMs])

describe('the clients of a former leader', () => {
  test('have followed, stayed, are only connected, or are unseen; a reader is none of these', () => {
    const buckets = polled((nodeId, ms) => {
      if (nodeId === 'p2') return ms >= 1_500 ? [writer('web'), reader('report')] : [reader('report')]
      if (ms < 0) return [...['web', 'shop', 'idle', 'cron'].map(writer), reader('report')]
      return [writer('shop'), ms < 3_000 ? writer('idle') : reader('idle'), reader('report')]
    })
    const announcedTwice = [...ELECTION, { atMs: CHANGE_MS + 500, leaderId: 'p2' }]
    expect(outcomes(buckets, 60_000, announcedTwice)).toEqual([
      ['shop', 'stayed', undefined],
      ['idle', 'connected', undefined],
      ['web', 'followed', 2_000],
      ['cron', 'unseen', undefined],
    ])
  })

  test('have followed only once they have left the former leader', () => {
    const leaving = (leftMs: number) =>
      polled((nodeId, ms) => ((nodeId === 'p1' ? ms < leftMs : ms >= 0) ? [writer('pool')] : []))
    expect(outcomes(leaving(Infinity), 60_000, ELECTION)).toEqual([['pool', 'stayed', undefined]])
    expect(outcomes(leaving(20_000), 60_000, ELECTION)).toEqual([['pool', 'followed', 20_000]])
  })

  test('show to a console that attached later only if they write to it', () => {
    const buckets = polled(
      (nodeId) => (nodeId === 'p1' ? [writer('shop'), reader('report')] : [writer('web')]),
      117_000,
    )
    expect(followingIn(buckets, 0, [])).toEqual([
      { client: { application: 'shop', user: 'app' }, formerId: 'p1', leaderId: 'p2', outcome: 'stayed' },
    ])
  })

  test('are no finding when the same leader is elected again', () => {
    const buckets = polled((nodeId, ms) => ((nodeId === 'p1') === ms < 0 ? [writer('web')] : []))
    expect(outcomes(buckets, 100_000, [{ atMs: 110_000, leaderId: 'p2' }])).toEqual([])
  })
})
