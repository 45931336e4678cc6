/** What only successive INFO replies of one server show: rates, and how its latest writes ended. */
import { createRates } from '../rates'
import { fieldsOf, numberOf, type Fields } from './fields'

/** Without a further error, a refusal counts for this long: its setting may have been changed since. */
const REFUSAL_LASTS_MS = 30_000
/** Clients that wait for this long while no key changes are a sign of a pause. */
export const STALL_MS = 1_000

/** Null if no write was tried lately. */
type Outcome = 'accepted' | 'refused' | null

export interface Activity {
  readonly rates: Partial<Record<'errors' | 'evictions' | 'hits' | 'misses' | 'offset', number>>
  /** By error code: whether the latest writes met that error. */
  readonly outcomes: Readonly<Record<'OOM' | 'MISCONF' | 'NOREPLICAS', Outcome>>
  readonly isStalled: boolean
}

/** Redis lists only the errors that it has returned. */
export const errorCount = (info: Fields, code: string): number =>
  numberOf(fieldsOf(info.get(`errorstat_${code}`) ?? 'count=0', ',', '='), 'count')

const changesOf = (info: Fields): number => numberOf(info, 'rdb_changes_since_last_save')

/** Some clients are blocked without a timeout, and on no key. Before 7.2 they look like those in BLPOP. */
export const hasPostponedClients = (info: Fields): boolean =>
  info.get('total_blocking_keys') === '0' &&
  numberOf(info, 'blocked_clients') > numberOf(info, 'clients_in_timeout_table')

/** An outcome is void once the role or `cause`, the field that decides on the error, has changed. */
function createOutcome(code: string, cause: string): (before: Fields, info: Fields, atMs: number) => Outcome {
  let outcome: Outcome = null
  let refusedAtMs = 0
  return (before, info, atMs) => {
    if (['role', cause].some((name) => before.get(name) !== info.get(name))) outcome = null
    else if (errorCount(info, code) > errorCount(before, code)) [outcome, refusedAtMs] = ['refused', atMs]
    else if (changesOf(info) > changesOf(before)) outcome = 'accepted'
    else if (outcome === 'refused' && atMs - refusedAtMs > REFUSAL_LASTS_MS) outcome = null
    return outcome
  }
}

/** Returns the function that takes the INFO of each poll. Keep one for each session. */
export function createActivity(): (info: Fields, atMs?: number) => Activity {
  const ratesOf = createRates<keyof Activity['rates']>()
  const memory = createOutcome('OOM', 'maxmemory')
  const disk = createOutcome('MISCONF', 'rdb_last_bgsave_status')
  const replicas = createOutcome('NOREPLICAS', 'min_slaves_good_slaves')
  let last: Fields = new Map()
  let movedAtMs = 0
  return (info, atMs = performance.now()) => {
    const before = last
    last = info
    if (!hasPostponedClients(before) || !hasPostponedClients(info) || changesOf(info) !== changesOf(before))
      movedAtMs = atMs
    return {
      rates: ratesOf(
        {
          errors: numberOf(info, 'total_error_replies'),
          evictions: numberOf(info, 'evicted_keys'),
          hits: numberOf(info, 'keyspace_hits'),
          misses: numberOf(info, 'keyspace_misses'),
          offset: numberOf(info, 'master_repl_offset'),
        },
        atMs,
      ),
      outcomes: {
        OOM: memory(before, info, atMs),
        MISCONF: disk(before, info, atMs),
        NOREPLICAS: replicas(before, info, atMs),
      },
      isStalled: atMs - movedAtMs >= STALL_MS,
    }
  }
}
