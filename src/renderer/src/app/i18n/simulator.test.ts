import { describe, expect, it } from 'vitest'
import { LOG_KIND_LABELS } from '../../components/simulation/labels'
import { MESSAGE_KIND_LABELS } from '../../composables/drawing/drawing'
import { PROTOCOL_NAMES } from '#managed'
import { DEFAULT_CHOICES, nodeCounts, planOf } from '../../composables/simulation/choices'
import { SimulatorSession } from '../../composables/simulation/session'

const LOOKED_MS = 12_000

/** These kinds are plain strings, so the compiler cannot tell that one lacks a label. */
describe('the simulator', () => {
  it.each(PROTOCOL_NAMES)('has words for every message of %s under way, and for every entry of a log', (protocol) => {
    const session = new SimulatorSession(
      planOf({ ...DEFAULT_CHOICES, protocol, nodes: nodeCounts(protocol).at(-2) ?? 4, profile: 'snapshots' }),
      0,
    )
    const kinds = new Set<string>()
    const entries = new Set<string>()
    for (let atMs = 0; atMs < LOOKED_MS; atMs += 100) {
      session.goTo(atMs)
      const { messages, logs } = session.frame()
      for (const { message } of messages) kinds.add(message)
      for (const { rows } of logs)
        for (const { command, kind } of rows) if (command === null) entries.add(kind.replace(' ', '-'))
    }
    // The kinds without consensus have fewer messages.
    expect(kinds.size).toBeGreaterThan(['raft', 'paxos', 'pbft'].includes(protocol) ? 5 : 1)
    expect(Object.keys(MESSAGE_KIND_LABELS)).toEqual(expect.arrayContaining([...kinds]))
    expect(Object.keys(LOG_KIND_LABELS)).toEqual(expect.arrayContaining([...entries]))
  })
})
