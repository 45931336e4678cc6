/**
 * Evaluates one half of a theory scenario: "holds", with all its assumptions, or "breaks", with one removed. It runs
 * trials with consecutive seeds until it has a verdict. The caller drives each step, so it can show progress and stop
 * at any time.
 */
import { listed, present, t, type Translations } from '#core/base'
import { faultTrial } from './fault-search'
import type { Finding, Reason } from './finding'
import type { FaultSearch, Half, Scenario, CounterexampleSearch, Settings } from './scenario'
import { SEED_MAX, normaliseSettings, settingsOf } from './settings'
import { isNeverAll, runTrial, searchTrial, type Trial } from './trial'

/** The limit on runs with the user's own settings, so that the verdict comes within 2 s. */
const CUSTOM_RUNS_MAX = 3

export interface EvaluationOptions {
  readonly half: Half
  /** Default: the scenario's seed. */
  readonly seed?: number
  /** Overrides the half's settings. A counterexample search ignores them. */
  readonly settings?: Settings
}

export interface Verdict {
  /** A search that finds no counterexample also gives `holds`. */
  readonly outcome: 'holds' | 'breaks' | 'undecided'
  /** Whether the outcome is the one that the theory predicts. */
  readonly asExpected: boolean
  readonly isDone: boolean
  readonly runs: number
  readonly runsMax: number
  readonly sentence: Translations
  readonly reason: Reason | null
  /** The last run: the one that broke the statement, if one did. */
  readonly trial: Trial
  /** How many runs had which findings, in the order of their first appearance. */
  readonly tally: readonly { readonly label: Translations; readonly runs: number }[]
}

export class Evaluation {
  readonly scenario: Scenario
  readonly half: Half
  readonly seed: number
  readonly settings: Settings
  readonly runsMax: number
  readonly #search: CounterexampleSearch | null
  /** Null unless the half "holds" runs on the simulator with its default settings. */
  readonly #faultSearch: FaultSearch | null
  readonly #tally = new Map<string, { readonly label: Translations; runs: number }>()
  #runs = 0
  #undecided = 0
  #last: Trial | null = null
  /** The verdict of the scripted run, once it has held and the runs with random faults begin. */
  #scriptedVerdict: Verdict | null = null

