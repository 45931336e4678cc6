import { redactFields } from '../base'
import type { NodeObservation } from './observation'

/** The parts that quote a member. The others hold numbers, ids and names, and may be large. */
const PARTS = ['reason', 'localized', 'alarms', 'readings', 'extras', 'progress', 'canary'] as const
/** The translations of a field stand under the same name in `localized`. */
export const OBSERVED_TEXTS = ['text', 'detail', 'error', 'reason', 'rejectsClients', 'application', 'extras']

/** Returns the same object if it has nothing to redact. */
export function redactObservation(observation: NodeObservation): NodeObservation {
  let redacted = observation
  for (const name of PARTS) {
    if (observation[name] === undefined) continue
    const part = { [name]: observation[name] }
    const shown = redactFields(part, OBSERVED_TEXTS)
    if (shown !== part) redacted = { ...redacted, ...shown }
  }
  return redacted
}
