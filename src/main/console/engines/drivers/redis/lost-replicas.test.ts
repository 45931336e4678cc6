import { expect, test } from 'vitest'
import { LostReplicas } from './lost-replicas'

function primary() {
  const replicas = new LostReplicas()
  const response = { memberId: 'a', members: [], report: { groups: [{ role: 'primary' }] } }
  return (seconds, listed, known = []) =>
    replicas.addTo({ ...response, certainHints: listed }, listed, known, seconds * 1_000)
}

test('a replica that only its primary has listed is down until another takes its place', () => {
  const poll = primary()
  poll(0, ['b:1', 'c:1'])
  const { members, report } = poll(60, ['b:1'])
  expect(members).toMatchObject([{ id: 'c:1' }])
  expect(report.peerStatus).toEqual({ 'c:1': 'down' })
  expect(primary()(61, ['b:1'], members).replaces).toEqual([])
  expect(poll(62, ['b:1', 'd:1'], members).replaces).toEqual(['c:1'])
})

test('a brief visitor is not missed', () => {
  const poll = primary()
  poll(0, ['b:1'])
  expect(poll(2, []).members).toEqual([])
})
