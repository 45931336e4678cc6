/** A console in its own process with one cluster in mode `operate`, driven through the real command line. */
import { randomUUID } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { Login, Target } from '#contract/engines'
import { present, type Translations } from '#core/base'
import type * as plans from '#contract/plans'
import { temporaryFolder } from '../../support/folders'
import { quorate, type Ended, type Running } from '../../support/quorate'
import { until } from '../../support/until'

/** The cluster's name in the console. */
export const CLUSTER = 'operated'
const PATIENCE_MS = 60_000
const KILL_SCRIPT = new URL('./operations-kill.mjs', import.meta.url).href

export interface Setup {
  /** Omitted if the test creates or attaches `CLUSTER` itself, through `succeed`. */
  readonly target?: Target
  /** Further flags of `cluster attach`. */
  readonly attachFlags?: readonly string[]
  readonly operator?: Login
  readonly replication?: Login
  /** For the console and for every command. */
  readonly env?: NodeJS.ProcessEnv
}

/** As `--json` prints it. */
type InEnglish<Value> = Value extends Translations
  ? string
  : Value extends object
    ? { [Key in keyof Value]: InEnglish<Value[Key]> }
    : Value
export type Plan = InEnglish<plans.Plan>
export type Run = InEnglish<
  Omit<plans.Run, 'plan' | 'steps'> &
    Pick<plans.Plan, 'id' | 'verb' | 'summary'> & { steps: (plans.PlanStep & { status: plans.StepStatus })[] }
>

/** A command's end, with the `plan` and `run` of its JSON. */
export interface Reply extends Ended {
  readonly plan: Plan | undefined
  readonly run: Run | undefined
}

/** `before`: journaled and not sent. `sent`: its effect is not observed yet. `after`: journaled as done. */
export interface KillPoint {
  readonly phase: 'before' | 'sent' | 'after'
  readonly stepId: string
}

export const outputOf = ({ stdout, stderr }: Ended): string => stdout + stderr

/** The conditions that block a plan, as `code: status`. */
export const blockersOf = (plan: Plan | undefined): string[] =>
  present(plan, 'a plan was printed').conditions.flatMap(({ code, status, isWaived, onlyWarns }) =>
    status === 'met' || isWaived || onlyWarns ? [] : `${code}: ${status}`,
  )

/** The commands that operate one cluster. */
export abstract class Commands<Result extends Reply = Reply> {
  protected abstract readonly cluster: string

  abstract cli(...argv: readonly string[]): Promise<Result>

  /** Like `cli`, and fails unless the exit code is 0. */
  async succeed(...argv: readonly string[]): Promise<Result> {
    const reply = await this.cli(...argv)
    expect(reply.code, `quorate ${argv.join(' ')}\n${outputOf(reply)}`).toBe(0)
    return reply
  }

  /** `argv` is the verb and its arguments. */
  plan(...argv: readonly string[]): Promise<Result> {
    return this.cli('plan', this.cluster, ...argv)
  }

  /** Plans until the plan can be applied: a cluster takes a moment to settle after a start or a change. */
  async readyPlan(...argv: readonly string[]): Promise<Plan> {
    let last = ''
    return until('a plan that can be applied', PATIENCE_MS, async () => {
      const reply = await this.plan(...argv)
      last = JSON.stringify(reply.plan?.conditions.filter(({ status }) => status !== 'met')) || outputOf(reply)
      if (reply.code === 2) throw new Error('usage error')
      return reply.code === 0 && reply.plan
    }).catch((cause: unknown) => {
      throw new Error(`Cannot plan ${argv.join(' ')}: ${last}`, { cause })
    })
  }

  apply({ id }: Plan): Promise<Result> {
    return this.cli('apply', id, '--yes')
  }

  /** Plans and applies, and fails unless the run is done. */
  async perform(...argv: readonly string[]): Promise<Run> {
    const { run } = await this.succeed('apply', (await this.readyPlan(...argv)).id, '--yes')
    return present(run, 'apply prints its run')
  }
}

