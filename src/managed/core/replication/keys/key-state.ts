/**
 * The state of one key, a state-based CRDT: a causal context of all writes seen, and the versions that are not
 * superseded. The versions are a register's siblings, a set's adds, or each writer's latest subtotal of a counter, so
 * one merge function serves all three types.
 *
 * A _dot_ (writer, sequence number) identifies one write, and a version vector _covers_ the dots up to its number for
 * each writer. A _stamp_ is a hybrid logical clock timestamp. A version with a null value is a deletion.
 */
import { readWhole, type ByteReader, type ByteWriter } from '#core/base'
import { compareDots, covers, EMPTY_VECTOR, join, readVector, writeVector, type Vector } from '../../clock'
import {
  Fingerprint,
  readInteger,
  readKey,
  readVersion,
  writeVersion,
  type Digest,
  type Version,
} from '../../statemachine'

export interface KeyState {
  /** Covers every version, and every write that was replaced. */
  readonly context: Vector
  /** The writes not yet superseded, sorted by dot. */
  readonly versions: readonly Version[]
}

export type ConflictPolicy = 'last-write' | 'siblings'

export interface KeyRules {
  readonly conflicts: ConflictPolicy
  /** Identifies the cluster: equal at all of its members, and unique to it. */
  readonly lineage: string
}

export const NO_STATE: KeyState = { context: EMPTY_VECTOR, versions: [] }

const NAMESPACES = { register: 'r', counter: 'c', set: 's' } as const
export type Namespace = keyof typeof NAMESPACES

/** A "name" is a key prefixed with the letter of its namespace. */
export const nameOf = (space: Namespace, key: string): string => NAMESPACES[space] + key
export const keyOf = (name: string): string => name.slice(1)
export const isIn = (space: Namespace, name: string): boolean => name.startsWith(NAMESPACES[space])

/**
 * Keeps a version that both have, or that one has and the other has not seen. Commutative, associative and idempotent.
 * Returns `state` itself if `other` brings nothing new.
 */
export function merge(state: KeyState, other: KeyState): KeyState {
  const surviving = state.versions.filter(
    (version) => !covers(other.context, version.dot) || hasVersion(other.versions, version),
  )
  const added = other.versions.filter(({ dot }) => !covers(state.context, dot))
  const context = join(state.context, other.context)
  return context === state.context && surviving.length === state.versions.length
    ? state
    : { context, versions: [...surviving, ...added].sort(byDot) }
}

export const byDot = (one: Version, other: Version): number => compareDots(one.dot, other.dot)

function hasVersion(versions: readonly Version[], version: Version): boolean {
  for (let low = 0, high = versions.length; low < high;) {
    const middle = (low + high) >> 1
    const order = byDot(versions[middle] as Version, version)
    if (order === 0) return true
    if (order < 0) low = middle + 1
    else high = middle
  }
  return false
}

/** Returns the version with the highest stamp, and among equal stamps that of the highest writer. */
export function lastWrite(versions: readonly Version[]): Version | undefined {
  let last = versions[0]
  for (const version of versions) if (last && (version.stamp - last.stamp || byDot(version, last)) > 0) last = version
  return last
}

export const highestStamp = ({ versions }: KeyState): number => lastWrite(versions)?.stamp ?? 0

/**
 * Returns the versions of a register that a reader sees, or none if it is deleted. Under `last-write` the losing
 * versions stay in the state until the next write, so that both policies use the same merge.
 */
export function visibleVersions({ versions }: KeyState, policy: ConflictPolicy): readonly Version[] {
  const visible = policy === 'last-write' && versions.length > 1 ? [lastWrite(versions) as Version] : versions
  return visible.some(({ value }) => value !== null) ? visible : []
}

/** True for a deleted register or an empty set, whose state only prevents older writes from reappearing. */
export const isTombstone = (state: KeyState, policy: ConflictPolicy): boolean =>
  visibleVersions(state, policy).length === 0

/** Returns a counter's value. Concurrent adds may together exceed the safe integers, so the sum is clamped. */
export function sumOf(versions: readonly Version[]): number {
  return clampToSafe(
    Number(versions.reduce((sum, { value }) => sum + BigInt((value && readWhole(value, readInteger)) ?? 0), 0n)),
  )
}

export const clampToSafe = (value: number): number =>
  Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, value))

/** Hashes a key's versions. The causal context is ignored. */
export function digestOf(name: string, { versions }: KeyState): Digest {
  if (versions.length === 0) return { a: 0, b: 0 }
  const digest = new Fingerprint().text(name)
  for (const { dot, stamp, value } of versions) {
    digest.text(dot.writer).number(dot.number).number(stamp)
    if (value) digest.bytes(value)
  }
  return digest.finish()
}

export const writeName = (writer: ByteWriter, name: string): ByteWriter =>
  writer.byte(name.charCodeAt(0)).text(keyOf(name))

const PREFIXES = Object.values<string>(NAMESPACES)

export function readName(reader: ByteReader): string {
  const space = String.fromCharCode(reader.byte())
  if (!PREFIXES.includes(space)) reader.fail()
  return space + readKey(reader)
}

export const writeKeyState = (writer: ByteWriter, { context, versions }: KeyState): ByteWriter =>
  writeVector(writer, context).list(versions, (version) => writeVersion(writer, version))

/** Fails the reader on versions that are out of order or outside their context. */
export function readKeyState(reader: ByteReader): KeyState {
  const context = readVector(reader)
  const versions = reader.list(readVersion)
  if (
    !versions.every(
      (version, i) => covers(context, version.dot) && (i === 0 || byDot(versions[i - 1] as Version, version) < 0),
    )
  )
    reader.fail()
  return { context, versions }
}
