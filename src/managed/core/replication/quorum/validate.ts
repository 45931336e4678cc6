/**
 * Validates incoming quorum messages, and rejects those that no correct member could have sent.
 *
 * The checks return the reason for rejection, or null for a valid message. `…-out-of-reach` means an implausibly high
 * number. `have` is the heartbeat. `holds` is the version vector of the writes that a member has. The _floor_ is a
 * version vector that stands in for all purged tombstones. A _stamp_ is a hybrid logical clock timestamp. An
 * _incarnation_ identifies one disk of a member.
 */
import { coversAll, HybridClock, numberOf, type Vector } from '../../clock'
import { INDEX_HEADROOM, type FrameRefusal } from '../../machine'
import { highestStamp, merge } from '../keys'
import { isPlausibleIncarnation } from './incarnations'
import type { Member } from './member'
import type { Message } from './messages'
import { bytesOf } from './replica'

/** Size limit of one key: more than seven members' concurrent writes can reach, less than a record or frame holds. */
const STATE_BYTES_MAX = 6 * 1024 * 1024
/** How far a timestamp may exceed the cap on wall time, or this member's clock. */
const STAMPS_AHEAD_MAX = 2 ** 32

/** Returns all sequence numbers that a message mentions, as vectors. */
export function vectorsOf(message: Message, from: string, to: string): readonly Vector[] {
  const vectors = 'entries' in message ? message.entries.map(({ state }) => state.context) : []
  if ('holds' in message) vectors.push(message.holds)
  // `upTo` counts the sender's writes in a `store`, and the receiver's in its acknowledgement.
  if ('upTo' in message) vectors.push(new Map<string, number>().set(message.kind === 'store' ? from : to, message.upTo))
  return vectors
}

export function validateMessage(member: Member, message: Message, vectors: readonly Vector[]): FrameRefusal | null {
  const { replica } = member
  for (const vector of vectors) {
    for (const [id, number] of vector) {
      if (!member.isMember(id)) return 'unknown-member'
      if (number > numberOf(replica.holds, id) + INDEX_HEADROOM.atOnce) return 'index-out-of-reach'
    }
  }
  const isPossible = (stamp: number): boolean =>
    HybridClock.isPossible(stamp, STAMPS_AHEAD_MAX) || stamp <= replica.clock.last + STAMPS_AHEAD_MAX
  if (message.kind === 'have') {
    if (!isPlausibleIncarnation(message.yourIncarnation, member.incarnation) || !isPossible(message.stamp))
      return 'epoch-out-of-reach'
    return coversAll(message.holds, message.floor) ? null : 'contradiction'
  }
  if (!('entries' in message)) return null
  const { entries } = message
  if (!entries.every(({ state }) => isPossible(highestStamp(state)))) return 'epoch-out-of-reach'
  const isTooLarge = entries.some(
    ({ name, state }) => bytesOf({ name, state: merge(replica.base(name), state) }) > STATE_BYTES_MAX,
  )
  const isRepeated = entries.length > 1 && new Set(entries.map(({ name }) => name)).size < entries.length
  return isTooLarge || isRepeated || (message.kind === 'store' && message.after > message.upTo) ? 'contradiction' : null
}
