/** The nightly campaigns target every cell of the coverage matrix, and targeted faults hit their phases. */
import { describe, expect, it } from 'vitest'
import type { ProtocolName } from '#managed/core/machine'
import { formatNightlyReport, formatNightlyRun } from '#main/cli/managed/sim/format'
import { isClean, type NightlyReport } from '#main/cli/managed/sim/nightly'
import {
  CampaignSummary,
  COVERAGE_EVENTS,
  generatePlan,
  isTargeted,
  NIGHTLY,
  possibleCells,
  possibleCoverageEvents,
  PROTOCOLS,
  runSeed,
  Simulation,
  type Phase,
  type Profile,
} from '#managed/sim'
import { ALL_VARIANTS, variants } from '../variants'

/** These plans are only generated, not run. */
const PLANS = 600

describe('the nightly list', () => {
  it.each(PROTOCOLS)('of %s includes the swarm campaign', (protocol) => {
    expect(NIGHTLY[protocol].filter(({ profile, seeds }) => profile === null && seeds >= 20_000)).toHaveLength(1)
    expect(new Set(NIGHTLY[protocol].map(({ name }) => name)).size).toBe(NIGHTLY[protocol].length)
  })

  it.each(PROTOCOLS)('of %s targets every reachable cell', (protocol) => {
    const targeted = new Set<string>()
    for (const { profile, seeds } of NIGHTLY[protocol]) {
      if (profile === null || !isTargeted(profile)) continue
      for (let seed = 1; seed <= Math.min(seeds, PLANS); seed++) {
        for (const { kind, when } of generatePlan(protocol, seed, { profile }).faults)
          if (when?.startsWith('in-') === true) targeted.add(`${kind} in ${when.slice(3)}`)
      }
    }
    expect(
      possibleCells(protocol)
        .map(([kind, phase]) => `${kind} in ${phase}`)
        .filter((cell) => !targeted.has(cell)),
    ).toEqual([])
  })

  it('excludes only the cells and events that a protocol lacks', () => {
    expect(possibleCells('raft')).toHaveLength(21 * 5)
    expect(possibleCells('paxos')).toEqual(possibleCells('raft'))
    // Fixed membership: neither the fault nor the phase of reconfiguration.
    expect(possibleCells('pbft')).toHaveLength(20 * 4)
    const deeds = COVERAGE_EVENTS.filter((event) => event !== 'refill' && event !== 'siblings-read')
    expect(deeds.filter((event) => !possibleCoverageEvents('raft').includes(event))).toEqual([
      'view-change',
      'misbehaviour-proved',
      'equivocation',
      'tentative-reply',
      'tentative-undone',
    ])
    expect(deeds.filter((event) => !possibleCoverageEvents('paxos').includes(event))).toEqual([
      'truncation',
      'view-change',
      'misbehaviour-proved',
      'equivocation',
      'tentative-reply',
      'tentative-undone',
    ])
    expect(deeds.filter((event) => !possibleCoverageEvents('pbft').includes(event))).toEqual([
      'member-added',
      'member-removed',
      'config-change',
      'truncation',
      'lease-read',
      'index-read',
      'follower-read',
      'rest',
      'true-hint',
      'false-hint',
    ])
  })
})

interface PhaseHits {
  /** The share of the faults targeted at the phase that were injected in it. */
  readonly share: number
  readonly kinds: ReadonlySet<string>
}

function hitsIn(protocol: ProtocolName, profile: Profile, phase: Phase, seeds: number): PhaseHits {
  const kinds = new Set<string>()
  let targeted = 0
  let hits = 0
  for (let seed = 1; seed <= seeds; seed++) {
    const plan = generatePlan(protocol, seed, { profile })
    targeted += plan.faults.filter(({ when }) => when === `in-${phase}`).length
    const { coverage, violation } = new Simulation(plan, {
      onEvent: (event) => {
        if (event.kind === 'fault-began' && event.what.when === `in-${phase}` && event.phase === phase) hits++
      },
    }).run()
    expect(violation).toBeNull()
    for (const [kind, row] of Object.entries(coverage.cells)) if ((row[phase] ?? 0) > 0) kinds.add(kind)
  }
  return { share: hits / targeted, kinds }
}

