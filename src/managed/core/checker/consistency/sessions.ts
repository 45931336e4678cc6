/**
 * The session guarantees of Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (PDIS 1994), as
 * far as a history of reads and writes shows them. A session is a process. A version is older than another only if it
 * is causally before it: real time says nothing, since two writes that do not know of each other may take effect in
 * either order. So a causally consistent history violates none of them. Where the writer of a value cannot be told, the
 * reading is taken that excuses.
 */
import type { History } from '../history'
import { described } from '../linearizability/words'
import { causalPastOf, happened, TOO_LARGE, type CausalPast } from './causal-past'
import {
  accessesOf,
  fine,
  INITIAL,
  unclear,
  violated,
  Writers,
  type Access,
  type ConsistencyName,
  type ConsistencyReport,
} from './report'

export type SessionGuarantee = 'read-your-writes' | 'monotonic-reads' | 'monotonic-writes' | 'writes-follow-reads'

/** A version that a session knows, and the operation by which it does. */
interface Known {
  readonly version: Access
  readonly by: Access
}

interface Sessions {
  readonly accesses: readonly Access[]
  readonly writers: Writers
  /** Whether some value that was read has several writers. */
  hazy: boolean
}

/** The write of the version that a read saw; null for the initial one; undefined where it cannot be told. */
function versionOf(sessions: Sessions, access: Access): Access | null | undefined {
  const source = sessions.writers.sourceOf(access)
  if (source !== undefined) return source
  if (sessions.writers.of(access).length === 0) return access.read === INITIAL ? null : undefined
  sessions.hazy = true
  return undefined
}

export function checkSession(history: History, check: SessionGuarantee): ConsistencyReport {
  const accesses = accessesOf(history)
  if (accesses === null)
    return unclear(check, 'The history has operations that are neither reads nor writes of whole values.')
  const writers = new Writers(accesses)
  const sessions: Sessions = { accesses, writers, hazy: false }
  if (check === 'monotonic-writes' || check === 'writes-follow-reads')
    return reorderedWrites(sessions, check) ?? unlessHazy(sessions, check)
  const past = causalPastOf(happened(accesses, writers), writers)
  if (past === null) return unclear(check, TOO_LARGE)
  const found = staleRead(sessions, past, check)
  if (found !== null) return found
  return past.cycle === null
    ? unlessHazy(sessions, check)
    : unclear(
        check,
        `${described(past.cycle.operation)}: it is in its own causal past, so what is older cannot be told.`,
      )
}

const unlessHazy = ({ hazy }: Sessions, check: ConsistencyName): ConsistencyReport =>
  hazy ? unclear(check, 'Nothing speaks against it, but some values that were read have several writers.') : fine(check)

/** A read of something older than what the session wrote (read-your-writes) or read (monotonic-reads) before. */
function staleRead(sessions: Sessions, past: CausalPast, check: ConsistencyName): ConsistencyReport | null {
  // By process and key: the newest versions. There are several where none of them is causally before another.
  const known = new Map<string, readonly Known[]>()
  for (const access of sessions.accesses) {
    const { operation, key, read, written } = access
    if (operation.outcome !== 'ok') continue
    const place = `${String(operation.process)} ${key}`
    const before = known.get(place) ?? []
    const version = read === undefined ? undefined : versionOf(sessions, access)
    const newer =
      version === undefined
        ? undefined
        : before.find((each) => version === null || past.isBefore(version, each.version))
    if (newer !== undefined) {
      const what = check === 'monotonic-reads' ? `had read` : `had written`
      return violated(
        check,
        `${described(operation)}, although the same process ${what} something newer: ${described(newer.by.operation)}.`,
        [access, newer.by, ...(version ? past.chain(version, newer.version) : [newer.version])].map(
          (each) => each.operation,
        ),
      )
    }
    const learnt = check === 'monotonic-reads' ? version : written === undefined ? undefined : access
    if (learnt)
      known.set(place, [
        ...before.filter((each) => each.version !== learnt && !past.isBefore(each.version, learnt)),
        { version: learnt, by: access },
      ])
  }
  return null
}

/** Operations of one process end in the order in which they begin, but for those that never do. */
const byCompletion = (accesses: readonly Access[]): Access[] =>
  accesses
    .filter(({ operation }) => operation.outcome === 'ok')
    .sort((a, b) => a.operation.completed - b.operation.completed)

/**
 * A process that sees a write must also see what its writer had written (monotonic-writes) or read
 * (writes-follow-reads) of the same key before: a later read of that key by the same process that answers with the
 * earlier version convicts. Orders between keys are the matter of causal.ts.
 */
function reorderedWrites(sessions: Sessions, check: ConsistencyName): ConsistencyReport | null {
  const predecessors = predecessorsOf(sessions, check)
  const seen = new Map<string, Known[]>()
  for (const access of byCompletion(sessions.accesses)) {
    const { operation, key, read } = access
    if (read === undefined) continue
    const version = versionOf(sessions, access)
    if (version === undefined || version === null) continue
    const place = `${String(operation.process)} ${key}`
    const before = seen.get(place) ?? []
    for (const { version: write, by } of before) {
      if (by.operation.completed >= operation.invoked || predecessors.get(write)?.(version) !== true) continue
      return violated(
        check,
        `${described(operation)} after ${described(by.operation)}, but ${described(version.operation)} comes before ${described(write.operation)}.`,
        [operation, by.operation, write.operation, version.operation],
      )
    }
    if (predecessors.has(version)) seen.set(place, [...before.slice(-SEEN_MAX), { version, by: access }])
  }
  return null
}

/** Versions that a process remembers to have seen, of each key. */
const SEEN_MAX = 64

/** By write: whether its own process had written, or read, a version of its key before. */
function predecessorsOf(sessions: Sessions, check: ConsistencyName): Map<Access, (version: Access) => boolean> {
  // By process and key: each version, numbered in the order in which it became known.
  const history = new Map<string, Map<Access, number>>()
  const predecessors = new Map<Access, (version: Access) => boolean>()
  for (const access of sessions.accesses) {
    const { operation, key, read, written } = access
    const place = `${String(operation.process)} ${key}`
    const known = history.get(place) ?? new Map<Access, number>()
    const { size } = known
    history.set(place, known)
    if (written !== undefined)
      predecessors.set(access, (version) => version !== access && (known.get(version) ?? size) < size)
    if (check === 'monotonic-writes') {
      if (written !== undefined && operation.outcome === 'ok') known.set(access, size)
    } else {
      const version = read === undefined ? undefined : versionOf(sessions, access)
      if (version && !known.has(version)) known.set(version, size)
    }
  }
  return predecessors
}
