import { describe, expect, test } from 'vitest'
import { costOfStopping } from '#console/operations/restart/readiness'
import { DEFAULT_THRESHOLDS, INITIAL_DERIVATION_STATE, lossOf } from '#core/observe'
import { present } from '#core/base'
import type { GroupObservation } from '#core/observation'
import { applyChange, derive, eventsBetween } from '#core/observe'
import { authFailedError, DriverError } from '../../connection/errors'
import { NOT_REPORTED } from '../../polling/observation-builders'
import {
  at,
  attached,
  withFields,
  HELLOS,
  HELLO,
  NO_QUORUM,
  OTHER_REPLICA,
  PRIMARY,
  REPLICA,
  REPLICAS,
  replication,
  SENTINEL,
  SENTINELS,
  sentinel,
  server,
  WATCHED,
  withSentinels,
  type MockMember,
} from './recorded.fixture'
import { selectPrimary, parseHello } from './sentinel'

describe('plain replication', () => {
  const rejects: MockMember = () => {
    throw new DriverError(authFailedError(at(27_003), null))
  }

  test('a replica that rejects the login is an issue from the first look on, until it accepts it', async () => {
    const mocks = replication().set(at(27_003), rejects)
    mocks.delete(at(27_002))
    const look = attached(at(27_001), mocks)
    expect((await look()).codes).toEqual(['redis.login-rejected'])
    for (const [endpoint, mock] of replication()) mocks.set(endpoint, mock)
    expect((await look(60_000)).codes).toEqual([])
  })

  test('a replica that is polled at another address may reject the login at the announced one', async () => {
    const mocks = replication().set(at(27_003), rejects).set('replica:27003', server(OTHER_REPLICA))
    expect((await attached('replica:27003', mocks)()).codes).toEqual([])
  })

  test('a replica of its own port on loopback follows itself, and no member that is down', async () => {
    const info = withFields(REPLICA, { tcp_port: '27002', master_port: '27002', master_link_status: 'down' })
    const { codes, text } = await attached('cache:27002', new Map([['cache:27002', server(info)]]))()
    expect(codes).toContain('redis.follows-itself')
    expect(codes).not.toContain('node-failed')
    expect(text).not.toContain('127.0.0.1:27002')
  })

  test('one replica leads to all members, and nothing promotes it', async () => {
    expect(await attached(at(27_002), replication())()).toMatchObject({
      label: 'Redis 7.0.15',
      codes: [],
      text: 'Writes go on. 127.0.0.1:27001 is the leader. 2 standbys are following; can lose 2. Quorate sees no automatic failover.',
    })
  })

  test('a primary that was dead before the first look is shown', async () => {
    const seen = await attached(
      at(27_002),
      new Map([[at(27_002), server(withFields(REPLICA, { master_link_status: 'down' }))]]),
    )()
    expect(seen.text).toBe(
      'Writes have stopped. No member is primary, and Quorate sees no automatic failover. 127.0.0.1:27001 is refusing connections.',
    )
  })

  test('a replica that is fed by a primary which Quorate cannot reach does not say that writes have stopped', async () => {
    expect((await attached(at(27_002), new Map([[at(27_002), server(REPLICA)]]))()).derivation.state).toBe('unknown')
  })

  test('a server is one member under another name and after a restart, also if the name moves to another server', async () => {
    const plays = replication().set('db.example:6379', server(PRIMARY))
    const look = attached('db.example:6379', plays)
    const { nodeId } = present((await look()).said(27_001), 'the replicas name it')
    const restarted = server(withFields(PRIMARY, { run_id: 'a'.repeat(40) }))
    plays.set(at(27_001), restarted).set('db.example:6379', restarted)
    expect((await look()).said(27_001)).toMatchObject({ nodeId, reachability: 'ok' })
    plays.set('db.example:6379', server(REPLICA))
    expect(await look()).toMatchObject({ names: [27_001, 27_002, 27_003].map(at), codes: [] })
  })

  test('offsets beyond 2^53 stay exact, and a clock that is an hour off is an issue', async () => {
    const info = withFields(PRIMARY, {
      master_repl_offset: '9007199254740995',
      slave0: 'ip=127.0.0.1,port=27002,state=online,offset=9007199254740993,lag=0',
      slave1: '',
      server_time_usec: '1798228357906210',
    })
    const seen = await attached(at(27_001), replication().set(at(27_001), server(info)))()
    expect(seen.group(27_001)?.peers).toMatchObject([
      { position: { value: 9_007_199_254_740_993n }, lag: { bytes: 2n } },
    ])
    expect(seen.codes).toEqual(['clock-offset'])
  })

  test('a replica that gets its first copy has no lag yet, and one of another history has none that can be told', async () => {
    const plays = replication().set(
      at(27_001),
      server(withFields(PRIMARY, { slave0: 'ip=127.0.0.1,port=27002,state=wait_bgsave,offset=0,lag=0', slave1: '' })),
    )
    const look = attached(
      at(27_003),
      plays.set(at(27_003), server(withFields(OTHER_REPLICA, { master_replid: 'b'.repeat(40) }))),
    )
    expect((await look()).derivation.lag.map(({ bytes }) => bytes)).toEqual([
      NOT_REPORTED,
      { unknown: 'not-supported' },
    ])
  })

  test('min-replicas-to-write bounds the margin, and stops writes', async () => {
    const needing = (count: number) =>
      attached(
        at(27_001),
        replication().set(
          at(27_001),
          server(withFields(PRIMARY, { min_slaves_good_slaves: '1' }), [], { replicasToWrite: count }),
        ),
      )()
    expect((await needing(1)).derivation.margin.canLose).toBe(0)
    expect((await needing(2)).text).toMatch(
      /^Writes have stopped\. .* needs 2 replicas to accept writes, and has 1 available \(min-replicas-to-write\)/,
    )
  })

  test.each([
    [1, 1, 'keeps-quorum', 'none'],
    [2, 0, 'stops-writes', 'pause'],
    [undefined, null, 'unknown', 'unknown'],
  ])('two good replicas with a min-replicas-to-write of %s', async (replicasToWrite, canLose, outcome, cost) => {
    const primary = server(
      withFields(PRIMARY, { min_slaves_good_slaves: '2' }),
      [],
      replicasToWrite && { replicasToWrite },
    )
    const { moment, derivation, text } = await attached(at(27_001), replication().set(at(27_001), primary))()
    const subject = { moment, derivation, thresholds: DEFAULT_THRESHOLDS, prior: INITIAL_DERIVATION_STATE }
    const replicaId = moment.observations.find(({ groups }) => groups[0]?.role !== 'primary')?.nodeId ?? ''
    expect(derivation.margin.canLose).toBe(canLose)
    expect(text.includes('min-replicas-to-write')).toBe(canLose === null)
    expect([lossOf(subject, new Set([replicaId])).outcome, costOfStopping(subject, replicaId)]).toEqual([outcome, cost])
  })

  test.each([
    [{ maxmemory: '1600000' }, ['redis.maxmemory']],
    [{ maxmemory: '1600000', maxmemory_policy: 'allkeys-lru' }, []],
    [{ total_system_memory: '1600000' }, ['redis.system-memory']],
    [{ rdb_last_bgsave_status: 'err' }, ['redis.not-saved']],
    [{ connected_clients: '9500' }, ['redis.clients']],
    [{ repl_backlog_size: '16384' }, ['redis.beyond-backlog']],
    [{ slave1: 'ip=127.0.0.1,port=27003,state=online,offset=803,lag=11' }, ['redis.replica-silent']],
  ])('%j raises %j', async (changes, codes) => {
    expect(
      (await attached(at(27_001), replication().set(at(27_001), server(withFields(PRIMARY, changes))))()).codes,
    ).toEqual(codes)
  })
})

