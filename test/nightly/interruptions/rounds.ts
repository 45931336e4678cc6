/** Repeats one operation on separate hosts, with a fault at each of its steps in turn. The writers judge. */
import path from 'node:path'
import { expect } from 'vitest'
import { isRunning, type Run } from '#contract/plans'
import { present, toJson } from '#core/base'
import { Journal } from '#console/operations/journal'
import { deploy, MEMBERS, PATIENCE_MS, sentinel, type Engine, type Site, type Writers } from '../../bed'
import { sinceBeginning } from '../../bed/pages'
import type { Plan } from '../../integration/engines/support/operations'
import { until } from '../../integration/support/until'

export const DELAY_MS_MAX = 15_000
/** `STEPS='stop|promote'` leaves out the steps whose ids do not match. */
const CHOSEN = new RegExp(process.env['STEPS'] ?? '')
/** Sentinel's default. The bed's own is so short that the sentinels would end every pause before Quorate could. */
const DOWN_AFTER = 'sentinel down-after-milliseconds shop 30000'

export type Operation = 'switchover' | 'restart'

/** A time without an acknowledged write, by `performance.now()`. */
export interface Gap {
  readonly writer: 'routed' | 'direct'
  readonly fromMs: number
  readonly toMs: number
}

export class Rounds {
  readonly site: Site
  readonly #writers: Writers
  readonly #operation: Operation

  /** For `await using`. */
  static async start(engine: Engine, operation: Operation): Promise<Rounds> {
    const site = await deploy(engine, { settings: () => (engine === sentinel ? [DOWN_AFTER] : []) })
    return new Rounds(site, await site.startWriters(), operation)
  }

  private constructor(site: Site, writers: Writers, operation: Operation) {
    this.site = site
    this.#writers = writers
    this.#operation = operation
  }

  /** Plans to hand over from the present primary, or to restart it. */
  async plan(): Promise<Plan> {
    const { db, quorate } = this.site
    const primary = await db.primary()
    const next = present(
      MEMBERS.find((each) => each !== primary),
      'there is a replica',
    )
    return this.#operation === 'restart'
      ? quorate.readyPlan('restart', db.endpoint(primary))
      : quorate.readyPlan('switchover', '--to', db.endpoint(next))
  }

  /** Yields each step with a new plan. Ids and the number of steps depend on the member that leads. */
  async *steps(): AsyncGenerator<{ readonly plan: Plan; readonly step: Plan['steps'][number] }> {
    let plan: Plan | undefined
    for (let index = 0; ; index += 1) {
      plan ??= await this.plan()
      const step = plan.steps[index]
      if (step === undefined) return
      if (!CHOSEN.test(step.id)) continue
      yield { plan, step }
      if ((await this.#runOf(plan)) !== null) plan = undefined
    }
  }

  /** Waits until the console has nothing left to do by itself. */
  untilSettled(plan: Plan): Promise<Run> {
    let run: Run | null = null
    return until(
      'the end of the run',
      3 * PATIENCE_MS,
      async () => (run = await this.#runOf(plan)) !== null && !isRunning(run) && run.recovery === undefined && run,
      () => JSON.stringify({ ...run, plan: undefined }),
    )
  }

  /** Waits until both writers write, and returns their gaps that have ended since then. */
  async gapsSince(sinceMs: number): Promise<Gap[]> {
    const names = ['routed', 'direct'] as const
    await Promise.all(names.map((name) => this.#writers[name].untilWriting()))
    return names.flatMap((writer) =>
      this.#writers[writer].writes.flatMap(({ atMs }, i, writes) =>
        atMs > sinceMs ? { writer, fromMs: writes[i - 1]?.atMs ?? atMs, toMs: atMs } : [],
      ),
    )
  }

  /** For a failure's message: the journal's records, in milliseconds since a time by `performance.now()`. */
  timelineOf({ id, steps }: Plan, sinceMs: number): string {
    const { records } = Journal.read(path.join(this.site.quorate.dataDirectory, 'operations', `${id}.journal`))
    return records
      .map(({ atMs, ...change }) => {
        const what = change.type === 'step' ? `${steps[change.index]?.id} ${change.status}` : toJson(change)
        return `${sinceBeginning(atMs, sinceMs)} ${what.slice(0, 200)}`
      })
      .join('\n')
  }

  async expectNoLoss(): Promise<void> {
    expect(await this.#writers.finish()).toMatchObject({ routed: { lost: 0 }, direct: { lost: 0 } })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.site.close()
  }

  /** Unlike `operations.get`, the list does not check an interrupted run against its members. */
  async #runOf({ id }: Plan): Promise<Run | null> {
    return (await this.site.quorate.call('operations.list', {})).find(({ plan }) => plan.id === id) ?? null
  }
}
