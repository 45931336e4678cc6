import { beforeEach, describe, expect, it } from 'vitest'
import type { Control, FrameRefusal } from '#managed/core/machine'
import { encodeMessage, type Message } from '#managed/core/replication/ordered'
import { MemoryDisk } from '../../group/memory-disk'
import { Scenario } from './scenario'

const ROUTES = [
  { name: 'primary-backup', reader: 'n1' },
  { name: 'chain', reader: 'n3' },
] as const
let scenario: Scenario
let group: Scenario['group']

function begin(...args: ConstructorParameters<typeof Scenario>): void {
  scenario = new Scenario(...args)
  group = scenario.group
  expect(scenario.write('n1', 'a')).toBe('applied')
}

/** Copies a member's disk. Returns a function that restarts the member on the copy. */
function backUp(id: string): () => void {
  const [node, disk] = [group.node(id), new MemoryDisk()]
  disk.append(node.disk.records(), () => undefined)
  disk.sync()
  return () => {
    node.crash()
    node.disk = disk
    node.restart()
  }
}

function runControl(id: string, control: Control): ReturnType<Scenario['outcome']> {
  const request = group.control(id, control)
  scenario.run()
  return scenario.outcome(request)
}

describe.each(ROUTES)('members of $name', ({ name }) => {
  beforeEach(() => {
    begin(name, { limits: { trailingEntriesMax: 0, snapshotChunkBytes: 1 } })
  })

  it('crash one after the other, and a write that waited for them completes', () => {
    for (const id of ['n3', 'n2']) {
      group.node(id).crash()
      const [write] = group.propose('n1', id)
      expect(scenario.outcome(write)).toBeUndefined()
      scenario.run()
      expect(scenario.outcome(write)?.kind).toBe('applied')
    }
    expect(scenario.order).toBe('n1')
  })

  it('exclude one whose disk stalls, until it recovers', () => {
    group.node('n2').isDiskHeld = true
    scenario.write('n1', 'b')
    scenario.run(60)
    expect(scenario.order).toBe('n1 n3')
    group.node('n2').isDiskHeld = false
    scenario.run()
    expect(scenario.order).toBe('n1 n3 n2')
  })

  it('do not keep evicting each other over one broken link', () => {
    group.cutLink('n1', 'n2')
    scenario.run(200)
    expect(scenario.configuration.epoch).toBe(2)
  })

  it.each(['n1', 'n2', 'n3'])('lose nothing when %s comes back with an older disk', (id) => {
    const restore = backUp(id)
    scenario.write('n1', 'b')
    restore()
    scenario.run(40)
    expect(scenario.configuration.members).toHaveLength(3)
    for (const { state } of group.all) expect(state.commands).toEqual(['a', 'b'])
  })

  it('put the newest log first when all restart and nobody remembers the last commit', () => {
    const restore = backUp('n1')
    scenario.write('n1', 'b')
    for (const each of [backUp('n2'), backUp('n3'), restore]) each()
    scenario.run()
    for (const { state } of group.all) expect(state.commands).toEqual(['a', 'b'])
  })

  it('stop and report data loss when only a stale disk is left', () => {
    const restore = backUp('n1')
    scenario.write('n1', 'b')
    for (const id of ['n2', 'n3']) group.node(id).crash()
    scenario.run()
    restore()
    scenario.run(60)
    expect(scenario.write('n1', 'c')).toBe('not-leader')
    expect(group.node('n1').events).toContainEqual({ kind: 'forgot', index: 3, lastIndex: 2 })
  })
})

describe.each(ROUTES)('an operator of $name', ({ name }) => {
  beforeEach(() => {
    begin(name, { limits: { trailingEntriesMax: 0, snapshotChunkBytes: 1 } })
  })

  it('adds a member by snapshot, transfers leadership to it, and cannot remove the last member', () => {
    const without = (...ids: string[]): Control => ({
      kind: 'change-members',
      mode: 'auto',
      changes: ids.map((id) => ({ kind: 'remove', id })),
    })
    for (const node of group.all) node.snapshot()
    const added = group.join('n4')
    expect(
      runControl('n1', {
        kind: 'change-members',
        mode: 'auto',
        changes: [{ kind: 'set', id: 'n4', address: 'n4', member: 'voter', promote: false }],
      }),
    ).toEqual({ kind: 'done' })
    expect(added.driver.statistics().snapshots.installed).toBe(1)
    expect(runControl('n1', { kind: 'transfer-leadership', to: 'n4' })).toEqual({ kind: 'done' })
    expect(runControl('n4', without('n1', 'n2', 'n3'))).toEqual({ kind: 'done' })
    expect(runControl('n4', without('n4'))).toMatchObject({ code: 'would-lose-quorum' })
    expect([scenario.order, added.state.commands]).toEqual(['n4', ['a']])
  })

  it('finds the intact logs untouched after a member with a stale disk has continued alone', () => {
    const restore = backUp('n1')
    for (const command of ['b', 'c']) scenario.write('n1', command)
    scenario.run()
    scenario.write('n1', 'd')
    for (const node of group.all) node.crash()
    restore()
    scenario.run(40)
    for (const node of group.all) node.restart()
    scenario.run()
    expect(
      group.all.map(({ machine, events }) => [
        machine.status().lastIndex,
        events.some(({ kind }) => kind === 'forgot'),
      ]),
    ).toEqual([
      [3, true],
      [5, false],
      [5, false],
    ])
  })

  it('sees a member join although an earlier joiner makes no progress', () => {
    for (const id of ['n2', 'n3']) scenario.isolate(id)
    scenario.run()
    scenario.heal()
    group.loses = ({ to, kind }) => to === 'n2' && kind === 'entries'
    scenario.run(250)
    expect(scenario.order).toBe('n1 n3')
  })

  it('sees the lag on the link to the slow member only', () => {
    group.node('n3').isDiskHeld = true
    scenario.write('n1', 'b')
    scenario.run(2)
    expect(
      group.all.flatMap(({ machine }) => machine.describe().peers.map(({ id, lag }) => [id, lag.entries])),
    ).toEqual([
      ['n2', 0n],
      ['n3', 1n],
    ])
  })
})

