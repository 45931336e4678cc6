/** Clusters of other protocols than Raft: what is remembered of them, their keys, their liars and their members. */
import { mkdirSync, readFileSync, statSync, writeFileSync, existsSync } from 'node:fs'
import { createPrivateKey, createPublicKey, sign as signBytes } from 'node:crypto'
import path from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { ok } from '#core/base'
import { optionsOf } from '#managed/core/protocols'
import type { ProtocolName } from '#managed/core/machine'
import { encodeStatement } from '#managed/core/pbft/codec'
import { Group } from '#managed/core/pbft/group'
import { proofOf, type SignedStatement } from '#managed/core/pbft/proof'
import type { Host } from '../hosts'
import {
  polledManagedClusters,
  FakeAgent,
  type FakeConsole,
  fakeEnvironment,
  baseObservation,
  startCluster,
  stateIn,
  raftObservation,
} from './agents.fixture'

let directory: string
let host: Host
let sandbox: FakeConsole
let agents: FakeAgent[]
let logged: string[]
let prepare: (agent: FakeAgent) => void
let membersTold: number

const log = (text: string): void => void logged.push(text)
const make = (): FakeConsole =>
  polledManagedClusters(onTestFinished, directory, () => host, {
    log: { info: log, warn: log, error: log },
    onMembers: () => void (membersTold += 1),
  })

beforeEach(() => {
  logged = []
  membersTold = 0
  prepare = () => {}
  ;({ directory, host, agents } = fakeEnvironment(
    onTestFinished,
    (pid, name) => new FakeAgent(pid, name),
    (agent) => prepare(agent),
  ))
  sandbox = make()
})

const running = (protocol: ProtocolName, nodes: number): Promise<string> => startCluster(sandbox, protocol, nodes)
const agentOf = (nodeId: string): FakeAgent =>
  agents.findLast((agent) => agent.name.endsWith(`/${nodeId}`)) as FakeAgent
const heard = (nodeId: string, kind: string) => agentOf(nodeId).received.filter((message) => message.kind === kind)
const fileOf = (clusterId: string): unknown =>
  JSON.parse(readFileSync(path.join(directory, clusterId, 'cluster.json'), 'utf8'))
const stateOf = (clusterId: string) => stateIn(sandbox, clusterId)

const FOUR = ['n1', 'n2', 'n3', 'n4']
/** All take `leader` for the leader of these voters. */
async function leads(leader: string, voters: readonly string[], learners: readonly string[] = []): Promise<void> {
  for (const id of [...voters, ...learners]) {
    const agent = agentOf(id)
    agent.observation = raftObservation(id, leader, [
      ...voters.map((each) => [each, 'voter'] as const),
      ...learners.map((each) => [each, 'learner'] as const),
    ])
    agent.outcome = id === leader ? { kind: 'done' } : { kind: 'not-leader', leaderId: leader }
    agent.emit({ kind: 'changed' })
  }
  await expect
    .poll(() => sandbox.expected([...new Set(agents.map(({ name }) => name.split('/')[0] ?? ''))][0] ?? '').length)
    .toBeGreaterThan(0)
  await expect.poll(() => heard(leader, 'observe').length).toBeGreaterThan(0)
}

