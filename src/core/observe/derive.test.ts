import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { ClusterMoment, NodeObservation } from '../observation'
import { unknown } from '../observation'
import { responding, expectedMembers, leader, link, momentOf, NOW, peer, unreachable } from './cluster.fixture'
import { DEFAULT_THRESHOLDS, derive, eventsBetween, buildDerivationState, renderMessage } from './index'

const quorate = (atMs = NOW): ClusterMoment =>
  momentOf([responding('n1', { atMs }), leader('n2', { atMs }), responding('n3', { atMs })], undefined, atMs)
const spoken = (moment: ClusterMoment, nowMs = NOW, prior: readonly ClusterMoment[] = []): string =>
  renderMessage(derive(moment, nowMs, undefined, prior).sentence)

describe('a member whose data is damaged', () => {
  const found = derive(momentOf([responding('n1'), leader('n2'), unreachable('n3', 'damaged')]), NOW)
  test('does not count, and is called by what it is', () => {
    expect(found).toMatchObject({ state: 'at-risk', margin: { agreeing: 2, canLose: 0 } })
    expect(renderMessage(found.sentence)).toBe(
      'Writes go on. n2 is the leader (term 7). n3 is damaged and is not participating; losing one more stops writes.',
    )
  })
  test('is one issue, with the way to fill it again', () => {
    expect(found.issues.filter(({ nodeId }) => nodeId === 'n3')).toMatchObject([
      { code: 'member-damaged', severity: 'critical', advice: 'advice.refill' },
    ])
  })
})

