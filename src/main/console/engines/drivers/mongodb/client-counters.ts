/** Counts the writes and errors of a primary's clients. Most errors are user assertions, without a code. Pure. */
import type { ClientCounters } from '#core/observation'
import type { ServerStatus } from './responses'

const KINDS = { AuthenticationFailed: 'login', DuplicateKey: 'conflict' } as const

const failedLogins = ({ security }: ServerStatus): number =>
  Object.values(security?.authentication.mechanisms ?? {}).reduce(
    (sum, { authenticate: { received = 0, successful = 0 } }) => sum + received - successful,
    0,
  )

/** MongoDB counts the documents of an aborted transaction too. */
function documentsWritten({ metrics, transactions }: ServerStatus): number {
  const { inserted = 0, updated = 0, deleted = 0 } = metrics?.document ?? {}
  return inserted + updated + deleted - (transactions?.totalAborted ?? 0)
}

/**
 * Adds what has happened between two statuses. A monitor's denied command is a user assertion too, so an assertion is a
 * failed write only beside a write request that wrote nothing. While a peer's heartbeats fail, no other counts at all.
 */
export function countClients(
  last: ClientCounters | undefined,
  before: ServerStatus,
  now: ServerStatus,
  isPeerDown: boolean,
): ClientCounters | undefined {
  const { asserts, metrics } = now
  if (metrics?.document === undefined) return undefined
  const rise = (counter: (server: ServerStatus) => number | undefined): number =>
    (counter(now) ?? NaN) - (counter(before) ?? NaN) || 0
  const assertions = rise((server) => server.asserts?.user)
  const attempts = rise((server) => server.opLatencies?.writes.ops) - rise(documentsWritten)
  const failed = Math.max(0, Math.min(assertions - rise(failedLogins), attempts))
  const earlierAssertions = last?.errors['asserts.user'] ?? before.asserts?.user ?? NaN
  return {
    chart: 'mongodb.documents-written',
    writes: documentsWritten(now),
    failedWrites: (last?.failedWrites ?? 0) + failed,
    errors: {
      AuthenticationFailed: failedLogins(now),
      DuplicateKey: metrics.operation?.insertFailedDueToDuplicateKeyError ?? NaN,
      MaxTimeMSExpired: metrics.operation?.killedDueToMaxTimeMSExpired ?? NaN,
      'asserts.user': earlierAssertions + (isPeerDown ? failed : Math.max(0, assertions)),
      'asserts.msg': asserts?.msg ?? NaN,
      'asserts.regular': asserts?.regular ?? NaN,
    },
    kinds: KINDS,
  }
}