describe('a cluster as it is remembered', () => {
  it('of the first version is one of Raft with voters for good', async () => {
    mkdirSync(path.join(directory, 'sandbox-old'))
    const nodes = [
      { nodeId: 'n1', port: 20_001 },
      { nodeId: 'n2', port: 20_002 },
      { nodeId: 'n3', port: 20_003 },
    ]
    writeFileSync(
      path.join(directory, 'sandbox-old', 'cluster.json'),
      JSON.stringify({ version: 1, clusterId: 'sandbox-old', name: 'Old', createdAtMs: 1, running: true, nodes }),
    )
    const found = await sandbox.load()
    expect(found.unreadable).toEqual([])
    const voters = nodes.map((node) => ({ ...node, member: 'voter' }))
    expect(found.files).toEqual([
      {
        version: 2,
        clusterId: 'sandbox-old',
        name: 'Old',
        createdAtMs: 1,
        running: true,
        protocol: 'raft',
        founders: voters,
        nodes: voters,
        nextNode: 4,
      },
    ])
    expect(await sandbox.start('sandbox-old')).toEqual(ok(null))
    expect(agentOf('n2').received[0]).toMatchObject({ kind: 'start-node', protocol: 'raft', keys: null, forced: null })
  })

  it('keeps its protocol over a restart of the console', async () => {
    const clusterId = await running('paxos', 3)
    expect(agentOf('n1').received[0]).toMatchObject({ protocol: 'paxos', keys: null })
    await sandbox.close()
    sandbox = make()
    await sandbox.load()
    expect(stateOf(clusterId)).toMatchObject({ protocol: 'paxos' })
  })
})

describe('what the nodes of a cluster run with', () => {
  it('is remembered, and told to each node at each start, those that are added later included', async () => {
    const created = await sandbox.create('Fast', 3, 'raft', {
      reads: 'lease',
      forwarding: true,
      snapshotAfterEntries: 500,
    })
    if (!created.ok) throw new Error(created.error.message)
    const { clusterId } = created.value
    await sandbox.start(clusterId)
    const options = { reads: 'lease', forwarding: true, snapshotAfterEntries: 500 }
    for (const id of ['n1', 'n2', 'n3']) expect(agentOf(id).received[0]).toMatchObject({ options })
    await leads('n1', ['n1', 'n2', 'n3'])
    expect(await sandbox.changeMembers(clusterId, { kind: 'add' })).toEqual(ok({ nodeId: 'n4' }))
    expect(agentOf('n4').received[0]).toMatchObject({ options })
    await sandbox.close()
    sandbox = make()
    expect((await sandbox.load()).files).toMatchObject([
      { version: 2, options: { reads: 'lease', forwarding: true, snapshotAfterEntries: 500 } },
    ])
    await sandbox.start(clusterId)
    expect(agentOf('n2').received[0]).toMatchObject({ options })
  })

  it('is nothing in particular where nothing was asked for', async () => {
    const clusterId = await running('paxos', 3)
    expect(agentOf('n1').received[0]).toMatchObject({ options: optionsOf('paxos') })
    expect(fileOf(clusterId)).not.toHaveProperty('options')
  })

  it('leaves a folder alone whose options are none', async () => {
    const clusterId = await running('raft', 1)
    await sandbox.close()
    writeFileSync(
      path.join(directory, clusterId, 'cluster.json'),
      JSON.stringify({ ...(fileOf(clusterId) as object), options: { reads: 'rumour' } }),
    )
    sandbox = make()
    expect(await sandbox.load()).toMatchObject({
      files: [],
      unreadable: [{ reason: { en: 'cluster.json has unexpected content.' } }],
    })
  })
})

