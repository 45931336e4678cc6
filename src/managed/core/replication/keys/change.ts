/**
 * Turns a client's operation into a change of a key's state, and applies it. The member that receives the operation
 * validates it once. Applying the change cannot fail, and concurrent changes commute.
 *
 * A key's state is its _versions_ (the writes not yet superseded) and its _context_ (a version vector of all writes
 * seen). Concurrent versions of a register are _siblings_, and a null value is a tombstone. A _dot_ (writer, sequence
 * number) identifies one write, and a version vector _covers_ the dots up to its number for each writer. An _origin_ is
 * a write's dot, timestamp and client. A _name_ is a key prefixed with its type: register, counter or set. `lineage` is
 * the cluster's unique id.
 */
import { ByteWriter, type ByteReader } from '#core/base'
import { covers, EMPTY_VECTOR, join, readVector, withDot, writeVector, type Vector } from '../../clock'
import {
  ELEMENT_BYTES_MAX,
  readInteger,
  readOptional,
  SET_ELEMENTS_MAX,
  versionOf,
  writeInteger,
  writeOptional,
  type Operation,
  type Origin,
  type Version,
} from '../../statemachine'
import { decodeContext } from './context'
import { byDot, isIn, nameOf, sumOf, clampToSafe, type KeyRules, type KeyState } from './key-state'

/**
 * A member rejects a write that would grow a key beyond these limits. Partitioned members may each reach them, so the
 * merged key can be larger.
 */
export const SIBLINGS_MAX = 32
export const SIBLINGS_BYTES_MAX = 512 * 1024

export type LeaderlessOperation = Extract<
  Operation,
  { kind: 'put' | 'delete' | 'replace' | 'add' | 'set-add' | 'set-remove' }
>

export type Change =
  /** Replaces the versions that the causal context `seen` covers, or with null all that the writer had. */
  | { readonly kind: 'write'; readonly value: Uint8Array | null; readonly seen: Vector | null }
  | { readonly kind: 'add'; readonly delta: number }
  | { readonly kind: 'set-add' | 'set-remove'; readonly value: Uint8Array }

type Refusal = 'bad-context' | 'limit-reached'

export const nameOfOperation = ({ kind, key }: LeaderlessOperation): string =>
  nameOf(kind === 'add' ? 'counter' : kind === 'set-add' || kind === 'set-remove' ? 'set' : 'register', key)

/** Validates an operation against the key's state at `writer`, and returns the change or why it is rejected. */
export function changeOf(
  state: KeyState,
  operation: LeaderlessOperation,
  writer: string,
  rules: KeyRules,
): Change | Refusal {
  switch (operation.kind) {
    case 'put':
      return registerWrite(state, operation.value, EMPTY_VECTOR, rules)
    case 'delete':
      return registerWrite(state, null, null, rules)
    case 'replace': {
      if (operation.context === null) return registerWrite(state, operation.value, null, rules)
      const seen = decodeContext(operation.context, operation.key, rules.lineage)
      return seen === null ? 'bad-context' : registerWrite(state, operation.value, seen, rules)
    }
    case 'add': {
      const fits = [sumOf(state.versions), subtotalOf(state, writer)].every((sum) =>
        Number.isSafeInteger(sum + operation.delta),
      )
      return fits ? { kind: 'add', delta: operation.delta } : 'limit-reached'
    }
    case 'set-add':
    case 'set-remove': {
      const { kind, value } = operation
      const isFull = kind === 'set-add' && state.versions.length >= SET_ELEMENTS_MAX && !hasElement(state, value)
      return isFull || value.length > ELEMENT_BYTES_MAX ? 'limit-reached' : { kind, value }
    }
  }
}

/**
 * Builds a register write. Under `last-write` it replaces all local versions. Otherwise those outside `seen` remain as
 * siblings, and a key that is over a limit may not grow further.
 */
function registerWrite(
  state: KeyState,
  value: Uint8Array | null,
  seen: Vector | null,
  { conflicts }: KeyRules,
): Change | Refusal {
  if (seen === null) return { kind: 'write', value, seen }
  if (conflicts === 'last-write')
    return { kind: 'write', value, seen: seen.size === 0 ? null : join(state.context, seen) }
  const siblings = state.versions.filter((version) => version.value !== null && !covers(seen, version.dot))
  const isTooMany = siblings.length >= Math.max(SIBLINGS_MAX, state.versions.length)
  const isTooLarge =
    siblings.length > 0 &&
    bytesOf(siblings) + (value?.length ?? 0) > Math.max(SIBLINGS_BYTES_MAX, bytesOf(state.versions))
  return isTooMany || isTooLarge ? 'limit-reached' : { kind: 'write', value, seen }
}

const bytesOf = (versions: readonly Version[]): number =>
  versions.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)

/** One writer's contribution to a counter. */
const subtotalOf = ({ versions }: KeyState, writer: string): number =>
  sumOf(versions.filter(({ dot }) => dot.writer === writer))
const isElement = ({ value }: Version, element: Uint8Array): boolean =>
  value?.length === element.length && value.every((byte, i) => byte === element[i])
export const hasElement = ({ versions }: KeyState, element: Uint8Array): boolean =>
  versions.some((version) => isElement(version, element))

/**
 * Applies a change. `state` must reflect every earlier write of the same writer to this key. `past` is what the writer
 * had applied when it made the change.
 */
export function applyChange(state: KeyState, change: Change, origin: Origin, past: Vector = state.context): KeyState {
  const versions = state.versions.filter((version) => !isReplaced(version, change, origin, past))
  if (change.kind === 'add')
    versions.push(
      versionOf(
        origin,
        writeInteger(new ByteWriter(), clampToSafe(subtotalOf(state, origin.dot.writer) + change.delta)).bytes,
      ),
    )
  // A copy: the value is a view of a frame that would otherwise stay in memory.
  else if (change.kind !== 'set-remove') versions.push(versionOf(origin, change.value && new Uint8Array(change.value)))
  const context = change.kind === 'write' && change.seen ? join(state.context, change.seen) : state.context
  return { context: withDot(context, origin.dot), versions: versions.sort(byDot) }
}

function isReplaced(version: Version, change: Change, origin: Origin, past: Vector): boolean {
  switch (change.kind) {
    // A tombstone that the writer had seen does not remain as a sibling of the new value.
    case 'write':
      return covers(change.seen ?? past, version.dot) || (version.value === null && covers(past, version.dot))
    case 'add':
      return version.dot.writer === origin.dot.writer
    case 'set-add':
    case 'set-remove':
      return isElement(version, change.value) && covers(past, version.dot)
  }
}

/** Encodes a change without its kind, which follows from the key's type and so cannot be wrong. */
export function writeChange(writer: ByteWriter, change: Change): ByteWriter {
  if (change.kind === 'add') return writeInteger(writer, change.delta)
  if (change.kind !== 'write') return writer.byte(change.kind === 'set-add' ? 1 : 0).sized(change.value)
  writeOptional(writer, change.value)
  return change.seen ? writeVector(writer.byte(1), change.seen) : writer.byte(0)
}

export function readChange(reader: ByteReader, name: string): Change {
  if (isIn('counter', name)) return { kind: 'add', delta: readInteger(reader) }
  if (isIn('set', name)) return { kind: reader.flag() ? 'set-add' : 'set-remove', value: reader.sized() }
  return { kind: 'write', value: readOptional(reader), seen: reader.flag() ? readVector(reader) : null }
}
