/**
 * Builds the reply to a client's read or write of one key in a leaderless group.
 *
 * A key's state is its _versions_ (the writes not yet superseded) and its _context_ (a version vector of all writes
 * seen). _Siblings_ are concurrent versions. The client passes a reply's context to its next write, which replaces the
 * versions that it covers; so a truncated reply (`more`) covers only those returned. A _name_ is a key prefixed with
 * its type: register, counter or set. `lineage` is the cluster's unique id.
 */
import { fromHex, toHex } from '#core/base'
import { vectorOf } from '../../clock'
import type { Query, Reply } from '../../statemachine'
import { hasElement, SIBLINGS_BYTES_MAX, type Change } from './change'
import { encodeContext } from './context'
import { isTombstone, nameOf, visibleVersions, sumOf, clampToSafe, type KeyRules, type KeyState } from './key-state'

export type KeyQuery = Extract<Query, { kind: 'get' | 'versions' | 'count' | 'elements' }>

export const nameOfQuery = ({ kind, key }: KeyQuery): string =>
  nameOf(kind === 'count' ? 'counter' : kind === 'elements' ? 'set' : 'register', key)

export function replyToQuery(state: KeyState, { kind, key }: KeyQuery, rules: KeyRules): Reply {
  if (kind === 'count') return { kind: 'number', value: sumOf(state.versions) }
  if (kind === 'elements')
    return {
      kind,
      elements: [...new Set(state.versions.flatMap(({ value }) => (value ? [toHex(value)] : [])))].sort().map(fromHex),
    }
  const visible = visibleVersions(state, rules.conflicts)
  if (kind === 'get' && visible.length < 2)
    return visible[0]?.value ? { kind: 'value', value: visible[0].value } : { kind: 'not-found' }
  let bytes = 0
  // Return at least two, so that a client that merges them always reduces the number of siblings.
  const versions = visible.filter(({ value }, i) => (bytes += value?.length ?? 0) <= SIBLINGS_BYTES_MAX || i < 2)
  const more = versions.length < visible.length
  return {
    kind: 'versions',
    versions,
    more,
    context: encodeContext(more ? vectorOf(versions.map(({ dot }) => dot)) : state.context, key, rules.lineage),
  }
}

/** Returns the reply to a change of a key that was in the state `before`. */
export function replyToChange(before: KeyState, change: Change, rules: KeyRules): Reply {
  if (change.kind === 'add') return { kind: 'number', value: clampToSafe(sumOf(before.versions) + change.delta) }
  const isMissing =
    change.kind === 'set-remove'
      ? !hasElement(before, change.value)
      : change.value === null && isTombstone(before, rules.conflicts)
  return { kind: isMissing ? 'not-found' : 'done' }
}
