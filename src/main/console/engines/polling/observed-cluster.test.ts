/** An engine that forgets its members, played by a table of answers. */
import { expect, onTestFinished, test } from 'vitest'
import { derive, renderMessage } from '#core/observe'
import type { MemberResponse, Engine } from '../engine'
import { HINT_RETRY_MS } from '../limits'
import { ObservedCluster } from './observed-cluster'
import { buildObservation } from './observation-builders'
import { createSessionDriver } from './session'
import { missingSecretError, connectionRefusedError, DriverError, type ConnectionError } from '../connection/errors'

const member = (id: string) => ({ id, name: id, addresses: [`${id}:1`], voter: true })
const says = (memberId: string, more: Partial<MemberResponse> = {}): MemberResponse => ({
  clusterId: 'one',
  memberId,
  members: [member(memberId)],
  report: buildObservation({ rttMs: 1, groups: [], version: '1' }),
  ...more,
})

function clusterOf(
  endpoints: string[],
  answers: Record<string, MemberResponse>,
  withheld: ConnectionError | null = null,
  traits: Pick<Engine, 'forgetsMembers' | 'isSidePort'> = { forgetsMembers: true },
) {
  const [asked, clock] = [[] as string[], { nowMs: 0 }]
  const engine: Engine = {
    id: 'toy',
    name: 'Toy',
    tls: { scheme: 'toys' },
    defaultPort: 1,
    fields: [],
    rules: [],
    greeting: { send: '', pattern: /toy/ },
    ...traits,
    driver: async () =>
      createSessionDriver(engine, ({ endpoint }) => ({
        read: async () => {
          asked.push(endpoint)
          const answer = answers[endpoint]
          if (answer === undefined) throw new DriverError(connectionRefusedError(endpoint))
          return answer
        },
      })),
  }
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine,
    target: { endpoints, tls: null, auth: null },
    tls: null,
    tunnels: null,
    withheld,
    nowMs: () => clock.nowMs,
    timeoutMs: 60_000,
  })
  onTestFinished(() => cluster.close())
  return {
    cluster,
    asked,
    clock,
    seen: () =>
      Object.fromEntries(cluster.moment().observations.map(({ nodeId, reachability }) => [nodeId, reachability])),
  }
}

test('a member that has timed out does not go stale while its next poll waits', async () => {
  const answers = { 'a:1': says('a') }
  const { cluster, clock } = clusterOf(['a:1'], answers)
  await cluster.discover()
  const timeout = new DriverError({ ...connectionRefusedError('a:1'), reachability: 'timeout' })
  Object.defineProperty(answers, 'a:1', { get: () => Promise.reject(timeout) })
  await cluster.observeAll()
  const waiting = cluster.observeAll()
  clock.nowMs += 7_000
  const next = cluster.observeAll()
  expect(cluster.moment().observations).toMatchObject([{ reachability: 'timeout', atMs: 7_000 }])
  await Promise.all([waiting, next])
})

test('hints lead from member to member; one that leads nowhere, or to another cluster, is not shown and is tried seldom', async () => {
  const { cluster, asked, clock, seen } = clusterOf(['a:1'], {
    'a:1': says('a', { hints: ['b:1', 'none:1', 'x:1', 'no endpoint'] }),
    'b:1': says('b', { hints: ['c:1'] }),
    'c:1': says('c'),
    'x:1': says('x', { clusterId: 'other' }),
  })
  await cluster.discover()
  expect(seen()).toEqual({ a: 'ok', b: 'ok', c: 'ok' })
  expect(asked.filter((each) => each.startsWith('no'))).toEqual(['none:1'])
  clock.nowMs += HINT_RETRY_MS
  await cluster.observeAll()
  expect(asked.filter((each) => each.startsWith('no'))).toHaveLength(2)
})

test('a member under a second address is one member', async () => {
  const { cluster, seen } = clusterOf(['a:1'], { 'a:1': says('a', { hints: ['alias:1'] }), 'alias:1': says('a') })
  await cluster.discover()
  expect(seen()).toEqual({ a: 'ok' })
})

test('a member that repeats an old list is asked again in the same round, unless another member has just read the same list', async () => {
  const [two, three] = [['a', 'b'].map(member), ['a', 'b', 'c'].map(member)]
  const answers: Record<string, MemberResponse> = {
    'a:1': says('a', { members: two }),
    'b:1': says('b', { members: two, repeatsMembers: true }),
  }
  const { cluster, asked } = clusterOf(['a:1'], answers)
  const timesAskedB = async (): Promise<number> => {
    asked.length = 0
    await cluster.observeAll()
    return asked.filter((endpoint) => endpoint === 'b:1').length
  }
  await cluster.discover()
  expect(await timesAskedB()).toBe(1)
  answers['a:1'] = says('a', { members: three })
  // The second time it still lags, as a member does that was cut off from its leader.
  expect([await timesAskedB(), await timesAskedB()]).toEqual([2, 2])
  delete answers['a:1']
  expect(await timesAskedB()).toBe(2)
})

test('a cluster that is detached in the middle of a round asks nobody again', async () => {
  const answers = { 'a:1': says('a', { repeatsMembers: true }) }
  const { cluster, asked } = clusterOf(['a:1'], answers)
  await cluster.discover()
  asked.length = 0
  const round = cluster.observeAll()
  cluster.close()
  await round
  expect(asked).toHaveLength(1)
})

