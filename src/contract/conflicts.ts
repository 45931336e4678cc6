/**
 * Writes of one key of which none had seen another, in clusters without a leader. Values pass through the console, and
 * are never recorded.
 */
import * as v from 'valibot'
import { call } from './define'
import { clusterId, nodeId } from './fields'

/** How many open conflicts are listed at most, and as many settled ones; how much of a value is shown or typed. */
export const CONFLICT_LIMITS = {
  listedMax: 100,
  valueBytesMax: 16 * 1024,
  keyCharactersMax: 1024,
  contextCharactersMax: 64 * 1024,
} as const

export interface VersionView {
  /** Names this write for ever: "n1:412". */
  readonly id: string
  /** The member that took it, and the time by that member's clock. */
  readonly nodeId: string
  readonly atMs: number
  readonly clientId: string
  readonly stamp: number
  /** Null if the write deleted the key. A value that is no text is in hexadecimal. `bytes` is the size of the whole. */
  readonly value: {
    readonly text: string
    readonly isText: boolean
    readonly isWhole: boolean
    readonly bytes: number
  } | null
}

export interface ConflictView {
  readonly key: string
  /**
   * `open`: siblings wait for a person. `later-stamp`, `higher-name`: why the last write won. `joined`: a write
   * replaced the siblings.
   */
  readonly outcome: 'open' | 'later-stamp' | 'higher-name' | 'joined'
  /** When the versions met. */
  readonly sinceMs: number
  readonly versions: readonly VersionView[]
  /** Null if it is open. */
  readonly winner: VersionView | null
  /** The members that tell of these very versions. */
  readonly nodeIds: readonly string[]
}

export interface ConflictList {
  /** The open ones first, oldest first; then the settled ones, newest first. */
  readonly conflicts: readonly ConflictView[]
  /** There are more than are listed. */
  readonly more: boolean
  /** Members that did not answer: they may know of others. */
  readonly unheard: readonly string[]
}

/** What one member holds of a key, and the context that replaces exactly that. */
export interface Siblings {
  readonly versions: readonly VersionView[]
  readonly context: string
  /** Further siblings did not fit, and will stay. */
  readonly more: boolean
}

const text = (charactersMax: number) => v.pipe(v.string(), v.maxLength(charactersMax))
const key = text(CONFLICT_LIMITS.keyCharactersMax)
const choice = v.union([v.object({ keep: key }), v.object({ text: text(CONFLICT_LIMITS.valueBytesMax) })])
/** The id of the version to keep, or a new value. */
export type MergeChoice = v.InferOutput<typeof choice>

const UNASKED = ['protocol-unsupported', 'not-running'] as const

export const conflictsContract = {
  'conflicts.list': call<ConflictList>()(v.object({ clusterId, prefix: key }), UNASKED),
  'conflicts.siblings': call<Siblings>()(v.object({ clusterId, nodeId, key }), UNASKED),
  'conflicts.merge': call<null>()(
    v.object({ clusterId, nodeId, key, context: text(CONFLICT_LIMITS.contextCharactersMax), choice }),
    [...UNASKED, 'group-refused', 'unknown-outcome'],
  ),
} as const
