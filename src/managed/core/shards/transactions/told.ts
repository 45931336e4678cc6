/**
 * Fits the summaries of a group's transactions and sagas into the size limit of an observation. The size must be
 * measured, because clients choose the keys and JSON takes up to six bytes per character.
 */
import { utf8Encode } from '#core/base'
import { REPORTED_TRANSACTION_LIMITS, type PreparedTransactionSummary, type SagaSummary } from '#core/observation'
import { startOfKey } from '../sagas/log'

type Brief = PreparedTransactionSummary | SagaSummary

const { bytesMax, shortKeyCharactersMax } = REPORTED_TRANSACTION_LIMITS

const shortKeys = (keys: readonly string[]): string[] =>
  keys.map((key) => (key.length > shortKeyCharactersMax ? `${startOfKey(key, shortKeyCharactersMax)}…` : key))

const shortened = (brief: Brief): Brief =>
  'steps' in brief
    ? { ...brief, steps: brief.steps.map((step) => ({ ...step, keys: shortKeys(step.keys) })) }
    : { ...brief, keys: shortKeys(brief.keys) }

/** Returns the leading summaries that fit in `budgetBytes` after `transform`, and the remaining budget. */
function firstOf(
  briefs: readonly Brief[],
  roomBytes: number,
  form = (brief: Brief): Brief => brief,
): { readonly taken: readonly Brief[]; readonly leftBytes: number } {
  const taken: Brief[] = []
  let leftBytes = roomBytes
  for (const brief of briefs) {
    const formed = form(brief)
    const bytes = utf8Encode(`${JSON.stringify(formed)},`).length
    if (bytes > leftBytes) break
    leftBytes -= bytes
    taken.push(formed)
  }
  return { taken, leftBytes }
}

/** Truncates keys before it omits a summary. */
function fitted(briefs: readonly Brief[], roomBytes: number): ReturnType<typeof firstOf> {
  const whole = firstOf(briefs, roomBytes)
  return whole.taken.length === briefs.length ? whole : firstOf(briefs, roomBytes, shortened)
}

/**
 * Returns a prefix of each list. Transactions and running sagas alternate, so that the oldest of both are included.
 * Finished sagas get the remaining space.
 */
export function toldOf(
  prepared: readonly PreparedTransactionSummary[],
  running: readonly SagaSummary[],
  finished: readonly SagaSummary[],
): { prepared: PreparedTransactionSummary[]; sagas: SagaSummary[] } {
  const unfinished = Array.from({ length: Math.max(prepared.length, running.length) }, (_, at) => [
    prepared[at] ?? [],
    running[at] ?? [],
  ]).flat(2)
  const { taken, leftBytes } = fitted(unfinished, bytesMax)
  const told = taken.length < unfinished.length ? taken : [...taken, ...fitted(finished, leftBytes).taken]
  return {
    prepared: told.filter((brief) => 'keys' in brief),
    sagas: told.filter((brief) => 'steps' in brief).slice(0, REPORTED_TRANSACTION_LIMITS.countMax),
  }
}
