import { describe, expect, it } from 'vitest'
import { generatePlan } from '../generate'
import type { FaultEvent } from '../plan'
import { Simulation } from '../simulation'
import type { TraceEvent } from '../types'

type FaultTrace = Extract<TraceEvent, { kind: 'fault-began' | 'fault-ended' }>

function faultEventsOf(faults: readonly FaultEvent[]): readonly FaultTrace[] {
  const events: FaultTrace[] = []
  const simulation = new Simulation(generatePlan('raft', 1, { nodes: 3, spares: 0, profile: 'calm', faults }), {
    onEvent: (event) => {
      if (event.kind === 'fault-began' || event.kind === 'fault-ended') events.push(event)
    },
  })
  simulation.run()
  return events
}

describe('a fault that targets the leader', () => {
  // The crash comes first, so that its target could be mistaken for the partition's.
  const [crashed, , began, ended] = faultEventsOf([
    { kind: 'crash', node: 'n1', atMs: 1, untilMs: 2 },
    { kind: 'partition', shape: 'isolate', node: 'leader', atMs: 4_000, untilMs: 5_000, when: 'committed' },
  ])

  it('names the member that it hit', () => {
    expect(crashed?.text).toBe('n1 crashes')
    const cut =
      began?.kind === 'fault-began' && began.what.kind === 'partition' && began.what.shape === 'isolate'
        ? began.what.node
        : null
    expect(cut).toMatch(/^n[23]$/)
    expect(began?.text).toBe(`${cut} is cut off from all others as soon as something is committed`)
  })

  it('ends with the same description, without the trigger', () => {
    expect(ended?.text).toBe(began?.text.replace(' as soon as something is committed', ''))
  })
})

it('a fault that the liveness phase ends has its own description', () => {
  const ended = faultEventsOf([{ kind: 'partition', shape: 'ring', atMs: 1_000, untilMs: 10_000_000 }]).at(-1)
  expect(ended).toMatchObject({ kind: 'fault-ended', text: 'Each node hears only its neighbours in a ring' })
})
