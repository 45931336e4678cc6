import { expect, onTestFinished, test } from 'vitest'
import { farDeadline, pastDeadline } from '#test/integration/support/deadline'
import type { Operation, Outcome } from '../../core/client'
import { connectCluster } from './connect'
import * as fixture from './scripted-node.fixture'
import type { MemberAddress, OperationClient } from './types'

type Behaviour = fixture.Behaviour
const scripted = (nodeId: string, behaviour: Behaviour) => fixture.scripted(nodeId, behaviour, onTestFinished)

const replies =
  (text: string): Behaviour =>
  (request, reply) => {
    reply({ code: 'ok', id: request.id, payload: Buffer.from(text) })
  }
const repliesTentatively =
  (text: string, view: number): Behaviour =>
  (request, reply) => {
    reply({ code: 'tentative', id: request.id, view, payload: Buffer.from(text) })
  }
/** One behaviour after the other, for the same request. */
const both =
  (first: Behaviour, second: Behaviour): Behaviour =>
  (request, reply, socket) => {
    first(request, reply, socket)
    second(request, reply, socket)
  }
const silent: Behaviour = () => {
  /* no answer, ever */
}

async function four(behaviours: readonly Behaviour[]) {
  const nodes = await Promise.all(behaviours.map((behaviour, i) => scripted(`n${i + 1}`, behaviour)))
  return { nodes, client: clientOf(nodes) }
}

function clientOf(members: readonly MemberAddress[]): OperationClient {
  const client = connectCluster({ credentials: fixture.CLIENT, members, protocol: 'pbft' })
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
/** All members got the request, and their replies formed no quorum. */
const wasRetransmitted = (nodes: readonly { readonly proposals: readonly string[] }[]): boolean =>
  nodes.every(({ proposals }) => proposals.length > 0) && nodes.some(({ proposals }) => proposals.length > 1)
const textOf = (outcome: Outcome): string =>
  outcome.kind === 'ok' ? Buffer.from(outcome.reply).toString() : outcome.kind

test('all four members get the request, and two matching replies outvote a Byzantine and a silent one', async () => {
  const { nodes, client } = await four([replies('lie'), replies('truth'), replies('truth'), silent])
  expect(textOf(await run(client, 'a'))).toBe('truth')
  await expect.poll(() => nodes.every(({ proposals }) => proposals.includes('a'))).toBe(true)
  await expect.poll(() => client.outvoted().get('n1')).toBe(1)
  expect([...client.outvoted().keys()]).toEqual(['n1'])
})

test('no single reply is trusted, not even a rejection', async () => {
  const { nodes, client } = await four([
    replies('lie'),
    (request, reply) => {
      reply({ code: 'too-large', id: request.id })
    },
    silent,
    silent,
  ])
  expect(await pastDeadline(run(client, 'a'), () => wasRetransmitted(nodes))).toMatchObject({ kind: 'unknown' })
  expect(await run(client, 'a', { kind: 'read', deadlineMs: performance.now() + 300 })).toMatchObject({
    kind: 'failed',
    code: 'no-leader',
  })
})

test('enough matching rejections are trusted', async () => {
  const large: Behaviour = (request, reply) => {
    reply({ code: 'too-large', id: request.id })
  }
  const { client } = await four([large, large, replies('a'), silent])
  expect(await run(client, 'a')).toMatchObject({ kind: 'failed', code: 'too-large' })
})

test('only repeatable operations are retransmitted to members that have not replied', async () => {
  const { nodes, client } = await four([silent, silent, silent, silent])
  const repeated = run(client, 'again')
  const once = run(client, 'once', { repeatable: false })
  await expect
    .poll(() => nodes.every(({ proposals }) => proposals.filter((text) => text === 'again').length > 1))
    .toBe(true)
  for (const node of nodes) node.behave(replies('done'))
  expect(await repeated).toMatchObject({ kind: 'ok', repeated: true })
  expect(await pastDeadline(once, () => nodes.every(({ proposals }) => proposals.includes('once')))).toMatchObject({
    kind: 'unknown',
  })
  expect(nodes[0]?.proposals.filter((text) => text === 'once')).toHaveLength(1)
})

test('reads that differ because the state changed are retried, and count against no member', async () => {
  const { nodes, client } = await four([replies('1'), replies('2'), replies('3'), replies('4')])
  const reading = run(client, 'x', { kind: 'read' })
  for (const node of nodes) node.behave(replies('5'))
  expect(textOf(await reading)).toBe('5')
  expect(client.outvoted().size).toBe(0)
})

test('a member that went down and came back takes part again', async () => {
  let disconnects = 0
  const hangsUp: Behaviour = (_request, _reply, socket) => {
    disconnects += 1
    socket.destroy()
  }
  const { nodes, client } = await four([hangsUp, hangsUp, hangsUp, replies('done')])
  const waiting = run(client, 'a')
  await expect.poll(() => disconnects).toBeGreaterThan(3)
  nodes[0]?.behave(replies('done'))
  expect(textOf(await waiting)).toBe('done')
})

test('closing completes pending operations and rejects new ones', async () => {
  const { nodes, client } = await four([silent, silent, silent, silent])
  const waiting = run(client, 'a')
  await expect.poll(() => nodes.every(({ proposals }) => proposals.length > 0)).toBe(true)
  client.close()
  expect(await waiting).toMatchObject({ kind: 'unknown' })
  expect(await run(client, 'b')).toMatchObject({ kind: 'failed', code: 'closed' })
})

test('tentative replies are accepted only from a quorum in one view', async () => {
  const { client } = await four([
    repliesTentatively('done', 2),
    repliesTentatively('done', 2),
    repliesTentatively('done', 2),
    silent,
  ])
  expect(textOf(await run(client, 'a'))).toBe('done')
  const { nodes, client: other } = await four([
    repliesTentatively('done', 2),
    repliesTentatively('done', 2),
    repliesTentatively('done', 1),
    silent,
  ])
  expect(await pastDeadline(run(other, 'a'), () => wasRetransmitted(nodes))).toMatchObject({ kind: 'unknown' })
})

test('a final reply that differs from the tentative one is not a contradiction', async () => {
  const { client } = await four([
    both(repliesTentatively('undone', 0), replies('done')),
    both(repliesTentatively('undone', 0), replies('done')),
    both(repliesTentatively('done', 1), replies('done')),
    silent,
  ])
  expect(textOf(await run(client, 'a'))).toBe('done')
  expect(client.outvoted().size).toBe(0)
})
