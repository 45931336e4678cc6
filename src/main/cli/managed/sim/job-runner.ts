/** A worker thread of a campaign: receives jobs and runs them. */
import { parentPort, workerData } from 'node:worker_threads'
import {
  overridesFor,
  generatePlan,
  generateShardPlan,
  explain,
  isShardProfile,
  runSeed,
  shrink,
  shrinkShards,
  Simulation,
} from '#managed/sim'
import type { WorkerMessage, Job } from './jobs'

type Plant = (id: string | null) => void

/** Set by the command to stop after the current seed. */
const stop = new Int32Array(workerData as SharedArrayBuffer)
const isStopped = (): boolean => Atomics.load(stop, 0) !== 0
const post = (message: WorkerMessage): void => {
  parentPort?.postMessage(message)
}

/** Returns this thread's CPU time if Node provides it, so that other load on the machine does not count. */
function threadCpuMs(): number {
  const usage = (process as { threadCpuUsage?: () => { user: number; system: number } }).threadCpuUsage?.()
  return usage === undefined ? performance.now() : (usage.user + usage.system) / 1000
}

function runSeedsJob(job: Extract<Job, { kind: 'seeds' }>): void {
  const overrides = overridesFor(job.profile)
  for (let seed = job.from; seed < job.from + job.count && !isStopped(); seed++) {
    const before = threadCpuMs()
    const isVerifying = job.verifyEvery > 0 && seed % job.verifyEvery === 0
    const outcome = runSeed(job.protocol, seed, overrides, isVerifying)
    // A seed that ran twice counts once.
    post({ kind: 'seed', outcome, coreMs: (threadCpuMs() - before) / (isVerifying ? 2 : 1) })
  }
}

function runShrinkJob(job: Extract<Job, { kind: 'shrink' }>): void {
  if (isShardProfile(job.profile))
    return post({ kind: 'shrunk', shrunk: shrinkShards(generateShardPlan(job.profile, job.seed), job.runsMax) })
  const plan = generatePlan(job.protocol, job.seed, job.profile === null ? {} : { profile: job.profile })
  const { violation } = new Simulation(plan).run()
  if (violation === null) {
    post({ kind: 'shrunk', shrunk: null })
    return
  }
  const shrunk = shrink(plan, violation, { runsMax: job.runsMax })
  post({ kind: 'shrunk', shrunk: { ...shrunk, explanation: explain(shrunk.plan) } })
}

function runPlantedJob({ bug, seedsMax }: Extract<Job, { kind: 'planted' }>, plant: Plant): void {
  const { id, protocol, firstSeed = 1 } = bug
  const overrides = overridesFor(bug.profile)
  plant(id)
  try {
    for (let seed = firstSeed; seed < firstSeed + seedsMax; seed++) {
      if (isStopped()) return
      const { violation } = runSeed(protocol, seed, overrides, false)
      if (violation === null) continue
      post({ kind: 'planted', outcome: { id, protocol, caught: true, invariant: violation.invariant, seeds: seed } })
      return
    }
    post({ kind: 'planted', outcome: { id, protocol, caught: false, invariant: null, seeds: seedsMax } })
  } finally {
    plant(null)
  }
}

function runJob(job: Job, plant: Plant | null): void {
  switch (job.kind) {
    case 'seeds':
      return runSeedsJob(job)
    case 'shrink':
      return runShrinkJob(job)
    case 'planted': {
      if (plant === null) throw new Error('This build has no planted bugs.')
      return runPlantedJob(job, plant)
    }
  }
}

/** Runs one job per message. `plant` enables a planted bug; it is null if the build has none. */
export function serveJobs(plant: Plant | null): void {
  parentPort?.on('message', (job: Job) => {
    try {
      runJob(job, plant)
    } catch (error) {
      post({ kind: 'broke', message: error instanceof Error ? (error.stack ?? error.message) : String(error) })
    }
    post({ kind: 'done' })
  })
}
