/**
 * The verdict of the open scenario, and the recording of its run. The previous run stays visible while a new one is
 * computed.
 */
import { computed, onScopeDispose, shallowRef } from 'vue'
import type { FaultEvent } from '#managed/sim'
import type { EvaluationOptions, Scenario, Settings, Verdict } from '#managed/theory'
import type { ShardFork } from '#managed/theory/shards/types'
import { planAllowing } from '../../composables/simulation/faults'
import type { SimulatorFrame } from '../../composables/simulation/messages'
import type { RunReplay } from '../../composables/simulation/trials'
import { verdictTimeOf } from './model'
import { messageOf, ScenarioWorkerClient } from './scenario-worker-client'

export type Fork = FaultEvent | ShardFork
export const isShardFork = (fork: Fork): fork is ShardFork => 'whom' in fork

export interface Run {
  readonly scenario: Scenario
  readonly settings: Settings
  readonly verdict: Verdict
  /** The faults that the user has injected. */
  readonly forks: readonly Fork[]
  /** One recording per side, if the sides have plans. */
  readonly recordings: readonly RunReplay[]
  /** 0 if the run cannot be played. */
  readonly endMs: number
}
interface Moment {
  readonly nowMs: number
  readonly frames: readonly SimulatorFrame[]
}

/**
 * Runs one job at a time. Only the latest pending job of each kind is retained, and a new run supersedes a seek in the
 * old one.
 */
function useJobs(onFailure: (message: string) => void) {
  const waiting: { run?: () => Promise<void>; moment?: () => Promise<void> } = {}
  let isWorking = false
  async function work(): Promise<void> {
    isWorking = true
    for (let job; (job = waiting.run ?? waiting.moment);) {
      delete waiting.run
      delete waiting.moment
      await job().catch((error: unknown) => onFailure(messageOf(error)))
    }
    isWorking = false
  }
  return {
    add: (kind: 'run' | 'moment', job: () => Promise<void>): void => {
      waiting[kind] = job
      if (!isWorking) void work()
    },
    isBusy: (): boolean => isWorking,
    isOutdated: (): boolean => waiting.run !== undefined,
  }
}

function checkFork(
  worker: ScenarioWorkerClient,
  { scenario, settings, verdict: { trial }, forks }: Run,
  fault: Fork,
): Promise<Verdict> {
  if (isShardFork(fault))
    return worker.call('forkShards', scenario, settings, trial.seed, [...forks.filter(isShardFork), fault])
  return worker.call(
    'judge',
    scenario,
    settings,
    trial.sides.flatMap(({ title, plan }) =>
      plan ? [{ title, plan: planAllowing(fault, { ...plan, faults: [...plan.faults, fault] }) }] : [],
    ),
  )
}

/** `isResultHidden`: the user has not guessed yet, so playback waits at the start. */
export function useRun(isResultHidden: () => boolean) {
  const worker = new ScenarioWorkerClient()
  const run = shallowRef<Run | null>(null)
  const moment = shallowRef<Moment>({ nowMs: 0, frames: [] })
  /** The progress of the next verdict; null if the one shown is the latest. */
  const progress = shallowRef<Pick<Verdict, 'runs' | 'runsMax'> | null>(null)
  const failure = shallowRef<string | null>(null)
  const jobs = useJobs((message) => {
    failure.value = message
    progress.value = null
  })
  onScopeDispose(() => worker.terminate())

  async function record(made: Omit<Run, 'recordings' | 'endMs'>, atMs: number | null): Promise<void> {
    const { sides } = made.verdict.trial
    const recordings = await worker.call(
      'record',
      sides.flatMap(({ plan }) => plan ?? []),
    )
    const endMs = Math.max(
      0,
      ...recordings.map((recording) => recording.endMs),
      ...sides.map(({ timeline }) => timeline?.durationMs ?? 0),
    )
    const nowMs = isResultHidden() ? 0 : Math.min(endMs, atMs ?? endMs)
    const frames = await worker.call('framesAt', nowMs)
    if (jobs.isOutdated()) return
    run.value = { ...made, recordings, endMs }
    moment.value = { nowMs, frames }
    progress.value = null
  }
  function begin(job: () => Promise<void>): void {
    failure.value = null
    progress.value = { runs: 0, runsMax: 1 }
    jobs.add('run', job)
  }
  const ask = (scenario: Scenario, question: Required<EvaluationOptions>): void =>
    begin(async () => {
      for await (const verdict of worker.evaluate(scenario, question)) {
        if (jobs.isOutdated()) return
        if (verdict.isDone)
          await record({ scenario, settings: question.settings, verdict, forks: [] }, verdictTimeOf(verdict))
        else progress.value = verdict
      }
    })
  const fork = (from: Run, fault: Fork): void =>
    begin(async () => {
      await record(
        {
          scenario: from.scenario,
          settings: from.settings,
          verdict: await checkFork(worker, from, fault),
          forks: [...from.forks, fault],
        },
        fault.atMs + 1,
      )
    })
  const goTo = (atMs: number): void =>
    jobs.add('moment', async () => {
      const nowMs = Math.max(0, Math.min(atMs, run.value?.endMs ?? 0))
      moment.value = { nowMs, frames: await worker.call('framesAt', nowMs) }
    })
  return {
    run,
    progress,
    failure,
    ask,
    fork,
    goTo,
    isBusy: jobs.isBusy,
    nowMs: computed(() => moment.value.nowMs),
    frames: computed(() => moment.value.frames),
  }
}
