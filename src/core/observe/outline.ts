/**
 * What a member says of a group, without the name of the group and without its figures. Thousands of groups share a few
 * outlines.
 */
import { fromJson, toJson } from '../base'
import { isUnknown, unknown, type GroupObservation, type Measured } from '../observation'
import { isSameList } from './roster'

/** How many outlines are compared with a new word before the word is written out. */
const COMPARED_MAX = 8

const isEqual = <Value>(
  one: Measured<Value>,
  other: Measured<Value>,
  equals: (one: Value, other: Value) => boolean = Object.is,
): boolean =>
  one === other || (isUnknown(one) || isUnknown(other) ? isUnknown(one) && isUnknown(other) : equals(one, other))

/** By these rules the state of a group does not depend on its figures. */
export const hasPlainRule = ({ rule = 'majority', route }: GroupObservation): boolean =>
  route === undefined && typeof rule === 'string' && rule !== 'byzantine'

const COMPARED_APART: ReadonlySet<string> = new Set([
  'groupId',
  'log',
  'peers',
  'role',
  'leaderId',
  'fence',
  'members',
  'shard',
  'placement',
] satisfies (keyof GroupObservation)[])

/** Compares all other fields by identity, so that a field that is added later counts, too. */
function hasFieldsOf(one: GroupObservation, other: GroupObservation): boolean {
  for (const key in one)
    if (!COMPARED_APART.has(key) && one[key as keyof GroupObservation] !== other[key as keyof GroupObservation])
      return false
  return true
}

const hasSameOutline = (one: GroupObservation, other: GroupObservation): boolean =>
  isEqual(one.role, other.role) &&
  isEqual(one.leaderId, other.leaderId) &&
  hasPlainRule(one) &&
  hasFieldsOf(one, other) &&
  hasFieldsOf(other, one) &&
  isEqual(one.fence, other.fence, (left, right) => left.kind === right.kind) &&
  isEqual(one.members, other.members, isSameList)

/** Returns true if at most figures differ: positions and lag. */
export const isAlike = (one: GroupObservation, other: GroupObservation): boolean =>
  one === other ||
  (isEqual(one.fence, other.fence, (left, right) => left.value === right.value) && hasSameOutline(one, other))

/**
 * Returns the function that writes the outline of a word as text. The value of the fence is left out, too. `shorten` is
 * applied to each text.
 */
export function outliner(shorten = (text: string): string => text): (word: GroupObservation) => string {
  const recent: { readonly word: GroupObservation; readonly text: string }[] = []
  return (word) => {
    const known = recent.find((each) => hasSameOutline(each.word, word))
    if (known !== undefined) return known.text
    const { groupId: _id, log: _log, peers: _peers, shard: _shard, placement: _placement, fence, ...rest } = word
    const text = shorten(toJson({ ...rest, fence: isUnknown(fence) ? fence : { kind: fence.kind } }))
    if (recent.unshift({ word, text }) > COMPARED_MAX) recent.pop()
    return text
  }
}

/** 64 bits that stand for a text: two multiplicative hashes. */
export function digestOf(text: string): string {
  let [low, high] = [0x811c9dc5, 0x811c9dc5]
  for (let at = 0; at < text.length; at += 1) {
    low = Math.imul(low ^ text.charCodeAt(at), 0x01000193)
    high = Math.imul(high ^ text.charCodeAt(at), 0x5bd1e995) ^ (high >>> 15)
  }
  return `${(low >>> 0).toString(36)}.${(high >>> 0).toString(36)}`
}

const NONE = unknown('not-measured')
const NO_FIGURES = {
  log: { firstAvailable: NONE, last: NONE, persisted: NONE, committed: NONE, applied: NONE },
  peers: [],
}

/** Returns the function that makes words of one outline. Their figures are unknown. */
export function wordsOfOutline(text: string): (groupId: string, fence: bigint) => GroupObservation {
  const word = { ...(fromJson(text) as GroupObservation), ...NO_FIGURES }
  return (groupId, value) => ({
    ...word,
    groupId,
    fence: isUnknown(word.fence) ? word.fence : { ...word.fence, value },
  })
}
