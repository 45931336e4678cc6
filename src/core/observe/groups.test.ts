import { describe, expect, test } from 'vitest'
import type { NodeObservation, QuorumRule } from '../observation'
import { responding, expectedMembers, momentOf, NOW, unreachable, type ObservationOptions } from './cluster.fixture'
import { derive, eventsBetween, buildDerivationState, renderMessage } from './index'

/** One member with its word on each of its groups. */
const says = (id: string, groups: Readonly<Record<string, ObservationOptions>>): NodeObservation => ({
  ...responding(id),
  groups: Object.entries(groups).flatMap(([groupId, told]) => responding(id, { groupId, ...told }).groups),
})

const FIVE = expectedMembers(['n1', 'n2', 'n3', 'n4', 'n5'])
const ORDERS: ObservationOptions = { voters: ['n1', 'n2', 'n3'], leader: 'n1' }
const MAIL: ObservationOptions = { voters: ['n3', 'n4', 'n5'], leader: 'n4', term: 12 }
const n1 = says('n1', { orders: { ...ORDERS, role: 'leader' } })
const n2 = says('n2', { orders: ORDERS })
const n3 = says('n3', { orders: ORDERS, mail: MAIL })
const calm = momentOf([n1, n2, n3, says('n4', { mail: { ...MAIL, role: 'leader' } }), says('n5', { mail: MAIL })], FIVE)
/** The two members that only `mail` has beside n3 are killed. */
const hurt = momentOf(
  [n1, n2, n3, unreachable('n4', 'ended', NOW + 1), unreachable('n5', 'ended', NOW + 1)],
  FIVE,
  NOW + 1,
)

describe('a cluster of several groups', () => {
  test('is as well as its worst group', () => {
    const well = derive(calm, NOW)
    expect(renderMessage(well.sentence)).toBe('Writes go on. Each of 2 groups can lose 1.')
    expect([well.state, well.issues]).toEqual(['quorate', []])
    const ill = derive(hurt, NOW + 1, undefined, [calm])
    expect(renderMessage(ill.sentence)).toBe(
      'Writes go on for 1 of 2 groups. 1 of 2 groups is not accepting writes (mail). n4 and n5 are down.',
    )
    expect(
      ill.groups.map(({ groupId, state, margin, sentence }) => [
        groupId,
        state,
        margin.voters,
        margin.canLose,
        renderMessage(sentence),
      ]),
    ).toEqual([
      ['mail', 'no-quorum', 3, -2, 'Writes have stopped. 1 of 3 voters is responding. n4 and n5 are down.'],
      ['orders', 'quorate', 3, 1, 'Writes go on. n1 is the leader (term 7). 3 of 3 voters agree; can lose 1.'],
    ])
  })

  test('tells of each group what is its own, and of members once', () => {
    expect(
      derive(hurt, NOW + 1, undefined, [calm]).issues.map(({ key, sentence }) => [key, renderMessage(sentence)]),
    ).toEqual([
      [
        'quorum-lost@groups',
        'Group mail: Quorum lost. 1 of 3 voters is responding; 2 are needed. Writes have stopped.',
      ],
      ['node-failed:n4', 'n4 is not responding: its process is not running.'],
      ['node-failed:n5', 'n5 is not responding: its process is not running.'],
    ])
    expect(eventsBetween(calm, hurt).map(({ sentence }) => renderMessage(sentence))).toEqual([
      'n4 stopped responding: its process is not running.',
      'n5 stopped responding: its process is not running.',
      'Group mail: n4 is no longer leader in term 12.',
      'Group mail: Quorum lost: 1 of 3 voters is responding.',
    ])
  })

  test('remembers a group of which nobody is left to speak, until its members answer without it', () => {
    const gone = momentOf([n1, n2, says('n3', { orders: ORDERS }), unreachable('n4'), unreachable('n5')], FIVE, NOW + 1)
    expect(
      derive(gone, NOW + 1, undefined, [calm])
        .groups.map(({ groupId }) => groupId)
        .sort(),
    ).toEqual(['mail', 'orders'])
    const deleted = momentOf([n1, n2, says('n3', { orders: ORDERS }), says('n4', {}), says('n5', {})], FIVE, NOW + 1)
    expect(derive(deleted, NOW + 1, undefined, buildDerivationState([calm, gone])).groups).toEqual([])
  })

  test('keeps what it knows of its first group when a second one begins', () => {
    const later = derive(
      momentOf([unreachable('n1'), unreachable('n2'), n3], FIVE, NOW + 5_000),
      NOW + 5_000,
      undefined,
      [momentOf([n1, n2, says('n3', { orders: ORDERS })], FIVE)],
    )
    expect(later.groups.map(({ groupId, sentence }) => [groupId, sentence.key])).toContainEqual([
      'orders',
      'state.unknown.last-seen',
    ])
  })
})

test.each<[QuorumRule, number, string, number | null]>([
  ['majority', 3, 'quorate', 2],
  ['byzantine', 4, 'quorate', 1],
  ['primary', 1, 'quorate', 4],
  ['all', 5, 'quorate', 0],
  [{ read: 2, write: 4 }, 4, 'quorate', 1],
])('five members that decide by the rule %j need %i', (rule, needed, state, canLose) => {
  const voters = ['n1', 'n2', 'n3', 'n4', 'n5']
  const leader = typeof rule === 'object' ? null : 'n1'
  const group = momentOf(
    voters.map((id) => responding(id, { voters, rule, leader, role: id === leader ? 'leader' : 'replica' })),
    FIVE,
  )
  const found = derive(group, NOW)
  expect([found.margin.needed, found.state, found.margin.canLose, found.issues.map(({ code }) => code)]).toEqual([
    needed,
    state,
    canLose,
    [],
  ])
  const down = {
    ...group,
    observations: group.observations.map((each) => (each.nodeId === 'n1' ? unreachable('n1', 'ended') : each)),
  }
  const stops = typeof rule === 'string' && rule !== 'byzantine'
  expect(derive(down, NOW).state).toBe(stops ? 'no-quorum' : 'at-risk')
})
