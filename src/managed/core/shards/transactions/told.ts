/**
 * Which transactions and sagas of a group an observation has room for. Clients choose the keys, and JSON takes up to
 * six bytes for a character.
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

/** Returns as many of the first briefs as fit into `roomBytes`, each as `form` makes it, and the room that is left. */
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

/** Cuts keys before it leaves a brief out. */
function fitted(briefs: readonly Brief[], roomBytes: number): ReturnType<typeof firstOf> {
  const whole = firstOf(briefs, roomBytes)
  return whole.taken.length === briefs.length ? whole : firstOf(briefs, roomBytes, shortened)
}

/**
 * Returns the first of each list. Transactions and running sagas take turns, so that the oldest of both are named.
 * Finished sagas get what room is left.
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