describe('the state in words', () => {
  const withLearner = expectedMembers(['n1', 'n2', 'n3'], ['n4'])
  const five = ['n1', 'n2', 'n3', 'n4', 'n5']
  const table: readonly [string, ClusterMoment, string, (readonly ClusterMoment[])?][] = [
    ['all agree', quorate(), 'Writes go on. n2 is the leader (term 7). 3 of 3 voters agree; can lose 1.'],
    [
      'one is silent',
      momentOf([responding('n1'), leader('n2'), unreachable('n3')]),
      'Writes go on. n2 is the leader (term 7). n3 is unreachable; losing one more stops writes.',
      [quorate(NOW - 12_000)],
    ],
    [
      'one was never heard',
      momentOf([responding('n1'), leader('n2')]),
      'Writes go on. n2 is the leader (term 7). n3 is not responding; losing one more stops writes.',
    ],
    [
      'two of five are silent',
      momentOf(
        [
          ...['n1', 'n3'].map((id) => responding(id, { voters: five })),
          leader('n2', { voters: five }),
          unreachable('n4'),
          unreachable('n5'),
        ],
        expectedMembers(five),
      ),
      'Writes go on. n2 is the leader (term 7). n4 and n5 are unreachable; losing one more stops writes.',
    ],
    [
      'one of five is silent',
      momentOf(
        [
          ...['n1', 'n3', 'n4'].map((id) => responding(id, { voters: five })),
          leader('n2', { voters: five }),
          unreachable('n5'),
        ],
        expectedMembers(five),
      ),
      'Writes go on. n2 is the leader (term 7). n5 is unreachable; can lose 1 more.',
    ],
    [
      'a partitioned candidate',
      momentOf([responding('n1'), leader('n2'), responding('n3', { role: 'candidate', term: 9, leader: null })]),
      'Writes go on. n2 is the leader (term 7). n3 is not following the leader; losing one more stops writes.',
    ],
    [
      'a majority is down',
      momentOf([
        responding('n1', { leader: null, role: 'candidate', term: 8 }),
        unreachable('n2', 'refused'),
        unreachable('n3'),
      ]),
      'Writes have stopped for 48 s. 1 of 3 voters is responding. n2 and n3 are not responding (for 48 s).',
      [
        quorate(NOW - 49_000),
        momentOf(
          ['n2', 'n3'].map((id) => unreachable(id, 'refused', NOW - 48_000)),
          undefined,
          NOW - 48_000,
        ),
      ],
    ],
    [
      'nobody leads',
      momentOf(['n1', 'n2', 'n3'].map((id) => responding(id, { leader: null }))),
      'Writes have stopped. No leader, though 3 of 3 voters are responding.',
    ],
    [
      'nothing heard for long',
      { ...quorate(NOW - 120_000), atMs: NOW },
      'Unknown. No response for 2 min; last seen up.',
      [quorate(NOW - 120_000)],
    ],
    [
      'a console that is late',
      quorate(NOW - 6_000),
      'This console is lagging. Its data is 6 s old; the cluster was last seen up.',
    ],
    [
      'a console that is late, before the first election',
      momentOf(
        [responding('n1', { leader: null, term: 0, last: 0, committed: 0, applied: 0, atMs: NOW - 6_000 })],
        undefined,
        NOW - 6_000,
      ),
      'This console is lagging. Its data is 6 s old.',
    ],
    ['nothing heard ever', momentOf([]), 'Unknown. No data has been received yet.'],
    [
      'behind a broken tunnel',
      momentOf([responding('n1'), unreachable('n2', 'tunnel-down'), unreachable('n3', 'tunnel-down')]),
      'Unknown. 1 of 3 voters is responding, too few to determine the state. The tunnel to n2 and n3 is down.',
    ],
    [
      'every question timed out, so the console itself may be cut off',
      momentOf(['n1', 'n2', 'n3'].map((id) => unreachable(id))),
      'Unknown. No response for 30 s; last seen up.',
      [quorate(NOW - 30_000)],
    ],
    [
      'every connection was refused',
      momentOf(['n1', 'n2', 'n3'].map((id) => unreachable(id, 'refused'))),
      'Writes have stopped. 0 of 3 voters are responding. n1, n2 and n3 are refusing connections.',
    ],
    [
      'before the first election',
      momentOf(['n1', 'n2'].map((id) => responding(id, { leader: null, term: 0, last: 0, committed: 0, applied: 0 }))),
      'Starting. 2 of 3 voters are responding; no leader has been elected yet.',
    ],
    [
      'stopped on purpose',
      momentOf(['n1', 'n2', 'n3'].map((id) => unreachable(id, 'stopped'))),
      'Stopped. All 3 voters were stopped.',
    ],
    [
      'a single voter',
      momentOf([leader('n1', { voters: ['n1'] })], expectedMembers(['n1'])),
      'Writes go on. n1 is the leader (term 7). One voter, as configured.',
    ],
    [
      'a learner is missing',
      momentOf(
        [
          ...['n1', 'n3'].map((id) => responding(id, { learners: ['n4'] })),
          leader('n2', { learners: ['n4'] }),
          unreachable('n4'),
        ],
        withLearner,
      ),
      'Writes go on. n2 is the leader (term 7). n4 is not responding: the poll timed out. 3 of 3 voters agree; can lose 1.',
    ],
  ]
  test.each(table)('%s', (_name, moment, words, prior) => expect(spoken(moment, NOW, prior)).toBe(words))

  test('a leader that was killed is not agreed on, although both followers still name it', () => {
    const moment = momentOf([responding('n1'), unreachable('n2', 'refused'), responding('n3')])
    const { state, leader: claim, margin } = derive(moment, NOW)
    expect([state, claim, margin.canLose]).toEqual(['no-quorum', { value: null, by: 'console', atMs: NOW }, -2])
  })

  test('a stale answer agrees with nobody', () => {
    const moment = momentOf([responding('n1', { atMs: NOW - 60_000 }), leader('n2'), responding('n3')])
    expect(derive(moment, NOW).margin).toMatchObject({ answering: 2, agreeing: 2, canLose: 0, critical: ['n2', 'n3'] })
  })

  test('a stale answer alerts only once that lasts', () => {
    const moment = momentOf([responding('n1', { atMs: NOW - 4_000 }), leader('n2'), responding('n3')])
    expect(derive(moment, NOW).issues).toMatchObject([{ code: 'quorum-at-risk', pendingForMsMin: 30_000 }])
  })

  test('members are called by name', () => {
    const expected = [...expectedMembers(['n1', 'n2']), { id: 'ab12', name: 'tokyo', endpoint: 'x:1', voter: true }]
    const moment = momentOf(
      [
        responding('n1', { leader: 'ab12', voters: ['n1', 'n2', 'ab12'] }),
        responding('n2', { leader: 'ab12' }),
        leader('ab12', { voters: ['n1', 'n2', 'ab12'] }),
      ],
      expected,
    )
    expect(spoken(moment)).toContain('tokyo is the leader (term 7).')
  })
})

