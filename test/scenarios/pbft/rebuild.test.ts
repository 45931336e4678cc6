/** Rebuilding a PBFT replica that lost its disk: it returns with the same id and key, but not its earlier votes. */
import { describe, expect, it } from 'vitest'
import type { PbftMachine } from '#managed/core/pbft'
import type { GroupNode, Packet } from '../../group/group'
import { PbftGroup } from '../../group/pbft'

const SEEDS = 20
const STEPS = 700
const HEALED_ROUNDS_MAX = 40
const HISTORY = ['a', 'b', 'c', 'd', 'e', 'f']

let group: PbftGroup

function setUp(history: readonly string[] = HISTORY): void {
  group = new PbftGroup()
  for (const command of history) {
    group.request(command, ['n0'])
    group.settle()
  }
}

function handOver(isLost?: (packet: Packet) => boolean): void {
  const primary = group.all.find(({ machine }) => machine.status().isLeader)
  if (primary)
    group.node(primary.id).driver.control({ kind: 'transfer-leadership', to: null }, () => {
      /* the tests check the view instead */
    })
  group.run(60, isLost)
}

const accused = (): string[] =>
  group.all.flatMap(({ events }) => events.flatMap((event) => (event.kind === 'misbehaviour' ? [event.nodeId] : [])))
const isVoteFrom = ({ from, kind }: Packet, node: GroupNode<PbftMachine>): boolean =>
  from === node.id && ['pre-prepare', 'prepare', 'commit', 'view-change', 'new-view'].includes(kind)

describe('a replica that lost its disk', () => {
  it.each(['n0', 'n1', 'n2', 'n3'])(
    'recovers its state at once, and votes after a view change and a checkpoint, even when idle: %s',
    (id) => {
      setUp()
      const node = group.node(id)
      group.rebuild(node.id)
      let votesSent = 0
      group.run(30, (packet) => {
        votesSent += isVoteFrom(packet, node) ? 1 : 0
        return false
      })
      expect(node.state.commands).toEqual(HISTORY)
      expect(node.machine.isRebuilding).toBe(true)
      expect(votesSent).toBe(0)
      handOver()
      group.run(60)
      expect(node.machine).toMatchObject({ isRebuilding: false, isInView: true })
      // The group tolerates another failure again.
      group.node(id === 'n1' ? 'n2' : 'n1').crash()
      group.request('g', [id])
      group.run(200)
      expect(node.state.commands.at(-1)).toBe('g')
      expect(accused()).toEqual([])
      expect(group.violation).toBeNull()
    },
  )

  it('stays silent across restarts until the view changes', () => {
    setUp()
    const node = group.node('n2')
    group.rebuild(node.id)
    group.run(10)
    node.crash()
    node.restart()
    expect(node.machine).toMatchObject({ isSilent: true, isRebuilding: true })
    handOver()
    node.crash()
    node.restart()
    group.run(60)
    expect(node.machine.isRebuilding).toBe(false)
    node.crash()
    node.restart()
    expect(node.machine.isRebuilding).toBe(false)
    expect(group.violation).toBeNull()
  })

  it('waits until a quorum of the others responds, because fewer may all be behind', () => {
    setUp()
    const node = group.node('n2')
    group.node('n3').crash()
    group.rebuild(node.id)
    for (let i = 0; i < 4; i++) handOver()
    expect(node.machine.isSilent).toBe(true)
    group.node('n3').restart()
    for (let i = 0; i < 6 && node.machine.isRebuilding; i++) handOver()
    expect(node.machine.isRebuilding).toBe(false)
    expect(group.violation).toBeNull()
  })

  it('does not let a view change lose a batch that it helped to commit', () => {
    group = new PbftGroup({ byzantine: ['n0'] })
    group.request('a', ['n0'])
    // n3 receives nothing.
    group.settle(({ to }) => to === 'n3')
    expect(group.node('n2').state.commands).toEqual(['a'])
    // The Byzantine replica pretends to know nothing.
    group.rebuild('n0', false)
    group.rebuild('n1')
    const isHeldBack = ({ kind }: Packet): boolean => ['fetch', 'prepare', 'commit'].includes(kind)
    handOver(isHeldBack)
    group.run(60, isHeldBack)
    expect(group.node('n1').machine).toMatchObject({ view: 2, isSilent: false })
    // With n2 down, no live replica has the batch, so the others must wait.
    group.node('n2').crash()
    group.request('b', ['n1', 'n3'])
    group.run(300)
    expect(group.node('n3').state.commands).toEqual([])
    group.node('n2').restart()
    group.run(300)
    for (const id of ['n1', 'n2', 'n3']) expect(group.node(id).state.commands).toEqual(['a', 'b'])
    expect(group.violation).toBeNull()
  })

  it('would equivocate if it voted immediately', () => {
    setUp(['a'])
    group.rebuild('n0', false)
    group.request('g', ['n0'])
    group.settle()
    expect(new Set(accused())).toEqual(new Set(['n0']))
  })
})

/**
 * Runs random faults, with one rebuild at a time. Then heals the network, and expects every command to be executed
 * everywhere. Returns the violation, or null.
 */
function randomRun(seed: number): unknown {
  const faulty = `n${seed % 4}`
  group = new PbftGroup({ seed, byzantine: [faulty] })
  const { random } = group
  const any = <Item>(items: readonly Item[]): Item => items[random.integer(0, items.length)] as Item
  const commands: string[] = []
  const isPending = (): boolean =>
    group.correct.some(({ machine, state }) => machine.isRebuilding || state.commands.length < commands.length)
  group.behave(faulty, any(['equivocate', 'forge', 'silent', 'withhold', 'replay', 'garbage']))
  const loss = random.next() * 0.2
  for (let step = 0; step < STEPS; step++) {
    const node = any(group.all)
    const roll = random.next()
    if (roll < 0.01 && node.id !== faulty && !group.correct.some(({ machine }) => machine.isRebuilding))
      group.rebuild(node.id)
    else if (roll < 0.03) node.crash(random.integer(0, 4))
    else if (roll < 0.08) node.restart()
    else if (roll < 0.14)
      group.request(
        commands[commands.push(`c${step}`) - 1] as string,
        group.all.filter(() => random.next() < 0.6).map(({ id }) => id),
      )
    else if (roll < 0.28) node.tick()
    else if (roll < 0.45) node.sync(random.next() < 0.7 ? undefined : 1)
    else
      for (const packet of group.packets.splice(
        random.next() < 0.7 ? 0 : random.integer(0, group.packets.length + 1),
        4,
      ))
        if (random.next() >= loss) group.deliver(packet)
    for (const each of group.all) if (random.next() < 0.8) each.flush()
  }
  for (const node of group.all) node.restart()
  // A Byzantine replica plus a rebuilding one exceed f for liveness. Safety had to hold with both.
  group.behave(faulty, 'honest')
  for (let i = 0; i < HEALED_ROUNDS_MAX && isPending(); i++) {
    for (const command of commands)
      group.request(
        command,
        group.correct.map(({ id }) => id),
      )
    handOver()
  }
  return group.violation ?? (isPending() ? 'No progress after the network healed.' : null)
}

describe('a rebuild under random schedules, with a Byzantine replica', () => {
  it('preserves safety, and makes progress after healing', () => {
    for (let seed = 1; seed <= SEEDS; seed++) expect({ seed, broken: randomRun(seed) }).toEqual({ seed, broken: null })
  })
})
