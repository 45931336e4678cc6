/** The functions that the user has added or declared, and the settings that they share. */
import type * as v from 'valibot'
import { declaredError } from '../../../contract/declared'
import type { CommonErrorCode } from '../../../contract/define'
import {
  FUNCTION_LIMITS,
  functionArguments,
  triggerMistake,
  type FunctionLimits,
  type FunctionSettings,
  type NewFunction,
  type storedFunctionsSchema,
} from '../../../contract/functions'
import { commandLine } from '../../../contract/receivers'
import type { Trigger } from '../../../contract/triggers'
import { closestName, fail, isSameName, ok, type Result } from '../../../core/base'
import type { Caller } from '../../../wire/handlers'
import { localMistake, remoteMistake, resolveCommand } from './command'

export interface Definition extends NewFunction {
  /** Only from the configuration file: the names of its clusters, and the values of its secrets. */
  readonly clusters?: readonly string[]
  readonly secrets?: Readonly<Record<string, string>>
}

export interface FunctionsConfig {
  readonly file: string
  readonly functions?: readonly Definition[]
  readonly functionSettings?: FunctionSettings
}

type Stored = v.InferOutput<typeof storedFunctionsSchema>

export interface DefinitionsPorts {
  readonly stored: { get(): Stored; set(next: Stored): Result<null> }
  readonly cluster: (clusterId: string) => { readonly id: string; readonly name: string; readonly kind: string } | null
  /** Prompts the user, outside any page, whether this function may be added. */
  readonly mayRun?: ((line: string, host: string | undefined, purpose: 'function') => Promise<boolean>) | undefined
}

const PROMPT_CHARACTERS_MAX = 2_000
const DEFAULT_SETTINGS: FunctionSettings = { concurrency: FUNCTION_LIMITS.overall.default, prices: null }
const NO_CONSENT = fail(
  'needs-consent',
  'The function was not allowed.',
  'Add it in a terminal, with `quorate function add`.',
)

export const limitsOf = ({
  timeoutMs = FUNCTION_LIMITS.timeoutMs.default,
  memoryBytes = FUNCTION_LIMITS.memoryBytes.default,
  outputBytes = FUNCTION_LIMITS.outputBytes.default,
  concurrency = FUNCTION_LIMITS.concurrency.default,
  retries = FUNCTION_LIMITS.retries.default,
}: Definition): FunctionLimits => ({ timeoutMs, memoryBytes, outputBytes, concurrency, retries })

export const triggersOf = ({ on, schedule }: Definition): Trigger[] => [
  ...new Set([...on, ...(schedule === undefined ? [] : ['schedule' as const])]),
]

export class Definitions {
  readonly #ports: DefinitionsPorts
  #config: FunctionsConfig = { file: '' }
  #isPrompting = false

  constructor(ports: DefinitionsPorts) {
    this.#ports = ports
  }

