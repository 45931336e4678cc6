/** Turns the failures of managed clusters into the explanations and errors of operations. */
import { asTranslations, TextError, textOf, type Failure, type Result } from '#core/base'
import type { Explanation } from '#contract/plans'
import { OperationError } from '../../operations/verb'

export function explain(failure: Failure): Explanation {
  const hint = textOf(failure, 'hint')
  return {
    message: asTranslations(textOf(failure, 'message')),
    ...(hint !== undefined && { advice: asTranslations(hint) }),
  }
}

/** For a condition: null if the result is good. */
export const whyFailed = (result: Result<unknown>): Explanation | null => (result.ok ? null : explain(result.error))

/** The codes with which a request is refused before it changes anything. */
export const REFUSALS = [
  'not-found',
  'too-many',
  'not-caught-up',
  'group-refused',
  'no-such-member',
  'no-leader',
  'wrong-state',
  'may-lose-writes',
  'still-quorate',
]

/** After an unknown outcome the runner goes on observing. */
export function orThrow<Value>(result: Result<Value>): Value {
  if (result.ok) return result.value
  const { code } = result.error
  if (code === 'unknown-outcome') throw new TextError(textOf(result.error, 'message'))
  throw new OperationError(explain(result.error), { hadNoEffect: REFUSALS.includes(code) })
}