describe('between two configurations', () => {
  // n4 takes the place of n3, by the leader's word.
  const words = { voters: ['n1', 'n2', 'n3', 'n4'], halves: { n3: 'outgoing', n4: 'incoming' } } as const
  const between = (...others: NodeObservation[]): ClusterMoment =>
    momentOf([leader('n2', words), ...others], expectedMembers(['n1', 'n2', 'n3', 'n4']))

  test('each has to agree, and two of three in both are enough, though they are but half of the four', () => {
    const { state, margin, topology } = derive(
      between(responding('n1', words), unreachable('n3'), unreachable('n4')),
      NOW,
    )
    expect([state, margin.voters, margin.agreeing, margin.needed, margin.canLose, margin.critical]).toEqual([
      'at-risk',
      4,
      2,
      2,
      0,
      ['n1', 'n2'],
    ])
    expect(topology.nodes.map(({ id, half }) => [id, half])).toEqual([
      ['n1', undefined],
      ['n2', undefined],
      ['n3', 'outgoing'],
      ['n4', 'incoming'],
    ])
  })

  test('the one that is short decides: the other half does not make up for it', () => {
    const { margin } = derive(between(responding('n1', words), unreachable('n3'), responding('n4', words)), NOW)
    expect([margin.agreeing, margin.canLose, margin.critical]).toEqual([3, 0, ['n1', 'n2']])
    expect(
      derive(between(unreachable('n1', 'refused'), unreachable('n3', 'refused'), responding('n4', words)), NOW).state,
    ).toBe('no-quorum')
    expect(
      derive(between(unreachable('n1', 'refused'), unreachable('n3'), responding('n4', words)), NOW).margin.canLose,
    ).toBeLessThan(0)
  })

  test('all four agree: one more may fail', () =>
    expect(spoken(between(...['n1', 'n3', 'n4'].map((id) => responding(id, words))))).toBe(
      'Writes go on. n2 is the leader (term 7). 4 of 4 voters agree; can lose 1.',
    ))
})