describe('targeted faults hit their phase', () => {
  // The numbers: seeds, minimum share of targeted faults that hit the phase, and minimum number of kinds that did.
  it.each<readonly [ProtocolName, Profile, Phase, number, number, number]>(
    variants(
      ['raft', 'changes', 'reconfiguration', 15, 0.6, 14],
      ['paxos', 'changes', 'reconfiguration', 12, 0.5, 11],
      ['raft', 'transfers', 'state-transfer', 15, 0.5, 12],
    ),
  )('%s, %s: faults in %s', (protocol, profile, phase, seeds, shareMin, kindsMin) => {
    const { share, kinds } = hitsIn(protocol, profile, phase, seeds)
    expect(share).toBeGreaterThan(shareMin)
    expect(kinds.size).toBeGreaterThanOrEqual(kindsMin)
  })

  it.runIf(ALL_VARIANTS)('raft, moments: a few seeds cover nearly the whole matrix', () => {
    const summary = new CampaignSummary('raft')
    for (let seed = 1; seed <= 60; seed++) summary.add(runSeed('raft', seed, { profile: 'moments' }, false))
    expect(summary.violations).toEqual([])
    // As many seeds of the swarm leave some thirty empty.
    expect(summary.missing().length).toBeLessThanOrEqual(16)
  })
})

describe('the nightly report', () => {
  const reportOf = (summary: CampaignSummary): NightlyReport => ({
    protocol: 'raft',
    runs: [],
    joint: summary.report(1, 1),
    fewest: summary.fewest(),
    fullAfterSeeds: null,
  })

  it('lists coverage gaps, and is not clean with any', () => {
    const summary = new CampaignSummary('raft')
    summary.add(runSeed('raft', 1, { profile: 'calm', faults: [] }, false))
    const report = reportOf(summary)
    expect(isClean(report)).toBe(false)
    expect(formatNightlyReport(report)).toMatch(
      /✗ empty: crash in idle · .*change-members in state-transfer · .*fail-stop/,
    )
    expect(report.fewest).toEqual({ cell: 'crash in idle', times: 0 })
  })

  it('names every violating seed of a campaign with its invariant', () => {
    const outcome = runSeed('raft', 1, { profile: 'calm', faults: [] }, false)
    const summary = new CampaignSummary('raft')
    for (const [seed, invariant] of [
      [7, 'Progress'],
      [9, 'Convergence'],
    ] as const)
      summary.add({ ...outcome, seed, violation: { invariant, source: '', atMs: 1, nodeId: null, message: 'Late.' } })
    const lines = formatNightlyRun({ name: 'calm', profile: 'calm', seeds: 2, report: summary.report(1, 1) }).split(
      '\n',
    )
    expect(lines).toEqual([
      expect.stringContaining('2 violations'),
      '  seed 7: Progress: Late.',
      '  seed 9: Convergence: Late.',
    ])
  })

  it('is clean with full coverage, unless there is a violation', () => {
    const outcome = runSeed('raft', 1, { profile: 'calm', faults: [] }, false)
    const row = { idle: 1, election: 2, snapshot: 3, reconfiguration: 4, 'state-transfer': 5 }
    const coverage = {
      cells: Object.fromEntries(possibleCells('raft').map(([kind]) => [kind, row])),
      deeds: Object.fromEntries(possibleCoverageEvents('raft').map((event) => [event, 1])),
    }
    const full = new CampaignSummary('raft')
    full.add({ ...outcome, coverage })
    expect(isClean(reportOf(full))).toBe(true)
    expect(formatNightlyReport(reportOf(full))).toContain('✓ no cell and no deed is empty')
    full.add({
      ...outcome,
      violation: {
        invariant: 'Election Safety',
        source: 'Raft, figure 3',
        atMs: 1,
        nodeId: null,
        message: 'Two lead.',
      },
    })
    expect(isClean(reportOf(full))).toBe(false)
  })
})
