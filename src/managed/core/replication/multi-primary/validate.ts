/**
 * Validates incoming multi-primary messages, and rejects those that no correct member could have sent.
 *
 * The checks return the reason for rejection, or null for a valid message. `…-out-of-reach` means an implausibly high
 * number. On the wire, `have` is the heartbeat, `want` requests a chunk of a state transfer, and `state` carries one. A
 * _dot_ (writer, sequence number) identifies one write, and a version vector _covers_ the dots up to its number for
 * each writer. An update's `after` is the vector of its dependencies. A _stamp_ is a hybrid logical clock timestamp.
 * The _roster_ is the membership list, in which each id has a stage: `member`, `leaving` or `removed`.
 */
import {
  coversAll,
  EMPTY_VECTOR,
  HybridClock,
  join,
  memberOf,
  countMissing,
  numberOf,
  vectorOf,
  WRITERS_MAX,
  type Vector,
} from '../../clock'
import { INDEX_HEADROOM, type FrameRefusal } from '../../machine'
import type { Message, StateChunk, Update } from './messages'
import type { Replica } from './replica'
import { stageOf } from './roster'

/** Leaves room in a vector for the new writer names that this member may take after restarts. */
const REMOTE_WRITERS_MAX = WRITERS_MAX - 128

const countUpdates = (vector: Vector): number => countMissing(EMPTY_VECTOR, vector)

/** Returns a vector that covers every update that the message refers to. */
export function referencedUpdates(message: Message): Vector {
  switch (message.kind) {
    case 'updates':
      return message.updates.reduce(
        (all, { update }) => join(all, update.after),
        vectorOf(message.updates.map(({ update }) => update.dot).reverse()),
      )
    case 'have':
      return join(message.vector, message.waiting)
    case 'state':
      return message.vector
    case 'want':
      return EMPTY_VECTOR
  }
}

/** An update must follow its writer's previous one, have a plausible stamp, and depend on all that it overwrites. */
const isValidUpdate = ({ dot, after, stamp, change }: Update): boolean =>
  numberOf(after, dot.writer) === dot.number - 1 &&
  HybridClock.isPossible(stamp, countUpdates(after) + 1) &&
  (change?.kind !== 'write' || coversAll(after, change.seen ?? EMPTY_VECTOR))

const isValidChunk = ({ vector, stamp, entries, isLast }: StateChunk): boolean =>
  (isLast || entries.length > 0) &&
  HybridClock.isPossible(stamp, countUpdates(vector)) &&
  entries.every(
    ({ state }) => coversAll(vector, state.context) && state.versions.every((version) => version.stamp <= stamp),
  )

export function validateMessage(
  { roster, applied }: Replica,
  message: Message,
  referenced: Vector,
): FrameRefusal | null {
  let writers = applied.size
  for (const [writer, number] of referenced) {
    if (number > INDEX_HEADROOM.atOnce) return 'index-out-of-reach'
    if (applied.has(writer)) continue
    if (
      stageOf(message.kind === 'have' ? message.roster : roster, memberOf(writer)) === undefined ||
      ++writers > REMOTE_WRITERS_MAX
    )
      return 'unknown-member'
  }
  switch (message.kind) {
    case 'updates':
      return message.updates.every(({ update }) => isValidUpdate(update)) ? null : 'contradiction'
    case 'have':
      return coversAll(message.vector, message.purged) ? null : 'contradiction'
    case 'state':
      return isValidChunk(message) ? null : 'contradiction'
    case 'want':
      return null
  }
}
