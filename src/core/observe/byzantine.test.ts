import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { NodeObservation } from '../observation'
import { faultyAtLeast, type Accusation } from './accusations'
import {
  responding,
  expectedMembers,
  momentOf,
  NOW,
  peer,
  unreachable,
  type ObservationOptions,
} from './cluster.fixture'
import { derive, eventsBetween, renderMessage } from './index'
import { failuresTolerated, quorumSize } from './quorum-rule'

const FOUR = ['n1', 'n2', 'n3', 'n4']
const SEVEN = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7']
const view = (value: number) => ({ kind: 'view' as const, value: BigInt(value) })
const replica = (id: string, voters: readonly string[], told: ObservationOptions = {}): NodeObservation =>
  responding(id, {
    role: told.leader === id || (told.leader === undefined && id === 'n1') ? 'primary' : 'replica',
    leader: 'n1',
    rule: 'byzantine',
    fence: view(0),
    voters,
    ...told,
  })
const group = (voters: readonly string[], told: Readonly<Record<string, ObservationOptions | NodeObservation>> = {}) =>
  momentOf(
    voters.map((id) => {
      const each = told[id]
      return each !== undefined && 'nodeId' in each ? each : replica(id, voters, each)
    }),
    expectedMembers(voters),
  )

const spoken = (moment: ReturnType<typeof group>): string => renderMessage(derive(moment, NOW).sentence)

describe('a group in which members may lie', () => {
  test('of four one may be lost, of seven two', () => {
    expect(spoken(group(FOUR))).toBe('Writes go on. n1 is the leader (view 0). 4 of 4 voters agree; can lose 1.')
    expect(spoken(group(SEVEN))).toBe('Writes go on. n1 is the leader (view 0). 7 of 7 voters agree; can lose 2.')
    expect(derive(group(FOUR), NOW).margin).toMatchObject({ voters: 4, agreeing: 4, faulty: 0, needed: 3, canLose: 1 })
  })

  test('two of four lost are too many, which a majority rule would not see of seven', () => {
    expect(derive(group(FOUR, { n3: unreachable('n3', 'ended'), n4: unreachable('n4', 'ended') }), NOW).state).toBe(
      'no-quorum',
    )
    const threeOfSeven = group(SEVEN, {
      n5: unreachable('n5', 'ended'),
      n6: unreachable('n6', 'ended'),
      n7: unreachable('n7', 'ended'),
    })
    expect(derive(threeOfSeven, NOW)).toMatchObject({ state: 'no-quorum', margin: { needed: 5, agreeing: 4 } })
  })

  test('a primary that is down takes nothing with it: the others change the view as soon as there is something to decide', () => {
    expect(spoken(group(FOUR, { n1: unreachable('n1', 'ended') }))).toBe(
      'Writes go on. The others still report n1 as leader (view 0). n1 is down; losing one more stops writes.',
    )
  })

  test('one that lost its log does not count until it votes again, nor does the group end where it is the primary', () => {
    const moment = group(FOUR, { n1: { role: 'learner', leader: null, refill: 'view' } })
    expect(spoken(moment)).toBe(
      'Writes go on. The others still report n1 as leader (view 0). n1 is being rebuilt and does not vote yet: it is waiting for a later view; losing one more stops writes.',
    )
    expect(derive(moment, NOW)).toMatchObject({
      margin: { agreeing: 3, canLose: 0 },
      topology: { nodes: [{ id: 'n1', isRefilling: true }, {}, {}, {}] },
    })
  })

  test('a primary that says it is in another view is not agreed on', () => {
    const moment = group(FOUR, { n1: { fence: view(1), leader: 'n2', role: 'replica' } })
    expect(derive(moment, NOW).state).toBe('no-quorum')
  })

  test('a liar counts as lost, though it answers and agrees', () => {
    const moment = group(FOUR, { n2: { accuses: ['n1'] }, n3: { accuses: ['n1'] } })
    expect(spoken(moment)).toBe(
      'Writes go on. n1 is the leader (view 0). n1 has violated the protocol, according to other members; losing one more stops writes.',
    )
    expect(derive(moment, NOW).margin).toMatchObject({ agreeing: 4, faulty: 1, canLose: 0, critical: FOUR })
    expect(spoken(group(SEVEN, { n2: { accuses: ['n1'] } }))).toBe(
      'Writes go on. n1 is the leader (view 0). n1 has violated the protocol, according to other members; can lose 1 more.',
    )
  })

  test('more liars than the group tolerates are no matter of margin', () => {
    const accused = { accuses: ['n1', 'n2'] }
    expect(spoken(group(FOUR, { n3: accused, n4: accused }))).toBe(
      'Do not trust this cluster. n1 and n2 have violated the protocol, according to other members, and the number of faulty members that the group can tolerate is only 1.',
    )
  })

  test('a member that says nothing to the others is not counted on, though it answers the console', () => {
    const silentTo = (id: string): ObservationOptions => ({
      peers: [{ ...peer(id, 0), lag: { ...peer(id, 0).lag, silentForMs: 60_000 } }],
    })
    const moment = group(FOUR, { n2: silentTo('n4'), n3: silentTo('n4') })
    expect(spoken(moment)).toBe(
      'Writes go on. n1 is the leader (view 0). n4 is sending nothing to the others; losing one more stops writes.',
    )
    expect(derive(moment, NOW).margin).toMatchObject({ answering: 4, agreeing: 3, canLose: 0 })
    // One word is not enough: whoever says it may lie.
    expect(derive(group(FOUR, { n2: silentTo('n4') }), NOW).state).toBe('quorate')
  })

  test('one alert for each liar, on the word of all its accusers', () => {
    const { issues } = derive(group(FOUR, { n2: { accuses: ['n1'] }, n3: { accuses: ['n1'] } }), NOW)
    const told = issues.filter(({ code }) => code === 'misbehaviour' || code === 'engine-alarm')
    expect(told).toMatchObject([{ key: 'misbehaviour:n1', severity: 'critical', nodeId: 'n1', by: ['n2', 'n3'] }])
    expect(told.map((each) => renderMessage(each.sentence))).toEqual([
      'n1 violated the protocol, according to n2, n3. It proposed two different batches at view 3, sequence 17.',
    ])
  })

  test('a liar that accuses everybody costs one, not three', () => {
    expect(derive(group(FOUR, { n4: { accuses: ['n1', 'n2', 'n3'] } }), NOW).margin).toMatchObject({
      faulty: 1,
      canLose: 0,
    })
  })

  test('a proof says which of the two it was: what the liar says of others explains itself', () => {
    const told = { n4: { accuses: ['n1'] }, n2: { convicts: ['n4'] } }
    expect(derive(group(SEVEN, told), NOW).margin).toMatchObject({ faulty: 1, canLose: 1 })
    expect(derive(group(SEVEN, { n4: { accuses: ['n1'] }, n2: { convicts: ['n5'] } }), NOW).margin).toMatchObject({
      faulty: 2,
      canLose: 0,
    })
  })

  test('the topology marks a member only on proof, not on an accusation', () => {
    const { nodes } = derive(group(SEVEN, { n4: { accuses: ['n1'] }, n2: { convicts: ['n5'] } }), NOW).topology
    expect(nodes.filter(({ isProvenByzantine }) => isProvenByzantine).map(({ id }) => id)).toEqual(['n5'])
  })

  test('an accused member that does not agree anyway is not counted twice', () => {
    expect(derive(group(FOUR, { n4: unreachable('n4', 'ended'), n2: { accuses: ['n4'] } }), NOW).margin).toMatchObject({
      agreeing: 3,
      faulty: 0,
      canLose: 0,
    })
  })

  test('events say primary and view', () => {
    const before = group(FOUR)
    const told: ObservationOptions = { fence: view(1), leader: 'n2' }
    const after = {
      ...momentOf(
        FOUR.map((id) =>
          responding(id, {
            voters: FOUR,
            rule: 'byzantine',
            role: id === 'n2' ? 'primary' : 'replica',
            ...told,
            atMs: NOW + 1,
          }),
        ),
        expectedMembers(FOUR),
        NOW + 1,
      ),
    }
    const words = eventsBetween(before, after).map((each) => renderMessage(each.sentence))
    expect(words).toContain('n2 is primary in view 1.')
    expect(words).toContain('The view changed from 0 to 1.')
    const asking = group(FOUR, { n3: { role: 'candidate', leader: null, fence: view(1) } })
    expect(eventsBetween(before, asking).map((each) => renderMessage(each.sentence))).toContain(
      'n3 requested a change to view 1.',
    )
    const accusing = group(FOUR, { n2: { accuses: ['n1'] } })
    expect(eventsBetween(before, accusing).map((each) => renderMessage(each.sentence))).toEqual([
      'n2 reports that n1 violated the protocol. It proposed two different batches at view 3, sequence 17.',
    ])
    expect(eventsBetween(accusing, accusing)).toEqual([])
  })
})

