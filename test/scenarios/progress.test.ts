/** From facts to claims, with no engine's rules. */
import { describe, expect, test } from 'vitest'
import { advanceDerivationState, DEFAULT_THRESHOLDS, derive, INITIAL_DERIVATION_STATE } from '#core/observe'
import { leader, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { renderMessage } from '#core/observe/messages'
import { ProgressTracker } from '#core/progress'

/** n2 leads. A script returns each member's facts at a second, or why its poll fails. */
function watch(thresholds = DEFAULT_THRESHOLDS) {
  const tracker = new ProgressTracker()
  let [second, prior] = [0, INITIAL_DERIVATION_STATE]
  return (seconds, script) => {
    const seen = Array.from({ length: seconds }, () => {
      const [atMs, { canary, leads = 'n2', last, ...facts }] = [NOW + 1_000 * second, script(second++)]
      const observations = ['n1', 'n2', 'n3'].map((id) => {
        if (typeof facts[id] === 'string') return tracker.judge(unreachable(id, facts[id], atMs))
        const own = id === leads ? leader(id, { atMs }) : responding(id, { atMs, leader: leads, last })
        return { ...tracker.judge(own, facts[id]), ...(canary && id === leads && { canary: { ...canary, atMs } }) }
      })
      const moment = momentOf(observations, undefined, atMs)
      const { writes, evidence, need, issues, margin, sentence } = derive(moment, atMs, thresholds, prior)
      prior = advanceDerivationState(prior, moment, thresholds)
      const codes = issues.map(({ code }) => code).filter((code) => code !== 'quorum-at-risk')
      return { writes, evidence: evidence.kind, need, codes, canLose: margin.canLose, says: renderMessage(sentence) }
    })
    return { ...seen.at(-1), ever: [...new Set(seen.flatMap(({ codes }) => codes))], asksAgain: tracker.needsSample }
  }
}

const busy = (second) => ({ n2: { commits: second, waiting: [] } })
const stuck = (wait = {}) => ({ n2: { commits: 4, waiting: [{ on: 'commit', count: 6, ...wait }] } })

function afterWork(thresholds?) {
  const pass = watch(thresholds)
  expect(pass(5, busy)).toMatchObject({ writes: 'accepted', evidence: 'commits' })
  return pass
}

describe('writes', () => {
  test('that wait for 15 s while none completes have stopped, until one does', () => {
    const pass = afterWork()
    expect(pass(15, () => stuck())).toMatchObject({ writes: 'accepted', ever: [] })
    const stalled = pass(1, () => stuck({ reason: { detail: 'WALSync' } }))
    expect(stalled).toMatchObject({ writes: 'refused', evidence: 'none', need: 'needs-you', codes: ['writes-stalled'] })
    expect(stalled.says).toContain('6 writes are waiting on n2, and none has completed for 15 s: WALSync.')
    expect(pass(1, busy)).toMatchObject({ writes: 'accepted', codes: [] })
  })

  test('stay stopped across retries, unread facts and failed polls, but not a failover', () => {
    const pass = afterWork()
    const retrying = (second) => (second % 4 === 0 ? { n2: { commits: 4, waiting: [] } } : stuck())
    expect(pass(20, retrying).writes).toBe('refused')
    expect(pass(10, () => ({ n2: {} })).writes).toBe('refused')
    expect(pass(5, () => ({ n1: 'timeout', n2: 'timeout', n3: 'timeout' })).says).toMatch(
      /^Writes have stopped. 6 writes/,
    )
    expect(pass(1, () => stuck()).writes).toBe('refused')
    expect(pass(1, () => ({ leads: 'n1', n1: { commits: 0 }, n2: 'timeout' })).writes).toBe('accepted')
  })

  test('are partial if others complete, or the canary does', () => {
    const some = (second) => ({ n2: { ...stuck({ oldestMs: 1_000 * (second - 5) }).n2, commits: second } })
    expect(afterWork()(20, some)).toMatchObject({ writes: 'partial', evidence: 'commits', ever: ['writes-waiting'] })
    const canary = { outcome: 'confirmed', latencyMs: 3 }
    expect(afterWork()(20, () => ({ ...stuck(), canary }))).toMatchObject({
      writes: 'partial',
      ever: ['writes-waiting'],
    })
  })

  test.for([
    ['table-lock', 1, 'partial'],
    ['row-lock', 2, 'partial'],
    ['row-lock', 1, 'accepted'],
  ])('behind a %s, %s of them, are %s', ([on, count, writes]) => {
    expect(afterWork()(20, () => stuck({ on, count })).writes).toBe(writes)
  })

  test('are in doubt before a lock queue is reported, if none completes', () => {
    expect(afterWork()(7, () => stuck({ on: 'table-lock' }))).toMatchObject({ writes: 'unknown', ever: [] })
    expect(afterWork()(7, (second) => ({ n2: { commits: second, waiting: [{ on: 'table-lock' }] } })).writes).toBe(
      'accepted',
    )
  })

  test('that time out behind one blocker are a lasting queue, and a hot row is none', () => {
    const behind = (blockerOf) => (second) => ({
      n2: { commits: second, waiting: [{ on: 'row-lock', count: 9, oldestMs: 900, blockerId: blockerOf(second) }] },
    })
    expect(
      afterWork()(
        20,
        behind(() => '7'),
      ).says,
    ).toMatch(/^Some writes are blocked/)
    expect(afterWork()(60, behind(String)).ever).toEqual([])
  })

  test('that keep failing have stopped, and a single failure is nothing', () => {
    const pass = afterWork()
    expect(pass(40, (second) => ({ n2: { commits: 4, failedWrites: { total: second > 9 ? 1 : 0 } } })).ever).toEqual([])
    expect(pass(20, (total) => ({ n2: { commits: 4, failedWrites: { total } } })).writes).toBe('refused')
    expect(pass(1, () => ({ n2: { commits: 5, failedWrites: { total: 64 } } })).writes).toBe('accepted')
  })

  test('that fail at a follower are no second issue while its leader is stalled', () => {
    const failing = (total) => ({ n1: { failedWrites: { total } } })
    expect(afterWork()(40, (second) => ({ ...stuck(), ...failing(second) })).ever).toEqual(['writes-stalled'])
    expect(afterWork()(40, (second) => ({ ...busy(second), ...failing(second) })).ever).toEqual(['writes-failing'])
  })

  test('at a leader that cannot be polled are unknown, unless its followers receive them', () => {
    const pass = afterWork()
    expect(pass(40, (second) => ({ n2: 'timeout', last: 100 + second })).writes).toBe('accepted')
    const still = pass(25, () => ({ n2: 'timeout', last: 200 }))
    expect(still).toMatchObject({ writes: 'unknown', evidence: 'none' })
    expect(still.says).toContain('the leader may be idle or hung')
    expect(pass(1, busy).writes).toBe('accepted')
  })

  test('of a busy shard do not vouch for the unpolled leader of another', () => {
    const tracker = new ProgressTracker()
    const inShard = (groupId, seen) => ({ ...seen, groups: seen.groups.map((group) => ({ ...group, groupId })) })
    for (const shard of ['a', 'b', 'c'])
      tracker.judge(inShard(shard, leader(`${shard}1`, { atMs: NOW })), { commits: 0 })
    const doubts = Array.from({ length: 25 }, (_, second) => {
      const atMs = NOW + 1_000 * second
      tracker.judge(inShard('c', leader('c1', { atMs })), { commits: second })
      return Object.entries({ a: 100, b: 100 + second }).map(([shard, last]) => {
        tracker.judge(unreachable(`${shard}1`, 'timeout', atMs))
        const follower = inShard(shard, responding(`${shard}2`, { atMs, leader: `${shard}1`, last }))
        return tracker.judge(follower).groups[0].writesInDoubt
      })
    })
    expect(doubts.at(-1)).toEqual(['leader-unobserved', undefined])
  })

  test('that are stranded at a former leader are partial, until the new one commits', () => {
    const pass = afterWork()
    const n1 = { stranded: 2 }
    expect(pass(10, () => ({ n1, ...busy(4) }))).toMatchObject({ writes: 'partial', codes: ['writes-waiting'] })
    expect(pass(2, (second) => ({ n1, ...busy(second) }))).toMatchObject({ writes: 'accepted', codes: [] })
  })

  test('are idle only where a commit would be seen', () => {
    expect(afterWork()(60, () => busy(4))).toMatchObject({ writes: 'accepted', evidence: 'idle', need: 'well' })
    expect(watch()(3, () => ({}))).toMatchObject({ writes: 'accepted', evidence: 'none' })
  })

  test('at a first look need a second sample, and are unknown without an age', () => {
    const pass = watch()
    expect(pass(1, () => stuck({ oldestMs: 40_000 })).asksAgain).toBe(true)
    expect(pass(1, () => stuck({ oldestMs: 41_000 }))).toMatchObject({ writes: 'refused', asksAgain: false })
    expect(watch()(4, () => stuck())).toMatchObject({ writes: 'unknown', asksAgain: false })
  })

  test('raise the rule that names their reason, after its own delay', () => {
    const engineRules = { 'db.disk': { severity: 'critical', limit: null } }
    const reason = { rule: 'db.disk', afterMs: 3_000 }
    const seen = afterWork({ ...DEFAULT_THRESHOLDS, engineRules })(4, () => stuck({ reason }))
    expect(seen).toMatchObject({ writes: 'refused', codes: ['db.disk'] })
  })
})

describe('writes that have stopped', () => {
  const idle =
    (more = {}) =>
    () => ({ n2: { commits: 4, waiting: [], ...more } })

  test.for([
    ['a commit', busy],
    ['the canary', () => ({ ...idle()(), canary: { outcome: 'confirmed', latencyMs: 3 } })],
    ['the engine’s answer', idle({ isPassable: true })],
  ])('are unknown once their clients give up, until %s', ([, proof]) => {
    const pass = afterWork()
    pass(20, () => stuck())
    expect(pass(60, idle())).toMatchObject({ writes: 'unknown', codes: ['writes-unconfirmed'] })
    expect(pass(1, proof)).toMatchObject({ writes: 'accepted', codes: [] })
  })

  test('are not forgotten while no member responds', () => {
    const pass = afterWork()
    pass(20, () => stuck())
    pass(300, () => ({ n1: 'timeout', n2: 'timeout', n3: 'timeout' }))
    expect(pass(1, idle()).writes).toBe('unknown')
  })

  test('do not resume because failures are no longer counted', () => {
    const pass = afterWork()
    pass(20, (total) => ({ n2: { commits: 4, failedWrites: { total } } }))
    expect(pass(40, idle({ isPassable: true, failedWrites: { total: 24 } })).writes).toBe('unknown')
    expect(pass(1, idle({ failedWrites: { total: 24, isCauseGone: true } })).writes).toBe('accepted')
  })

  test('do not resume because their request fails in another way', () => {
    const pass = afterWork()
    const outcome = (error, kind?) => idle({ requests: [{ name: '/state', kind, error }] })
    pass(1, outcome(null))
    expect(pass(5, outcome('timed out', 'client')).writes).toBe('refused')
    expect(pass(5, outcome('reset')).writes).toBe('unknown')
    expect(pass(1, outcome(null)).writes).toBe('accepted')
  })

  test('in one of many groups stay in doubt while the facts of all are unread', () => {
    const tracker = new ProgressTracker()
    const doubtsAt = (second, facts) => {
      const seen = leader('n1', { atMs: 1_000 * second })
      const groups = ['a', 'b'].map((groupId) => ({ ...seen.groups[0], groupId }))
      return tracker.judge({ ...seen, groups }, facts).groups.map(({ writesInDoubt }) => writesInDoubt)
    }
    for (let second = 0; second < 20; second++) doubtsAt(second, { groups: new Map([['a', stuck().n2]]) })
    expect(doubtsAt(60, {})).toEqual(['writes-unconfirmed', undefined])
    expect(doubtsAt(61, { groups: new Map([['a', { commits: 5 }]]) })).toEqual([undefined, undefined])
  })
})

describe('a limit', () => {
  const ROLE = { of: 'connections', setting: 'LIMIT', scope: 'app' }
  const using =
    (used, id = 'n2') =>
    () => ({ [id]: { limits: [{ ...ROLE, scope: undefined, used, max: 20 }] } })
  const rejecting = (totalAt) => (second) => ({ n2: { limits: [{ ...ROLE, rejections: totalAt(second) }] } })

  test('warns before it is reached, and stops some writes once that lasts', () => {
    const pass = watch()
    expect(pass(1, using(16)).codes).toEqual([])
    expect(pass(10, using(20))).toMatchObject({ writes: 'accepted', ever: ['limit-near'] })
    const reached = pass(10, using(20))
    expect(reached).toMatchObject({ writes: 'partial', codes: ['limit-reached'] })
    expect(reached.says).toContain('n2 is rejecting some new connections: 20 of 20 are in use (LIMIT).')
    expect(pass(1, using(2))).toMatchObject({ writes: 'accepted', codes: [] })
  })

  test('that a pool fills is reached only once somebody is rejected', () => {
    const full = (totalAt) => (second) => ({
      n2: { limits: [{ ...ROLE, used: 20, max: 20, mayBePool: true, rejections: totalAt(second) }] },
    })
    const pool = watch()(
      60,
      full(() => 7),
    )
    expect(pool).toMatchObject({ writes: 'accepted', codes: [], ever: ['limit-near'] })
    expect(watch()(1, () => ({ n2: { limits: [{ ...ROLE, used: 20, max: 20 }] } })).writes).toBe('partial')
    expect(watch()(20, full(Number)).codes).toEqual(['limit-reached'])
  })

  test('leaves writes alone at a follower, or if its rule is off', () => {
    expect(watch()(1, using(20, 'n1'))).toMatchObject({ writes: 'accepted', codes: ['limit-reached'] })
    expect(watch({ ...DEFAULT_THRESHOLDS, rulesOff: ['limit-reached'] })(1, using(20)).writes).toBe('accepted')
  })

  test('counts rejections that go on, and neither old ones nor a burst', () => {
    expect(
      watch()(
        60,
        rejecting((second) => 900 + Math.min(second, 10)),
      ).ever,
    ).toEqual([])
    expect(watch()(20, rejecting(Number))).toMatchObject({ writes: 'accepted', codes: ['limit-reached'] })
  })

  test.for([
    (rejections) => ({ limits: [{ ...ROLE, rejections, stopsWriters: true }] }),
    (total) => ({ rejectedConnections: { total } }),
  ])('that is known to reject writers stops some writes, although others commit', (factsAt) => {
    expect(watch()(20, (second) => ({ n2: { commits: second, ...factsAt(second) } })).writes).toBe('partial')
  })

  describe.for([
    ['a blocked host', 'limit-reached', (rejections) => ({ limits: [{ ...ROLE, rejections }] })],
    [
      'one account',
      'limit-reached',
      (count) => ({ limits: [{ ...ROLE, used: count && 20, max: 20, stopsWriters: false }] }),
    ],
    ['one address', 'connections-rejected', (total) => ({ rejectedConnections: { total, stopsWriters: false } })],
  ])('on %s', ([, code, factsOf]) => {
    /** The rejections begin after 30 s. */
    const committing = (commitsAt) => (second) => ({
      n2: { commits: commitsAt(second), waiting: [], ...factsOf(Math.max(0, second - 30)) },
    })

    test.for([
      ['go on', Number],
      ['are absent', () => 4],
      ['are rare', (second) => Math.floor((second + 70) / 100)],
      ['end much later', (second) => Math.min(second, 60)],
    ])('is a warning if commits %s', ([, commitsAt]) => {
      expect(watch()(90, committing(commitsAt))).toMatchObject({ writes: 'accepted', need: 'watch', codes: [code] })
    })

    test('stops some writes if steady commits end with it, until they resume', () => {
      const pass = watch()
      expect(
        pass(
          50,
          committing((second) => Math.min(second, 30)),
        ),
      ).toMatchObject({ writes: 'partial', codes: [code] })
      expect(pass(2, committing(Number)).writes).toBe('accepted')
    })
  })
})

describe('a member', () => {
  const following = (replicaAt) => (second) => ({
    n2: { logEnd: BigInt(second) },
    n3: { replicas: [replicaAt(second)] },
  })
  const at = (position, more = {}) => ({ position: BigInt(position), ...more })

  test.for([
    ['stores nothing', () => ({ received: at(3) })],
    ['applied nothing', (second) => ({ received: at(second), applied: at(3) })],
    ['restarts its copy', (second) => ({ copy: { attempt: Math.floor(second / 10) } })],
  ])('that %s is reported within a minute', ([, replicaAt]) => {
    expect(watch()(45, following(replicaAt))).toMatchObject({ writes: 'accepted', ever: ['member-stalled'] })
  })

  test.for([
    ['is slow', (second) => ({ received: at(Math.floor(second / 20)) })],
    ['applies one large transaction', (second) => ({ received: at(second), applied: at(3, { activity: second }) })],
    ['takes one long copy', () => ({ received: at(0), copy: { attempt: 1 } })],
  ])('that %s is not stalled', ([, replicaAt]) => {
    expect(watch()(120, following(replicaAt)).ever).toEqual([])
  })

  test('that holds other data at the same position is no candidate, until it agrees', () => {
    const pass = watch()
    const holding = (position, counters) => () => ({
      n1: { contents: { position: '9', counters: 'keys=5' } },
      n2: { contents: { position: '9', counters: 'keys=5' } },
      n3: { contents: { position, counters } },
    })
    expect(pass(20, holding('8', 'keys=4')).ever).toEqual([])
    expect(pass(12, holding('9', 'keys=4')).codes).toEqual(['member-diverged'])
    expect(pass(1, holding('9', 'keys=5'))).toMatchObject({ codes: [], canLose: 1 })
  })

  test('that delivers nothing is a warning, and leaves writes alone', () => {
    const seen = watch()(40, () => ({ n2: { delivered: at(3, { isBehind: true }) } }))
    expect(seen).toMatchObject({ writes: 'accepted', need: 'watch', codes: ['delivery-stalled'] })
  })
})

test.for([
  ['n2', undefined, 'accepted', 'request-failing'],
  ['n2', 'client', 'refused', 'writes-failing'],
  ['n2', 'connect', 'partial', 'connections-rejected'],
  ['n3', 'connect', 'accepted', 'connections-rejected'],
])('a request to %s of the kind %s that keeps failing leaves writes %s', ([id, kind, writes, code]) => {
  const pass = watch()
  const outcome = (error) => () => ({ [id]: { requests: [{ name: '/state', kind, error }] } })
  pass(1, outcome(null))
  expect(pass(1, outcome('500')).codes).toEqual([])
  expect(pass(16, outcome('500'))).toMatchObject({ writes, codes: [code] })
  expect(pass(1, outcome(null)).codes).toEqual([])
})

test('a request that never succeeded raises nothing', () => {
  expect(watch()(30, () => ({ n2: { requests: [{ name: '/state', error: '403' }] } })).ever).toEqual([])
})

test('a member whose polls take their longest timeout keeps its issue between them', () => {
  const codesAfter = (ageMs) =>
    derive(
      momentOf([responding('n1'), leader('n2'), unreachable('n3', 'timeout', NOW - ageMs)]),
      NOW,
      DEFAULT_THRESHOLDS,
      INITIAL_DERIVATION_STATE,
    ).issues.map(({ code }) => code)
  expect(codesAfter(3_100)).toContain('node-failed')
  expect(codesAfter(7_000)).not.toContain('node-failed')
})

test('the commits of a new primary are not those of the former', () => {
  const tracker = new ProgressTracker()
  const poll = (id, second, commits) =>
    tracker.judge(leader(id, { atMs: 1_000 * second }), { commits }).progress.committedAtMs
  expect([poll('n1', 0, 5), poll('n2', 0, 5), poll('n1', 1, 6), poll('n2', 1, 5)]).toEqual([null, null, 1_000, null])
})
