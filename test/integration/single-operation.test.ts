/**
 * An operation without a session, on real nodes: it costs one entry of the log, and takes effect once however often it
 * is sent.
 */
import net, { type AddressInfo } from 'node:net'
import { describe, expect, onTestFinished, test } from 'vitest'
import { isUnknown } from '#core/observation'
import { createClient, operateOnce, type Client } from '#managed/runtime/client'
import { clientCredentials, type ProcessCluster } from './support/agent-process'
import { testCluster } from './support/cluster'
import { until } from './support/until'

const TIMEOUT_MS = 30_000
const ADD = { kind: 'add', key: 'visits', delta: 1 } as const

/** Passes on what client and member say, and can keep the answers of the member back. */
async function startRelay(to: number) {
  const pairs = new Set<readonly [net.Socket, net.Socket]>()
  let isHeld = false
  const server = net.createServer((near) => {
    const far = net.connect(to, '127.0.0.1')
    const pair = [near, far] as const
    pairs.add(pair)
    near.on('data', (bytes) => far.write(bytes))
    far.on('data', (bytes) => {
      if (!isHeld) near.write(bytes)
    })
    for (const each of pair) {
      each.on('error', () => undefined)
      each.on('close', () => {
        pairs.delete(pair)
        for (const socket of pair) socket.destroy()
      })
    }
  })
  const cut = (): void => {
    isHeld = false
    for (const [near] of pairs) near.destroy()
  }
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve)
  })
  onTestFinished(() => {
    server.close()
    cut()
  })
  return {
    port: (server.address() as AddressInfo).port,
    hold: () => {
      isHeld = true
    },
    cut,
  }
}

function clientAt({ plan }: ProcessCluster, port: number): Client {
  const signing = plan.signCommand === undefined ? {} : { signCommand: plan.signCommand }
  const client = createClient({
    credentials: clientCredentials(plan),
    protocol: plan.protocol ?? 'raft',
    members: plan.members.map((each) => ({ ...each, port })),
    ...signing,
  })
  onTestFinished(() => {
    client.close()
  })
  return client
}

async function entriesOf(cluster: ProcessCluster): Promise<number> {
  const last = (await cluster.agent('n1').observe()).groups[0]?.log.last
  if (last === undefined || isUnknown(last)) throw new Error('a node knows its log')
  return Number(last.value)
}

const addTo = ({ cluster }: Client) => operateOnce(cluster, ADD, cluster.nowMs() + TIMEOUT_MS)
const answered = (value: number) => ({ kind: 'answered', reply: { kind: 'number', value } })

// A member alone never loses an election: each entry is the client's.
describe.each(['raft', 'paxos', 'pbft'] as const)('an operation without a session, under %s', (protocol) => {
  test('costs one entry, and a retry after a lost answer changes nothing', async () => {
    const cluster = await testCluster(1, { protocol })
    const relay = await startRelay(cluster.plan.members[0]?.port ?? 0)
    const client = clientAt(cluster, relay.port)
    expect(await addTo(client)).toEqual(answered(1))
    const before = await entriesOf(cluster)
    for (const value of [2, 3, 4]) expect(await addTo(client)).toEqual(answered(value))
    expect(await entriesOf(cluster)).toBe(before + 3)

    const run = client.cluster.run.bind(client.cluster)
    client.cluster.run = (operation) => {
      if (operation.kind === 'propose') relay.hold()
      run(operation)
    }
    const retried = addTo(client)
    await until('the operation to be in the log', TIMEOUT_MS, async () => (await entriesOf(cluster)) > before + 3)
    relay.cut()
    expect(await retried).toEqual(answered(5))
    client.cluster.run = run
    expect(await addTo(client)).toEqual(answered(6))
  })
})