test('ballots are written as the protocol writes them', () => {
  const epoch = { kind: 'ballot' as const, value: 7n * 1024n + 2n, label: '7.n2' }
  const moment = momentOf(
    ['n1', 'n2', 'n3'].map((id) => responding(id, { role: id === 'n2' ? 'leader' : 'follower', fence: epoch })),
  )
  expect(spoken(moment)).toBe('Writes go on. n2 is the leader (ballot 7.n2). 3 of 3 voters agree; can lose 1.')
  const cells = derive(moment, NOW).matrix.rows.flatMap(({ cells: each }) =>
    each.filter(({ column }) => column === 'fence'),
  )
  expect(cells.map(({ claim }) => ('value' in claim ? claim.value : ''))).toEqual(['7.n2', '7.n2', '7.n2'])
})

test('what a group tolerates, and what it needs', () => {
  for (const voters of [1, 3, 4, 5, 7]) {
    const ids = Array.from({ length: voters }, (_, i) => `n${i}`)
    for (const rule of ['majority', 'byzantine'] as const)
      expect(voters - quorumSize(rule, ids)).toBeGreaterThanOrEqual(failuresTolerated(rule, voters))
  }
  expect([1, 3, 5, 7].map((voters) => failuresTolerated('majority', voters))).toEqual([0, 1, 2, 3])
  expect([1, 4, 7].map((voters) => failuresTolerated('byzantine', voters))).toEqual([0, 1, 2])
})

test('the true liars always explain every accusation, so no fewer are claimed than there can be and never more than there are', async () => {
  await fc.assert(
    fc.property(
      fc.subarray(SEVEN),
      fc.array(fc.tuple(fc.constantFrom(...SEVEN), fc.constantFrom(...SEVEN))),
      (liars, pairs) => {
        // Honest members accuse liars only; a liar accuses whom it likes.
        const accusations: Accusation[] = pairs
          .filter(([by, about]) => by !== about && (liars.includes(by) || liars.includes(about)))
          .map(([by, about]) => ({ by, about, text: '', isProven: false }))
        const least = faultyAtLeast(accusations, new Set(SEVEN))
        expect(least).toBeLessThanOrEqual(liars.length)
        expect(least > 0).toBe(accusations.length > 0)
      },
    ),
  )
})
