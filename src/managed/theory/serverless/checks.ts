/** The checks of the serverless model (burst.ts): at-least-once delivery, scaling to zero, and billing. */
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding } from '../finding'
import { EVENTS, STEP_MS, type BurstRecord } from './burst'

function delivers({ runs }: BurstRecord): CheckResult {
  const done = new Set(runs.flatMap(({ event, isComplete }) => (isComplete ? [event] : [])))
  const missing = Array.from({ length: EVENTS }, (_, i) => i + 1).filter((event) => !done.has(event))
  const [first] = missing
  if (first === undefined) {
    const repeats = runs.length - EVENTS
    return pass(
      `all ${EVENTS} events are done (repeated runs: ${repeats})`,
      `全部 ${EVENTS} 个事件均已完成（重复运行 ${repeats} 次）`,
    )
  }
  const steps = runs
    .filter(({ event }) => event === first)
    .flatMap(({ fromMs, toMs }) => [
      step(fromMs, `An instance starts for event ${first}.`, `为事件 ${first} 启动了一个实例。`),
      step(toMs, 'The crash kills it, and nothing repeats the event.', '崩溃终止了该实例，而该事件没有被重试。'),
    ])
  return fail(
    `event ${first} is never done (missing in all: ${missing.length})`,
    `事件 ${first} 从未完成（共缺少 ${missing.length} 个）`,
    trace(steps),
  )
}

function scales({ samples, limit }: BurstRecord): CheckResult {
  const counts = samples.map(({ instances }) => instances)
  const [first = 0, most, last = 0] = [counts[0], Math.max(...counts), counts.at(-1)]
  const clause = [
    `the instances go from ${first} to ${most} and to ${last}`,
    `实例数从 ${first} 升至 ${most}，最后为 ${last}`,
  ] as const
  if (first === 0 && most === limit && last === 0) return pass(...clause)
  return fail(...clause, trace([step(counts.indexOf(most) * STEP_MS, `The limit is ${limit}.`, `上限为 ${limit}。`)]))
}

function bills({ runs, billedMs }: BurstRecord): CheckResult {
  const [billed, ran] = [billedMs / 1_000, runs.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0) / 1_000]
  if (billed === ran)
    return pass(`the bill of ${billed} s is the sum of the runs`, `账单为 ${billed} 秒，等于各次运行之和`)
  const text = { en: `The runs took ${ran} s.`, zh: `各次运行共耗时 ${ran} 秒。` }
  return fail(`${billed} s are billed`, `账单为 ${billed} 秒`, trace([{ atMs: null, text }]))
}

export const checkBurst = (record: BurstRecord): readonly Finding[] => [
  findingOf('delivers', 0, delivers(record), labels('every event done', '事件全部完成', 'event missing', '事件缺失')),
  findingOf('scales', 0, scales(record), labels('scales to zero', '缩容到零', 'does not scale', '未按需伸缩')),
  findingOf('bills', 0, bills(record), labels('bill correct', '账单正确', 'bill wrong', '账单有误')),
]
