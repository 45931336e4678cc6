/** Asks Quorate for a change, as a patient person or script does, and keeps all that it answers. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Refusable } from '#contract/operations'
import { isRunning, isSatisfied, needsDecision, type Plan, type Run, type VerbInput } from '#contract/plans'
import type { BedConsole } from '../../console'
import { allow } from '../pace'
import type { Attempt } from './history'
import type { Exhibit } from './leaks'

/** How long a refused plan is repeated: a cluster takes a moment to settle, and a failover to become possible. */
const PATIENCE_MS = { owed: 45_000, other: 6_000 }
const COMMAND_TIMEOUT_MS = 150_000
const REFUSED = 1

type AnyPlan = Pick<Plan, 'conditions' | 'warnings' | 'canApply'>
type Outcome = Pick<Attempt, 'exitCode' | 'why'>

export interface Wish {
  readonly isOwed: boolean
  /** It waives every condition that can be waived. */
  readonly waives?: boolean
  /** Called before each command that may change something. A maintenance has no plan with steps. */
  readonly onApply?: (plan: Plan | null) => void
}

function obstaclesOf(reply: Refusable<{ readonly plan: AnyPlan }>): string {
  if ('refusal' in reply) return `${reply.refusal.code}: ${reply.refusal.message.en}`
  const unmet = reply.plan.conditions.filter((each) => !isSatisfied(each))
  return unmet.map(({ code, reason }) => `${code}: ${reason?.message.en}`).join(' ')
}

export class Operator {
  readonly attempts: Attempt[] = []
  readonly answers: Exhibit[] = []
  /** Of the plans that were applied. */
  readonly warnings: string[] = []
  readonly #quorate: BedConsole
  readonly #nowMs: () => number

  constructor(quorate: BedConsole, nowMs: () => number) {
    this.#quorate = quorate
    this.#nowMs = nowMs
  }

  /** Plans a verb and applies it. `name` stands for its member in the history. */
  perform(verb: string, name: string, input: VerbInput, wish: Wish): Promise<Attempt> {
    const flags = Object.entries(input).flatMap(([key, value]) => (value === true ? `--${key}` : []))
    const waivers = new Set<string>()
    return this.#attempt([verb, name, ...flags].join(' '), wish, async () => {
      const clusterId = await this.#quorate.clusterId()
      const reply = await this.#quorate.call('operations.plan', { clusterId, verb, input, waive: [...waivers] })
      this.#keep(`the plan of ${verb}`, reply)
      for (const { code, status, canWaive } of 'plan' in reply && wish.waives ? reply.plan.conditions : [])
        if (status !== 'met' && canWaive) waivers.add(code)
      if (!('plan' in reply && reply.plan.canApply)) return { exitCode: REFUSED, why: obstaclesOf(reply) }
      this.warnings.push(...reply.plan.warnings.map(({ en }) => en))
      wish.onApply?.(reply.plan)
      const { exitCode, why } = await this.#command('apply', reply.plan.id, '--yes')
      return { exitCode, why: [why, ...[...waivers].map((code) => `(waived ${code})`)].join(' ') }
    })
  }

  startMaintenance(host: string, stop: boolean, wish: Wish): Promise<Attempt> {
    const words = ['maintenance', 'start', host, ...(stop ? ['--stop'] : [])]
    return this.#attempt(words.join(' '), wish, async () => {
      const reply = await this.#quorate.call('maintenance.plan', { host, stop })
      this.#keep('the plan of a maintenance', reply)
      if (!('plan' in reply && reply.plan.canApply)) return { exitCode: REFUSED, why: obstaclesOf(reply) }
      wish.onApply?.(null)
      return this.#command(...words, '--yes')
    })
  }

  /** Releases the host in any case. */
  async endMaintenance(host: string, wish: Wish): Promise<Attempt> {
    const end = (...flags: string[]): Promise<Outcome> => this.#command('maintenance', 'end', host, ...flags)
    const attempt = await this.#attempt(`maintenance end ${host}`, wish, () =>
      end('--timeout', wish.isOwed ? '120s' : '30s'),
    )
    if (attempt.exitCode !== 0) await end('--force')
    return attempt
  }

  async run(id: string): Promise<Run | null> {
    return (await this.#quorate.call('operations.get', { id })).run
  }

  /** Cancels a run, unless it has ended. */
  async cancel(id: string): Promise<void> {
    this.#keep('a cancellation', await this.#quorate.call('operations.cancel', { id }))
  }

  /** Continues the runs that a fault has left half way, and gives up those that still do not end. */
  async settle(): Promise<void> {
    const open = async (): Promise<Run[]> =>
      (await this.#quorate.call('operations.list', {})).filter(
        (run) => isRunning(run) || needsDecision(run) || run.recovery,
      )
    await this.#quorate.untilResponding()
    const hasSettled = await allow(async () => {
      const runs = await open()
      for (const { plan } of runs.filter((run) => needsDecision(run) && !run.recovery))
        await this.#command('operations', 'continue', plan.id, '--yes')
      return runs.length === 0
    }, COMMAND_TIMEOUT_MS / 2)
    for (const { plan } of hasSettled ? [] : await open()) await this.#command('operations', 'cancel', plan.id)
  }

  async #attempt(words: string, { isOwed }: Wish, tryOnce: () => Promise<Outcome>): Promise<Attempt> {
    const fromMs = this.#nowMs()
    let outcome: Outcome = { exitCode: REFUSED, why: '' }
    await allow(
      async () => {
        outcome = await tryOnce().catch((error: unknown) => ({ exitCode: REFUSED, why: String(error) }))
        return outcome.exitCode !== REFUSED
      },
      isOwed ? PATIENCE_MS.owed : PATIENCE_MS.other,
    )
    const attempt = { words, fromMs, toMs: this.#nowMs(), isOwed, ...outcome }
    this.attempts.push(attempt)
    return attempt
  }

  async #command(...argv: readonly string[]): Promise<Outcome> {
    const reply = await Promise.race([this.#quorate.cli(...argv), delay(COMMAND_TIMEOUT_MS, null, { ref: false })])
    if (reply === null) return { exitCode: null, why: '' }
    const { code, stdout, stderr, run, json } = reply
    this.answers.push({ where: `quorate ${argv.join(' ')}`, text: stdout + stderr })
    const failure = run?.failure ?? json['error'] ?? (json['maintenance'] as { failure?: unknown } | undefined)?.failure
    return { exitCode: code, why: code === 0 ? (run?.summary ?? '') : JSON.stringify(failure ?? stdout + stderr) }
  }

  #keep(where: string, reply: object): void {
    this.answers.push({ where, text: JSON.stringify(reply) })
  }
}