test('a cluster that is detached while its members are discovered connects to nobody new', async () => {
  const { cluster, asked } = clusterOf(['a:1'], { 'a:1': says('a', { members: ['a', 'b'].map(member) }) })
  const round = cluster.discover()
  cluster.close()
  await round
  await cluster.observeAll()
  expect(asked).not.toContain('b:1')
})

test('a repeated list is doubted if it is of another version than the one that was just read', async () => {
  const members = ['a', 'b'].map(member)
  const answers: Record<string, MemberResponse> = {
    'a:1': says('a', { members, membersVersion: '1' }),
    'b:1': says('b', { members, membersVersion: '1', repeatsMembers: true }),
  }
  const { cluster, asked } = clusterOf(['a:1'], answers)
  await cluster.discover()
  answers['a:1'] = says('a', { members, membersVersion: '2' })
  asked.length = 0
  await cluster.observeAll()
  expect(asked.filter((endpoint) => endpoint === 'b:1')).toHaveLength(2)
})

test('an address of the user that never answers is shown as a member', async () => {
  const { cluster, seen } = clusterOf(['a:1', 'b:1'], { 'a:1': says('a') })
  await cluster.discover()
  expect(seen()).toEqual({ a: 'ok', 'b:1': 'refused' })
  expect(cluster.forget('b:1')).toBeNull()
  expect(cluster.membership.given).toEqual(['a:1'])
})

test('a member that the engine forgot stays, and can be removed once nobody names it', async () => {
  const answers: Record<string, MemberResponse> = {
    'a:1': says('a', { members: [member('a'), member('b')] }),
    'b:1': says('b'),
  }
  const { cluster, seen } = clusterOf(['a:1'], answers)
  await cluster.discover()
  delete answers['b:1']
  await cluster.observeAll()
  expect(cluster.forget('b')).toBe('a')
  answers['a:1'] = says('a')
  await cluster.observeAll()
  expect(seen()).toEqual({ a: 'ok', b: 'refused' })
  expect(cluster.forget('b')).toBeNull()
  await cluster.observeAll()
  expect(seen()).toEqual({ a: 'ok' })
})

test('an endpoint that does not tell whose it is stands for a member, until it names the members', async () => {
  const answers = {
    'alias:1': says('', { memberId: null, clusterId: null, members: null }),
    'a:1': says('a'),
    'b:1': says('b'),
  }
  const { cluster, seen } = clusterOf(['alias:1'], answers)
  await cluster.discover()
  expect(seen()).toEqual({ 'alias:1': 'ok' })
  answers['alias:1'] = says('', { memberId: null, members: [member('a'), member('b')] })
  await cluster.discover()
  expect(seen()).toEqual({ a: 'ok', b: 'ok' })
})

test('a first look waits for a member that has more to tell, and keeps its notes and its label', async () => {
  const pendingUpdate = new Promise<void>((resolve) =>
    setTimeout(() => {
      answers['a:1'] = says('a', {
        members: [{ ...member('a'), notes: { group: 'west' } }, member('b')],
        label: 'Toy 1 in a box',
      })
      resolve()
    }, 100),
  )
  const answers: Record<string, MemberResponse> = {
    'a:1': says('a', { pendingUpdate }),
    'b:1': says('b', { members: [{ ...member('a'), notes: { group: 'east' } }] }),
  }
  const { cluster, seen } = clusterOf(['a:1'], answers)
  await cluster.discover()
  expect([seen(), cluster.membership.members[0]?.notes, cluster.engine]).toEqual([
    { a: 'ok', b: 'ok' },
    { group: 'west' },
    'Toy 1 in a box',
  ])
})

test('a member without an address does not ask for one that the user has given already', async () => {
  const { cluster } = clusterOf(['a:1', 'dead:1'], {
    'a:1': says('a', { members: [member('a'), { ...member('b'), addresses: [] }] }),
  })
  await cluster.discover()
  expect(cluster.moment().observations.find(({ nodeId }) => nodeId === 'b')?.reason).toContain(
    'This member’s address may be dead:1, but no member has responded there.',
  )
})

test.for([
  ['refused', 'down', ['dead:1', 'dead:2']],
  ['unknown', 'up', ['dead:1', 'dead:2']],
  ['unknown', 'down', ['dead:1']],
  ['unknown', 'down', ['dead:1', 'foreign:1']],
] as const)('two members without an address are %s if one is %s, and %j is left over', async ([expected, c, given]) => {
  const own = says('a', {
    members: [member('a'), ...['b', 'c'].map((id) => ({ ...member(id), addresses: [] }))],
    report: buildObservation({ rttMs: 1, groups: [], version: '1', peerStatus: { b: 'down', c } }),
  })
  const answers = { 'a:1': own, 'foreign:1': says('x', { clusterId: 'other', members: null }) }
  const { cluster, seen } = clusterOf(['a:1', ...given], answers, null, { isSidePort: true })
  await cluster.discover()
  expect(seen()).toEqual({ a: 'ok', b: expected, c: expected })
  expect(cluster.expected.map(({ endpoint }) => endpoint)).toEqual(['a:1', '', ''])
})

test('a password that was not kept is not said to be rejected', async () => {
  const { cluster } = clusterOf(['a:1'], {}, missingSecretError('password'))
  await cluster.observeAll()
  const { sentence, issues } = derive(cluster.moment(), 0)
  expect([sentence, ...issues.map((each) => each.sentence)].map((each) => renderMessage(each))).toEqual([
    'Unknown. The password or key is unavailable; restore it or enter it again.',
    'Quorate lacks the password or key for a:1.',
  ])
})
