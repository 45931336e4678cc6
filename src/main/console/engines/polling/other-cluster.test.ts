import { describe, expect, test } from 'vitest'
import type { ClusterMoment, GroupObservation } from '#core/observation'
import { DEFAULT_THRESHOLDS, INITIAL_DERIVATION_STATE, resolveCluster } from '#core/observe'
import type { EngineSpec, MemberResponse } from '../engine'
import { newMembership } from './membership'
import { buildLogObservation, buildObservation } from './observation-builders'
import { replayCluster, resumeCluster } from './replay.fixture'

const TOY: EngineSpec = {
  id: 'toy',
  name: 'Toy',
  tls: { scheme: 'toys' },
  defaultPort: 1,
  fields: [],
  rules: [],
  greeting: { send: '', pattern: /toy/ },
}
const ALL = ['a', 'b', 'c']

function server(memberId: string, leaderId: string | null, ids = ALL, clusterId = 'one'): () => MemberResponse {
  const members = ids.map((id) => ({ id, name: id, voter: true, address: `${id}:1`, addresses: [`${id}:1`] }))
  const group: GroupObservation = {
    groupId: 'raft',
    role: leaderId === memberId ? 'leader' : 'follower',
    fence: { kind: 'raft-term', value: 2n },
    leaderId,
    members,
    log: buildLogObservation({}),
    peers: [],
  }
  return () => ({ clusterId, memberId, members, report: buildObservation({ rttMs: 1, version: '1', groups: [group] }) })
}
const HEALTHY = { 'a:1': server('a', 'a'), 'b:1': server('b', 'a'), 'c:1': server('c', 'a') }
const REPORTED = {
  margin: { voters: 3, canLose: 0 },
  issues: [{ code: 'other-cluster', severity: 'critical', nodeId: 'c' }],
}

describe.each([
  ['another cluster id', server('c', 'c', ['c'], 'two')],
  ['the same ids', server('c', 'c', ['c'])],
  ['no leader yet', server('c', null, ['c'])],
  ['another member id', server('x', 'x', ['x'])],
])('a member that returns alone with %s', (_, stray) => {
  test('is critical, also during an election, until it rejoins', async () => {
    const look = replayCluster(TOY, 'a:1')
    await look(HEALTHY)
    expect(await look({ ...HEALTHY, 'c:1': stray })).toMatchObject(REPORTED)
    const electing = { 'a:1': server('a', null), 'b:1': server('b', null), 'c:1': stray }
    expect((await look(electing)).codes).toContain('other-cluster')
    expect((await look(HEALTHY)).codes).toEqual([])
  })

  test.each(['c:1,a:1,b:1', 'a:1,b:1,c:1', 'c:1,b:1', 'b:1'])('shows at a first look at %s', async (given) => {
    expect(await replayCluster(TOY, ...given.split(','))({ ...HEALTHY, 'c:1': stray })).toMatchObject(REPORTED)
  })
})

test('a stray member that was discovered does not displace the others by responding first', async () => {
  const responses = { 'a:1': server('a', 'a', ['a']), 'b:1': server('b', 'b'), 'c:1': server('c', 'b') }
  expect(await replayCluster(TOY, 'c:1')(responses)).toMatchObject({ margin: { voters: 3 }, codes: ['other-cluster'] })
})

test('a deposed leader that has missed its removal does not accuse its successor', async () => {
  const look = replayCluster(TOY, 'a:1')
  await look(HEALTHY)
  const left = { 'b:1': server('b', 'b', ['b', 'c']), 'c:1': server('c', 'b', ['b', 'c']) }
  expect((await look({ ...HEALTHY, ...left })).codes).not.toContain('other-cluster')
})

test('the last member may be forced to go on alone', async () => {
  const look = replayCluster(TOY, 'a:1')
  await look(HEALTHY)
  await look({})
  expect((await look({ 'c:1': server('c', 'c', ['c']) })).codes).not.toContain('other-cluster')
})

test('after a restart of the console, a stray member that responds first does not displace the stored ones', async () => {
  const membership = {
    ...newMembership(['c:1']),
    engineClusterId: 'one',
    members: ['c', 'a', 'b'].map((id) => ({ id, name: id, voter: true, addresses: [`${id}:1`] })),
  }
  const look = resumeCluster(TOY, membership)
  const responses = { ...HEALTHY, 'c:1': server('c', 'c', ['c']) }
  await look(responses)
  expect(await look(responses)).toMatchObject(REPORTED)
})

describe('a cluster that has never formed', () => {
  const GIVEN = ['a:1', 'b:1', 'c:1']
  const waiting = (id: string) => server(id, null, ALL, `of ${id}`)
  const APART = { 'a:1': waiting('a'), 'b:1': waiting('b'), 'c:1': waiting('c') }
  const endpointsOf = ({ moment }: { moment: ClusterMoment }) => moment.expected.map(({ endpoint }) => endpoint).sort()

  test('keeps every address, and becomes an ordinary one under a new id', async () => {
    const look = replayCluster(TOY, ...GIVEN)
    for (const responses of [{}, APART, APART, {}]) expect(endpointsOf(await look(responses))).toEqual(GIVEN)
    await look(HEALTHY)
    const formed = await look(HEALTHY)
    expect(formed).toMatchObject({ codes: [], margin: { voters: 3, canLose: 1 } })
    expect(endpointsOf(formed)).toEqual(GIVEN)
  })

  test('is not replaced by another once it has worked', async () => {
    const look = replayCluster(TOY, ...GIVEN)
    await look({ 'a:1': server('a', null) })
    await look(HEALTHY)
    await look(APART)
    expect((await look(APART)).moment.observations.filter((each) => each.isOtherCluster)).toHaveLength(3)
  })

  test('shows the addresses that have not joined its only member, until they do', async () => {
    const look = replayCluster(TOY, ...GIVEN)
    const alone = await look({ 'a:1': server('a', 'a', ['a']) })
    expect(endpointsOf(alone)).toEqual(GIVEN)
    expect(alone.margin).toMatchObject({ voters: 1 })
    expect(await look(HEALTHY)).toMatchObject({ codes: [], margin: { voters: 3 } })
  })

  test.each([false, true])('neither counts an outsider nor routes to it (forgets members: %s)', async (forgets) => {
    const look = replayCluster({ ...TOY, ...(forgets && { forgetsMembers: true }) }, 'x:1', ...GIVEN)
    const outsider = { 'x:1': server('x', 'x', ['x'], 'two') }
    const all = await look({ ...outsider, ...HEALTHY })
    expect(endpointsOf(all)).toEqual([...GIVEN, 'x:1'])
    expect(all.moment.expected.filter(({ voter }) => !voter)).toMatchObject([{ endpoint: 'x:1' }])
    expect(all.margin).toMatchObject({ voters: 3, canLose: 1 })
    const { moment } = await look(outsider)
    const input = { moment, thresholds: DEFAULT_THRESHOLDS, prior: INITIAL_DERIVATION_STATE, isManaged: false }
    expect(resolveCluster(input, null, null)).toMatchObject({ last: null })
  })
})
