/**
 * Encoding of accepted values. A _run_ is consecutive slots of one ballot: count, first slot and ballot, then for each
 * value `ballot - origin`, its kind and (except for no-ops) length-prefixed data. A list is a count followed by runs in
 * ascending slot order.
 *
 * A value's `origin` is the ballot that first proposed it in its slot.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import type { Accepted, ValueKind } from './types'

/** The array index is the encoded value: append only. */
const KINDS: readonly ValueKind[] = ['command', 'no-op', 'members', 'forwarded']
const CODES = Object.fromEntries(KINDS.map((kind, i) => [kind, i])) as Record<ValueKind, number>
const NO_DATA = new Uint8Array(0)
/** Smallest encoded entry: origin and kind. */
const ENTRY_BYTES_MIN = 2
/** Smallest encoded run: count, slot, ballot and one entry. */
const RUN_BYTES_MIN = 5

export function writeRun(writer: ByteWriter, run: readonly Accepted[]): ByteWriter {
  const { slot, ballot } = run[0] as Accepted
  writer.varint(run.length).varint(slot).varint(ballot)
  for (const { origin, kind, data } of run) {
    writer.varint(ballot - origin).byte(CODES[kind])
    if (kind !== 'no-op') writer.sized(data)
  }
  return writer
}

/** Returns null if the run is malformed or empty. Entry data is a view of the input, not a copy. */
export function readRun(reader: ByteReader): Accepted[] | null {
  const count = reader.varint()
  const first = reader.varint()
  const ballot = reader.varint()
  if (
    count === 0 ||
    first === 0 ||
    ballot === 0 ||
    count * ENTRY_BYTES_MIN > reader.left ||
    !Number.isSafeInteger(first + count)
  )
    return null
  const run: Accepted[] = []
  for (let i = 0; i < count; i++) {
    const origin = ballot - reader.varint()
    const kind = KINDS[reader.byte()]
    if (kind === undefined || origin <= 0) return null
    const data = kind === 'no-op' ? NO_DATA : reader.sized()
    if (reader.failed) return null
    run.push({ slot: first + i, ballot, origin, kind, data })
  }
  return run
}

/** Splits entries, sorted by slot, into runs. */
export function splitIntoRuns(entries: readonly Accepted[]): (readonly Accepted[])[] {
  const runs: (readonly Accepted[])[] = []
  let start = 0
  for (let i = 1; i <= entries.length; i++) {
    const last = entries[i - 1] as Accepted
    const next = entries[i]
    if (next && next.slot === last.slot + 1 && next.ballot === last.ballot) continue
    runs.push(start === 0 && i === entries.length ? entries : entries.slice(start, i))
    start = i
  }
  return runs
}

export function readRuns(reader: ByteReader): Accepted[] | null {
  const count = reader.varint()
  if (count * RUN_BYTES_MIN > reader.left) return null
  const entries: Accepted[] = []
  for (let i = 0; i < count; i++) {
    const run = readRun(reader)
    if (run === null || (run[0] as Accepted).slot <= (entries.at(-1)?.slot ?? 0)) return null
    for (const entry of run) entries.push(entry)
  }
  return reader.failed ? null : entries
}