  /** Real processes need only one run, because their steps produce the violation deterministically. */
  constructor(
    scenario: Scenario,
    { half, seed = scenario.seed, settings = {} }: EvaluationOptions,
    on: 'simulator' | 'processes' = 'simulator',
  ) {
    const { breaks } = scenario
    this.scenario = scenario
    this.half = half
    this.seed = seed
    this.#search = half === 'breaks' && 'among' in breaks ? breaks : null
    this.settings = normaliseSettings(scenario, this.#search ? {} : settings, half).settings
    const hasDefaultsOf = (of: Half): boolean =>
      Object.entries(settingsOf(scenario, of)).every(([id, value]) => this.settings[id] === value)
    this.#faultSearch =
      (half === 'holds' && on === 'simulator' && hasDefaultsOf('holds') && scenario.holds.search) || null
    if (this.#search) this.runsMax = breaks.runsMax
    else
      this.runsMax =
        on === 'processes' || hasDefaultsOf('holds') || isNeverAll(scenario)
          ? 1
          : hasDefaultsOf('breaks')
            ? breaks.runsMax
            : Math.min(CUSTOM_RUNS_MAX, breaks.runsMax)
  }

  /** The seed of the next run; null after the last. */
  get nextSeed(): number | null {
    return this.#runs >= this.runsMax || this.#last?.outcome === 'broken'
      ? null
      : (this.seed + this.#runs) % (SEED_MAX + 1)
  }

  /** Makes the next run. Returns the verdict so far. */
  step(): Verdict {
    if (this.#scriptedVerdict && this.#faultSearch) return this.#searchFaults(this.#scriptedVerdict, this.#faultSearch)
    const seed = present(this.nextSeed, 'the inquiry is not done')
    const verdict = this.add(
      this.#search
        ? searchTrial(this.scenario, this.#search, this.settings, seed)
        : runTrial(this.scenario, this.settings, seed),
    )
    if (this.#faultSearch === null || verdict.outcome !== 'holds') return verdict
    this.#scriptedVerdict = {
      ...verdict,
      isDone: false,
      asExpected: false,
      runsMax: this.#runs + this.#faultSearch.runs,
    }
    return this.#scriptedVerdict
  }

  /** Makes one run with random faults. The verdict retains the scripted run, unless this one breaks the statement. */
  #searchFaults(held: Verdict, search: FaultSearch): Verdict {
    const trial = faultTrial(this.scenario, search, this.settings, (this.seed + this.#runs) % (SEED_MAX + 1))
    const verdict = { ...held, runs: ++this.#runs }
    if (trial.outcome === 'broken') {
      const clauses = clausesOf(trial)
      const sentence = t`It breaks under the random faults of seed ${trial.seed}: ${clauses}.`
      return { ...verdict, outcome: 'breaks', isDone: true, trial, reason: reasonOf(trial), sentence }
    }
    if (trial.outcome === 'undecided') this.#undecided++
    if (verdict.runs < held.runsMax) return verdict
    const decided = search.runs - this.#undecided
    const sentence = t`${held.sentence} A search with random faults judged ${decided} more ${decided === 1 ? 'run' : 'runs'}, and found no counterexample.`
    return { ...verdict, isDone: true, asExpected: true, sentence }
  }

  finish(): Verdict {
    let verdict = this.step()
    while (!verdict.isDone) verdict = this.step()
    return verdict
  }

  /** Adds a finished run, which may have been made elsewhere, such as on real processes. Returns the verdict so far. */
  add(trial: Trial): Verdict {
    this.#runs++
    this.#last = trial
    if (trial.outcome === 'undecided') this.#undecided++
    const label = listed(trial.findings.map((finding) => finding.label))
    const row = this.#tally.get(label.en) ?? { label, runs: 0 }
    this.#tally.set(label.en, { label, runs: row.runs + 1 })
    const isDone = this.nextSeed === null
    const isUndecided = this.#search ? this.#undecided > 0 : trial.outcome === 'undecided'
    const outcome = trial.outcome === 'broken' ? 'breaks' : isUndecided ? 'undecided' : 'holds'
    const tally = [...this.#tally.values()]
    return {
      outcome,
      isDone,
      asExpected: isDone && outcome === (this.#search ? 'holds' : this.half),
      runs: this.#runs,
      runsMax: this.runsMax,
      trial,
      tally,
      reason: this.#search && outcome !== 'breaks' ? null : reasonOf(trial),
      sentence:
        this.#search && outcome !== 'breaks'
          ? searchSentence(this.#runs, this.#undecided, tally)
          : this.#sentence(trial),
    }
  }

  #sentence(trial: Trial): Translations {
    const runs = this.#runs
    const clauses = isNeverAll(this.scenario) ? labelsOf(trial) : clausesOf(trial)
    if (trial.outcome === 'undecided') return t`The run decides nothing: ${clauses}.`
    const held = runs - this.#undecided
    if (trial.outcome === 'kept' && held < runs) {
      return t`It holds in ${held} of ${runs} runs, and the rest decided nothing; in the last, ${clauses}.`
    }
    if (trial.outcome === 'kept')
      return runs === 1 ? t`It holds: ${clauses}.` : t`It holds in all ${runs} runs; in the last, ${clauses}.`
    const after = runs === 1 ? '' : t`; it took ${runs} runs, up to seed ${trial.seed}`
    const { assumptions, breaks } = this.scenario
    const isRemoved =
      'without' in breaks && Object.entries(breaks.settings).every(([id, value]) => this.settings[id] === value)
    const removed = isRemoved && (breaks.called ?? assumptions.find(({ id }) => id === breaks.without)?.label)
    if (removed) return t`It breaks without the assumption “${removed}”: ${clauses}${after}.`
    return t`It breaks: ${clauses}${after}.`
  }
}

/** Returns the evidence of the first failed check on any side, or else of the first check that has any. */
function reasonOf({ findings }: Trial): Reason | null {
  const failed = [...new Set(findings.map(({ check }) => check))].flatMap((check) =>
    findings.filter((finding) => finding.check === check && finding.outcome === 'broken'),
  )
  return [...failed, ...findings].find(({ reason }) => reason !== null)?.reason ?? null
}

const withSide = ({ sides }: Trial, side: number, text: Translations): Translations => {
  const title = sides.length > 1 ? sides[side]?.title : undefined
  return title ? t`${text} (${title})` : text
}

/** Joins all clauses of a run that holds. For any other run, returns the first clause that explains its outcome. */
function clausesOf(trial: Trial): Translations {
  const relevant = trial.findings
    .filter(({ outcome }) => outcome === trial.outcome)
    .slice(0, trial.outcome === 'kept' ? undefined : 1)
  const isCommon = ({ clause }: Finding): boolean =>
    relevant.filter((other) => other.clause.en === clause.en).length === trial.sides.length
  return listed(
    relevant.flatMap((finding) =>
      isCommon(finding)
        ? finding.side === 0
          ? [finding.clause]
          : []
        : [withSide(trial, finding.side, finding.clause)],
    ),
    'clauses',
  )
}

function labelsOf({ sides, findings }: Trial): Translations {
  return listed(
    sides.map(({ title }, side) => {
      const labels = listed(findings.filter((finding) => finding.side === side).map(({ label }) => label))
      return t`“${title}” is ${labels}`
    }),
    'clauses',
  )
}

function searchSentence(runs: number, undecided: number, tally: Verdict['tally']): Translations {
  const counts = listed(
    tally.map(({ label, runs: count }) =>
      count === 1 ? t.context('runs')`1 was ${label}` : t.context('runs')`${count} were ${label}`,
    ),
    'clauses',
  )
  if (undecided > 0) return t`The search could not judge ${undecided} of ${runs} runs: ${counts}.`
  return t`The search found no counterexample in ${runs} ${runs === 1 ? 'run' : 'runs'}: ${counts}.`
}
