/**
 * Checks the session guarantees of Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (PDIS
 * 1994), as far as a history of reads and writes reveals them. A session is a process. A version is older than another
 * only if it causally precedes it. Real time is ignored, since concurrent writes may take effect in either order. So a
 * causally consistent history violates no guarantee. A read with an ambiguous writer never counts as a violation.
 *
 * An `Access` is an operation with the value that it `read` or has `written` (undefined if none). `Writers` finds the
 * write that a read saw. A version is represented by its write.
 */
import type { History } from '../history'
import { describeOperation } from '../linearizability/describe'
import { causalPastOf, effectiveAccesses, TOO_LARGE, type CausalPast } from './causal-past'
import {
  accessesOf,
  satisfied,
  INITIAL,
  inconclusive,
  violated,
  Writers,
  type Access,
  type ConsistencyName,
  type ConsistencyReport,
} from './report'

export type SessionGuarantee = 'read-your-writes' | 'monotonic-reads' | 'monotonic-writes' | 'writes-follow-reads'

/** A version that a session has observed, and the operation that read or wrote it. */
interface ObservedVersion {
  readonly version: Access
  readonly by: Access
}

interface Sessions {
  readonly accesses: readonly Access[]
  readonly writers: Writers
  /** Whether some value that was read has several writers. */
  isAmbiguous: boolean
}

/** Returns the write that a read saw: null for the initial value, undefined if it cannot be identified. */
function versionOf(sessions: Sessions, access: Access): Access | null | undefined {
  const source = sessions.writers.sourceOf(access)
  if (source !== undefined) return source
  if (sessions.writers.of(access).length === 0) return access.read === INITIAL ? null : undefined
  sessions.isAmbiguous = true
  return undefined
}

export function checkSession(history: History, check: SessionGuarantee): ConsistencyReport {
  const accesses = accessesOf(history)
  if (accesses === null)
    return inconclusive(check, 'The history has operations that are neither reads nor writes of whole values.')
  const writers = new Writers(accesses)
  const sessions: Sessions = { accesses, writers, isAmbiguous: false }
  if (check === 'monotonic-writes' || check === 'writes-follow-reads')
    return reorderedWrites(sessions, check) ?? unlessAmbiguous(sessions, check)
  const past = causalPastOf(effectiveAccesses(accesses, writers), writers)
  if (past === null) return inconclusive(check, TOO_LARGE)
  const found = staleRead(sessions, past, check)
  if (found !== null) return found
  return past.cycle === null
    ? unlessAmbiguous(sessions, check)
    : inconclusive(
        check,
        `${describeOperation(past.cycle.operation)}: it is in its own causal past, so what is older cannot be told.`,
      )
}

const unlessAmbiguous = ({ isAmbiguous }: Sessions, check: ConsistencyName): ConsistencyReport =>
  isAmbiguous
    ? inconclusive(check, 'Nothing speaks against it, but some values that were read have several writers.')
    : satisfied(check)

/** A read of something older than what the session wrote (read-your-writes) or read (monotonic-reads) before. */
function staleRead(sessions: Sessions, past: CausalPast, check: ConsistencyName): ConsistencyReport | null {
  // By process and key: the newest versions observed. There are several if they are concurrent.
  const known = new Map<string, readonly ObservedVersion[]>()
  for (const access of sessions.accesses) {
    const { operation, key, read, written } = access
    if (operation.outcome !== 'ok') continue
    const sessionKey = `${String(operation.process)} ${key}`
    const before = known.get(sessionKey) ?? []
    const version = read === undefined ? undefined : versionOf(sessions, access)
    const newer =
      version === undefined
        ? undefined
        : before.find((each) => version === null || past.isBefore(version, each.version))
    if (newer !== undefined) {
      const what = check === 'monotonic-reads' ? `had read` : `had written`
      return violated(
        check,
        `${describeOperation(operation)}, although the same process ${what} something newer: ${describeOperation(newer.by.operation)}.`,
        [access, newer.by, ...(version ? past.chain(version, newer.version) : [newer.version])].map(
          (each) => each.operation,
        ),
      )
    }
    const observed = check === 'monotonic-reads' ? version : written === undefined ? undefined : access
    if (observed)
      known.set(sessionKey, [
        ...before.filter((each) => each.version !== observed && !past.isBefore(each.version, observed)),
        { version: observed, by: access },
      ])
  }
  return null
}

/** The completed operations of one process complete in the order of their invocations. */
const byCompletion = (accesses: readonly Access[]): Access[] =>
  accesses
    .filter(({ operation }) => operation.outcome === 'ok')
    .sort((a, b) => a.operation.completed - b.operation.completed)

/**
 * A process that sees a write must also see what its writer had earlier written (monotonic-writes) or read
 * (writes-follow-reads) of the same key. It is a violation if that process later reads the earlier version.
 * Dependencies across keys are checked in causal.ts.
 */
function reorderedWrites(sessions: Sessions, check: ConsistencyName): ConsistencyReport | null {
  const predecessors = predecessorsOf(sessions, check)
  const seen = new Map<string, ObservedVersion[]>()
  for (const access of byCompletion(sessions.accesses)) {
    const { operation, key, read } = access
    if (read === undefined) continue
    const version = versionOf(sessions, access)
    if (version === undefined || version === null) continue
    const sessionKey = `${String(operation.process)} ${key}`
    const before = seen.get(sessionKey) ?? []
    for (const { version: write, by } of before) {
      if (by.operation.completed >= operation.invoked || predecessors.get(write)?.(version) !== true) continue
      return violated(
        check,
        `${describeOperation(operation)} after ${describeOperation(by.operation)}, but ${describeOperation(version.operation)} comes before ${describeOperation(write.operation)}.`,
        [operation, by.operation, write.operation, version.operation],
      )
    }
    if (predecessors.has(version)) seen.set(sessionKey, [...before.slice(-SEEN_MAX), { version, by: access }])
  }
  return null
}

/** The number of recently read versions tracked for each process and key. */
const SEEN_MAX = 64

/** Maps each write to a predicate: had its process already written (or read) the given version of the key? */
function predecessorsOf(sessions: Sessions, check: ConsistencyName): Map<Access, (version: Access) => boolean> {
  // By process and key: each version, numbered in the order in which it became known.
  const history = new Map<string, Map<Access, number>>()
  const predecessors = new Map<Access, (version: Access) => boolean>()
  for (const access of sessions.accesses) {
    const { operation, key, read, written } = access
    const sessionKey = `${String(operation.process)} ${key}`
    const known = history.get(sessionKey) ?? new Map<Access, number>()
    const { size } = known
    history.set(sessionKey, known)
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
