import { expect, test } from 'vitest'
import { attachAt, channelFrom, host, uuid, type Answers } from './servers.fixture'

const GROUP = 'f1d3b1c8-4c0a-4246-b586-c80c7d3e99d9'
const STATES: Readonly<Record<string, readonly [string, string]>> = {
  P: ['ONLINE', 'PRIMARY'],
  s: ['ONLINE', 'SECONDARY'],
  r: ['RECOVERING', 'SECONDARY'],
  U: ['UNREACHABLE', 'PRIMARY'],
  u: ['UNREACHABLE', 'SECONDARY'],
  o: ['OFFLINE', ''],
}

/** `list` has a letter of `STATES` for each of the three servers, or a dash if it is not listed. */
const member = (n: number, list: string, view = 3, mode = 'ON'): Answers => ({
  executed: `${GROUP}:1-10`,
  variables: {
    group_replication_group_name: GROUP,
    group_replication_single_primary_mode: mode,
    rpl_semi_sync_source_enabled: 'OFF',
    read_only: list[n - 1] === 'P' ? 'OFF' : 'ON',
  },
  group: list.split('').flatMap((letter, at) => {
    const [MEMBER_STATE, MEMBER_ROLE = ''] = STATES[letter] ?? []
    const stats = letter === 'o' ? [null, null] : [`17983764971518170:${view}`, '0']
    const [VIEW_ID = null, queued = null] = stats
    const identity = { MEMBER_ID: uuid(at + 1), MEMBER_HOST: host(at + 1), MEMBER_PORT: '3306' }
    return MEMBER_STATE ? [{ ...identity, MEMBER_STATE, MEMBER_ROLE, VIEW_ID, queued, conflicts: queued }] : []
  }),
})
const all = (list: string, mode?: string): Answers[] => [1, 2, 3].map((n) => member(n, list, 3, mode))

async function healthyGroup() {
  const observe = attachAt(2)
  const seen = await observe(...all('Pss'))
  expect(seen).toMatchObject({ state: 'quorate', codes: [], margin: { canLose: 1 } })
  expect(seen.text).toMatch(/^Writes go on\. db1 is the leader/)
  return observe
}

test('an expelled member stays visible, and two of two can lose none', async () => {
  const seen = await (await healthyGroup())(null, member(2, '-Ps', 4), member(3, '-Ps', 4))
  expect(seen).toMatchObject({ state: 'at-risk', writes: 'accepted', margin: { canLose: 0, voters: 2 } })
  expect(seen.moment.expected).toHaveLength(3)
  expect(seen.text).toMatch(/db1 is refusing connections.*losing one more stops writes/)
})

test('a cut-off primary calls itself primary, and never counts', async () => {
  const observe = await healthyGroup()
  const cutOff = 'db1 still reports itself as PRIMARY, but cannot reach a majority of its group and cannot commit.'
  const before = await observe(member(1, 'Puu'), member(2, 'Uss'), member(3, 'Uss'))
  expect(before.writes).toBe('refused')
  expect(before.told).toContain(cutOff)
  // When the cut ends, it lists everybody as ONLINE, in its old view.
  for (const list of ['Puu', 'Pss']) {
    const seen = await observe(member(1, list), member(2, '-Ps', 4), member(3, '-Ps', 4))
    expect(seen).toMatchObject({ writes: 'accepted', margin: { canLose: 0 } })
    expect(seen.text).toMatch(/^Writes go on\. db2 is the leader.* db1 .*; losing one more stops writes\.$/)
    expect(seen.told).toContain(cutOff)
    expect(seen.moment.observations[0]?.groups[0]?.role).toBe('leader')
  }
})

test('a primary whose secondaries are gone stops writes', async () => {
  expect(await (await healthyGroup())(member(1, 'Puu'), null, null)).toMatchObject({ writes: 'refused' })
})

test('a member that is outside, or recovers, cannot take over', async () => {
  const observe = await healthyGroup()
  const outside = await observe(member(1, 'Ps-', 4), member(2, 'Ps-', 4), member(3, '--o'))
  expect(outside).toMatchObject({ state: 'at-risk', margin: { canLose: 0 } })
  expect(outside.told).toContain('db3 is outside its group: its state is OFFLINE.')
  expect((await observe(...[1, 2, 3].map((n) => member(n, 'Psr', 5)))).codes).toContain('mysql.recovering')
  expect((await observe(member(1, 'o--'), member(2, '-o-'), member(3, '--o'))).writes).toBe('refused')
})

test('in a multi-primary group, the majority accepts writes', async () => {
  const observe = attachAt(1)
  expect(await observe(...all('PPP', 'OFF'))).toMatchObject({ writes: 'accepted', codes: [], margin: { canLose: 1 } })
  const seen = await observe(member(1, 'PUU', 3, 'OFF'), member(2, '-PP', 4, 'OFF'), member(3, '-PP', 4, 'OFF'))
  expect(seen).toMatchObject({ writes: 'accepted', margin: { canLose: 0 } })
})

test('a replica of a group member is a cluster of its own', async () => {
  const replica = { variables: { read_only: 'ON' }, executed: `${GROUP}:1-10`, channels: [channelFrom(1)] }
  const seen = await attachAt(3)(member(1, 'Ps-'), member(2, 'Ps-'), replica)
  expect(seen.moment.expected.map(({ id }) => id)).toEqual([uuid(1), uuid(3)])
  expect(seen.text).toContain('db1 is also a member of a replication group')
})

test('the grant for the tables of the group is named', async () => {
  const { moment } = await attachAt(1)({ ...member(1, 'Pss'), group: null })
  expect(moment.observations[0]?.reason).toContain('GRANT SELECT ON performance_schema.replication_group_members')
})

test('after a complete outage, a member is named for the bootstrap only if it has what all others have', async () => {
  const outside = (...sets: string[]) =>
    ['o--', '-o-', '--o'].map((list, at) =>
      sets[at] ? { ...member(at + 1, list), executed: `${GROUP}:${sets[at]}` } : null,
    )
  const seen = await (await healthyGroup())(...outside('1-10', '1-12', '1-11'))
  expect(seen.text).toMatch(/^Writes have stopped.*db2 has the most transactions/)
  expect(new Set(seen.issues.map(({ advice }) => advice))).toEqual(new Set(['advice.mysql.needs-bootstrap']))
  expect((await (await healthyGroup())(...outside('1-10:13', '1-12', '1-11'))).codes).toContain('mysql.no-group')
  expect((await (await healthyGroup())(...outside('1-10', '1-12'))).codes).not.toContain('mysql.needs-bootstrap')
  expect((await attachAt(1)(...outside('1-10'))).codes).toContain('mysql.outside-group')
})

test('a new primary with a backlog is not told to clear read_only', async () => {
  const elected = member(2, '-Ps', 4)
  const seen = await (
    await healthyGroup()
  )(
    null,
    {
      ...elected,
      variables: { ...elected.variables, read_only: 'ON' },
      group: (elected.group ?? []).map((row) => ({ ...row, queued: '500' })),
      threads: [{ host: null, state: 'Waiting for global read lock' }],
    },
    member(3, '-Ps', 4),
  )
  expect(seen.text).toMatch(/^Writes have stopped.*applied 500 transactions \(Waiting for global read lock\)/)
  expect(seen.codes).not.toContain('mysql.read-only')
})