describe('a PBFT cluster', () => {
  it('has a key pair for each node; the private half is for its owner alone and travels nowhere', async () => {
    const clusterId = await running('pbft', 4)
    const start = agentOf('n3').received[0]
    if (start?.kind !== 'start-node' || start.keys === null) throw new Error('it was started with keys')
    expect(start.keys.publicKeys.map(({ nodeId }) => nodeId)).toEqual(['n1', 'n2', 'n3', 'n4'])
    const file = path.join(directory, clusterId, 'n3', 'signing-key.pem')
    expect(start.keys.privateKeyFile).toBe(file)
    if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600)
    if (process.platform !== 'win32') expect(statSync(path.dirname(file)).mode & 0o777).toBe(0o700)
    const secret = readFileSync(file, 'utf8')
    const own = createPublicKey(createPrivateKey(secret)).export({ type: 'spki', format: 'der' }).toString('base64')
    expect(own).toBe(start.keys.publicKeys[2]?.key)
    const clients = path.join(directory, clusterId, 'client-key.pem')
    if (process.platform !== 'win32') expect(statSync(clients).mode & 0o777).toBe(0o600)
    expect(
      createPublicKey(createPrivateKey(readFileSync(clients)))
        .export({ type: 'spki', format: 'der' })
        .toString('base64'),
    ).toBe(start.keys.clientKey)
    expect(stateOf(clusterId).clientKeyFile).toBe(clients)
    const told = JSON.stringify([agents.map((agent) => agent.received), fileOf(clusterId), stateOf(clusterId), logged])
    for (const each of [secret, readFileSync(clients, 'utf8')])
      expect(told).not.toContain(each.split('\n')[1] ?? 'no key')
    expect(told).toContain(own)
  })

  it('has liars on command, over restarts, each a fault in force that can be undone', async () => {
    const clusterId = await running('pbft', 4)
    expect(heard('n1', 'behave')).toEqual([{ kind: 'behave', behaviour: 'honest' }])
    expect(sandbox.cluster(clusterId)?.setBehaviour('n1', 'equivocate')).toEqual(ok(null))
    expect(sandbox.cluster(clusterId)?.setBehaviour('n2', 'silent')).toEqual(ok(null))
    expect(stateOf(clusterId).faults).toMatchObject([
      { id: 'lie:n1', fault: { kind: 'lying', nodeId: 'n1', lie: 'equivocate' } },
      { id: 'lie:n2' },
    ])
    await sandbox.cluster(clusterId)?.act('n1', 'kill')
    await sandbox.cluster(clusterId)?.act('n1', 'start')
    expect(heard('n1', 'behave')).toEqual([{ kind: 'behave', behaviour: 'equivocate' }])
    expect(await sandbox.cluster(clusterId)?.removeFault('lie:n1')).toEqual(ok(null))
    expect(heard('n1', 'behave').at(-1)).toEqual({ kind: 'behave', behaviour: 'honest' })
    expect(await sandbox.cluster(clusterId)?.removeFault('lie:n1')).toMatchObject({ error: { code: 'not-found' } })
    await sandbox.cluster(clusterId)?.healAll()
    expect(stateOf(clusterId).faults).toEqual([])
    expect(heard('n2', 'behave').at(-1)).toEqual({ kind: 'behave', behaviour: 'honest' })
  })

  it('remembers who is proved to have lied, checks the proof itself, and forgets it when an operator trusts the member again', async () => {
    const clusterId = await running('pbft', 4)
    const sign = (nodeId: string, digest: number): SignedStatement => {
      const statement = { kind: 'pre-prepare', view: 0, sequence: 1, digest: new Uint8Array(32).fill(digest) } as const
      const key = createPrivateKey(readFileSync(path.join(directory, clusterId, nodeId, 'signing-key.pem')))
      const signer = {
        sign: (bytes: Uint8Array) => new Uint8Array(signBytes(null, bytes, key)),
        verify: () => false,
        digest: (bytes: Uint8Array) => bytes,
      }
      return { ...statement, signature: new Group(clusterId, 'n1', FOUR, signer).sign(encodeStatement(0, statement)) }
    }
    const proofBy = (nodeId: string): string =>
      Buffer.from(proofOf(0, sign(nodeId, 1), sign(nodeId, 2))).toString('base64')
    const says = (nodeId: string, proof: string): void => {
      const agent = agentOf(nodeId)
      agent.observation = {
        ...baseObservation,
        nodeId,
        alarms: [{ code: 'misbehaviour', text: 'It lied.', about: 'n1', proof }],
      }
    }
    const toldBy = (nodeId: string) =>
      sandbox
        .cluster(clusterId)
        ?.moment()
        .observations.find((each) => each.nodeId === nodeId)?.alarms
    says('n3', proofBy('n3'))
    await expect.poll(() => toldBy('n3')).toEqual([{ code: 'misbehaviour', text: 'It lied.', about: 'n1' }])
    expect(stateOf(clusterId).proven).toBeUndefined()
    says('n2', proofBy('n1'))
    await expect.poll(() => stateOf(clusterId).proven).toEqual(['n1'])
    await expect.poll(() => fileOf(clusterId)).toMatchObject({ proofs: [{ nodeId: 'n1', proof: proofBy('n1') }] })
    await sandbox.cluster(clusterId)?.act('n4', 'restart')
    expect(agentOf('n4').received[0]).toMatchObject({ proofs: [{ nodeId: 'n1', text: 'It lied.' }] })

    expect(sandbox.cluster(clusterId)?.trust('n1')).toEqual(ok(null))
    expect(heard('n2', 'trust')).toEqual([{ kind: 'trust', nodeId: 'n1' }])
    expect(stateOf(clusterId).proven).toBeUndefined()
    expect(sandbox.cluster(clusterId)?.trust('n1')).toMatchObject({ error: { code: 'wrong-state' } })
    await expect.poll(() => fileOf(clusterId)).not.toHaveProperty('proofs')
  })

  it('keeps its members, and nobody is handed the lead', async () => {
    const clusterId = await running('pbft', 4)
    expect(await sandbox.changeMembers(clusterId, { kind: 'add' })).toMatchObject({
      error: { code: 'protocol-unsupported' },
    })
    expect(await sandbox.transferLeadership(clusterId, 'n2')).toMatchObject({ error: { code: 'protocol-unsupported' } })
  })
})