describe.each(ROUTES)('a strong read of $name', ({ name, reader }) => {
  beforeEach(() => {
    begin(name)
  })

  it('waits for every member, and ignores confirmations of an earlier round', () => {
    group.loses = ({ kind, from }) => kind === 'confirmed' && from === 'n2'
    const earlier = group.read(reader)
    scenario.run(40)
    expect(scenario.outcome(earlier)?.kind).toBe('dropped')
    const late = group.sent.filter(group.loses)
    const read = group.read(reader)
    group.settle()
    for (const packet of late) group.deliver(packet, () => false)
    expect(scenario.outcome(read)).toBeUndefined()
    group.loses = () => false
    scenario.run(3)
    expect(scenario.outcome(read)).toEqual({ kind: 'answered', reply: '1' })
  })

  it('waits for the first entry of a new epoch', () => {
    for (const { id } of group.all) backUp(id)()
    group.loses = ({ kind }) => kind === 'entries'
    scenario.run(5)
    const read = group.read(reader)
    expect(scenario.outcome(read)).toBeUndefined()
    group.loses = () => false
    scenario.run()
    expect(scenario.outcome(read)).toEqual({ kind: 'answered', reply: '1' })
  })

  it('waits for a joiner, which may have continued alone', () => {
    scenario.isolate('n2')
    scenario.run()
    scenario.heal()
    scenario.run(1)
    group.run(20)
    group.isolate('n2')
    scenario.isolated.add('n1').add('n3')
    const read = group.read(reader)
    scenario.run()
    expect(scenario.write('n2', 'b')).toBe('applied')
    expect(scenario.outcome(read)).toBeUndefined()
  })
})

const ENTRIES = {
  kind: 'entries',
  epoch: 1,
  attempt: 0,
  previous: 2,
  previousEpoch: 1,
  committed: 2,
  entries: [],
} as const
const HEAD = { index: 9, meta: Uint8Array.of(1), stateBytes: 0, stateHash: '', chunks: 0 }

it.each<[string, FrameRefusal, string, Message]>([
  ['entries from behind', 'second-leader', 'n3', ENTRIES],
  ['an epoch that nobody has reached', 'epoch-out-of-reach', 'n1', { ...ENTRIES, epoch: 2 ** 50 }],
  [
    'entries with a gap',
    'contradiction',
    'n1',
    { ...ENTRIES, entries: [{ index: 4, term: 1, kind: 'no-op', data: new Uint8Array() }] },
  ],
  ['another past', 'contradiction', 'n1', { ...ENTRIES, previousEpoch: 0 }],
  ['more stored than sent', 'index-out-of-reach', 'n3', { kind: 'stored', epoch: 1, index: 3, own: 3 }],
  ['a round that never began', 'contradiction', 'n3', { kind: 'confirmed', epoch: 1, round: 1 }],
  [
    'a snapshot without a state',
    'no-data',
    'n1',
    { kind: 'snapshot-chunk', epoch: 1, chunk: 0, head: HEAD, data: new Uint8Array() },
  ],
])('the middle of a chain rejects %s, and keeps working', (_what, refusal, from, message) => {
  begin('chain')
  group.node('n2').driver.receive(from, encodeMessage(message))
  expect(scenario.write('n1', 'b')).toBe('applied')
  expect(group.node('n2').events.at(-1)).toMatchObject({ kind: 'misbehaviour', nodeId: from, refusal })
})

it('a primary and its backups stay together when all their disks hang at once', () => {
  begin('primary-backup')
  for (const node of group.all) node.isDiskHeld = true
  scenario.write('n1', 'b')
  scenario.run(100)
  for (const node of group.all) node.isDiskHeld = false
  scenario.run()
  expect([scenario.configuration.epoch, scenario.write('n1', 'c')]).toEqual([1, 'applied'])
})

it('the head of a chain of five sends each value once', () => {
  begin('chain', { ids: ['n1', 'n2', 'n3', 'n4', 'n5'] })
  group.sent.length = 0
  for (let i = 0; i < 20; i++) scenario.write('n1', 'v'.repeat(256))
  expect(group.sent.filter(({ from }) => from === 'n1').reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThan(
    1.1 * 20 * 256,
  )
})
