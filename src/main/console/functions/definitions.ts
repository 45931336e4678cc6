/** Which functions an event is for, and the settings that they share. */
import { declaredError } from '#contract/declared'
import type { CommonErrorCode } from '#contract/define'
import { failAs } from '#contract/failure'
import { FUNCTION_LIMITS, type FunctionLimits, type FunctionSettings } from '#contract/functions'
import type { Trigger } from '#contract/triggers'
import { bySurface, closestName, fail, isSameName, nameKey, ok, t, type Result } from '#core/base'
import type { Collection } from '../platform/resources'
import { clusterIdsOf, limitedTo, type Definition } from './resource'
import type { FunctionsFile } from './settings'

export type { Definition }

export interface DefinitionsPorts {
  readonly collection: Collection<Definition>
  readonly stored: FunctionsFile
  readonly config: () => { readonly file: string; readonly functionSettings?: FunctionSettings } | undefined
  readonly cluster: (clusterId: string) => { readonly name: string } | null
  readonly isSandbox?: (clusterId: string) => boolean
}

const DEFAULT_SETTINGS: FunctionSettings = { concurrency: FUNCTION_LIMITS.overall.default, prices: null }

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

  constructor(ports: DefinitionsPorts) {
    this.#ports = ports
  }

  all(): readonly Definition[] {
    return this.#ports.collection.all()
  }

  enabled(): readonly Definition[] {
    return this.#ports.collection.enabled()
  }

  get(name: string): Definition | undefined {
    return this.all().find((each) => each.name === name)
  }

  find(typed: string): Result<Definition, 'not-found'> {
    const found = this.#ports.collection.get(nameKey(typed))
    if (found !== undefined) return ok(found)
    const closest = closestName(
      typed,
      this.all().map(({ name }) => name),
    )
    const hint =
      closest === undefined ? bySurface('List them with `quorate function list`.', '') : t`Did you mean ${closest}?`
    return fail('not-found', t`There is no function named ${typed}.`, hint)
  }

  isDeclared(definition: Definition): boolean {
    return this.#ports.collection.isDeclared(definition)
  }

  /** An event of no cluster is only for the functions of all clusters. */
  covers(definition: Definition, clusterId: string | null): boolean {
    const { clusters } = definition
    if (clusters === undefined)
      return (
        clusterIdsOf(definition)?.includes(clusterId ?? '') ??
        !(definition.skipSandbox && this.#ports.isSandbox?.(clusterId ?? ''))
      )
    const name = this.#ports.cluster(clusterId ?? '')?.name
    return name !== undefined && clusters.some((each) => isSameName(each, name))
  }

  wanting(trigger: Trigger, clusterId: string | null, verb?: string): Definition[] {
    return this.enabled().filter(
      (each) =>
        each.on.includes(trigger) &&
        this.covers(each, clusterId) &&
        (verb === undefined || (each.operations?.includes(verb) ?? true)),
    )
  }

  settings(): FunctionSettings & { readonly isDeclared: boolean } {
    const declared = this.#ports.config()?.functionSettings
    return {
      ...(declared ?? this.#ports.stored.get().settings ?? DEFAULT_SETTINGS),
      isDeclared: declared !== undefined,
    }
  }

  setSettings(settings: FunctionSettings): Result<FunctionSettings, CommonErrorCode> {
    const { stored, config } = this.#ports
    if (this.settings().isDeclared) return declaredError(t`The functionSettings section`, config()?.file ?? '')
    const saved = stored.set({ ...stored.get(), settings })
    return saved.ok ? ok(settings) : failAs('internal', saved.error)
  }

  remove(name: string): Result<null, CommonErrorCode> {
    const found = this.find(name)
    return found.ok ? this.#ports.collection.remove(found.value) : found
  }

  /** Takes a cluster from the functions of several. The collection removes those that have only this one. */
  forget(clusterId: string): void {
    this.#ports.collection.update((stored) =>
      stored.map((each) =>
        each.clusterIds
          ? limitedTo(
              each,
              each.clusterIds.filter((id) => id !== clusterId),
            )
          : each,
      ),
    )
  }
}
