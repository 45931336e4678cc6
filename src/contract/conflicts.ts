/** Concurrent writes to one key in leaderless clusters. Values pass through the console and are never recorded. */
import * as v from 'valibot'
import { call, NEEDS_NO_APPROVAL, WRITES_DATA } from './define'
import { clusterId, nodeId } from './fields'
import { marked } from './marks'

/**
 * The maximum number of open conflicts listed (and as many resolved ones), and the size limits for shown or typed
 * values.
 */
export const CONFLICT_LIMITS = {
  listedMax: 100,
  valueBytesMax: 16 * 1024,
  keyCharactersMax: 1024,
  contextCharactersMax: 64 * 1024,
} as const

export interface VersionView {
  /** The permanent id of this write: "n1:412". */
  readonly id: string
  /** The member that accepted the write, and the time by that member's clock. */
  readonly nodeId: string
  readonly atMs: number
  readonly clientId: string
  readonly stamp: number
  /** Null if the write deleted the key. A binary value is in hexadecimal. `bytes` is the untruncated size. */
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
   * `open`: siblings await a manual merge. `later-stamp`, `higher-name`: how last-write-wins chose the winner.
   * `joined`: a write replaced the siblings.
   */
  readonly outcome: 'open' | 'later-stamp' | 'higher-name' | 'joined'
  /** When the conflict was detected. */
  readonly sinceMs: number
  readonly versions: readonly VersionView[]
  /** Null if it is open. */
  readonly winner: VersionView | null
  /** The members that report exactly these versions. */
  readonly nodeIds: readonly string[]
}

export interface ConflictList {
  /** Open conflicts, oldest first, then resolved ones, newest first. */
  readonly conflicts: readonly ConflictView[]
  /** True if the list is truncated. */
  readonly more: boolean
  /** Members that did not respond. They may know of other conflicts. */
  readonly unheard: readonly string[]
}

/** One member's versions of a key, and the causal context that overwrites exactly those. */
export interface Siblings {
  readonly versions: readonly VersionView[]
  readonly context: string
  /** True if more siblings exist than fit. A merge leaves those in place. */
  readonly more: boolean
}

const text = (charactersMax: number) => marked(v.pipe(v.string(), v.maxLength(charactersMax)), 'text')
const key = text(CONFLICT_LIMITS.keyCharactersMax)
const choice = v.union([v.object({ keep: key }), v.object({ text: text(CONFLICT_LIMITS.valueBytesMax) })])
/** The id of the version to keep, or a new value. */
export type MergeChoice = v.InferOutput<typeof choice>

const UNAVAILABLE_ERRORS = ['protocol-unsupported', 'not-running'] as const

export const conflictsContract = {
  'conflicts.list': call<ConflictList>('read')(v.object({ clusterId, prefix: key }), UNAVAILABLE_ERRORS),
  'conflicts.siblings': call<Siblings>('read')(v.object({ clusterId, nodeId, key }), UNAVAILABLE_ERRORS),
  'conflicts.merge': call<null>('operate', { ...WRITES_DATA, ...NEEDS_NO_APPROVAL })(
    v.object({ clusterId, nodeId, key, context: text(CONFLICT_LIMITS.contextCharactersMax), choice }),
    [...UNAVAILABLE_ERRORS, 'group-refused', 'unknown-outcome'],
  ),
} as const
