/** A replica that lost its disk comes back under its own name and key, although it has forgotten what it signed. */
import { describe, expect, it } from 'vitest'
import type { PbftMachine } from '#managed/core/pbft'
import type { GroupNode, Packet } from '../../group/group'
import { PbftGroup } from '../../group/pbft'

const SEEDS = 20
const STEPS = 700
const HEALED_ROUNDS_MAX = 40
const HISTORY = ['a', 'b', 'c', 'd', 'e', 'f']

let group: PbftGroup

function begin(history: readonly string[] = HISTORY): void {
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
      /* seen by the views */
    })
  group.run(60, isLost)
}

const accused = (): string[] =>
  group.all.flatMap(({ events }) => events.flatMap((event) => (event.kind === 'misbehaviour' ? [event.nodeId] : [])))
const votes = ({ from, kind }: Packet, node: GroupNode<PbftMachine>): boolean =>
  from === node.id && ['pre-prepare', 'prepare', 'commit', 'view-change', 'new-view'].includes(kind)

describe('a replica that lost its disk', () => {
  it.each(['n0', 'n1', 'n2', 'n3'])(
    'gets everything back at once, and votes after a hand-over and a checkpoint, in an idle group too: %s',
    (id) => {
      begin()
      const node = group.node(id)
      group.refill(node.id)
      let said = 0
      group.run(30, (packet) => {
        said += votes(packet, node) ? 1 : 0
        return false
      })
      expect(node.state.commands).toEqual(HISTORY)
      expect(node.machine.isRefilling).toBe(true)
      expect(said).toBe(0)
      handOver()
      group.run(60)
      expect(node.machine).toMatchObject({ isRefilling: false, isInView: true })
      // From now on the others can do without one of themselves.
      group.node(id === 'n1' ? 'n2' : 'n1').crash()
      group.request('g', [id])
      group.run(200)
      expect(node.state.commands.at(-1)).toBe('g')
      expect(accused()).toEqual([])
      expect(group.violation).toBeNull()
    },
  )

  it('stays silent over restarts until then', () => {
    begin()
    const node = group.node('n2')
    group.refill(node.id)
    group.run(10)
    node.crash()
    node.restart()
    expect(node.machine).toMatchObject({ isSilent: true, isRefilling: true })
    handOver()
    node.crash()
    node.restart()
    group.run(60)
    expect(node.machine.isRefilling).toBe(false)
    node.crash()
    node.restart()
    expect(node.machine.isRefilling).toBe(false)
    expect(group.violation).toBeNull()
  })

  it('waits where a quorum of the others does not answer: what is left may be behind', () => {
    begin()
    const node = group.node('n2')
    group.node('n3').crash()
    group.refill(node.id)
    for (let i = 0; i < 4; i++) handOver()
    expect(node.machine.isSilent).toBe(true)
    group.node('n3').restart()
    for (let i = 0; i < 6 && node.machine.isRefilling; i++) handOver()
    expect(node.machine.isRefilling).toBe(false)
    expect(group.violation).toBeNull()
  })

  it('lets no view forget what it helped to commit, though it has forgotten it', () => {
    group = new PbftGroup({ liars: ['n0'] })
    group.request('a', ['n0'])
    // n3 hears nothing of it.
    group.settle(({ to }) => to === 'n3')
    expect(group.node('n2').state.commands).toEqual(['a'])
    // The liar of this story says that it knows nothing.
    group.refill('n0', false)
    group.refill('n1')
    const isHeldBack = ({ kind }: Packet): boolean => ['fetch', 'prepare', 'commit'].includes(kind)
    handOver(isHeldBack)
    group.run(60, isHeldBack)
    expect(group.node('n1').machine).toMatchObject({ view: 2, isSilent: false })
    // Of those who still know, nobody is left: the others must wait.
    group.node('n2').crash()
    group.request('b', ['n1', 'n3'])
    group.run(300)
    expect(group.node('n3').state.commands).toEqual([])
    group.node('n2').restart()
    group.run(300)
    for (const id of ['n1', 'n2', 'n3']) expect(group.node(id).state.commands).toEqual(['a', 'b'])
    expect(group.violation).toBeNull()
  })

  it('would convict itself if it spoke at once', () => {
    begin(['a'])
    group.refill('n0', false)
    group.request('g', ['n0'])
    group.settle()
    expect(new Set(accused())).toEqual(new Set(['n0']))
  })
})

/**
 * Anything may happen, one refill after the other; then the network heals, and everything is executed everywhere.
 * Returns what was broken.
 */
function randomRun(seed: number): unknown {
  const liar = `n${seed % 4}`
  group = new PbftGroup({ seed, liars: [liar] })
  const { random } = group
  const any = <Item>(items: readonly Item[]): Item => items[random.integer(0, items.length)] as Item
  const commands: string[] = []
  const waits = (): boolean =>
    group.correct.some(({ machine, state }) => machine.isRefilling || state.commands.length < commands.length)
  group.behave(liar, any(['equivocate', 'forge', 'silent', 'withhold', 'replay', 'garbage']))
  const loss = random.next() * 0.2
  for (let step = 0; step < STEPS; step++) {
    const node = any(group.all)
    const draw = random.next()
    if (draw < 0.01 && node.id !== liar && !group.correct.some(({ machine }) => machine.isRefilling))
      group.refill(node.id)
    else if (draw < 0.03) node.crash(random.integer(0, 4))
    else if (draw < 0.08) node.restart()
    else if (draw < 0.14)
      group.request(
        commands[commands.push(`c${step}`) - 1] as string,
        group.all.filter(() => random.next() < 0.6).map(({ id }) => id),
      )
    else if (draw < 0.28) node.tick()
    else if (draw < 0.45) node.sync(random.next() < 0.7 ? undefined : 1)
    else
      for (const packet of group.packets.splice(
        random.next() < 0.7 ? 0 : random.integer(0, group.packets.length + 1),
        4,
      ))
        if (random.next() >= loss) group.deliver(packet)
    for (const each of group.all) if (random.next() < 0.8) each.flush()
  }
  for (const node of group.all) node.restart()
  // Beside a replica that is refilled, a liar is one fault too many for progress. Safety has stood both.
  group.behave(liar, 'honest')
  for (let i = 0; i < HEALED_ROUNDS_MAX && waits(); i++) {
    for (const command of commands)
      group.request(
        command,
        group.correct.map(({ id }) => id),
      )
    handOver()
  }
  return group.violation ?? (waits() ? 'No progress after the network healed.' : null)
}

describe('under random schedules, with a liar beside it', () => {
  it('loses nothing and contradicts nobody', () => {
    for (let seed = 1; seed <= SEEDS; seed++) expect({ seed, broken: randomRun(seed) }).toEqual({ seed, broken: null })
  })
})
