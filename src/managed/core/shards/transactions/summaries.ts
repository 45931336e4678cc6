/**
 * Fits the summaries of a group's transactions and sagas into the size limit of an observation. The size must be
 * measured, because clients choose the keys and JSON takes up to six bytes per character.
 */
import { utf8Encode } from '#core/base'
import { REPORTED_TRANSACTION_LIMITS, type PreparedTransactionSummary, type SagaSummary } from '#core/observation'
import { truncateKey } from '../sagas/log'

type Summary = PreparedTransactionSummary | SagaSummary

const { bytesMax, shortKeyCharactersMax } = REPORTED_TRANSACTION_LIMITS

const shortKeys = (keys: readonly string[]): string[] =>
  keys.map((key) => (key.length > shortKeyCharactersMax ? `${truncateKey(key, shortKeyCharactersMax)}…` : key))

const shortened = (summary: Summary): Summary =>
  'steps' in summary
    ? { ...summary, steps: summary.steps.map((step) => ({ ...step, keys: shortKeys(step.keys) })) }
    : { ...summary, keys: shortKeys(summary.keys) }

/** Returns the leading summaries that fit in `budgetBytes` after `transform`, and the remaining budget. */
function firstOf(
  summaries: readonly Summary[],
  budgetBytes: number,
  transform = (summary: Summary): Summary => summary,
): { readonly taken: readonly Summary[]; readonly leftBytes: number } {
  const taken: Summary[] = []
  let leftBytes = budgetBytes
  for (const summary of summaries) {
    const transformed = transform(summary)
    const bytes = utf8Encode(`${JSON.stringify(transformed)},`).length
    if (bytes > leftBytes) break
    leftBytes -= bytes
    taken.push(transformed)
  }
  return { taken, leftBytes }
}

/** Truncates keys before it omits a summary. */
function fitted(summaries: readonly Summary[], budgetBytes: number): ReturnType<typeof firstOf> {
  const whole = firstOf(summaries, budgetBytes)
  return whole.taken.length === summaries.length ? whole : firstOf(summaries, budgetBytes, shortened)
}

/**
 * Returns a prefix of each list. Transactions and running sagas alternate, so that the oldest of both are included.
 * Finished sagas get the remaining space.
 */
export function fitSummaries(
  prepared: readonly PreparedTransactionSummary[],
  running: readonly SagaSummary[],
  finished: readonly SagaSummary[],
): { prepared: PreparedTransactionSummary[]; sagas: SagaSummary[] } {
  const unfinished = Array.from({ length: Math.max(prepared.length, running.length) }, (_, at) => [
    prepared[at] ?? [],
    running[at] ?? [],
  ]).flat(2)
  const { taken, leftBytes } = fitted(unfinished, bytesMax)
  const reported = taken.length < unfinished.length ? taken : [...taken, ...fitted(finished, leftBytes).taken]
  return {
    prepared: reported.filter((summary) => 'keys' in summary),
    sagas: reported.filter((summary) => 'steps' in summary).slice(0, REPORTED_TRANSACTION_LIMITS.countMax),
  }
}
