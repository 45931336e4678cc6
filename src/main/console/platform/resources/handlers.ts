/** Handlers of contract/resources.ts. */
import type { resourcesContract } from '#contract/resources'
import { fail, ok, t, type Result } from '#core/base'
import type { CallContext, Handlers } from '#wire/handlers'
import { ANY_REQUEST } from '#main/config/fields'
import { ResourceCalls, type CallsPorts } from './calls'

interface OfKind {
  readonly kind: string
  readonly directory?: string
}

export interface HandlerPorts extends CallsPorts {
  /** Resolves once the stored clusters are loaded. */
  readonly loaded: () => Promise<unknown>
}

export function resourceHandlers(ports: HandlerPorts): Handlers<typeof resourcesContract> {
  const { kinds } = ports.resources
  /** By kind, the last change. Changes take turns, so that each sees the result of the one before. */
  const lastChanges = new Map<string, Promise<unknown>>()

  const handler =
    <Input extends OfKind, Value>(
      run: (calls: ResourceCalls, input: Input) => Promise<Result<Value>>,
      changes = false,
    ) =>
    async (input: Input, context: CallContext): Promise<Result<Value>> => {
      const resource = kinds.find(({ kind }) => kind === input.kind)
      if (resource === undefined)
        return fail(
          'not-found',
          t`There is no such kind of resource.`,
          t`Specify one of ${kinds.map(({ kind }) => kind).join(', ')}.`,
        )
      const result = Promise.allSettled([ports.loaded(), changes && lastChanges.get(input.kind)]).then(() =>
        context.signal.aborted
          ? fail('cancelled', t`The call was cancelled.`)
          : run(new ResourceCalls(resource, ports, context, input.directory), input),
      )
      if (changes) lastChanges.set(input.kind, result)
      return result
    }

  return {
    'resources.kinds': async () => {
      const { jsonSchemaOf } = await import('#main/config/json-schema')
      return ok(
        kinds.map((each) => {
          const { kind, plural, access, canDisable } = each
          return { kind, plural, access, canDisable, schema: jsonSchemaOf(each.schema(ANY_REQUEST), true) }
        }),
      )
    },
    'resources.list': handler((calls) => calls.list()),
    'resources.get': handler((calls, { name }) => calls.get(name)),
    'resources.add': handler((calls, { spec }) => calls.add(spec), true),
    'resources.change': handler((calls, input) => calls.change(input), true),
    'resources.remove': handler((calls, input) => calls.remove(input), true),
  }
}
