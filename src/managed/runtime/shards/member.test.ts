import { expect, test } from 'vitest'
import { present, seededRandom } from '#core/base'
import { encodeTableChange, groupOf, isPlanRunning, ownerOf } from '../../core/shards'
import { slotOf } from '#core/observation/slots'
import { CALLS } from './calls'
import { MEMBER_LIMITS } from './limits'
import { Members } from './members.fixture'

const KEYS = Array.from({ length: 20 }, (_, at) => `key ${at}`)

function filled(groups: number): Members {
  const members = new Members(groups)
  for (const key of KEYS) members.put(key, key)
  return members
}

const entryOf = (members: Members, group: number) => present(groupOf(members.table, group), 'the group exists')
const add = (members: Members) => members.change({ kind: 'add', after: members.table.plan.id, nodes: members.nodes })
const finish = (members: Members): void => {
  members.until(() => !isPlanRunning(members.table) && members.isSettled)
}
const assign = (members: Members, wanted: readonly string[]) =>
  members.change({
    kind: 'assign',
    version: members.table.version,
    groups: [{ id: 1, wanted, preferredLeader: wanted[0] ?? '' }],
  })

test('a group is added although the leader of the move dies, and the cluster then becomes idle', () => {
  const members = filled(2)
  expect(add(members)).toEqual({ kind: 'done' })
  members.until(() => members.table.moves.some(({ state }) => state === 'moving'))
  const mover = present(members.leaderOf(0), 'a leader')
  members.kill(mover)
  members.until(() => !isPlanRunning(members.table))
  members.start(mover)
  finish(members)
  expect(KEYS.map((key) => members.get(key))).toEqual(KEYS)
  expect(
    members
      .at(members.leaderOf(3))
      .describe()
      .find(({ groupId }) => groupId === '3')?.shard?.keys,
  ).toBeGreaterThan(0)
  members.advance(2_000)
  expect(members.nowMs - members.busyAtMs).toBeGreaterThan(1_000)
})

test('after a restart the keys are served while the configuration group is down, also those of a group that the old table lacks', () => {
  const members = filled(1)
  add(members)
  finish(members)
  const { table } = members
  members.isLost = (_from, _to, group) => group === 0
  // Group 0 restarts with the first table, as if its commit index had never been persisted.
  for (const disk of members.disks.values()) disk.get(0)?.records.splice(0)
  for (const id of members.ids) members.start(id)
  expect(KEYS.map((key) => members.get(key, ownerOf(table, slotOf(key))))).toEqual(KEYS)
  expect([members.leaderOf(0), members.table.version]).toEqual([undefined, 1])
})

test('a group moves to other members and back, and a member that returns finds its old log', () => {
  const members = filled(1)
  const { wanted } = entryOf(members, 1)
  const others = members.ids.filter((id) => !wanted.includes(id))
  for (const next of [[...others, wanted[2] ?? ''], wanted]) {
    expect(assign(members, next)).toEqual({ kind: 'done' })
    finish(members)
    expect(KEYS.map((key) => members.get(key))).toEqual(KEYS)
  }
  expect(members.created.toSorted()).toEqual(members.ids.map((id) => `${id}/1`))
})

test('a voter stays until the member that replaces it has caught up', () => {
  const members = filled(1)
  const { wanted, preferredLeader } = entryOf(members, 1)
  const replacement = present(
    members.ids.findLast((id) => !wanted.includes(id)),
    'a free member',
  )
  members.kill(replacement)
  assign(members, [preferredLeader, ...wanted.filter((id) => id !== preferredLeader).slice(1), replacement])
  members.advance(2_000)
  expect(
    members
      .at(preferredLeader)
      .driverOf(1)
      ?.machine.members.filter(({ voter }) => voter)
      .map(({ id }) => id),
  ).toEqual(wanted.toSorted())
  members.start(replacement)
  finish(members)
})

test('the logs of a removed group are deleted, and no restart creates them again', () => {
  const members = filled(2)
  members.change({ kind: 'remove', after: 0, group: 1 })
  members.until(() => [...members.disks.values()].every((disk) => !disk.has(1)))
  const created = [...members.created]
  for (const id of members.ids) members.start(id)
  finish(members)
  expect(members.created).toEqual(created)
  expect(KEYS.map((key) => members.get(key))).toEqual(KEYS)
})

test('the leader that an operator chose stays for a while, then the preferred one leads again', () => {
  const members = new Members(1)
  const { wanted, preferredLeader } = entryOf(members, 1)
  const chosen = present(
    wanted.find((id) => id !== preferredLeader),
    'a follower',
  )
  members
    .at(preferredLeader)
    .driverOf(1)
    ?.control({ kind: 'transfer-leadership', to: chosen }, () => undefined)
  members.advance(MEMBER_LIMITS.transferHoldMs - 100)
  expect(members.leaderOf(1)).toBe(chosen)
  members.until(() => members.leaderOf(1) === preferredLeader)
})

test('a move to members with little disk space is rolled back', () => {
  const members = filled(2)
  members.freeBytes.set(
    present(
      entryOf(members, 2).wanted.find((id) => id !== members.leaderOf(0)),
      'a member',
    ),
    1024 * 1024,
  )
  members.change({ kind: 'move', after: 0, slots: entryOf(members, 1).slots, to: 2 })
  finish(members)
  expect(members.table.moves[0]).toMatchObject({ state: 'taken-back', failure: 'no-space' })
  expect(KEYS.map((key) => members.get(key))).toEqual(KEYS)
})

test('a client cannot change the table, a rejected change has a reason, and malformed calls are dropped', () => {
  const members = new Members(1)
  const remove = { kind: 'remove', after: 0, group: 1 } as const
  expect(members.request({ group: 0, kind: 'propose', payload: encodeTableChange(remove) })).toEqual({
    kind: 'malformed',
  })
  expect(members.change(remove)).toMatchObject({ kind: 'refused', message: 'Group 1 is the last group.' })
  const random = seededRandom(1)
  for (let count = 0; count < 2_000; count++)
    members.at('n1').receive(
      'n2',
      Uint8Array.from({ length: count % 9 }, () => random.integer(0, 6)),
      count % 2 === 0 ? CALLS : 77,
    )
  members.put('a', 'b')
  expect(members.get('a')).toBe('b')
})
