import { afterEach, describe, expect, it } from 'vitest'
import type { Packet } from '../../group/group'
import { PbftGroup } from '../../group/pbft'

let group: PbftGroup

afterEach(() => {
  expect(group.violation).toBeNull()
})

const COMMANDS = 60
/** Ticks between chunks: just under the receiver's stall timeout. */
const PAUSE_TICKS = 15
const involves =
  (id: string) =>
  (packet: Packet): boolean =>
    packet.from === id || packet.to === id

/** Returns the ticks that n3 needs to catch up when its first source, n1, delays each chunk as long as possible. */
function ticksToCatchUp(ticksMax: number): number {
  const n3 = group.node('n3')
  const held: Packet[] = []
  let hasStarted = false
  for (let ticks = 0; ticks < ticksMax; ticks++) {
    if (n3.state.commands.length === COMMANDS) return ticks
    for (const node of group.all) node.tick()
    const [due] = ticks % PAUSE_TICKS === 0 ? held.splice(0, 1) : []
    if (due) group.deliver(due)
    group.settle((packet) => {
      if (packet.to !== 'n3') return false
      const isSlow = packet.from === 'n1' && packet.kind === 'chunk'
      hasStarted ||= isSlow
      if (isSlow && !held.some(({ bytes }) => Buffer.from(bytes).equals(packet.bytes))) held.push(packet)
      return isSlow || (!hasStarted && packet.kind === 'offer' && packet.from !== 'n1')
    })
  }
  return ticksMax
}

describe('a source that sends snapshot chunks as slowly as possible', () => {
  it('cannot stall a state transfer', () => {
    group = new PbftGroup({ seed: 2, byzantine: ['n1'], limits: { snapshotChunkBytes: 1 } })
    for (let i = 0; i < COMMANDS; i++) {
      group.request(`command ${i}`, ['n0'])
      group.settle(involves('n3'))
    }
    // The state has more than 600 chunks.
    expect(ticksToCatchUp(3000)).toBeLessThan(1000)
  })
})
