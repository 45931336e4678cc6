/** Reads from their records what the alerts of an incident show. Pure. */
import type { SymptomClass } from '#core/observe/causes'
import { STEPS } from '#core/observe/steps'
import { stepOfAdvice, traitsOf } from '#console/engines/rule-records'

/** Such an alert states its own cause, and no log adds to it. */
export const explainsItself = (code: string): boolean => traitsOf(code)?.needsNoEvidence === true

/** Clients write to a follower, which rightly rejects that. Its log would only suggest a fault of its own. */
export const isMisdirected = ({ advice }: { readonly advice: string }): boolean =>
  advice === 'advice.misdirected-writes'

/** Such an alert is about a consumer outside the cluster, whose own log has the reason. */
export const isAboutConsumer = (code: string): boolean =>
  stepOfAdvice(`advice.${code}`)?.code === STEPS.startConsumer.code

export const symptomsOf = (codes: readonly string[]): SymptomClass[] =>
  codes.flatMap((code) => traitsOf(code)?.shows ?? [])
