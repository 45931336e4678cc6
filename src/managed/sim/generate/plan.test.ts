import { describe, expect, it } from 'vitest'
import { FAULT_KINDS, type Profile } from '../plan'
import { possibleProfiles, traitsOf } from '../profiles'
import { adapterOf, PROTOCOLS } from '../protocols'
import { generatePlan } from './plan'

const seeds = Array.from({ length: 400 }, (_, i) => i + 1)

describe('generated plans', () => {
  it('are deterministic plain JSON, and cover every fault kind and weighted profile', () => {
    const kinds = new Set<string>()
    const profiles = new Set<Profile>()
    for (const seed of seeds) {
      const plan = generatePlan('raft', seed)
      expect(JSON.parse(JSON.stringify(plan))).toEqual(generatePlan('raft', seed))
      profiles.add(plan.profile)
      for (const fault of plan.faults) kinds.add(fault.kind)
    }
    expect([...kinds].sort()).toEqual([...FAULT_KINDS].sort())
    expect([...profiles].sort()).toEqual(
      possibleProfiles('raft')
        .filter((profile) => traitsOf(profile).weight !== undefined)
        .sort(),
    )
  })

  it.each(PROTOCOLS)('of %s have no more damaged and Byzantine nodes than it tolerates', (protocol) => {
    for (const plan of [
      undefined,
      ...possibleProfiles(protocol).filter((profile) => traitsOf(profile).weight === undefined),
    ].flatMap((profile) =>
      seeds.map((seed) => generatePlan(protocol, seed, profile === undefined ? {} : { profile })),
    )) {
      const { nodes, byzantine, faults, options } = plan
      const bad = new Set(byzantine.map((each) => each.node))
      for (const fault of faults)
        if (fault.kind === 'bit-rot' || fault.kind === 'misdirected-write') bad.add(fault.node)
      expect(bad.size).toBeLessThanOrEqual(adapterOf(protocol).faultsMax(nodes))
      if (options.readMode === 'lease' && !adapterOf(protocol).isLeaderless)
        expect(faults.some((fault) => fault.kind === 'pause' || fault.kind === 'clock-jump')).toBe(false)
    }
  })

  it('respect overrides', () => {
    const plan = generatePlan('raft', 9, { nodes: 5, spares: 0, durationMs: 1234, faults: [] })
    expect([plan.nodes, plan.durationMs, plan.faults.length, plan.clocks.length]).toEqual([5, 1234, 0, 5])
  })
})