describe('margin', () => {
  const cluster = fc.record({
    size: fc.integer({ min: 1, max: 9 }),
    learners: fc.integer({ min: 0, max: 3 }),
    fates: fc.array(fc.constantFrom('agrees', 'refused', 'timeout', 'apart', 'stale', 'other-leader'), {
      minLength: 12,
      maxLength: 12,
    }),
  })
  const build = ({
    size,
    learners,
    fates,
  }: {
    size: number
    learners: number
    fates: readonly string[]
  }): ClusterMoment => {
    const voters = Array.from({ length: size }, (_, i) => `v${i}`)
    const others = Array.from({ length: learners }, (_, i) => `l${i}`)
    const words = { voters, learners: others, leader: 'v0' }
    const observations = [...voters, ...others].map((id, i): NodeObservation => {
      if (i === 0) return leader('v0', words)
      const fate = fates[i - 1]
      if (fate === 'refused' || fate === 'timeout') return unreachable(id, fate)
      if (fate === 'apart') return responding(id, { ...words, role: 'candidate', term: 9, leader: null })
      if (fate === 'other-leader') return responding(id, { ...words, leader: 'v1' })
      return responding(id, {
        ...words,
        role: i < size ? 'follower' : 'learner',
        ...(fate === 'stale' ? { atMs: NOW - 60_000 } : {}),
      })
    })
    return momentOf(observations, expectedMembers(voters, others))
  }
  const without = (moment: ClusterMoment, lost: readonly string[]): ClusterMoment => ({
    ...moment,
    observations: moment.observations.map((each) =>
      lost.includes(each.nodeId) ? unreachable(each.nodeId, 'timeout') : each,
    ),
  })

  test('agrees with taking members away one by one', async () => {
    await fc.assert(
      fc.property(cluster, fc.integer(), (shape, order) => {
        const moment = build(shape)
        const { margin, state, leader: claim } = derive(moment, NOW)
        // Where a majority names v1 instead, the arithmetic is about v1's followers.
        fc.pre(!('value' in claim && claim.value === 'v1'))
        const writesGoOn = (each: ClusterMoment): boolean => ['quorate', 'at-risk'].includes(derive(each, NOW).state)
        if (!writesGoOn(moment)) {
          expect(margin.canLose === null ? state === 'unknown' : margin.canLose < 0).toBe(true)
          return
        }
        // The leader is taken last: who replaces it is an election's matter, not arithmetic.
        const agreeing = moment.observations
          .filter((each) => {
            const group = each.groups[0]
            return each.nodeId.startsWith('v') && each.nodeId !== 'v0' && each.atMs === NOW && group?.leaderId === 'v0'
          })
          .map((each) => each.nodeId)
          .sort((left, right) => (left < right ? 1 : -1) * (order % 2 === 0 ? 1 : -1))
        const canLose = margin.canLose ?? -1
        expect(margin.agreeing).toBe(agreeing.length + 1)
        for (let lost = 0; lost <= Math.min(canLose, agreeing.length); lost += 1)
          expect(writesGoOn(without(moment, agreeing.slice(0, lost)))).toBe(true)
        const tooMany = [...agreeing, 'v0'].slice(0, canLose + 1)
        if (!tooMany.includes('v0')) expect(writesGoOn(without(moment, tooMany))).toBe(false)
      }),
      { numRuns: 400 },
    )
  })

  test('does not depend on the order of the answers, nor on learners', async () => {
    await fc.assert(
      fc.property(cluster, (shape) => {
        const moment = build(shape)
        const shuffled = { ...moment, observations: [...moment.observations].reverse() }
        expect(derive(shuffled, NOW).margin).toEqual({ ...derive(moment, NOW).margin })
        const { voters, answering, agreeing, canLose } = derive(build({ ...shape, learners: 0 }), NOW).margin
        expect(derive(moment, NOW).margin).toMatchObject({ voters, answering, agreeing, canLose })
      }),
    )
  })

  test('names the failure domain whose loss stops writes', () => {
    const voters = ['a', 'b', 'c', 'd', 'e']
    const expected = expectedMembers(voters).map((member, i) => ({ ...member, domain: i < 3 ? 'rack-1' : 'rack-2' }))
    const moment = momentOf(
      [leader('a', { voters, leader: 'a' }), ...voters.slice(1).map((id) => responding(id, { voters, leader: 'a' }))],
      expected,
    )
    expect(derive(moment, NOW).margin).toMatchObject({ canLose: 2, critical: ['rack-1'] })
  })

  test.each([
    ['every voter on a host and in a zone of its own', ['db1 a', 'db2 b', 'db3 c'], ''],
    ['two voters on one host', ['db1 a', 'db1 a', 'db2 b'], 'host db1'],
    ['two hosts in one zone', ['db1 a', 'db2 a', 'db3 b'], 'zone a'],
    ['three on one host, the other two in one zone with it', ['db1 a', 'db1 a', 'db1 a', 'db2 a', 'db3 a'], 'host db1'],
    ['two zones that overlap no host', ['db1 a', 'db2 a', 'db3 a', 'db4 b', 'db5 b'], 'zone a'],
    ['places that are not known', ['', '', ''], ''],
  ])('counts voters as lost together: %s', (_story, places, told) => {
    const voters = places.map((_, i) => `n${i + 1}`)
    const expected = expectedMembers(voters).map((member, i) => {
      const [host = '', domain] = places[i]?.split(' ') ?? []
      return { ...member, ...(host !== '' && { host }), ...(domain !== undefined && { domain }) }
    })
    const moment = momentOf(
      [
        leader('n1', { voters, leader: 'n1' }),
        ...voters.slice(1).map((id) => responding(id, { voters, leader: 'n1' })),
      ],
      expected,
    )
    expect(renderMessage(derive(moment, NOW).sentence)).toMatch(
      told === ''
        ? /can lose \d\.$/
        : new RegExp(`agree\\. Can lose \\d members?, but losing ${told} stops writes\\.$`),
    )
    // Once any loss stops writes, places say nothing new.
    const hurt = {
      ...moment,
      observations: moment.observations.map((each) =>
        voters.indexOf(each.nodeId) >= Math.ceil(voters.length / 2) ? unreachable(each.nodeId, 'ended') : each,
      ),
    }
    expect(renderMessage(derive(hurt, NOW).sentence)).toMatch(/stops writes\.$/)
    expect(renderMessage(derive(hurt, NOW).sentence)).not.toMatch(/losing (host|zone)/i)
  })
})

