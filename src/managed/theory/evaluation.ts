/**
 * Evaluates a theory scenario: an executable demonstration of a statement such as CAP. The caller drives each step, so
 * it can show progress and stop at any time.
 *
 * - A scenario has two halves: `holds` runs with all its assumptions, and `breaks` removes one. Settings are the values
 *   of the assumptions.
 * - A run executes the scenario with one seed, on each cluster (side) that it compares. A `Trial` is a run's result.
 * - A finding is the result of one check on one side. It has a short label, and a clause for the verdict's sentence.
 * - The outcome of a trial or a finding is `kept` (passed), `broken` (failed) or `undecided` (too little evidence).
 *
 * `holds` makes one scripted run, which a fault search may follow: more runs, with random faults. `breaks` tries
 * consecutive seeds until one fails. An impossibility result (`isNeverAll`: no side passes all checks) has no
 * assumption to remove, so its `breaks` is a counterexample search, which must find nothing.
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
  /** The evidence, as a history or a trace; null if there is none to show. */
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
  readonly #counterexampleSearch: CounterexampleSearch | null
  /** Null unless the half "holds" runs on the simulator with its default settings. */
  readonly #faultSearch: FaultSearch | null
  readonly #tally = new Map<string, { readonly label: Translations; runs: number }>()
  #runs = 0
  #undecidedRuns = 0
  #lastTrial: Trial | null = null
  /** The verdict of the scripted run, once it has held and the runs with random faults begin. */
  #scriptedVerdict: Verdict | null = null

  constructor(
    scenario: Scenario,
    { half, seed = scenario.seed, settings = {} }: EvaluationOptions,
    target: 'simulator' | 'processes' = 'simulator',
  ) {
    const { breaks } = scenario
    this.scenario = scenario
    this.half = half
    this.seed = seed
    // Only a counterexample search has `among`, the clusters that it tries.
    this.#counterexampleSearch = half === 'breaks' && 'among' in breaks ? breaks : null
    this.settings = normaliseSettings(scenario, this.#counterexampleSearch ? {} : settings, half).settings
    const hasDefaultsOf = (candidate: Half): boolean =>
      Object.entries(settingsOf(scenario, candidate)).every(([id, value]) => this.settings[id] === value)
    this.#faultSearch =
      (half === 'holds' && target === 'simulator' && hasDefaultsOf('holds') && scenario.holds.search) || null
    if (this.#counterexampleSearch) this.runsMax = breaks.runsMax
    // Real processes produce the violation deterministically, and the other two cases expect none.
    else if (target === 'processes' || hasDefaultsOf('holds') || isNeverAll(scenario)) this.runsMax = 1
    else if (hasDefaultsOf('breaks')) this.runsMax = breaks.runsMax
    else this.runsMax = Math.min(CUSTOM_RUNS_MAX, breaks.runsMax)
  }

  /** The seed of the next run; null after the last. */
  get nextSeed(): number | null {
    return this.#runs >= this.runsMax || this.#lastTrial?.outcome === 'broken'
      ? null
      : (this.seed + this.#runs) % (SEED_MAX + 1)
  }

  /** Makes the next run. Returns the verdict so far. */
  step(): Verdict {
    if (this.#scriptedVerdict && this.#faultSearch) return this.#searchFaults(this.#scriptedVerdict, this.#faultSearch)
    const seed = present(this.nextSeed, 'the evaluation is not done')
    const verdict = this.add(
      this.#counterexampleSearch
        ? searchTrial(this.scenario, this.#counterexampleSearch, this.settings, seed)
        : runTrial(this.scenario, this.settings, seed),
    )
    if (this.#faultSearch === null || verdict.outcome !== 'holds') return verdict
    // The verdict is provisional until the fault search ends.
    this.#scriptedVerdict = {
      ...verdict,
      isDone: false,
      asExpected: false,
      runsMax: this.#runs + this.#faultSearch.runs,
    }
    return this.#scriptedVerdict
  }

  /** Makes one run with random faults. The verdict retains the scripted run, unless this one breaks the statement. */
  #searchFaults(scriptedVerdict: Verdict, search: FaultSearch): Verdict {
    const trial = faultTrial(this.scenario, search, this.settings, (this.seed + this.#runs) % (SEED_MAX + 1))
    const verdict = { ...scriptedVerdict, runs: ++this.#runs }
    if (trial.outcome === 'broken') {
      const clauses = clausesOf(trial)
      const sentence = t`It breaks under the random faults of seed ${trial.seed}: ${clauses}.`
      return { ...verdict, outcome: 'breaks', isDone: true, trial, reason: reasonOf(trial), sentence }
    }
    if (trial.outcome === 'undecided') this.#undecidedRuns++
    if (verdict.runs < scriptedVerdict.runsMax) return verdict
    const decided = search.runs - this.#undecidedRuns
    const sentence = t`${scriptedVerdict.sentence} A search with random faults judged ${decided} more ${decided === 1 ? 'run' : 'runs'}, and found no counterexample.`
    return { ...verdict, isDone: true, asExpected: true, sentence }
  }

  /** Makes all remaining runs. */
  finish(): Verdict {
    let verdict = this.step()
    while (!verdict.isDone) verdict = this.step()
    return verdict
  }

  /** Adds a finished run, which may have been made elsewhere, such as on real processes. Returns the verdict so far. */
  add(trial: Trial): Verdict {
    this.#runs++
    this.#lastTrial = trial
    if (trial.outcome === 'undecided') this.#undecidedRuns++
    const label = listed(trial.findings.map((finding) => finding.label))
    const row = this.#tally.get(label.en) ?? { label, runs: 0 }
    this.#tally.set(label.en, { label, runs: row.runs + 1 })
    const isDone = this.nextSeed === null
    // A search can report "no counterexample" only if every run was decided.
    const isUndecided = this.#counterexampleSearch ? this.#undecidedRuns > 0 : trial.outcome === 'undecided'
    const outcome = trial.outcome === 'broken' ? 'breaks' : isUndecided ? 'undecided' : 'holds'
    const tally = [...this.#tally.values()]
    return {
      outcome,
      isDone,
      asExpected: isDone && outcome === (this.#counterexampleSearch ? 'holds' : this.half),
      runs: this.#runs,
      runsMax: this.runsMax,
      trial,
      tally,
      reason: this.#counterexampleSearch && outcome !== 'breaks' ? null : reasonOf(trial),
      sentence:
        this.#counterexampleSearch && outcome !== 'breaks'
          ? searchSentence(this.#runs, this.#undecidedRuns, tally)
          : this.#sentence(trial),
    }
  }

  #sentence(trial: Trial): Translations {
    const runs = this.#runs
    const clauses = isNeverAll(this.scenario) ? labelsOf(trial) : clausesOf(trial)
    if (trial.outcome === 'undecided') return t`The run decides nothing: ${clauses}.`
    const passedRuns = runs - this.#undecidedRuns
    if (trial.outcome === 'kept' && passedRuns < runs) {
      return t`It holds in ${passedRuns} of ${runs} runs, and the rest decided nothing; in the last, ${clauses}.`
    }
    if (trial.outcome === 'kept')
      return runs === 1 ? t`It holds: ${clauses}.` : t`It holds in all ${runs} runs; in the last, ${clauses}.`
    const attemptsNote = runs === 1 ? '' : t`; it took ${runs} runs, up to seed ${trial.seed}`
    const { assumptions, breaks } = this.scenario
    // `without` is the id of the assumption that `breaks` removes, and `called` overrides its label. The sentence names
    // it only if the user has not changed the settings that remove it.
    const isRemoved =
      'without' in breaks && Object.entries(breaks.settings).every(([id, value]) => this.settings[id] === value)
    const removedAssumption = isRemoved && (breaks.called ?? assumptions.find(({ id }) => id === breaks.without)?.label)
    if (removedAssumption) return t`It breaks without the assumption “${removedAssumption}”: ${clauses}${attemptsNote}.`
    return t`It breaks: ${clauses}${attemptsNote}.`
  }
}

/** Returns the evidence of the first failed check on any side, or else of the first check that has any. */
function reasonOf({ findings }: Trial): Reason | null {
  const failed = [...new Set(findings.map(({ check }) => check))].flatMap((check) =>
    findings.filter((finding) => finding.check === check && finding.outcome === 'broken'),
  )
  return [...failed, ...findings].find(({ reason }) => reason !== null)?.reason ?? null
}

const withSideTitle = ({ sides }: Trial, side: number, text: Translations): Translations => {
  const title = sides.length > 1 ? sides[side]?.title : undefined
  return title ? t`${text} (${title})` : text
}

/** Joins all clauses of a run that holds. For any other run, returns the first clause that explains its outcome. */
function clausesOf(trial: Trial): Translations {
  const relevant = trial.findings
    .filter(({ outcome }) => outcome === trial.outcome)
    .slice(0, trial.outcome === 'kept' ? undefined : 1)
  // A clause that all sides share is given once, without a side's title.
  const isOnEverySide = ({ clause }: Finding): boolean =>
    relevant.filter((other) => other.clause.en === clause.en).length === trial.sides.length
  return listed(
    relevant.flatMap((finding) =>
      isOnEverySide(finding)
        ? finding.side === 0
          ? [finding.clause]
          : []
        : [withSideTitle(trial, finding.side, finding.clause)],
    ),
    'clauses',
  )
}

/** Describes each side by its labels, as in "“Raft” is consistent, unavailable". */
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