  /** A declared function hides a stored one of the same name. */
  all(): readonly Definition[] {
    const [declared, stored] = [this.#config.functions, this.#ports.stored.get().functions]
    if (declared === undefined) return stored
    return [...declared, ...stored.filter(({ name }) => !declared.some((each) => isSameName(each.name, name)))]
  }

  get(name: string): Definition | undefined {
    return this.all().find((each) => each.name === name)
  }

  find(typed: string): Result<Definition, 'not-found'> {
    const found = this.all().find(({ name }) => isSameName(name, typed))
    if (found !== undefined) return ok(found)
    const closest = closestName(
      typed,
      this.all().map(({ name }) => name),
    )
    const hint = closest === undefined ? 'List them with `quorate function list`.' : `Did you mean ${closest}?`
    return fail('not-found', `There is no function named ${typed}.`, hint)
  }

  isDeclared(definition: Definition): boolean {
    return this.#config.functions?.includes(definition) === true
  }

  /** An event of no cluster is only for the functions of all clusters. */
  covers({ clusterId: own, clusters }: Definition, clusterId: string | null): boolean {
    if (clusters === undefined) return own === null || own === clusterId
    const name = this.#ports.cluster(clusterId ?? '')?.name
    return name !== undefined && clusters.some((each) => isSameName(each, name))
  }

  wanting(trigger: Trigger, clusterId: string | null, verb?: string): Definition[] {
    return this.all().filter(
      (each) =>
        each.on.includes(trigger) &&
        this.covers(each, clusterId) &&
        (verb === undefined || (each.operations?.includes(verb) ?? true)),
    )
  }

  settings(): FunctionSettings & { readonly isDeclared: boolean } {
    const declared = this.#config.functionSettings
    return {
      ...(declared ?? this.#ports.stored.get().settings ?? DEFAULT_SETTINGS),
      isDeclared: declared !== undefined,
    }
  }

  setSettings(settings: FunctionSettings): Result<FunctionSettings, CommonErrorCode> {
    if (this.settings().isDeclared) return declaredError('The section functionSettings', this.#config.file)
    const saved = this.#save({ settings })
    return saved.ok ? ok(settings) : saved
  }

  declare(config: FunctionsConfig): void {
    this.#config = config
  }

  /** Only someone at this machine may make the console run a program. */
  async add(
    requested: NewFunction,
    { channel }: Caller,
  ): Promise<Result<Definition, CommonErrorCode | 'needs-consent'>> {
    const { mayRun } = this.#ports
    if (channel !== 'terminal' && (channel !== 'window' || mayRun === undefined)) return NO_CONSENT
    const { host, command, schedule } = requested
    const added = { ...requested, command: host === undefined ? resolveCommand(command, process.cwd()) : command }
    const mistake =
      triggerMistake(added)?.[1] ??
      (host === undefined ? localMistake : remoteMistake)(added.command) ??
      (host === undefined && added.sshConfig !== undefined ? 'An SSH configuration needs a host.' : null) ??
      (schedule === undefined ? null : (await import('./schedule')).scheduleMistake(schedule))
    if (mistake !== null) return fail('invalid-input', mistake, 'See `quorate function add --help`.')
    const refusal = this.#whyNotAdd(added)
    if (refusal !== null) return refusal
    if (channel === 'window' && !(await this.#prompt(added))) return NO_CONSENT
    const saved = this.#whyNotAdd(added) ?? this.#save({ functions: [...this.#ports.stored.get().functions, added] })
    return saved.ok ? ok(added) : saved
  }

  remove(definition: Definition): Result<null, CommonErrorCode> {
    if (this.isDeclared(definition)) return declaredError(`The function ${definition.name}`, this.#config.file)
    return this.#save({ functions: this.#ports.stored.get().functions.filter((each) => each !== definition) })
  }

  #whyNotAdd({ name, clusterId }: NewFunction): Result<never, CommonErrorCode> | null {
    if (clusterId !== null && this.#ports.cluster(clusterId) === null)
      return fail('not-found', 'There is no such cluster.', 'It may have been removed.')
    if (this.find(name).ok)
      return fail('invalid-input', `A function named ${name} exists.`, 'Choose another name, or remove that one.')
    const { functionsMax } = FUNCTION_LIMITS
    return this.#ports.stored.get().functions.length < functionsMax
      ? null
      : fail('too-large', `There are already ${functionsMax} functions.`, 'Remove one first.')
  }

  /** Allows one prompt at a time, so that a page cannot flood the screen, and none that is too long to read. */
  async #prompt(added: NewFunction): Promise<boolean> {
    const clusterId = this.#ports.cluster(added.clusterId ?? '')?.name ?? null
    const line = commandLine(functionArguments({ ...added, clusterId }))
    if (this.#isPrompting || line.length > PROMPT_CHARACTERS_MAX) return false
    this.#isPrompting = true
    try {
      return (await this.#ports.mayRun?.(line, added.host, 'function')) === true
    } finally {
      this.#isPrompting = false
    }
  }

  #save(change: Partial<Stored>): Result<null, 'internal'> {
    const saved = this.#ports.stored.set({ ...this.#ports.stored.get(), ...change })
    return saved.ok ? saved : fail('internal', saved.error.message, saved.error.hint)
  }
}
