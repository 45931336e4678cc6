/** Every key belongs to one of 1,024 slots, and every slot to one group. */
import { fail, ok, t, utf8Encode, type Result } from '../base'
import type { Move, SlotRanges } from '.'

export const SLOTS = 1024

/**
 * Returns the text between the first `{` and the next `}`, or the whole key if that text is missing or empty. Keys with
 * one tag share a slot.
 */
function tagOf(key: string): string {
  const open = key.indexOf('{')
  const close = open < 0 ? -1 : key.indexOf('}', open + 1)
  return close > open + 1 ? key.slice(open + 1, close) : key
}

/** Holds a short ASCII tag while it is hashed: every member asks twice for the slot of every write. */
const asciiTag = new Uint8Array(256)

export function slotOf(key: string): number {
  const tag = tagOf(key)
  let all = tag.length > asciiTag.length ? 0x80 : 0
  for (let at = 0; at < tag.length && all < 0x80; at++) all |= asciiTag[at] = tag.charCodeAt(at)
  return (all < 0x80 ? murmur3(asciiTag, tag.length) : murmur3(utf8Encode(tag))) % SLOTS
}

const rotated = (word: number, bits: number): number => (word << bits) | (word >>> (32 - bits))
const scrambled = (word: number): number => Math.imul(rotated(Math.imul(word, 0xcc9e2d51), 15), 0x1b873593)

/** MurmurHash3 (Appleby 2011), x86, 32 bits, seed 0. Where keys live depends on it, so it never changes. */
export function murmur3(bytes: Uint8Array, length = bytes.length): number {
  let hash = 0
  let word = 0
  for (let at = 0; at < length; at++) {
    word |= (bytes[at] as number) << (8 * (at % 4))
    if (at % 4 < 3) continue
    hash = (Math.imul(rotated(hash ^ scrambled(word), 13), 5) + 0xe6546b64) | 0
    word = 0
  }
  hash ^= scrambled(word) ^ length
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}

export function rangesOf(slots: Iterable<number>): SlotRanges {
  const sorted = [...new Set(slots)].sort((one, other) => one - other)
  const ranges: string[] = []
  for (let first = 0, last = 0; first < sorted.length; first = ++last) {
    while (sorted[last + 1] === (sorted[last] as number) + 1) last++
    ranges.push(first === last ? String(sorted[first]) : `${sorted[first]}-${sorted[last]}`)
  }
  return ranges.join(',')
}

/** Returns the slots in rising order. Ranges may come in any order, and may overlap. */
export function parseSlots(text: string): Result<readonly number[], 'bad-slots'> {
  const isNamed = new Uint8Array(SLOTS)
  for (const range of text === '' ? [] : text.split(',')) {
    const found = /^\s*(\d{1,9})(?:-(\d{1,9}))?\s*$/.exec(range)
    const first = Number(found?.[1])
    const last = Number(found?.[2] ?? first)
    if (!(first <= last && last < SLOTS)) {
      return fail(
        'bad-slots',
        t`"${range.slice(0, 40)}" is not a slot or a range of slots.`,
        t`Slots range from 0 to ${SLOTS - 1}. Specify single slots or ranges, such as 0-41,300.`,
      )
    }
    isNamed.fill(1, first, last + 1)
  }
  const slots: number[] = []
  for (let slot = isNamed.indexOf(1); slot >= 0; slot = isNamed.indexOf(1, slot + 1)) slots.push(slot)
  return ok(slots)
}

/** Returns the slots of ranges that were checked before. Others count as none. */
export function slotsIn(ranges: SlotRanges): readonly number[] {
  const parsed = parseSlots(ranges)
  return parsed.ok ? parsed.value : []
}

/** Returns whether all of `some` are among `ranges`. */
export function covers(ranges: SlotRanges, some: SlotRanges): boolean {
  const slots = new Set(slotsIn(ranges))
  return slotsIn(some).every((slot) => slots.has(slot))
}

/** Returns how many slots a group may own: the mean and a tenth. */
export const boundOf = (groupCount: number): number => Math.ceil((11 * SLOTS) / (10 * groupCount))

export const isUnfinished = ({ state }: Pick<Move, 'state'>): boolean => state !== 'done' && state !== 'taken-back'
