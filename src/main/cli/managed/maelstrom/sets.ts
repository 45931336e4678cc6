/** Two workloads based on a grow-only set: broadcast and g-set. */
import { canonicalJson, errorBody, objectOf, stringsOf, type Body, type Json } from './message'
import { Gossip } from './gossip'
import type { WorkloadHost, OpenWorkload } from './workload'

/** A set maps each element's canonical JSON to the element, which is wrapped because it may be null. */
type Element = readonly [Json]

const ELEMENT_CHARACTERS_MAX = 256 * 1024

const openSet = (host: WorkloadHost): Gossip<Element> =>
  new Gossip<Element>(host, {
    parse: (raw) => (Array.isArray(raw) && raw.length === 1 ? (raw as unknown as Element) : null),
    join: (old) => old,
  })

const elements = (set: Gossip<Element>): Json[] => set.values().map(([element]) => element)

function add(set: Gossip<Element>, element: Json | undefined, done: Body): Body {
  if (element === undefined) return errorBody('malformedRequest', 'There is nothing to add.')
  const key = canonicalJson(element)
  if (key.length > ELEMENT_CHARACTERS_MAX)
    return errorBody('malformedRequest', `An element is at most ${ELEMENT_CHARACTERS_MAX} characters of JSON.`)
  set.set(key, [element])
  return done
}

export const openGrowOnlySet: OpenWorkload = (host) => {
  const set = openSet(host)
  return {
    request: (body, respond) => {
      if (body.type === 'add') respond(add(set, body['element'], { type: 'add_ok' }))
      else if (body.type === 'read') respond({ type: 'read_ok', value: elements(set) })
      else return false
      return true
    },
    receive: (from, body) => {
      set.receive(from, body)
    },
    stop: () => undefined,
  }
}

export const openBroadcast: OpenWorkload = (host) => {
  const set = openSet(host)
  const connect = (body: Body): Body => {
    const topology = objectOf(body['topology'])
    // The line topology of a single node has no entries.
    const neighbours = topology === null ? null : stringsOf(topology[host.nodeId] ?? [])
    if (neighbours === null) return errorBody('malformedRequest', 'topology maps nodes to lists of their neighbours.')
    const known = neighbours.filter((id) => id !== host.nodeId && host.nodeIds.includes(id))
    // A node without neighbours would receive nothing, so it retains all other nodes as peers.
    if (known.length > 0) set.setPeers(known)
    return { type: 'topology_ok' }
  }
  return {
    request: (body, respond) => {
      if (body.type === 'broadcast') respond(add(set, body['message'], { type: 'broadcast_ok' }))
      else if (body.type === 'read') respond({ type: 'read_ok', messages: elements(set) })
      else if (body.type === 'topology') respond(connect(body))
      else return false
      return true
    },
    receive: (from, body) => {
      set.receive(from, body)
    },
    stop: () => undefined,
  }
}
