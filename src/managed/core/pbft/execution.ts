/**
 * Executes committed PBFT batches in sequence order, skipping duplicate requests.
 *
 * A batch _item_ is a client `command`, a `marker` (a no-op that linearizable reads wait for) or a `repeat` (a client's
 * retry of an executed command). The _request window_ (`window`) holds the ids of recently executed requests, to skip
 * duplicates. It is part of each checkpoint. The _pool_ holds the unexecuted requests, each with the _tokens_ (ids) of
 * the local client calls that wait for it; token 0 means none. The `note…` calls only record events for the simulator's
 * invariant checks.
 */
import { toHex } from '#core/base'
import { decodeBatch, ITEM_OVERHEAD_BYTES, makeItem } from './batch'
import { TIMEOUT_COMMITS_MIN } from './limits'
import { committedRecord } from './records'
import type { PbftState } from './state'
import { settleTentative } from './tentative'
import type { ExecutedRequest } from './trace'
import type { CommittedEntry, Item } from './types'

/** Records an entry whose commit certificate the caller has verified. */
export function acceptCommitted(state: PbftState, entry: CommittedEntry): void {
  const { sequence } = entry
  if (sequence <= state.committed) return
  state.slot(sequence).committed = entry
  // Nothing waits for this write: a committed entry can be fetched again from any correct replica.
  state.out.record(committedRecord(entry), sequence)
  state.noteCertificate('committed', entry, entry.commits)
  advanceCommitted(state)
}

/** Moves committed entries into the log, up to the first gap. */
export function advanceCommitted(state: PbftState): void {
  for (let entry = nextCommitted(state); entry !== null; entry = nextCommitted(state)) {
    state.committed++
    state.log.set(state.committed, entry)
    state.logBytes += entry.batch.length
    // An entry fetched below the low watermark needed its slot only for this step.
    if (state.committed <= state.stable.sequence) state.slots.delete(state.committed)
  }
}

const nextCommitted = (state: PbftState): CommittedEntry | null =>
  state.slots.get(state.committed + 1)?.committed ?? null

export const canExecute = (state: PbftState): boolean =>
  state.installing === null && !state.isDiskBehind && state.executed < state.committed

/** Emits entries to apply, stopping at the next checkpoint so that its state can be snapshotted. */
export function executeCommitted(state: PbftState): void {
  let bytes = 0
  while (canExecute(state) && bytes < state.config.limits.applyBytesMax) {
    const entry = state.log.get(state.executed + 1)
    if (!entry) return
    bytes += entry.batch.length + ITEM_OVERHEAD_BYTES
    execute(state, entry)
    if (state.executed % state.checkpointInterval !== 0) continue
    state.windowsAt.set(state.executed, state.window.encode())
    state.out.isCheckpointDue = true
    return
  }
}

function execute(state: PbftState, entry: CommittedEntry): void {
  settleTentative(state, entry)
  state.executed = entry.sequence
  const applyCountBefore = state.out.apply.length
  const requests: ExecutedRequest[] = []
  let isProgress = false
  for (const item of decodeBatch(state.group, entry.batch) ?? []) {
    if (!executeItem(state, item)) continue
    isProgress = true
    if (state.isWatched && item.kind !== 'marker')
      requests.push({ id: item.id, command: item.data, isRepeat: item.kind === 'repeat' })
  }
  // A batch without commands must still advance the applied index.
  if (state.out.apply.length === applyCountBefore)
    state.out.apply.push({ index: entry.sequence, command: null, token: 0 })
  state.note({ kind: 'executed', sequence: entry.sequence, digest: toHex(entry.digest), requests })
  if (!isProgress) return
  // Only the execution of a new request shows that the primary makes progress (TOCS 2002, section 4.5.2).
  state.timer = 0
  if (state.phase === 'active') shortenTimeout(state, entry.sequence)
}

/**
 * Undoes the timeout doublings that the measured commit time does not need. On a slow network, a full reset would end
 * every view after its first batches.
 */
function shortenTimeout(state: PbftState, sequence: number): void {
  const slot = state.slots.get(sequence)
  if (slot?.proposal) state.commitTicks = state.ticks - slot.sinceTick
  while (state.attempts > 0 && state.timeoutTicks / 2 >= TIMEOUT_COMMITS_MIN * state.commitTicks) state.attempts--
}

/** Returns false for a duplicate. */
function executeItem(state: PbftState, item: Item): boolean {
  if (item.kind === 'command') {
    if (state.window.has(item.id)) return false
    state.window.add(item.id)
  }
  const request = state.pool.take(item.id)
  if (item.kind === 'marker') {
    if (request) releaseReads(state, request.reads, state.executed)
    if (state.markerId === item.id) state.markerId = null
    return true
  }
  const [token = 0, ...otherTokens] = request?.tokens ?? []
  state.out.apply.push({ index: state.executed, command: item.data, token })
  // One execution completes one token. Other calls for the same command get their replies through a repeat.
  if (otherTokens.length > 0) submitRepeat(state, item, otherTokens)
  return true
}

function releaseReads(state: PbftState, tokens: readonly number[], index: number): void {
  if (tokens.length === 0) return
  state.readsWaiting -= tokens.length
  state.out.safeReads.push({ index, tokens })
}

/**
 * Orders a retry of an executed command as a `repeat`, so that all replicas reply from the state machine's session
 * table at the same sequence number.
 */
export function submitRepeat(state: PbftState, item: Item, tokens: readonly number[]): void {
  const repeat = state.pool.add(makeItem(state.group, 'repeat', item.data), state.me, state.ticks)
  if (repeat) repeat.tokens.push(...tokens)
  else for (const token of tokens) state.out.refused.push({ token, refusal: { kind: 'unknown', why: 'timed-out' } })
}

/**
 * After a state transfer, resolves the pending requests that the snapshot covers, whose replies this replica never
 * computed. Markers are simply ordered again. Snapshots do not list repeats, so those already sent are abandoned:
 * retransmitting them would keep advancing the state that this replica is fetching.
 */
export function settleCovered(state: PbftState): void {
  for (const request of [...state.pool.values()]) {
    const { item, tokens, sentAtTick } = request
    const isInFlight = item.kind === 'repeat' && sentAtTick !== null
    if (!isInFlight && !state.window.has(request.item.id)) continue
    state.pool.take(item.id)
    if (isInFlight)
      for (const token of tokens) state.out.refused.push({ token, refusal: { kind: 'unknown', why: 'timed-out' } })
    else if (tokens.length > 0) submitRepeat(state, item, tokens)
  }
}
