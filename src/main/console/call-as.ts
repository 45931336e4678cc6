/** Lets a handler make further calls for its caller. Each is validated, guarded and audited like the caller's own. */
import * as v from 'valibot'
import { consoleContract, type ConsoleContract } from '#contract/console'
import type { CallDefinition } from '#contract/define'
import { fail, t, type Result } from '#core/base'
import type { CallContext, Guard, Handlers } from '#wire/handlers'
import type { Call } from './setup/session'

type Handler = (input: unknown, context: CallContext) => Promise<Result<never>>

export const callAs =
  (handlers: Handlers<ConsoleContract>, guard: Guard, context: CallContext): Call =>
  async (name, given) => {
    if (context.signal.aborted) return fail('cancelled', t`The call was cancelled.`)
    const definition = consoleContract[name] as CallDefinition
    const parsed = v.safeParse(definition.input, given)
    if (!parsed.success) return fail('invalid-input', t`${v.getDotPath(parsed.issues[0]) ?? name} is not valid.`)
    const request = { name, definition, input: parsed.output, caller: context.caller }
    return guard(request, async ({ input = parsed.output } = {}) => (handlers[name] as Handler)(input, context))
  }