describe('Sentinel', () => {
  test.each([27_011, 27_003])('the port %i leads to all six members', async (port) => {
    expect(await attached(at(port), withSentinels())()).toMatchObject({
      label: 'Redis 7.0.15 with Sentinel',
      codes: [],
      names: { length: 6 },
      text: 'Writes go on. 127.0.0.1:27001 is the leader (epoch 0). 2 standbys are following; can lose 2. 3 of 3 sentinels agree; they can lose 1.',
    })
  })

  test('a stopped replica stays online, and lag is by the word of the primary, not by the old offsets of a sentinel', async () => {
    const plays = withSentinels()
    plays.delete(at(27_003))
    const seen = await attached(at(27_011), plays)()
    expect(seen.derivation.lag).toMatchObject([
      { name: at(27_002), bytes: 0n, seconds: NOT_REPORTED },
      { name: at(27_003), bytes: 100_827n, silentForMs: 3_000, flow: 'online' },
    ])
    expect(seen.codes).toEqual(['node-failed'])
  })

  test.each([
    ['1', 2],
    ['3', 3],
  ])('with a quorum of %s, a failover takes %i of three', async (quorum, needed) => {
    expect(
      (await attached(at(27_011), withSentinels({ primary: withFields(WATCHED, { quorum }) }))()).group(27_011)?.needed,
    ).toBe(needed)
  })

  test('a quorum above the number of sentinels is to be lowered', async () => {
    const plays = withSentinels({ primary: withFields(WATCHED, { quorum: '4' }), noQuorum: NO_QUORUM })
    const { issues } = (await attached(at(27_011), plays)()).derivation
    const advice = 'advice.redis.sentinel-quorum-too-high'
    expect(issues.map((each) => each.advice)).toEqual([advice, advice])
    // Users' rules, silences and routes name this code.
    expect(issues.map(({ code }) => code)).toEqual(['quorum-lost', 'redis.sentinel-no-quorum'])
  })

  test('sentinels that lack a quorum still count as responding', async () => {
    const retired = [4, 5].map((each) =>
      withFields(present(SENTINELS[0], 'it is recorded'), { port: `2701${each}`, runid: String(each).repeat(40) }),
    )
    const mocks = withSentinels()
    for (const index of [0, 1])
      mocks.set(
        at(27_011 + index),
        sentinel(index, { sentinels: [...SENTINELS.toSpliced(index, 1), ...retired], noQuorum: NO_QUORUM }),
      )
    for (const port of [27_001, 27_013]) mocks.delete(at(port))
    const { text, issues } = await attached(at(27_011), mocks)()
    expect([text, ...issues].join()).toContain('2 of 5 sentinels respond')
    expect([text, ...issues].join()).not.toContain('0 of 5')
  })

  test('a dead sentinel is not to be set to follow the primary', async () => {
    const plays = withSentinels()
    plays.delete(at(27_013))
    const { issues } = (await attached(at(27_011), plays)()).derivation
    expect(issues).toMatchObject([{ code: 'node-failed', advice: 'advice.check-node' }])
  })

  test('after SENTINEL RESET the others stay known, and the error of CKQUORUM is told', async () => {
    const plays = withSentinels()
    const look = attached(at(27_011), plays)
    await look()
    plays.set(at(27_011), sentinel(0, { sentinels: [], replicas: [], noQuorum: NO_QUORUM }))
    expect(await look()).toMatchObject({
      derivation: { state: 'at-risk', margin: { canLose: 1 } },
      issues: [
        '2 of 3 sentinels agree; losing one more would prevent failovers.',
        `SENTINEL CKQUORUM is failing on 127.0.0.1:27011: ${NO_QUORUM}.`,
      ],
    })
  })

  test('after FAILOVER behind their backs, the sentinels send clients to a replica', async () => {
    const plays = withSentinels({ primary: withFields(WATCHED, { 'role-reported': 'slave' }) }).set(
      at(27_002),
      server(withFields(REPLICA, { role: 'master' }), HELLOS),
    )
    for (const [port, info] of [
      [27_001, PRIMARY],
      [27_003, OTHER_REPLICA],
    ] as const)
      plays.set(
        at(port),
        server(withFields(REPLICA, { run_id: info.get('run_id') ?? '', master_port: '27002' }), HELLOS),
      )
    const seen = await attached(at(27_011), plays)()
    expect(seen.text).toContain(
      '127.0.0.1:27002 is the leader. Sentinels are sending clients to 127.0.0.1:27001, which is a replica.',
    )
    expect(seen.derivation.need).toBe('needs-you')
  })

  test('the sentinel that leads a failover names the promoted replica with the new epoch', async () => {
    const primary = withFields(WATCHED, { 'config-epoch': '9007199254740993', 'failover-state': 'reconf_slaves' })
    const replicas = REPLICAS.map((each, index) =>
      index === 0 ? withFields(each, { flags: 'slave,promoted', 'role-reported': 'master' }) : each,
    )
    const seen = await attached(at(27_011), withSentinels({ primary, replicas }))()
    expect(seen.group(27_011)).toMatchObject({
      leaderId: seen.said(27_002)?.nodeId,
      fence: { value: 9_007_199_254_740_993n },
    })
  })

  test('if only sentinels answer, writes have stopped', async () => {
    const plays = new Map([...withSentinels()].slice(3))
    expect((await attached(at(27_011), plays)()).text).toMatch(/^Writes have stopped/)
  })

  test('of several primaries the one is taken that a server has heard of; else the user is asked', async () => {
    const primaries = [withFields(WATCHED, { name: 'cache', port: '27099', runid: '' }), WATCHED]
    const plays = withSentinels()
    for (const index of [0, 1, 2])
      plays.set(at(27_011 + index), (asked) =>
        sentinel(index, { primary: selectPrimary(asked(SENTINEL), primaries, undefined) })(asked),
      )
    expect(await attached(at(27_002), plays)()).toMatchObject({ codes: [], names: { length: 6 } })
    expect((await attached(at(27_011), plays)()).said(27_011)?.reason).toBe(
      'The sentinel 127.0.0.1:27011 monitors several primaries. Add ?master=NAME to the address, with one of these: cache, shop.',
    )
  })

  test.each(['', 'a,b', HELLO.replace('27012', '0'), HELLO.replace('127.0.0.1', 'a b'), `${HELLO}x`])(
    '%j is no hello',
    (message) => expect(parseHello(message)).toBeNull(),
  )
})

