/**
 * Tracks the write conflicts that one member has observed, for reporting: all open ones (keys with siblings) and the
 * most recently resolved ("settled") ones. This is local, and not part of the replicated state.
 *
 * A conflict's outcome is `joined` if a later write replaced the siblings. Under last-write-wins it is `later-stamp`,
 * or `higher-name` if the writer's name broke a timestamp tie. A key's state is its _versions_ (the writes not yet
 * superseded) and its _context_ (a version vector of all writes seen). A _dot_ (writer, sequence number) identifies one
 * write, and a version vector _covers_ the dots up to its number for each writer.
 */
import { ByteWriter, type ByteReader } from '#core/base'
import { covers } from '../../clock'
import {
  REPORTED_CONFLICT_LIMITS,
  CONSISTENCY_TEST_KEY_PREFIX,
  type ConflictSummary,
  type LeaderlessObservation,
} from '#core/observation'
import {
  LIST_BYTES_MAX,
  readConflict,
  writeConflict,
  type Conflict,
  type Excerpt,
  type Reply,
  type Version,
} from '../../statemachine'
import { lastWrite, visibleVersions, type ConflictPolicy, type KeyState } from './key-state'

/** How many settled conflicts are retained, at most one per key. */
export const SETTLED_MAX = 200
const EXCERPT_BYTES_MAX = 256

/** A version with its value truncated for display. `bytes` is the full length. */
const excerptOf = (version: Version): Excerpt => ({
  ...version,
  value: version.value?.slice(0, EXCERPT_BYTES_MAX) ?? null,
  bytes: version.value?.length ?? 0,
})

export class Conflicts {
  /** The open conflicts by key, oldest first. */
  readonly open = new Map<string, { readonly sinceMs: number; readonly versions: readonly Version[] }>()
  readonly settled = new Map<string, Conflict>()
  readonly #policy: ConflictPolicy

  constructor(policy: ConflictPolicy) {
    this.#policy = policy
  }

  /** Records whether a change of a register opened or settled a conflict. */
  recordChange(key: string, before: KeyState, after: KeyState, nowMs: number): void {
    const { versions } = after
    const open = this.open.get(key)
    if (!open && versions.length < 2) return
    if (visibleVersions(after, this.#policy).length > 1) {
      this.open.set(key, { sinceMs: open?.sinceMs ?? nowMs, versions })
      this.settled.delete(key)
      return
    }
    this.open.delete(key)
    const winner = lastWrite(versions)
    if (!winner || key.startsWith(CONSISTENCY_TEST_KEY_PREFIX)) return
    if (open)
      this.#settle({
        key,
        outcome: 'joined',
        sinceMs: open.sinceMs,
        versions: open.versions.map(excerptOf),
        winner: excerptOf(winner),
      })
    else if (versions.some(({ value }) => value !== null) && versions.some(({ dot }) => !covers(before.context, dot))) {
      const isTie = versions.some((version) => version !== winner && version.stamp === winner.stamp)
      this.#settle({
        key,
        outcome: isTie ? 'higher-name' : 'later-stamp',
        sinceMs: nowMs,
        versions: versions.map(excerptOf),
        winner: excerptOf(winner),
      })
    }
  }

  #settle(conflict: Conflict): void {
    this.settled.delete(conflict.key)
    this.settled.set(conflict.key, conflict)
    const [oldest = ''] = this.settled.keys()
    if (this.settled.size > SETTLED_MAX) this.settled.delete(oldest)
  }

  /** Lists the open conflicts, the oldest first, then the settled ones, the newest first. */
  list(prefix: string, limit: number): Reply {
    const open = [...this.open].filter(([key]) => key.startsWith(prefix))
    const settled = [...this.settled.values()].filter(({ key }) => key.startsWith(prefix)).reverse()
    const openPage = takePage(open, limit, ([key, { sinceMs, versions }]) => ({
      key,
      outcome: 'open',
      sinceMs,
      versions: versions.map(excerptOf),
      winner: null,
    }))
    return {
      kind: 'conflicts',
      conflicts: [...openPage, ...takePage(settled, limit, (conflict) => conflict)],
      open: open.length,
      settled: settled.length,
    }
  }

  describe(): LeaderlessObservation['conflicts'] {
    const keys: ConflictSummary[] = []
    for (const [key, { versions }] of this.open) {
      if (keys.length === REPORTED_CONFLICT_LIMITS.countMax) break
      keys.push({
        key: key.slice(0, REPORTED_CONFLICT_LIMITS.keyCharactersMax),
        versions: versions.length,
        sinceAtMs: versions.reduce((newest, { atMs }) => Math.max(newest, atMs), 0),
      })
    }
    return { open: this.open.size, settled: this.settled.size, keys }
  }

  save(out: ByteWriter): void {
    out.list([...this.open], ([key, { sinceMs }]) => out.text(key).varint(sinceMs))
    out.list([...this.settled.values()], (conflict) => {
      writeConflict(out, conflict)
    })
  }

  /** Restores the settled conflicts, and the start times of the open ones. The keys must be loaded first. */
  load(reader: ByteReader): void {
    for (const { key, sinceMs } of reader.list(() => ({ key: reader.text(), sinceMs: reader.varint() }))) {
      const open = this.open.get(key)
      this.open.delete(key)
      if (open) this.open.set(key, { ...open, sinceMs })
    }
    this.settled.clear()
    for (const conflict of reader.list(readConflict)) if (!this.open.has(conflict.key)) this.#settle(conflict)
  }
}

/** Converts the leading items, up to `limit` and the reply size limit. */
function takePage<Item>(items: readonly Item[], limit: number, conflictOf: (item: Item) => Conflict): Conflict[] {
  const conflicts: Conflict[] = []
  const size = new ByteWriter()
  for (const item of items) {
    if (conflicts.length >= limit || size.at > LIST_BYTES_MAX) break
    const conflict = conflictOf(item)
    writeConflict(size, conflict)
    conflicts.push(conflict)
  }
  return conflicts
}