describe('disagreement', () => {
  test('of two leaders the one of the older term is deposed, but a candidate deposes nobody', () => {
    const deposed = (other: NodeObservation): string[] =>
      derive(momentOf([leader('n1', { term: 6 }), other]), NOW)
        .topology.nodes.filter((node) => node.isDeposed)
        .map(({ id }) => id)
    expect(deposed(leader('n2'))).toEqual(['n1'])
    expect(deposed(responding('n2', { role: 'candidate' }))).toEqual([])
  })

  test('two leaders in one term are critical', () => {
    const moment = momentOf([leader('n1', { leader: 'n1' }), leader('n2'), responding('n3')])
    const { disagreements, issues } = derive(moment, NOW)
    expect(disagreements.map(({ about }) => about)).toEqual(['leaders-in-one-reign', 'leader'])
    expect(issues.find(({ key }) => key === 'members-disagree:leaders-in-one-reign')).toMatchObject({
      severity: 'critical',
    })
  })

  test('an old leader in an older term is behind, and is no second leader', () => {
    const moment = momentOf([leader('n1', { leader: 'n1', term: 6 }), leader('n2'), responding('n3')])
    const { disagreements, matrix, leader: claim } = derive(moment, NOW)
    expect(disagreements.map(({ about }) => about)).toEqual(['leader', 'fence'])
    expect(matrix.rows[0]?.cells.slice(0, 2).map(({ verdict }) => verdict)).toEqual(['behind', 'behind'])
    expect(claim).toMatchObject({ value: 'n2', by: 'n2' })
  })

  test('a member that says there is no leader disagrees; one that does not answer does not', () => {
    expect(
      derive(momentOf([responding('n1', { leader: null }), leader('n2'), responding('n3')]), NOW).disagreements,
    ).toEqual([
      {
        about: 'leader',
        views: [
          { value: 'none', nodeIds: ['n1'] },
          { value: 'n2', nodeIds: ['n2', 'n3'] },
        ],
      },
    ])
    expect(derive(momentOf([unreachable('n1'), leader('n2'), responding('n3')]), NOW).disagreements).toEqual([])
  })

  test('fences of different kinds are not compared', () => {
    const odd = responding('n1')
    const ballot = {
      ...odd,
      groups: odd.groups.map((group) => ({ ...group, fence: { kind: 'ballot', value: 1n } as const })),
    }
    expect(derive(momentOf([ballot, leader('n2'), responding('n3')]), NOW).disagreements).toEqual([])
  })

  test('unknown cells carry their reason', () => {
    const rows = derive(momentOf([unreachable('n1'), leader('n2')]), NOW).matrix.rows
    expect(rows[0]?.cells[0]).toEqual({
      column: 'leader',
      claim: { unknown: 'unreachable', by: 'n1', atMs: NOW },
      verdict: 'none',
    })
    expect(rows[2]?.cells[0]?.claim).toEqual({ unknown: 'not-measured', by: 'n3', atMs: 0 })
  })
})

