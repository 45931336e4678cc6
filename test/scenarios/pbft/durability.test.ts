/** PBFT with slow disks and restarts: a replica sends nothing that a crash could make it contradict. */
import { afterEach, describe, expect, it } from 'vitest'
import type { PbftMachine } from '#managed/core/pbft'
import { CHECKPOINTS_UNWRITTEN_MAX } from '#managed/core/pbft/limits'
import type { GroupNode, Packet } from '../../group/group'
import { PbftGroup } from '../../group/pbft'

let group: PbftGroup

afterEach(() => {
  expect(group.violation).toBeNull()
})

const HEARTBEAT_TICKS = 3
const ROUNDS = 20
const involves =
  (id: string) =>
  (packet: Packet): boolean =>
    packet.from === id || packet.to === id

/** Delivers messages and flushes nodes for `ROUNDS` rounds, syncing only the disks that `isWriting` selects. */
function exchange(
  isWriting: (node: GroupNode<PbftMachine>) => boolean,
  isLost: (packet: Packet) => boolean = () => false,
): void {
  for (let round = 0; round < ROUNDS; round++) {
    for (const node of group.all) {
      node.flush()
      if (isWriting(node)) node.sync()
      node.flush()
    }
    const packets = group.packets
    group.packets = []
    for (const packet of packets) if (!isLost(packet)) group.deliver(packet)
  }
}

function tickAll(ticks: number): void {
  for (let i = 0; i < ticks; i++) for (const node of group.all) node.tick()
}

describe('a replica with a stalled disk', () => {
  it('bounds its pending snapshots, and catches up when the disk recovers', () => {
    group = new PbftGroup()
    const slow = group.node('n3')
    const commands = Array.from({ length: 80 }, (_, i) => `c${i}`)
    for (const command of commands) {
      group.request(command, ['n0'])
      tickAll(1)
      exchange((node) => node !== slow)
    }
    expect(group.node('n0').state.commands).toEqual(commands)
    expect(slow.driver.statistics().snapshots.inFlight).toBe(CHECKPOINTS_UNWRITTEN_MAX)
    // It did not blame the primary for its own stall.
    expect(slow.machine).toMatchObject({ view: 0, isInView: true })
    const writes = slow.disk.pendingWrites
    tickAll(30)
    exchange((node) => node !== slow)
    expect(slow.disk.pendingWrites).toBe(writes)
    group.run(100)
    expect(slow.state.commands).toEqual(commands)
    expect(slow.machine.watermarks.low).toBe(80)
  })
})

describe('a replica that receives a status message during a pending write', () => {
  it('does not announce a checkpoint, whose state a power failure could erase everywhere', () => {
    group = new PbftGroup()
    for (const command of ['a', 'b', 'c']) {
      group.request(command, ['n0'])
      group.settle(involves('n3'))
    }
    group.request('d', ['n0'])
    const hasExecuted = (node: GroupNode<PbftMachine>): boolean => node.state.commands.includes('d')
    // The replicas that executed the fourth batch have persisted neither its commit nor the snapshot.
    exchange((node) => !hasExecuted(node), involves('n3'))
    expect(group.all.map(hasExecuted)).toEqual([true, true, true, false])
    tickAll(HEARTBEAT_TICKS)
    exchange((node) => node.id === 'n3')
    const rest = ['n1', 'n2', 'n3'].map((id) => group.node(id))
    expect(group.node('n3').machine.watermarks.low).toBe(0)
    for (const id of ['n0', 'n1', 'n2']) group.node(id).crash()
    for (const id of ['n1', 'n2']) group.node(id).restart()
    group.request('e', ['n1', 'n2', 'n3'])
    group.run(300)
    expect(rest.map((node) => node.state.commands.join(' '))).toEqual(['a b c d e', 'a b c d e', 'a b c d e'])
  })

  it('does not send its new-view, which it could contradict after a crash', () => {
    group = new PbftGroup()
    group.node('n0').crash()
    group.request('a', ['n1', 'n2', 'n3'])
    const primary = group.node('n1')
    const hasOpened = (): boolean => primary.machine.view === 1 && primary.machine.isInView
    while (!hasOpened()) {
      tickAll(1)
      exchange((node) => node !== primary || !hasOpened())
    }
    const opened: Packet[] = []
    tickAll(2 * HEARTBEAT_TICKS)
    exchange(
      (node) => node !== primary,
      (packet) => packet.kind === 'new-view' && opened.push(packet) > 0,
    )
    expect(primary.disk.pendingWrites).toBeGreaterThan(0)
    expect(opened.map(({ to }) => to)).toEqual([])
    group.settle()
    expect(['n1', 'n2', 'n3'].map((id) => group.node(id).machine.isInView)).toEqual([true, true, true])
  })
})

describe('a bare quorum that restarts with a full window', () => {
  it('counts its own checkpoints, and resumes', () => {
    group = new PbftGroup()
    group.node('n3').crash()
    const commands = Array.from({ length: 8 }, (_, i) => `c${i}`)
    for (const command of commands) {
      group.request(command, ['n0'])
      group.run(1, (packet) => packet.kind === 'checkpoint')
    }
    const quorum = ['n0', 'n1', 'n2'].map((id) => group.node(id))
    for (const node of quorum) {
      expect([node.state.commands, node.machine.watermarks]).toEqual([commands, { low: 0, high: 8 }])
      node.crash()
      node.restart()
    }
    group.request('next', ['n0'])
    group.run(4 * HEARTBEAT_TICKS)
    for (const node of quorum) expect(node.state.commands).toEqual([...commands, 'next'])
  })
})
