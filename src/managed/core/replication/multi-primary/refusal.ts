/** Validates incoming multi-primary messages, and rejects those that no correct member could have sent. */
import {
  coversAll,
  EMPTY_VECTOR,
  HybridClock,
  join,
  memberOf,
  missing,
  numberOf,
  vectorOf,
  WRITERS_MAX,
  type Vector,
} from '../../clock'
import { INDEXES_RISE, type FrameRefusal } from '../../machine'
import type { Message, Part, Update } from './messages'
import type { Replica } from './replica'
import { stageOf } from './roster'

/** Leaves room in a vector for this member's own incarnations. */
const WRITERS_HEARD_MAX = WRITERS_MAX - 128

const count = (vector: Vector): number => missing(EMPTY_VECTOR, vector)

/** Returns a vector that covers every update that the message refers to. */
export function spokenOf(message: Message): Vector {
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

const isUpdate = ({ dot, after, stamp, change }: Update): boolean =>
  numberOf(after, dot.writer) === dot.number - 1 &&
  HybridClock.isPossible(stamp, count(after) + 1) &&
  (change?.kind !== 'write' || coversAll(after, change.seen ?? EMPTY_VECTOR))

const isPart = ({ vector, stamp, entries, isLast }: Part): boolean =>
  (isLast || entries.length > 0) &&
  HybridClock.isPossible(stamp, count(vector)) &&
  entries.every(
    ({ state }) => coversAll(vector, state.context) && state.versions.every((version) => version.stamp <= stamp),
  )

export function refusalOf({ roster, applied }: Replica, message: Message, spoken: Vector): FrameRefusal | null {
  let writers = applied.size
  for (const [writer, number] of spoken) {
    if (number > INDEXES_RISE.atOnce) return 'index-out-of-reach'
    if (applied.has(writer)) continue
    if (
      stageOf(message.kind === 'have' ? message.roster : roster, memberOf(writer)) === undefined ||
      ++writers > WRITERS_HEARD_MAX
    )
      return 'unknown-member'
  }
  switch (message.kind) {
    case 'updates':
      return message.updates.every(({ update }) => isUpdate(update)) ? null : 'contradiction'
    case 'have':
      return coversAll(message.vector, message.forgotten) ? null : 'contradiction'
    case 'state':
      return isPart(message) ? null : 'contradiction'
    case 'want':
      return null
  }
}