describe('lag', () => {
  test("is the leader's word where it gives one", () => {
    const moment = momentOf([
      responding('n1'),
      leader('n2', { peers: [peer('n1', 5), peer('n3', 40)] }),
      unreachable('n3'),
    ])
    expect(derive(moment, NOW).lag.map(({ nodeId, by, entries, basis }) => [nodeId, by, entries, basis])).toEqual([
      ['n1', 'n2', 5n, 'leader-progress'],
      ['n3', 'n2', 40n, 'leader-progress'],
    ])
  })

  test('is otherwise the difference of what both say, never below zero, and unknown for a silent member', () => {
    const moment = momentOf([responding('n1', { applied: 90 }), leader('n2', { committed: 100 }), unreachable('n3')])
    expect(derive(moment, NOW).lag).toMatchObject([
      {
        nodeId: 'n1',
        entries: 10n,
        bytes: unknown('not-supported'),
        basis: 'self-report-difference',
        stage: 'applied',
      },
      { nodeId: 'n3', entries: unknown('unreachable'), basis: 'self-report-difference' },
    ])
    const ahead = momentOf([responding('n1', { applied: 105 }), leader('n2', { committed: 100 })])
    expect(derive(ahead, NOW).lag[0]?.entries).toBe(0n)
  })

  test('of positions of different lineages is unknown', () => {
    const odd = responding('n1')
    const other = {
      ...odd,
      groups: odd.groups.map((group) => ({
        ...group,
        log: { ...group.log, applied: { unit: 'entries', lineage: 'other', value: 1n } as const },
      })),
    }
    expect(derive(momentOf([other, leader('n2')]), NOW).lag[0]?.entries).toEqual(unknown('not-supported'))
  })

  test('has a trend and a time to catch up', () => {
    const at = (secondsAgo: number, behind: number): ClusterMoment =>
      momentOf(
        [
          responding('n1', { atMs: NOW - secondsAgo * 1_000 }),
          leader('n2', { atMs: NOW - secondsAgo * 1_000, peers: [peer('n1', behind)] }),
        ],
        undefined,
        NOW - secondsAgo * 1_000,
      )
    const lag = derive(at(0, 40), NOW, undefined, buildDerivationState([at(3, 100), at(2, 80), at(1, 60)])).lag[0]
    expect(lag?.trendPerSecond).toBeCloseTo(-20)
    expect(lag?.etaSeconds).toBeCloseTo(2)
    expect(derive(at(0, 40), NOW).lag[0]?.trendPerSecond).toEqual(unknown('not-measured'))
  })
})

describe('topology and issues', () => {
  test('a fault of one direction shows on that direction only', () => {
    const moment = momentOf([
      responding('n1', { links: [link('n2', true)] }),
      leader('n2', { links: [link('n1', true, 9_000)] }),
      responding('n3'),
    ])
    const { topology, issues } = derive(moment, NOW)
    expect(topology.links.map(({ from, to, state }) => `${from}>${to} ${state}`)).toEqual(['n1>n2 down', 'n2>n1 up'])
    expect(issues.map(({ key }) => key)).toEqual(['link-failed:n1>n2'])
  })

  test('a cluster that is well has no issues; each fault has its own', () => {
    expect(derive(quorate(), NOW).issues).toEqual([])
    const keys = (observations: readonly NodeObservation[]): string[] =>
      derive(momentOf(observations), NOW).issues.map(({ key }) => key)
    expect(keys([responding('n1'), leader('n2'), unreachable('n3')])).toEqual(['node-failed:n3'])
    expect(
      keys([responding('n1', { leader: null }), unreachable('n2', 'refused'), unreachable('n3', 'refused')]),
    ).toEqual(['node-failed:n2', 'node-failed:n3', 'quorum-lost'])
    expect(keys(['n1', 'n2', 'n3'].map((id) => responding(id, { leader: null })))).toEqual(['no-leader'])
    expect(keys([responding('n1', { rttMs: 400 }), leader('n2'), responding('n3')])).toEqual(['high-latency:n1'])
    expect(
      keys([responding('n1', { alarms: ['NOSPACE'] }), leader('n2', { peers: [peer('n1', 5_000)] }), responding('n3')]),
    ).toEqual(['replication-lag:n1', 'engine-alarm:NOSPACE'])
    expect(keys(['n1', 'n2', 'n3'].map((id) => unreachable(id, 'stopped')))).toEqual([])
  })

  test('any moment at all derives without error', async () => {
    const anyNode = fc.constantFrom<NodeObservation>(
      responding('n1'),
      leader('n1'),
      leader('n2', { term: 9 }),
      unreachable('n2'),
      unreachable('n3', 'tunnel-down'),
      responding('x', { voters: [] }),
      { ...responding('n3'), groups: [] },
      {
        ...responding('n2'),
        groups: [
          {
            ...responding('n2').groups[0]!,
            fence: unknown('refused'),
            leaderId: unknown('refused'),
            members: unknown('refused'),
          },
        ],
      },
    )
    await fc.assert(
      fc.property(
        fc.array(anyNode, { maxLength: 6 }),
        fc.integer({ min: -100_000, max: 100_000 }),
        (observations, shift) => {
          const derivation = derive(momentOf(observations), NOW + shift, undefined, [momentOf(observations)])
          for (const words of [derivation.sentence, ...derivation.issues.map((issue) => issue.sentence)])
            expect(renderMessage(words)).not.toMatch(/undefined|[{}]|^\S+\.\S+$/)
        },
      ),
    )
  })
})

