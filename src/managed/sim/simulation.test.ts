import { expect, it } from 'vitest'
import { generatePlan } from './generate'
import type { SimulationPlan } from './plan'
import { Simulation } from './simulation'

const POLL_INTERVAL_MS = 200

function hashWhileInspected(plan: SimulationPlan): string {
  const simulation = new Simulation(plan, { onEvent: () => undefined })
  for (let atMs = 0; !simulation.isDone; atMs += POLL_INTERVAL_MS) {
    simulation.runUntil(atMs)
    simulation.moment()
    for (const { id } of simulation.nodes()) simulation.log(id, 1, 100)
  }
  return simulation.replayHash
}

it.each(['raft', 'paxos', 'pbft'] as const)(
  'inspecting the logs does not change a run of %s, even with misdirected reads',
  (protocol) => {
    const nodes = protocol === 'pbft' ? 4 : 3
    const plan = generatePlan(protocol, 1, { nodes, spares: 0, profile: 'disk', durationMs: 5_000 })
    const misread = Array.from({ length: nodes }, (_, i) => ({
      kind: 'misdirected-read' as const,
      node: `n${i + 1}`,
      atMs: 2_000,
      untilMs: 4_000,
    }))
    const faulty = { ...plan, faults: [...plan.faults, ...misread] }
    expect(hashWhileInspected(faulty)).toBe(new Simulation(faulty).run().replayHash)
  },
)