test('a replica that has moved is not down because the sentinels still list its former address', async () => {
  const plays = withSentinels()
  const look = attached(at(27_011), plays)
  await look()
  const [first, moved] = [present(REPLICAS[0], 'it is recorded'), present(REPLICAS[1], 'it is recorded')]
  const former = withFields(moved, { flags: 's_down,slave,disconnected', runid: '' })
  const observe = (replicas: typeof REPLICAS) => {
    for (const [endpoint, play] of withSentinels({ replicas })) plays.set(endpoint, play)
    return look()
  }
  expect((await observe([first, former])).codes).toContain('redis.seen-as-down')
  expect((await observe([first, withFields(moved, { port: '27004' }), former])).codes).toEqual([])
})

describe('a replica is added', () => {
  /** The replica at 27002 was last polled before the console found the new one. */
  async function added(change: Partial<GroupObservation> = {}) {
    const twoServers = withSentinels({ replicas: REPLICAS.filter((each) => each.get('port') !== '27003') })
    const mocks = new Map(twoServers).set(at(27_001), server(withFields(PRIMARY, { slave1: '' }), HELLOS))
    mocks.delete(at(27_003))
    const look = attached(at(27_011), mocks)
    const before = await look()
    for (const [endpoint, mock] of withSentinels()) mocks.set(endpoint, mock)
    const { moment, names } = await look(500)
    expect([before.names.length, names.length]).toEqual([5, 6])
    const earlier = present(before.said(27_002), 'it responded')
    const after = applyChange(moment, {
      ...earlier,
      atMs: moment.atMs,
      groups: earlier.groups.map((group) => ({ ...group, ...change })),
    })
    return {
      about: derive(after, after.atMs).disagreements.map(({ about }) => about),
      kinds: eventsBetween(before.moment, after).map(({ kind }) => kind),
    }
  }

  test('servers that were polled before and after do not disagree', async () => {
    expect(await added()).toEqual({ about: [], kinds: ['member-added'] })
  })

  test('a server in another epoch still does', async () => {
    const { about, kinds } = await added({ fence: { kind: 'redis-epoch', value: 7n } })
    expect(about).toEqual(['fence'])
    expect(kinds).toContain('disagreement')
  })
})
