/**
 * A grow-only counter (Shapiro et al., "A comprehensive study of convergent and commutative replicated data types",
 * 2011, section 3.1.2). Each node counts its own increments, and the value is the sum over all nodes. Of two counts of
 * one node, the greater is the newer.
 */
import { errorBody, type Body, type Json } from './message'
import { Gossip } from './gossip'
import type { OpenWorkload } from './workload'

const isCount = (value: Json | undefined): value is number => Number.isSafeInteger(value) && (value as number) >= 0

export const openGrowOnlyCounter: OpenWorkload = (host) => {
  const counts = new Gossip<number>(host, { parse: (raw) => (isCount(raw) ? raw : null), join: Math.max })
  let own = 0
  const add = (delta: Json | undefined): Body => {
    if (!isCount(delta) || !Number.isSafeInteger(own + delta))
      return errorBody('malformedRequest', 'delta is an integer that is not negative.')
    own += delta
    counts.set(host.nodeId, own)
    return { type: 'add_ok' }
  }
  return {
    request: (body, respond) => {
      if (body.type === 'add') respond(add(body['delta']))
      else if (body.type === 'read')
        respond({ type: 'read_ok', value: counts.values().reduce((sum, count) => sum + count, 0) })
      else return false
      return true
    },
    receive: (from, body) => {
      counts.receive(from, body)
    },
    stop: () => undefined,
  }
}
