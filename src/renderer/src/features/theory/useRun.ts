/** The verdict of the open scenario, and the film of its run. While a new one is made, the old one stays. */
import { computed, onScopeDispose, shallowRef } from 'vue'
import type { FaultEvent } from '../../../../sim'
import type { Question, Scenario, Settings, Verdict } from '../../../../theory'
import type { ShardFork } from '../../../../theory/shards/types'
import { allowing } from '../../composables/simulation/faults'
import type { SimulatorFrame } from '../../composables/simulation/messages'
import type { Reel } from '../../composables/simulation/trials'
import { momentOf } from './model'
import { messageOf, WorkerLine } from './worker-line'

export type Fork = FaultEvent | ShardFork
export const isOfShards = (fork: Fork): fork is ShardFork => 'whom' in fork

export interface Run {
  readonly scenario: Scenario
  readonly settings: Settings
  readonly verdict: Verdict
  /** The faults that the reader has added. */
  readonly forks: readonly Fork[]
  /** One for each side, if the sides have plans. */
  readonly reels: readonly Reel[]
  /** 0 if the run cannot be played. */
  readonly endMs: number
}
interface Moment {
  readonly nowMs: number
  readonly frames: readonly SimulatorFrame[]
}

/**
 * Does one job at a time. Of the jobs that wait, only the latest of each kind counts, and a new run goes before a
 * moment of the old one.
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

function judgeFork(
  line: WorkerLine,
  { scenario, settings, verdict: { trial }, forks }: Run,
  fault: Fork,
): Promise<Verdict> {
  if (isOfShards(fault))
    return line.call('forkShards', scenario, settings, trial.seed, [...forks.filter(isOfShards), fault])
  return line.call(
    'judge',
    scenario,
    settings,
    trial.sides.flatMap(({ title, plan }) =>
      plan ? [{ title, plan: allowing(fault, { ...plan, faults: [...plan.faults, fault] }) }] : [],
    ),
  )
}

/** `isVeiled`: the reader has yet to guess, so the film waits at its start. */
export function useRun(isVeiled: () => boolean) {
  const line = new WorkerLine()
  const run = shallowRef<Run | null>(null)
  const moment = shallowRef<Moment>({ nowMs: 0, frames: [] })
  /** How far the next verdict is; null if the shown one is the latest. */
  const progress = shallowRef<Pick<Verdict, 'runs' | 'runsMax'> | null>(null)
  const failure = shallowRef<string | null>(null)
  const jobs = useJobs((message) => {
    failure.value = message
    progress.value = null
  })
  onScopeDispose(() => line.end())

  async function film(made: Omit<Run, 'reels' | 'endMs'>, atMs: number | null): Promise<void> {
    const { sides } = made.verdict.trial
    const reels = await line.call(
      'film',
      sides.flatMap(({ plan }) => plan ?? []),
    )
    const endMs = Math.max(
      0,
      ...reels.map((reel) => reel.endMs),
      ...sides.map(({ timeline }) => timeline?.durationMs ?? 0),
    )
    const nowMs = isVeiled() ? 0 : Math.min(endMs, atMs ?? endMs)
    const frames = await line.call('show', nowMs)
    if (jobs.isOutdated()) return
    run.value = { ...made, reels, endMs }
    moment.value = { nowMs, frames }
    progress.value = null
  }
  function begin(job: () => Promise<void>): void {
    failure.value = null
    progress.value = { runs: 0, runsMax: 1 }
    jobs.add('run', job)
  }
  const ask = (scenario: Scenario, question: Required<Question>): void =>
    begin(async () => {
      for await (const verdict of line.inquire(scenario, question)) {
        if (jobs.isOutdated()) return
        if (verdict.isDone) await film({ scenario, settings: question.settings, verdict, forks: [] }, momentOf(verdict))
        else progress.value = verdict
      }
    })
  const fork = (from: Run, fault: Fork): void =>
    begin(async () => {
      await film(
        {
          scenario: from.scenario,
          settings: from.settings,
          verdict: await judgeFork(line, from, fault),
          forks: [...from.forks, fault],
        },
        fault.atMs + 1,
      )
    })
  const goTo = (atMs: number): void =>
    jobs.add('moment', async () => {
      const nowMs = Math.max(0, Math.min(atMs, run.value?.endMs ?? 0))
      moment.value = { nowMs, frames: await line.call('show', nowMs) }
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
