import { expect, onTestFinished, test } from 'vitest'
import { farDeadline, pastDeadline } from '#test/integration/support/deadline'
import type { Operation, Outcome } from '../../core/client'
import { connectCluster } from './connect'
import * as fixture from './scripted-node.fixture'
import type { MemberAddress, OperationClient } from './types'

type Behaviour = fixture.Behaviour
const scripted = (nodeId: string, behaviour: Behaviour) => fixture.scripted(nodeId, behaviour, onTestFinished)

const leads =
  (
    term: number,
    then: Behaviour = (request, reply) => {
      reply({ code: 'ok', id: request.id, payload: request.payload })
    },
  ): Behaviour =>
  (request, reply, socket) => {
    if (request.kind === 'who-leads') reply({ code: 'leading', id: request.id, term })
    else then(request, reply, socket)
  }
const follows: Behaviour = (request, reply) => {
  reply({ code: 'not-leader', id: request.id, leaderId: '', host: '', port: 0 })
}
const silent: Behaviour = () => {
  /* no answer, ever */
}

function clientOf(members: readonly MemberAddress[]): OperationClient {
  const client = connectCluster({ credentials: fixture.CLIENT, members })
  onTestFinished(() => {
    client.close()
  })
  return client
}

const run = (client: OperationClient, text: string, more: Partial<Operation> = {}): Promise<Outcome> =>
  new Promise((done) => {
    client.run({
      kind: 'propose',
      payload: Buffer.from(text),
      repeatable: true,
      deadlineMs: farDeadline(),
      done,
      ...more,
    })
  })
const soon = (): number => performance.now() + 150

test('finds the leader and follows it when another takes its place', async () => {
  const [one, two] = [await scripted('n1', follows), await scripted('n2', leads(1))]
  const client = clientOf([one, two])
  expect(await run(client, 'a')).toMatchObject({ kind: 'ok', repeated: false })
  two.behave(follows)
  one.behave(leads(2))
  expect(await run(client, 'b')).toMatchObject({ kind: 'ok', repeated: false })
  expect([one.proposals, two.proposals]).toEqual([['b'], ['a', 'b']])
})

test('a higher term wins over a deposed leader', async () => {
  const [old, successor] = [await scripted('n1', leads(1)), await scripted('n2', follows)]
  const client = clientOf([old, successor])
  await run(client, 'a')
  old.behave(leads(1, silent))
  successor.behave(leads(2))
  expect(await run(client, 'b')).toMatchObject({ kind: 'ok', repeated: true })
  expect(client.leader()).toBe('n2')
})

test('after a broken connection a repeatable operation is retried, and any other is unknown', async () => {
  const node = await scripted(
    'n1',
    leads(1, (_request, _reply, socket) => {
      socket.destroy()
    }),
  )
  const client = clientOf([node])
  expect(await run(client, 'once', { repeatable: false })).toMatchObject({ kind: 'unknown' })
  const repeated = run(client, 'again')
  await expect.poll(() => node.proposals.length).toBeGreaterThan(2)
  node.behave(leads(1))
  expect(await repeated).toMatchObject({ kind: 'ok', repeated: true })
  expect(node.proposals.filter((text) => text === 'once')).toHaveLength(1)
})

test('at the deadline: unknown if it was sent, failed if it certainly was not', async () => {
  const node = await scripted('n1', leads(1, silent))
  const client = clientOf([node])
  expect(await pastDeadline(run(client, 'sent'), () => node.proposals.length > 0)).toMatchObject({ kind: 'unknown' })
  node.behave(follows)
  const leaderless = clientOf([await scripted('n2', follows)])
  expect(await run(leaderless, 'held', { deadlineMs: soon() })).toMatchObject({ kind: 'failed', code: 'no-leader' })
  expect(await run(client, 'read', { kind: 'read', deadlineMs: soon() })).toMatchObject({ kind: 'failed' })
})

test('busy is retried, and too-large is final', async () => {
  let refusals = 3
  const node = await scripted(
    'n1',
    leads(1, (request, reply) => {
      if (Buffer.from(request.payload).toString() === 'large') reply({ code: 'too-large', id: request.id })
      else if (refusals-- > 0) reply({ code: 'busy', id: request.id })
      else reply({ code: 'ok', id: request.id, payload: request.payload })
    }),
  )
  const client = clientOf([node])
  expect(await run(client, 'a')).toMatchObject({ kind: 'ok', repeated: false })
  expect(await run(client, 'large')).toMatchObject({ kind: 'failed', code: 'too-large' })
})

test('closing completes pending operations and rejects new ones', async () => {
  const node = await scripted('n1', leads(1, silent))
  const client = clientOf([node])
  const waiting = run(client, 'a')
  await expect.poll(() => node.proposals.length).toBe(1)
  client.close()
  expect(await waiting).toMatchObject({ kind: 'unknown' })
  expect(await run(client, 'b')).toMatchObject({ kind: 'failed', code: 'closed' })
})

const freshness = { position: { lineage: 'demo', index: 7 }, ageMs: 12 }
const upToDate: Behaviour = ({ id, payload }, reply) => {
  reply({ code: 'ok-at', id, freshness, payload })
}
const CAUSAL = { kind: 'read', requirement: { level: 'causal', after: freshness.position } } as const

test('a weak read needs no leader, and skips lagging members, silent members and witnesses', async () => {
  const members = [
    await scripted('n1', upToDate),
    await scripted('n2', upToDate),
    await scripted('n3', upToDate),
    await scripted('n4', upToDate),
  ] as const
  const client = clientOf(members)
  for (const { nodeId } of members)
    expect(await run(client, 'k', { ...CAUSAL, member: nodeId, deadlineMs: Infinity })).toMatchObject({
      source: { by: [nodeId] },
    })
  let refusals = 0
  members[0].behave(({ id }, reply) => {
    refusals += 1
    reply({ code: 'not-yet', id })
  })
  members[1].behave(({ id }, reply) => {
    reply({ code: 'no-data', id })
  })
  members[2].behave(silent)
  expect(await run(client, 'k', { ...CAUSAL, lane: 0, deadlineMs: Infinity })).toMatchObject({
    kind: 'ok',
    source: { by: ['n4'], ...freshness },
  })
  refusals = 0
  expect(await pastDeadline(run(client, 'k', { ...CAUSAL, member: 'n1' }), () => refusals > 1)).toMatchObject({
    kind: 'failed',
    code: 'not-yet',
  })
  expect(await run(client, 'k', { ...CAUSAL, member: 'n2', deadlineMs: Infinity })).toMatchObject({
    kind: 'failed',
    code: 'no-data',
  })
})

test('in a leaderless group a write with a lost reply is not retried, and one for a member that is down fails', async () => {
  const hangsUp: Behaviour = (_request, _reply, socket) => {
    socket.destroy()
  }
  const [one, two] = [await scripted('n1', hangsUp), await scripted('n2', hangsUp)]
  const client = connectCluster({
    protocol: 'quorum',
    credentials: fixture.CLIENT,
    members: [{ ...one, nodeId: 'n0', tunnel: () => Promise.resolve(null) }, one, two],
  })
  onTestFinished(() => {
    client.close()
  })
  expect(await run(client, 'add 1', { deadlineMs: Infinity })).toMatchObject({ kind: 'unknown' })
  expect([...one.proposals, ...two.proposals]).toEqual(['add 1'])
  expect(await run(client, 'add 2', { member: 'n0', deadlineMs: soon() })).toMatchObject({
    kind: 'failed',
    code: 'member-down',
  })
})