export class OperatedConsole extends Commands {
  protected readonly cluster = CLUSTER
  readonly #folder = temporaryFolder()
  readonly #killFile = path.join(this.#folder, 'kill-at')
  readonly dataDirectory = path.join(this.#folder, 'data')
  readonly #setup: Setup
  #console: Running | null = null

  /** The console ends with the test. */
  static async start(setup: Setup): Promise<OperatedConsole> {
    const operated = new OperatedConsole(setup)
    onTestFinished(() => operated.stop())
    await operated.restart()
    await operated.#configure()
    return operated
  }

  private constructor(setup: Setup) {
    super()
    this.#setup = setup
  }

  /** Starts a new console on the same data directory. */
  async restart(): Promise<void> {
    const { env } = this.#setup
    await this.stop()
    const { told, child } = (this.#console = quorate(
      ['serve', '--no-sandbox-cluster', '--data', this.dataDirectory],
      null,
      false,
      { ...env, NODE_OPTIONS: `--import=${KILL_SCRIPT}`, QUORATE_TEST_KILL_FILE: this.#killFile },
    ))
    await until('the console to listen', PATIENCE_MS, () => {
      if (child.exitCode !== null) throw new Error(`The console did not start: ${told.stderr}`)
      return (told.stdout + told.stderr).includes('http://')
    })
  }

  async #configure(): Promise<void> {
    const { target, attachFlags = [], operator, replication } = this.#setup
    if (target) {
      const query = new URLSearchParams(target.options).toString()
      const secondPassword = target.auth?.secondPassword
      await this.succeed(
        'cluster',
        'attach',
        `${target.engine ?? 'etcd'}://${target.endpoints.join(',')}${query && `?${query}`}`,
        CLUSTER,
        ...this.#loginFlags('', target.auth),
        ...this.#loginFlags('db-', target.dbAuth),
        ...(secondPassword === undefined ? [] : ['--second-password-file', this.file(secondPassword)]),
        ...attachFlags,
      )
      await this.succeed('cluster', 'mode', CLUSTER, 'operate')
    }
    const logins = [...this.#loginFlags('', operator), ...this.#loginFlags('replication-', replication)]
    if (logins.length > 0) await this.succeed('cluster', 'operator', CLUSTER, ...logins)
  }

  /** Runs `quorate ARGV --json` against this console. */
  async cli(...argv: readonly string[]): Promise<Reply> {
    const ended = await quorate([...argv, '--json', '--data', this.dataDirectory], '', false, this.#setup.env).ended
    const { plan, run } = (ended.stdout.startsWith('{') ? JSON.parse(ended.stdout) : {}) as Partial<Reply>
    return { ...ended, plan, run }
  }

  /** Applies the plan, and resolves once the console has been killed at that point. `restart` starts the next one. */
  async applyAndKill(plan: Plan, { phase, stepId }: KillPoint): Promise<void> {
    const { child } = present(this.#console, 'it was started')
    writeFileSync(this.#killFile, `${phase} ${stepId}`)
    const reply = await this.apply(plan)
    await until('the kill', 5_000, () => child.signalCode === 'SIGKILL').catch(() => {
      throw new Error(`The run never reached ${phase} ${stepId}: ${outputOf(reply)}`)
    })
    rmSync(this.#killFile)
  }

  /**
   * Ends the interrupted run, and starts the next console. Undo is used only if it is preferred and offered. A pause is
   * left to that console if it goes the same way; otherwise the command comes first.
   */
  async recover({ id, steps }: Plan, preferred: 'continue' | 'undo'): Promise<Run> {
    const hasOwnPause = steps.some(({ pausesWrites, resumesWrites }) => pausesWrites && !resumesWrites)
    if (!hasOwnPause) await this.restart()
    const shown = await this.cli('operations', 'show', id)
    const found = present(shown.run, outputOf(shown))
    const decision = preferred === 'undo' && found.canUndo ? 'undo' : 'continue'
    const isUnaided = hasOwnPause && found.recovery === decision
    if (isUnaided || (hasOwnPause && found.recovery === undefined)) await this.restart()
    if (found.state === 'done') return found
    const reply = isUnaided ? await this.untilStopped(id) : await this.cli('operations', decision, id)
    if (hasOwnPause && !isUnaided && found.recovery !== undefined) await this.restart()
    expect(reply.run?.state, outputOf(reply)).toBe(decision === 'undo' ? 'rolled-back' : 'done')
    return present(reply.run, 'it has a state')
  }

  /** Waits until the console has taken an interrupted run as far as it can. */
  untilStopped(id: string): Promise<Reply> {
    return until(`the end of operation ${id}`, 2 * PATIENCE_MS, async () => {
      const reply = await this.cli('operations', 'wait', id)
      return reply.run?.state !== 'interrupted' && reply
    })
  }

  /** Writes a private file, and returns its path. */
  file(content: string): string {
    const file = path.join(this.#folder, randomUUID())
    writeFileSync(file, content, { mode: 0o600 })
    return file
  }

  #loginFlags(prefix: string, login: Login | null | undefined): string[] {
    if (!login) return []
    const password = login.password === '' ? [] : [`--${prefix}password-file`, this.file(login.password)]
    return [`--${prefix}user`, login.user, ...password]
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    this.#console?.child.kill(signal)
    await this.#console?.ended
  }
}
