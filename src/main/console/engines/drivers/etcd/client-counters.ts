/** The writes and errors of the clients that are connected to one member. Pure. */
import type { ClientCounters, ClientErrorKind } from '#core/observation'
import type { Metrics } from './metrics-parser'

function kindOf(code: string): ClientErrorKind {
  if (/^Authenticate | Unauthenticated$/.test(code)) return 'login'
  return /^(Put|Txn|DeleteRange|LeaseGrant) /.test(code) ? 'write' : 'other'
}

/** A series may appear only with its first request. */
export const clientCountersOf = ({ confirmed = 0, errors }: Metrics): ClientCounters => ({
  chart: 'etcd.writes',
  writes: confirmed,
  forwardsWrites: true,
  errors,
  kinds: Object.fromEntries(Object.keys(errors).map((code) => [code, kindOf(code)])),
})
