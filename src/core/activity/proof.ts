/** Whether a surge of errors is the failure of clients that were writing, or only came at the same time. */
import type { ClientErrorKind } from '../observation'
import { alikeAmong, BACKGROUND, isUncoded, mostTelling, SUSPECTED_WRITES, type Surge } from './error-surges'
import type { Level } from './write-levels'
import { isNamedBy, type Writer } from './writers'

/**
 * `writer`: the errors are those of a client that was writing. `fall`: commits are below their level from before any
 * batch. `coincidence`: the end of a batch would look the same.
 */
export type Proof = 'writer' | 'fall' | 'coincidence'

/** Errors stand in for the missing commits from this share of them on. Clients that fail often retry more slowly. */
const REPLACING_SHARE = 1 / 3

export interface Evidence extends Level {
  /** All of the member's surges. */
  readonly surges: readonly Surge[]
  readonly writers: readonly Writer[]
}

/** The writers that the log names for these errors. Null if it names nobody. */
function namedWriters(surge: Surge, { surges, writers }: Evidence): Writer[] | null {
  const named = alikeAmong(surges, surge).flatMap(({ client }) => client ?? [])
  return named.length === 0 ? null : writers.filter((writer) => named.some((name) => isNamedBy(writer, name)))
}

/** A counter of failed writes includes duplicate keys. */
const kindOf = (surge: Surge, { surges }: Evidence): ClientErrorKind =>
  isUncoded(surge) && mostTelling(surges, surge)?.kind === 'conflict' ? 'conflict' : surge.kind

/** True if the log or a code shows failed writes that are no conflicts. */
const isWriteError = (surge: Surge, { surges }: Evidence): boolean =>
  alikeAmong(surges, surge).some(({ kind }) => kind === 'write')

/** For a logged surge beside which writes go on. Null unless its writes are missing from the commits. */
export function minorProofOf(surge: Surge, evidence: Evidence): Proof | null {
  if (surge.kind !== 'write' || isUncoded(surge) || !surge.isSustained || !surge.lacksCommits) return null
  const { writers, lowestRate } = evidence
  const named = namedWriters(surge, evidence) ?? []
  if (named.length > 0 && named.length < writers.length) return 'writer'
  // The client is the only writer, or connects for each write.
  const missing = lowestRate - surge.writeRate
  const replaces = missing >= REPLACING_SHARE * surge.rate && surge.rate >= REPLACING_SHARE * missing
  return replaces && !writers.some(({ hasLeft }) => hasLeft) ? 'fall' : null
}

/** For a surge with which writes have fallen from `earlierRate`. Null: the fall is no fault. */
export function proofOf(surge: Surge, earlierRate: number, evidence: Evidence): Proof | null {
  const { lowestRate, wasIdle, writers } = evidence
  const kind = kindOf(surge, evidence)
  const named = namedWriters(surge, evidence)
  if (named?.length && kind === 'write' && isWriteError(surge, evidence)) return 'writer'

  const replaces = surge.rate - surge.usualRate >= REPLACING_SHARE * (earlierRate - surge.writeRate)
  const isAtLevel = 2 * surge.writeRate >= lowestRate
  // A stale job may log in as the same user as an application that goes on writing, seen or not.
  const isLockedOut = kind === 'login' && !!named?.length && !named.some(({ isTrying }) => isTrying)
  if (isLockedOut && (!isAtLevel || (replaces && named.some(({ hasLeft }) => hasLeft)))) return 'writer'
  if (isAtLevel) return kind === 'write' && replaces ? 'coincidence' : null
  // A writer that has left may have been a batch, unless writes are below a level that was seen without one.
  const hasWriterLeft = 2 * lowestRate > earlierRate && writers.some(({ hasLeft }) => hasLeft)
  if (hasWriterLeft && (named?.length === 0 || kind === 'requested')) return null
  if (kind === 'requested') return 'coincidence'
  if (kind === 'ineffective') return 'fall'

  const mayBeBatch = wasIdle || (hasWriterLeft && writers.some(({ isTrying }) => isTrying))
  if (kind === 'conflict') return mayBeBatch || surge.writeRate > BACKGROUND.rateMax ? 'coincidence' : 'fall'
  if (surge.key === SUSPECTED_WRITES && hasWriterLeft) return 'coincidence'
  const mayBeWrites = kind === 'rollback' ? surge.writeRate === 0 : kind !== 'other'
  const isOfWriters = mayBeWrites && (replaces || isWriteError(surge, evidence))
  return mayBeBatch && !isOfWriters ? 'coincidence' : 'fall'
}