it('in a group that assumes honesty nobody can be made to lie', async () => {
  const clusterId = await running('raft', 3)
  expect(sandbox.cluster(clusterId)?.setBehaviour('n1', 'forge')).toMatchObject({
    error: { code: 'protocol-unsupported' },
  })
  expect(heard('n1', 'behave')).toEqual([])
})

describe('the members of a running cluster', () => {
  const THREE = ['n1', 'n2', 'n3']

  it('grow: the new node runs as a learner before the leader is asked, and everybody learns where it is', async () => {
    const clusterId = await running('raft', 3)
    await leads('n2', THREE)
    expect(await sandbox.changeMembers(clusterId, { kind: 'add' })).toEqual(ok({ nodeId: 'n4' }))
    expect(agentOf('n4').received[0]).toMatchObject({
      kind: 'start-node',
      members: [{ nodeId: 'n1', member: 'voter' }, {}, {}, { nodeId: 'n4', member: 'learner' }],
    })
    expect(heard('n2', 'control')).toMatchObject([
      { control: { kind: 'change-members', changes: [{ kind: 'set', id: 'n4', member: 'learner', promote: true }] } },
    ])
    expect(heard('n1', 'members').at(-1)).toMatchObject({ members: [{}, {}, {}, { nodeId: 'n4' }] })
    expect(fileOf(clusterId)).toMatchObject({
      running: true,
      nextNode: 5,
      founders: [{}, {}, {}],
      nodes: [{}, {}, {}, { nodeId: 'n4', member: 'learner', among: [{}, {}, {}, {}] }],
    })
    expect(membersTold).toBeGreaterThan(0)
    // It has caught up, by the leader's own word.
    await leads('n2', [...THREE, 'n4'])
    await expect.poll(() => stateOf(clusterId).nodes.at(-1)).toMatchObject({ nodeId: 'n4', member: 'voter' })
    await expect.poll(() => fileOf(clusterId)).toMatchObject({ nodes: [{}, {}, {}, { member: 'voter' }] })
    // Founders are told what they were created with, for that is what their log begins with.
    await sandbox.cluster(clusterId)?.act('n1', 'restart')
    expect(agentOf('n1').received[0]).toMatchObject({ members: [{ nodeId: 'n1' }, { nodeId: 'n2' }, { nodeId: 'n3' }] })
  })

  it('grow by a witness, which is one from the beginning and whose name is never given again', async () => {
    const clusterId = await running('raft', 3)
    await leads('n1', THREE)
    expect(await sandbox.changeMembers(clusterId, { kind: 'add', member: 'witness' })).toEqual(ok({ nodeId: 'n4' }))
    expect(agentOf('n4').received[0]).toMatchObject({ members: [{}, {}, {}, { nodeId: 'n4', member: 'witness' }] })
    expect(heard('n1', 'control')).toMatchObject([
      { control: { changes: [{ kind: 'set', id: 'n4', member: 'witness', promote: false }] } },
    ])
    expect(stateOf(clusterId).nodes.at(-1)).toMatchObject({ nodeId: 'n4', member: 'witness' })
    expect(await sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n4' })).toEqual(ok({ nodeId: 'n4' }))
    await sandbox.close()
    sandbox = make()
    await sandbox.load()
    await sandbox.start(clusterId)
    await leads('n1', THREE)
    expect(await sandbox.changeMembers(clusterId, { kind: 'add', member: 'learner' })).toEqual(ok({ nodeId: 'n5' }))
    expect(heard('n1', 'control').at(-1)).toMatchObject({
      control: { changes: [{ id: 'n5', member: 'learner', promote: false }] },
    })
  })

  it('have no witness in Paxos: nothing is started for one', async () => {
    const clusterId = await running('paxos', 3)
    await leads('n1', THREE)
    expect(await sandbox.changeMembers(clusterId, { kind: 'add', member: 'witness' })).toMatchObject({
      error: { code: 'protocol-unsupported', message: expect.stringContaining('Paxos has no witnesses') as unknown },
    })
    expect(agents).toHaveLength(3)
  })

  it('have on disk a name that the group is about to hear', async () => {
    const clusterId = await running('raft', 3)
    await leads('n1', THREE)
    let onDisk: unknown = null
    const leader = agentOf('n1')
    const post = leader.post.bind(leader)
    leader.post = (message) => {
      if (message.kind === 'control') onDisk = fileOf(clusterId)
      post(message)
    }
    expect(await sandbox.changeMembers(clusterId, { kind: 'add', member: 'witness' })).toEqual(ok({ nodeId: 'n4' }))
    expect(onDisk).toMatchObject({ nextNode: 5, nodes: [{}, {}, {}, { nodeId: 'n4' }] })
  })

  it('shrink: the group decides first, then the process ends and its folder goes; its name does not come back', async () => {
    const clusterId = await running('raft', 3)
    await leads('n1', THREE)
    expect(await sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n3' })).toEqual(ok({ nodeId: 'n3' }))
    expect(agentOf('n3').alive).toBe(false)
    expect(existsSync(path.join(directory, clusterId, 'n3'))).toBe(false)
    expect(stateOf(clusterId).nodes.map(({ nodeId }) => nodeId)).toEqual(['n1', 'n2'])
    await leads('n1', ['n1', 'n2'])
    expect(await sandbox.changeMembers(clusterId, { kind: 'add' })).toEqual(ok({ nodeId: 'n4' }))
  })

  it.each([
    [{ kind: 'add' }, 'n4', FOUR],
    [{ kind: 'remove', nodeId: 'n3' }, 'n3', ['n1', 'n2']],
  ] as const)('finish a change that an election interrupts: %o', async (change, nodeId, nodeIds) => {
    const clusterId = await running('raft', 3)
    await leads('n1', THREE)
    agentOf('n1').outcome = { kind: 'unknown', why: 'leadership-lost' }
    const changing = sandbox.changeMembers(clusterId, change)
    await expect.poll(() => heard('n1', 'control').length, { timeout: 5_000 }).toBeGreaterThan(1)
    agentOf('n2').outcome = { kind: 'refused', code: 'not-ready', message: 'Not yet.' }
    agentOf('n1').outcome = { kind: 'not-leader', leaderId: 'n2' }
    await expect.poll(() => heard('n2', 'control').length, { timeout: 5_000 }).toBeGreaterThan(0)
    const code = change.kind === 'add' ? 'nothing-to-do' : 'no-such-member'
    agentOf('n2').outcome = { kind: 'refused', code, message: 'It is so already.' }
    expect(await changing).toEqual(ok({ nodeId }))
    expect(stateOf(clusterId).nodes.map((each) => each.nodeId)).toEqual(nodeIds)
  })

  it('stay as they are where the group refuses: the node that was started is taken back', async () => {
    const clusterId = await running('raft', 3)
    await leads('n1', THREE)
    agentOf('n1').outcome = { kind: 'refused', code: 'change-in-flight', message: 'Another change is under way.' }
    expect(await sandbox.changeMembers(clusterId, { kind: 'add' })).toMatchObject({
      error: { code: 'group-refused', message: 'Another change is under way.' },
    })
    expect(agentOf('n4').alive).toBe(false)
    expect(stateOf(clusterId).nodes).toHaveLength(3)
    // It heard of n4, if only to refuse it.
    agentOf('n1').outcome = { kind: 'done' }
    expect(await sandbox.changeMembers(clusterId, { kind: 'add' })).toEqual(ok({ nodeId: 'n5' }))
    expect(await sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n9' })).toMatchObject({
      error: { code: 'not-found' },
    })
  })

  it('shrink though the leader is deposed meanwhile: the next one is asked', async () => {
    const clusterId = await running('raft', 3)
    await leads('n1', THREE)
    const outcomes: FakeAgent['outcome'][] = [{ kind: 'unknown', why: 'leadership-lost' }]
    const leader = agentOf('n1')
    const post = leader.post.bind(leader)
    leader.post = (message) => {
      if (message.kind === 'control') leader.outcome = outcomes.pop() ?? { kind: 'done' }
      post(message)
    }
    expect(await sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n3' })).toEqual(ok({ nodeId: 'n3' }))
    expect(heard('n1', 'control')).toHaveLength(2)
  })

  it('keep a node whose fate is not known: the group may count on it', async () => {
    const clusterId = await running('raft', 3)
    await leads('n1', THREE)
    agentOf('n1').outcome = { kind: 'unknown', why: 'leadership-lost' }
    const adding = sandbox.changeMembers(clusterId, { kind: 'add' })
    await expect.poll(() => heard('n1', 'control').length, { timeout: 5_000 }).toBeGreaterThan(1)
    const now = performance.now.bind(performance)
    const minuteLater = vi.spyOn(performance, 'now').mockImplementation(() => now() + 60_000)
    onTestFinished(() => minuteLater.mockRestore())
    expect(await adding).toMatchObject({ error: { code: 'unknown-outcome' } })
    expect(agentOf('n4').alive).toBe(true)
    expect(stateOf(clusterId).nodes).toHaveLength(4)
  })

  it('are asked who leads when the console does not know yet, and a process that ends leaves the outcome unknown', async () => {
    const clusterId = await running('raft', 3)
    for (const id of THREE)
      agentOf(id).outcome = id === 'n3' ? { kind: 'done' } : { kind: 'not-leader', leaderId: 'n3' }
    expect(await sandbox.transferLeadership(clusterId, null)).toEqual(ok(null))
    for (const id of THREE) agentOf(id).outcome = null
    const asked = sandbox.transferLeadership(clusterId, 'n2')
    await expect
      .poll(() =>
        THREE.some(
          (id) =>
            heard(id, 'control').length > 1 ||
            (id !== 'n3' &&
              heard(id, 'control').some(
                (each) =>
                  each.kind === 'control' && each.control.kind === 'transfer-leadership' && each.control.to === 'n2',
              )),
        ),
      )
      .toBe(true)
    for (const id of THREE) agentOf(id).end({ code: 1, signal: null })
    expect(await asked).toMatchObject({ error: { code: 'unknown-outcome' } })
  })
})