describe('acknowledged data that is lost', () => {
  // n1 led in term 7 and committed 500 entries. Then n2 leads in term 8, and its log ends at 300.
  const before = momentOf([
    leader('n1', { term: 7, leader: 'n1', last: 500, committed: 500, keptAfter: 7 }),
    responding('n2', { leader: 'n1', last: 500, committed: 480, keptAfter: 7 }),
    responding('n3', { leader: 'n1', last: 300, committed: 300, keptAfter: 7 }),
  ])
  const shortened = leader('n2', { term: 8, last: 300, committed: 290, keptAfter: 7 })
  const follower = responding('n3', { term: 8, last: 300, committed: 290, keptAfter: 7 })
  const ahead = responding('n1', { term: 8, last: 500, committed: 500, keptAfter: 7 })

  test('is proven by a member that has committed more than a later leader holds; it does not count in the margin', () => {
    const found = derive(momentOf([ahead, shortened, follower]), NOW)
    expect(found).toMatchObject({ state: 'at-risk', margin: { voters: 3, agreeing: 2, canLose: 0 } })
    expect(renderMessage(found.sentence)).toBe(
      'Writes go on. n2 is the leader (term 8). The log on n1 proves that acknowledged writes were lost; losing one more stops writes.',
    )
    expect(found.issues.find(({ code }) => code === 'data-lost')).toMatchObject({
      severity: 'critical',
      nodeId: 'n1',
      by: ['n1', 'n2'],
      sentence: { parameters: { had: 500, has: 300, leader: 'n2' } },
    })
    // One more is lost, and writes stop, although two of three answer and name one leader.
    expect(derive(momentOf([ahead, shortened, unreachable('n3', 'ended')]), NOW, undefined, [before]).state).toBe(
      'no-quorum',
    )
  })
  test('is proven by what members said before they went down, and told once', () => {
    const after = momentOf([unreachable('n1', 'ended'), shortened, follower])
    const found = derive(after, NOW, undefined, [before]).issues.filter(({ code }) => code === 'data-lost')
    expect(found.map(({ nodeId }) => nodeId)).toEqual(['n1', 'n2'])
    expect(
      eventsBetween(before, after, undefined, buildDerivationState([before])).filter(
        ({ kind }) => kind === 'data-lost',
      ),
    ).toHaveLength(2)
    expect(
      eventsBetween(after, after, undefined, buildDerivationState([before, after])).filter(
        ({ kind }) => kind === 'data-lost',
      ),
    ).toEqual([])
  })
  test('is not forgotten as the new leader writes on, until the member that proves it is gone', () => {
    const grown = momentOf([
      ahead,
      leader('n2', { term: 8, last: 900, committed: 900, keptAfter: 8 }),
      responding('n3', { term: 8, last: 900, committed: 900, keptAfter: 8 }),
    ])
    const memory = buildDerivationState([before, momentOf([ahead, shortened, follower])])
    expect(
      derive(grown, NOW, undefined, memory)
        .issues.filter(({ code }) => code === 'data-lost')
        .map(({ nodeId }) => nodeId),
    ).toEqual(['n1'])
    const replaced = momentOf(grown.observations.slice(1), expectedMembers(['n2', 'n3', 'n4']))
    expect(derive(replaced, NOW, undefined, memory).issues.filter(({ code }) => code === 'data-lost')).toEqual([])
  })
  test('is told by the member itself to a console that has seen nothing before, and stands while that member is down', () => {
    const told = momentOf([responding('n1', { lackedBy: 'n2' }), leader('n2'), responding('n3')])
    const found = derive(told, NOW)
    expect(found).toMatchObject({ state: 'at-risk', margin: { canLose: 0 } })
    expect(
      found.issues.filter(({ code }) => code === 'data-lost').map((issue) => renderMessage(issue.sentence)),
    ).toEqual(['Acknowledged writes were lost. n1 has committed entries that are missing on n2, a later leader.'])
    const codesWith = (n1: NodeObservation) =>
      derive(momentOf([n1, leader('n2'), responding('n3')]), NOW, undefined, [told]).issues.map(({ code }) => code)
    expect(codesWith(unreachable('n1', 'ended'))).toContain('data-lost')
    expect(codesWith(responding('n1'))).toEqual([])
  })
  test('is proven by a second leader of the same term, never by the first one', () => {
    // n1 led in term 7. Then the old folders of n2 and n3 are put back, and the two elect n2 in term 7 again.
    const again = momentOf([
      unreachable('n1', 'ended'),
      leader('n2', { last: 300, committed: 290, keptAfter: 7, keptBy: 'n2' }),
      responding('n3', { last: 300, committed: 290, keptAfter: 7, keptBy: 'n2' }),
    ])
    const led = momentOf(
      ['n1', 'n2', 'n3'].map((id) =>
        responding(id, {
          role: id === 'n1' ? 'leader' : 'follower',
          leader: 'n1',
          last: 500,
          committed: 480,
          keptAfter: 7,
          keptBy: 'n1',
        }),
      ),
    )
    expect(derive(again, NOW, undefined, [led]).issues.find(({ key }) => key === 'data-lost:n1')).toMatchObject({
      by: ['n1', 'n2'],
      sentence: { parameters: { had: 480, has: 300 } },
    })
    // A late answer of n1 itself; and a follower that was restarted and has heard of no leader yet.
    const late = momentOf([
      leader('n1', { leader: 'n1', last: 300, committed: 290, keptAfter: 7, keptBy: 'n1' }),
      responding('n2', { leader: null, last: 500, committed: 480, keptAfter: 7 }),
      responding('n3', { leader: 'n1', last: 500 }),
    ])
    expect(
      derive(late, NOW, undefined, [momentOf(led.observations.slice(1))]).issues.filter(
        ({ code }) => code === 'data-lost',
      ),
    ).toEqual([])
  })
  test('is not what a leader lacked when an old answer of it was given', () => {
    const early = leader('n2', { term: 8, last: 300, committed: 300, keptAfter: 8 })
    expect(
      derive(
        momentOf([
          responding('n1', { term: 8, last: 500, committed: 500, keptAfter: 8 }),
          early,
          responding('n3', { term: 8 }),
        ]),
        NOW,
      ).issues,
    ).toEqual([])
  })
})

