/** Campaigns over many seeds, and the search for planted bugs, on several threads. */
import { availableParallelism } from 'node:os'
import { CampaignSummary, type CampaignProfile, type CampaignReport, type SeedOutcome } from '#managed/sim'
import type { ProtocolName } from '#managed/core/machine'
import type { Job, PlantedBug, PlantedOutcome, ShrinkOutcome } from './jobs'
import { runPool } from './pool'

export const SIM_LIMITS = {
  /** The number of seeds in one job. */
  seedsPerJob: 8,
  jobsMax: 64,
  seedsMax: 100_000_000,
  /** The maximum number of simulations for shrinking one failure. */
  shrinkRunsMax: 400,
  /** A planted bug must be found within this many seeds. */
  plantedSeedsMax: 1000,
  /** Without --verify, one in this many seeds is run twice. */
  verifyEvery: 50,
} as const

export interface SimOptions {
  readonly protocol: ProtocolName
  readonly seed: number
  readonly seeds: number
  readonly jobs: number
  /** Null: no limit. */
  readonly secondsMax: number | null
  readonly isVerifying: boolean
  readonly isShrinking: boolean
  readonly profile: CampaignProfile | null
}

export interface SimHost {
  readonly workerFile: string
  readonly stop: AbortSignal
  /** Reports progress, which is not part of the result. */
  readonly progress: (text: string) => void
}

export interface CampaignResult {
  readonly report: CampaignReport
  /** The shrunk plan of the first violation, if shrinking was requested. */
  readonly shrunk: ShrinkOutcome
}

export const workerCount = (requested: number | null): number =>
  Math.max(1, Math.min(requested ?? 2, SIM_LIMITS.jobsMax, Math.max(1, availableParallelism())))

function* seedJobs(options: SimOptions): Generator<Job> {
  const { protocol, seed, seeds, profile } = options
  const verifyEvery = options.isVerifying ? 1 : SIM_LIMITS.verifyEvery
  for (let from = seed; from < seed + seeds; from += SIM_LIMITS.seedsPerJob) {
    yield {
      kind: 'seeds',
      protocol,
      profile,
      from,
      count: Math.min(SIM_LIMITS.seedsPerJob, seed + seeds - from),
      verifyEvery,
    }
  }
}

export async function runCampaign(
  options: SimOptions,
  host: SimHost,
  onOutcome: (outcome: SeedOutcome) => void = () => undefined,
  onEnd?: (report: CampaignReport) => void,
): Promise<CampaignResult> {
  const summary = new CampaignSummary(options.protocol, options.profile)
  const jobs = seedJobs(options)
  const startedAtMs = performance.now()
  let coreMs = 0
  const isOver = (): boolean =>
    options.secondsMax !== null && performance.now() - startedAtMs > options.secondsMax * 1000
  await runPool({
    workerFile: host.workerFile,
    jobs: options.jobs,
    stop: host.stop,
    next: () => (isOver() ? null : ((jobs.next().value ?? null) as Job | null)),
    onMessage: (message) => {
      if (message.kind === 'broke') throw new Error(message.message)
      if (message.kind !== 'seed') return
      summary.add(message.outcome)
      onOutcome(message.outcome)
      coreMs += message.coreMs
      host.progress(`${summary.seeds} of ${options.seeds} seeds, ${summary.violations.length} violations`)
    },
  })
  const report = summary.report(performance.now() - startedAtMs, coreMs)
  onEnd?.(report)
  const first = report.violations[0] ?? (options.profile === 'three-phase' ? report.mixedOutcomes?.[0] : undefined)
  if (first === undefined || !options.isShrinking || first.invariant === 'Determinism' || host.stop.aborted)
    return { report, shrunk: null }
  host.progress(`shrinking seed ${first.seed}`)
  return { report, shrunk: await shrinkOne(options, first.seed, host) }
}

async function shrinkOne({ protocol, profile }: SimOptions, seed: number, host: SimHost): Promise<ShrinkOutcome> {
  let shrunk: ShrinkOutcome = null
  let job: Job | null = { kind: 'shrink', protocol, seed, profile, runsMax: SIM_LIMITS.shrinkRunsMax }
  await runPool({
    workerFile: host.workerFile,
    jobs: 1,
    stop: host.stop,
    next: () => {
      const next = job
      job = null
      return next
    },
    onMessage: (message) => {
      if (message.kind === 'shrunk') shrunk = message.shrunk
      // The violation is still reported.
      else if (message.kind === 'broke') shrunk = { why: message.message }
    },
  })
  return shrunk
}

export interface PlantedReport {
  readonly planted: readonly PlantedOutcome[]
  readonly caught: number
  readonly total: number
}

export async function runPlanted(
  bugs: readonly PlantedBug[],
  jobs: number,
  host: SimHost,
  onOutcome: (outcome: PlantedOutcome) => void,
): Promise<PlantedReport> {
  const outcomes = new Map<string, PlantedOutcome>()
  const left = [...bugs]
  await runPool({
    workerFile: host.workerFile,
    jobs,
    stop: host.stop,
    next: () => {
      const bug = left.shift()
      return bug === undefined ? null : { kind: 'planted', bug, seedsMax: SIM_LIMITS.plantedSeedsMax }
    },
    onMessage: (message) => {
      if (message.kind === 'broke') throw new Error(message.message)
      if (message.kind !== 'planted') return
      outcomes.set(message.outcome.id, message.outcome)
      onOutcome(message.outcome)
    },
  })
  const planted = bugs.flatMap(({ id }) => outcomes.get(id) ?? [])
  return { planted, caught: planted.filter((each) => each.caught).length, total: bugs.length }
}
