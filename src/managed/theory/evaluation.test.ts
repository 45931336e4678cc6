import { describe, expect, it } from 'vitest'
import { Evaluation, checkPlans, SEED_MAX, type Outcome, type Scenario, type Trial } from '.'
import { Simulation } from '../sim'
import cap from './scenarios/cap'
import quorum from './scenarios/quorum-replication'
import readYourWrites from './scenarios/read-your-writes'

const TEXT = { en: 'so it went', 'zh-CN': '如此' }
const trial = (seed: number | null, outcome: Outcome): Trial => ({
  seed: seed ?? -1,
  outcome,
  sides: [{ title: TEXT }],
  findings: [{ check: 'some', side: 0, outcome, label: TEXT, clause: TEXT, reason: null }],
})
const limited = (scenario: Scenario, runsMax: number): Scenario => ({
  ...scenario,
  breaks: { ...scenario.breaks, runsMax },
})

describe('an evaluation', () => {
  it('tries consecutive seeds until a run breaks, and reports the number of runs', () => {
    const evaluation = new Evaluation(readYourWrites, { half: 'breaks', seed: SEED_MAX })
    expect(evaluation.add(trial(evaluation.nextSeed, 'kept'))).toMatchObject({ isDone: false, asExpected: false })
    expect(evaluation.add(trial(evaluation.nextSeed, 'broken'))).toMatchObject({
      isDone: true,
      asExpected: true,
      runs: 2,
      sentence: {
        en: 'It breaks without the assumption “Ann sends the token of her session”: so it went; it took 2 runs, up to seed 0.',
      },
    })
  })

  it.each([
    ['holds', 'broken'],
    ['holds', 'undecided'],
    ['breaks', 'kept'],
    ['breaks', 'undecided'],
  ] as const)('is not as expected if %s ends %s', (half, outcome) => {
    expect(new Evaluation(limited(readYourWrites, 1), { half }).add(trial(1, outcome))).toMatchObject({
      isDone: true,
      asExpected: false,
    })
  })

  it.each(['broken', 'undecided'] as const)(
    'does not report that a search found nothing if one run was %s',
    (outcome) => {
      const evaluation = new Evaluation(limited(cap, 2), { half: 'breaks' })
      evaluation.add(trial(1, 'kept'))
      const { asExpected, sentence } = evaluation.add(trial(2, outcome))
      expect([asExpected, sentence.en.includes('no counterexample')]).toEqual([false, false])
    },
  )

  it('does not count an undecided run as one that held', () => {
    const evaluation = new Evaluation(limited(readYourWrites, 3), { half: 'breaks' })
    const [, , last] = (['kept', 'undecided', 'kept'] as const).map((outcome) =>
      evaluation.add(trial(evaluation.nextSeed, outcome)),
    )
    expect(last?.sentence.en).toBe('It holds in 2 of 3 runs, and the rest decided nothing; in the last, so it went.')
  })

  it('changes its verdict when the user changes an assumption', () => {
    const labels = (scenario: Scenario, settings: Record<string, boolean>): string[] =>
      new Evaluation(scenario, { half: 'holds', settings }).finish().trial.findings.map(({ label }) => label.en)
    expect(labels(quorum, { writeBack: false })).toEqual(['finished writes seen', 'inconsistent'])
    expect(new Evaluation(cap, { half: 'holds' }).finish().sentence.en).toBe(
      'It holds: “Raft register” is consistent, unavailable and cut between its clients; “Gossiping register” is inconsistent, available and cut between its clients.',
    )
    expect(new Set(labels(cap, { cut: false }))).toEqual(
      new Set(['consistent', 'available', 'not cut between its clients']),
    )
  })

  it('would refute CAP if one side passed every check', () => {
    const withoutP: Scenario = {
      ...cap,
      runs: { ...cap.runs, checks: [{ name: 'linearizable' }, { name: 'available' }] },
    }
    expect(new Evaluation(withoutP, { half: 'holds', settings: { cut: false } }).finish().outcome).toBe('breaks')
  })

  it('returns a plan that can be replayed and forked', () => {
    const evaluation = new Evaluation(readYourWrites, { half: 'breaks' })
    const { plan } = evaluation.finish().trial.sides[0] ?? {}
    if (!plan) throw new Error('a simulated run has a plan')
    expect(checkPlans(readYourWrites, evaluation.settings, [{ title: TEXT, plan }]).outcome).toBe('broken')
    const fork = new Simulation(plan).inject({ kind: 'power-loss', atMs: 0, untilMs: 9_000 })
    expect(checkPlans(readYourWrites, evaluation.settings, [{ title: TEXT, plan: fork }]).outcome).toBe('undecided')
  })
})