test('members that failed apart do not share one duration', () => {
  const without = (ids: string[], atMs: number) =>
    momentOf(
      [
        leader('n2', { atMs }),
        ...['n1', 'n3'].map((id) => (ids.includes(id) ? unreachable(id, 'refused', atMs) : responding(id, { atMs }))),
      ],
      undefined,
      atMs,
    )
  const prior = [quorate(NOW - 49_000), without(['n1'], NOW - 48_000), without(['n1', 'n3'], NOW - 5_000)]
  expect(spoken(without(['n1', 'n3'], NOW), NOW, prior)).toContain(
    'n1 and n3 are refusing connections (latest failure 5 s ago)',
  )
})

describe('a cluster that has gone silent', () => {
  const START = NOW - 60_000
  const after = (ms: number, ...changed: NodeObservation[]): ClusterMoment =>
    momentOf(
      quorate(START).observations.map((each) => changed.find(({ nodeId }) => nodeId === each.nodeId) ?? each),
      undefined,
      START + ms,
    )
  const timedOut = (id: string): NodeObservation => unreachable(id, 'timeout', START + 500)

  test.each([
    ['up', 'one poll timed out first', after(500, timedOut('n3'))],
    ['up', 'two polls timed out first', after(500, timedOut('n2'), timedOut('n3'))],
    [
      'up',
      'one response went stale first',
      after(DEFAULT_THRESHOLDS.staleAfterMs, responding('n3', { atMs: START - 100 })),
    ],
    ['at risk', 'a member refused', after(500, unreachable('n3', 'refused', START + 500))],
    ['at risk', 'the leader outlasted a member', after(900, timedOut('n3'), leader('n2', { atMs: START + 900 }))],
  ])('was last seen %s if %s', (state, _, last) => {
    const silent = momentOf(['n1', 'n2', 'n3'].map((id) => unreachable(id)))
    expect(spoken(silent, NOW, [quorate(START - 100), last])).toContain(`last seen ${state}.`)
  })
})
