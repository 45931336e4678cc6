/**
 * Gets requests to the primary: forwards them, rebroadcasts those that it does not order, and finally times them out.
 * Linearizable reads wait for a _marker_, a random no-op that is ordered like a request.
 *
 * The _pool_ holds the unexecuted requests. A request's _source_ is the replica that submitted it. `state.window` holds
 * the ids of recently executed commands; a client's retry of one is ordered as a _repeat_. A _token_ is the number that
 * identifies a pending local request.
 */
import { ByteWriter, type Random } from '#core/base'
import { decodeBatch, encodeBatch, ITEM_OVERHEAD_BYTES, makeItem } from './batch'
import { submitRepeat } from './execution'
import { BATCH_ITEMS_MAX, REQUEST_ELECTIONS_MAX, RETRANSMIT_HEARTBEATS, retransmitFactor } from './limits'
import { isAuthentic } from './ordering'
import type { PendingRequest } from './request-pool'
import type { PbftState } from './state'
import type { Item, Request } from './types'

/**
 * Random 32-bit words per marker. Markers must be unguessable: if a Byzantine replica got one ordered in advance, the
 * read would be served too early.
 */
const MARKER_WORDS = 4
const WORD = 0x1_0000_0000

export function propose(state: PbftState, commands: readonly Uint8Array[], tokens: readonly number[]): void {
  for (const [i, command] of commands.entries()) {
    const token = tokens[i] ?? 0
    const item = makeItem(state.group, 'command', command)
    if (!isAuthentic(state, item)) state.out.refused.push({ token, refusal: { kind: 'not-leader', leaderId: null } })
    else if (state.window.has(item.id)) submitRepeat(state, item, [token])
    else addOwn(state, item, token)
  }
}

function addOwn(state: PbftState, item: Item, token: number): void {
  const request = state.pool.add(item, state.me, state.ticks)
  if (request) request.tokens.push(token)
  else state.out.refused.push({ token, refusal: { kind: 'busy' } })
}

export const needsMarker = (state: PbftState): boolean => state.readsForNext.length > 0 && state.markerId === null

/** Submits one marker for all reads that arrived since the previous one. */
export function placeMarker(state: PbftState): void {
  if (needsMarker(state)) orderMarker(state)
}

/** Submits a marker. It consumes a sequence number, and has no other effect. */
export function orderMarker(state: PbftState): void {
  const reads = state.readsForNext
  state.readsForNext = []
  const item = makeItem(state.group, 'marker', markerOf(state.me, state.config.random))
  const request = state.pool.add(item, state.me, state.ticks)
  if (!request) return dropReads(state, reads)
  request.reads.push(...reads)
  state.markerId = item.id
}

/** Generates a new marker: the replica number and random words. */
export function markerOf(replica: number, random: Random): Uint8Array {
  const writer = new ByteWriter().byte(replica)
  for (let word = 0; word < MARKER_WORDS; word++) writer.varint(random.integer(0, WORD))
  return writer.bytes
}

export function dropReads(state: PbftState, tokens: readonly number[]): void {
  state.readsWaiting -= tokens.length
  state.out.droppedReads.push(...tokens)
}

export function receiveRequest(state: PbftState, sender: number, message: Request): void {
  const items = decodeBatch(state.group, message.items)
  if (items === null) return
  for (const item of items) {
    if (item.data.length > state.config.limits.commandBytesMax || !isAuthentic(state, item)) continue
    if (state.window.has(item.id)) continue
    // The request window does not filter markers and repeats, so a Byzantine replica could flood them. Admit one
    // batch's worth; a correct sender retries the rest.
    if (item.kind !== 'command' && state.pool.repeatableBytes(sender) >= state.config.limits.appendBytesMax) continue
    state.pool.add(item, sender, state.ticks)
  }
}

export const canForward = (state: PbftState): boolean =>
  state.phase === 'active' && !state.isPrimary && state.pool.hasNew

/** Forwards the requests not yet sent to this view's primary. */
export function forwardRequests(state: PbftState): void {
  if (!canForward(state)) return
  const due = [...state.pool.values()].filter((request) => request.sentAtTick === null && !request.isAssigned)
  sendRequests(state, due, [state.primary])
}

/**
 * At every heartbeat, retransmits the requests that the primary has not ordered. This replica's own also go to the
 * backups, which then start their timers. A lagging replica does not retransmit: its requests may already be executed,
 * and ordering them again would advance the state that it is fetching.
 */
export function retransmitRequests(state: PbftState): void {
  if (state.phase !== 'active' || state.isBehind) return
  const due = [...state.pool.values()].filter((request) => isDue(state, request))
  // The oldest request goes first: the primary may have room for one batch only.
  const oldest = state.pool.oldest()
  if (oldest === null || due.length === 0) return
  if (due[0] !== oldest && backoffOf(state, oldest) === 1) due.unshift(oldest)
  const backups = state.group.replicas.map((_, i) => i).filter((i) => i !== state.me && i !== state.primary)
  sendRequests(
    state,
    due.filter((request) => request.source === state.me),
    backups,
  )
  if (!state.isPrimary) sendRequests(state, due, [state.primary])
}

/**
 * The multiplier of a request's retransmission interval, which grows with its size. Only this replica's own requests
 * back off, so that a Byzantine replica cannot make the primary look idle.
 */
const backoffOf = (state: PbftState, { source, item }: PendingRequest): number =>
  source === state.me ? retransmitFactor(item.data.length) : 1

function isDue(state: PbftState, request: PendingRequest): boolean {
  const intervalTicks = RETRANSMIT_HEARTBEATS * state.config.timing.heartbeatTicks * backoffOf(state, request)
  return !request.isAssigned && request.sentAtTick !== null && state.ticks - request.sentAtTick >= intervalTicks
}

function sendRequests(state: PbftState, requests: readonly PendingRequest[], to: readonly number[]): void {
  let items: Item[] = []
  let bytes = 0
  const flush = (): void => {
    if (items.length === 0) return
    const frame = state.frame({ kind: 'request', items: encodeBatch(items) })
    for (const replica of to) state.sendFrame(replica, 'request', frame)
    items = []
    bytes = 0
  }
  for (const request of requests) {
    const size = request.item.data.length + ITEM_OVERHEAD_BYTES
    if (bytes + size > state.config.limits.appendBytesMax || items.length >= BATCH_ITEMS_MAX) flush()
    items.push(request.item)
    bytes += size
    state.pool.markSent(request, state.ticks)
  }
  flush()
}

/** At every heartbeat, times out old requests. */
export function expireRequests(state: PbftState): void {
  const ageMax = REQUEST_ELECTIONS_MAX * state.config.timing.electionTicks
  for (const request of [...state.pool.values()]) {
    if (state.ticks - request.sinceTick < ageMax) return
    state.pool.take(request.item.id)
    for (const token of request.tokens)
      state.out.refused.push({ token, refusal: { kind: 'unknown', why: 'timed-out' } })
    if (request.reads.length > 0) dropReads(state, request.reads)
    if (state.markerId === request.item.id) state.markerId = null
  }
}
