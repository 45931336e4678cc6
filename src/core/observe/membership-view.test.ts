import { expect, test } from 'vitest'
import { unknown, type NodeObservation } from '../observation'
import { responding, expectedMembers, momentOf, NOW, peer, unreachable } from './cluster.fixture'
import { derive, eventsBetween, renderMessage } from './index'

/** `view` is null for a member that is in none. */
function member(
  id: string,
  view: number | null,
  size = 3,
  arbiters = 0,
  weight?: { own: number; total: number },
): NodeObservation {
  const said = responding(id, {
    rule: 'last-view',
    role: view === null ? 'observer' : 'primary',
    leader: null,
    peers: [peer(id, 4)],
  })
  const own =
    view === null
      ? { fence: unknown('not-reported') }
      : { fence: { kind: 'view', value: BigInt(view) } as const, view: { size, arbiters, ...(weight && { weight }) } }
  return { ...said, groups: said.groups.map((group) => ({ ...group, members: unknown('not-reported'), ...own })) }
}

const all = (...observations: NodeObservation[]) =>
  momentOf(observations, expectedMembers(observations.map(({ nodeId }) => nodeId)))

function seen(...observations: NodeObservation[]) {
  const derivation = derive(all(...observations), NOW)
  return { ...derivation, text: renderMessage(derivation.sentence), codes: derivation.issues.map(({ code }) => code) }
}

test('every member takes writes, none leads, and each tells its own backlog', () => {
  const whole = seen(member('n1', 3), member('n2', 3), member('n3', 3))
  expect(whole).toMatchObject({
    state: 'quorate',
    codes: [],
    leader: { value: null },
    text: 'Writes go on. Any member of view 3 accepts writes. 3 of 3 voters agree; can lose 1.',
  })
  expect(whole.lag).toMatchObject(['n1', 'n2', 'n3'].map((id) => ({ nodeId: id, by: id, entries: 4n })))
  expect(whole.store).toBeUndefined()
})

test('a silent member holds up commits only while it may be in the view', () => {
  expect(seen(member('n1', 3), member('n2', 3), unreachable('n3')).text).toMatch(
    /^Writes may be blocked: if n3 is hung, every commit will wait until it is removed from the membership view\./,
  )
  expect(seen(member('n1', 4, 2), member('n2', 4, 2), unreachable('n3'))).toMatchObject({
    state: 'at-risk',
    codes: ['node-failed'],
    text: 'Writes go on. Any member of view 4 accepts writes. n3 is unreachable; losing one more stops writes.',
  })
})

test('a member that wakes up in an old view does not agree', () => {
  expect(seen(member('n1', 3), member('n2', 4, 2), member('n3', 4, 2))).toMatchObject({
    state: 'at-risk',
    codes: ['members-disagree'],
    margin: { agreeing: 2, canLose: 0 },
    text: 'Writes go on. Any member of view 4 accepts writes. n1 is not in that view; losing one more stops writes.',
  })
})

test('the last report of a member that has since left waits for a newer one', () => {
  const pendingOf = (ageMs: number) =>
    seen({ ...member('n1', 3), atMs: NOW - ageMs, graceMs: 5_000 }, member('n2', 4, 2), member('n3', 4, 2)).issues.find(
      ({ code }) => code === 'members-disagree',
    )
  expect(pendingOf(500)).not.toHaveProperty('pendingForMsMin')
  expect(pendingOf(3_200)?.pendingForMsMin).toBeGreaterThan(10_000)
})

test('the quorum shrinks with the view, and members that left stay known', () => {
  const gone = ['n4', 'n5'].map((id) => unreachable(id, 'refused'))
  expect(seen(member('n1', 7), member('n2', 7), member('n3', 7), ...gone)).toMatchObject({
    state: 'at-risk',
    margin: { voters: 5, needed: 2, canLose: 1 },
  })
  expect(seen(member('n1', 9, 1), ...gone)).toMatchObject({
    state: 'at-risk',
    margin: { voters: 3, needed: 1, canLose: 0 },
  })
})

test('a view that no majority confirms proves nothing, and without any view writes stop', () => {
  const gone = ['n2', 'n3'].map((id) => unreachable(id, 'refused'))
  expect(seen(member('n1', 3), ...gone).state).toBe('unknown')
  const [before, after] = [
    ['n1', 'n2', 'n3'].map((id) => member(id, 3)),
    ['n1', 'n2', 'n3'].map((id) => member(id, null)),
  ]
  expect(seen(...after)).toMatchObject({
    state: 'no-quorum',
    codes: ['quorum-lost'],
    text: 'Writes have stopped. No responding member is in contact with a majority of the last membership view.',
  })
  expect(eventsBetween(all(...before), all(...after)).map(({ kind }) => kind)).toContain('quorum-lost')
})

test('an arbiter counts on the word of the others', () => {
  expect(seen(member('n1', 3, 3, 1), member('n2', 3, 3, 1)).text).toContain(
    '3 of 3 voters agree; can lose 1. 1 of them cannot be polled',
  )
  expect(seen(member('n1', 4, 2, 1), unreachable('n2'))).toMatchObject({
    state: 'at-risk',
    text: expect.stringMatching(/^Writes go on\. /) as string,
  })
})

test.each([
  [[2, 1, 1], 4, 3, 0],
  [[1, 1, 0], 2, 3, 0],
  [[2, 2, 1], 5, 3, 1],
  [[2, 1, 1, 1, 1], 6, 5, 1],
  [[1, 1], 4, 3, 0],
  [[2, 2], 5, 3, 1],
])('with the weights %j of %i in a view of %i, the heaviest fail first', (weights, total, size, canLose) => {
  const members = weights.map((own, at) => member(`n${at + 1}`, 3, size, size - weights.length, { own, total }))
  expect(seen(...members)).toMatchObject({ state: 'quorate', margin: { canLose } })
})

test('two whole views are a split, and a view that spreads is none', () => {
  expect(seen(member('n1', 4, 2), member('n2', 4, 2), member('n3', 4, 1)).text).toContain(
    'n1, n2 and n3 are accepting writes in separate views.',
  )
  expect(seen(member('n1', 4, 1), member('n2', 4, 1)).codes).toContain('two-primaries')
  expect(seen(member('n1', 4, 2), member('n2', 4, 2), member('n3', 5)).codes).not.toContain('two-primaries')
})
