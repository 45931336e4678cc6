import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { decodeMessage, encodeMessage } from './codec'
import { encodeConfiguration, encodeSnapshotMeta } from './configuration-codec'
import type { Message } from './messages'
import {
  decodeEntries,
  decodeHardState,
  decodeLogBase,
  encodeEntries,
  encodeHardState,
  encodeLogBase,
} from './record-codec'
import type { Entry } from './types'

const indexOrTerm = fc.oneof(fc.nat(300), fc.nat({ max: Number.MAX_SAFE_INTEGER - 1000 }))
const member = fc.record({
  id: fc.string({ minLength: 1, maxLength: 5, unit: 'grapheme' }),
  name: fc.string({ unit: 'grapheme' }),
  address: fc.string({ unit: 'grapheme' }),
  kind: fc.constantFrom('voter' as const, 'learner' as const, 'witness' as const),
  promote: fc.boolean(),
})
const members = fc
  .uniqueArray(member, { selector: ({ id }) => id, maxLength: 5 })
  .map((all) => all.sort((one, other) => (one.id < other.id ? -1 : 1)))
const configuration = fc.record({ members, outgoing: fc.option(members), isForced: fc.boolean() })
const entriesAfter = (prevIndex: number, prevTerm: number): fc.Arbitrary<Entry[]> =>
  fc
    .array(
      fc
        .tuple(
          fc.nat(2),
          fc.oneof(
            fc.record({
              kind: fc.constantFrom('command' as const, 'no-op' as const, 'stripped' as const),
              data: fc.uint8Array({ maxLength: 300 }),
            }),
            fc.record({ kind: fc.constant('configuration' as const), data: configuration.map(encodeConfiguration) }),
          ),
        )
        .map(([rise, entry]) => ({ rise, ...entry })),
      { maxLength: 20 },
    )
    .map((items) => {
      let term = Math.max(1, prevTerm)
      return items.map(({ rise, kind, data }, i) => ({ index: prevIndex + 1 + i, term: (term += rise), kind, data }))
    })
const append = fc
  .tuple(indexOrTerm, indexOrTerm)
  .chain(([prevIndex, prevTerm]) =>
    fc.record({
      kind: fc.constant('append-request' as const),
      prevIndex: fc.constant(prevIndex),
      prevTerm: fc.constant(prevTerm),
      commit: indexOrTerm,
      entries: entriesAfter(prevIndex, prevTerm),
    }),
  )
  .map((message) => ({ ...message, term: Math.max(message.prevTerm, message.entries.at(-1)?.term ?? 0) }))
const message: fc.Arbitrary<Message> = fc.oneof(
  append,
  fc.record({
    kind: fc.constantFrom('vote-request' as const, 'pre-vote-request' as const),
    term: indexOrTerm,
    lastIndex: indexOrTerm,
    lastTerm: indexOrTerm,
  }),
  fc.record({
    kind: fc.constantFrom('vote-response' as const, 'pre-vote-response' as const),
    term: indexOrTerm,
    granted: fc.boolean(),
  }),
  fc.record({
    kind: fc.constant('append-response' as const),
    term: indexOrTerm,
    rejected: fc.boolean(),
    index: indexOrTerm,
    hintIndex: indexOrTerm,
    hintTerm: indexOrTerm,
  }),
  fc.record({
    kind: fc.constant('heartbeat-request' as const),
    term: indexOrTerm,
    commit: indexOrTerm,
    readRound: indexOrTerm,
  }),
  fc.record({ kind: fc.constant('heartbeat-response' as const), term: indexOrTerm, readRound: indexOrTerm }),
  fc.record({
    kind: fc.constant('vote-request' as const),
    term: indexOrTerm,
    lastIndex: indexOrTerm,
    lastTerm: indexOrTerm,
    isTransfer: fc.constant(true as const),
  }),
  fc.record({
    kind: fc.constant('snapshot-response' as const),
    term: indexOrTerm,
    index: indexOrTerm,
    next: indexOrTerm,
  }),
  fc.record({ kind: fc.constant('timeout-now' as const), term: indexOrTerm }),
  fc.record({ kind: fc.constant('read-request' as const), term: indexOrTerm, id: indexOrTerm }),
  fc.record({
    kind: fc.constant('read-response' as const),
    term: indexOrTerm,
    id: indexOrTerm,
    index: fc.option(indexOrTerm),
  }),
  fc.record({
    kind: fc.constant('propose-request' as const),
    term: indexOrTerm,
    id: indexOrTerm,
    commands: fc.array(fc.uint8Array({ maxLength: 50 }), { minLength: 1, maxLength: 10 }),
  }),
  fc.record({
    kind: fc.constant('propose-response' as const),
    term: indexOrTerm,
    id: indexOrTerm,
    firstIndex: indexOrTerm,
    accepted: indexOrTerm,
  }),
  fc
    .record({
      index: indexOrTerm,
      term: indexOrTerm,
      configuration,
      data: fc.uint8Array({ maxLength: 50 }),
      more: fc.nat(3),
      stateHash: fc.string({ unit: 'grapheme' }),
    })
    .map(({ index, term, configuration: current, data, more, stateHash }) => ({
      kind: 'snapshot-chunk' as const,
      term: term + 1,
      chunk: data.length > 0 ? more : 0,
      data,
      head: {
        index: index + 1,
        meta: encodeSnapshotMeta({ term: term + 1, configuration: current }),
        stateBytes: data.length * (more + 1),
        stateHash,
        chunks: data.length > 0 ? more + 1 : 0,
      },
    })),
)

describe('the message codec', () => {
  it('round-trips every message', async () => {
    await fc.assert(
      fc.property(message, (given) => {
        expect(decodeMessage(encodeMessage(given))).toEqual(given)
      }),
    )
  })

  it('never throws on arbitrary bytes, and whatever it accepts round-trips', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), (bytes) => {
        const found = decodeMessage(bytes)
        if (found) expect(decodeMessage(encodeMessage(found))).toEqual(found)
      }),
      { numRuns: 5000 },
    )
  })

  it('rejects a frame that is truncated, has trailing bytes, or has inconsistent entries', async () => {
    await fc.assert(
      fc.property(message, fc.nat(), (given, cut) => {
        const frame = encodeMessage(given)
        expect(decodeMessage(frame.subarray(0, cut % frame.length))).toBeNull()
        expect(decodeMessage(Uint8Array.of(...frame, 0))).toBeNull()
      }),
    )
    const entries = [{ index: 9, term: 2, kind: 'command' as const, data: new Uint8Array(0) }]
    expect(
      decodeMessage(encodeMessage({ kind: 'append-request', term: 2, prevIndex: 3, prevTerm: 1, commit: 0, entries })),
    ).toBeNull()
    expect(
      decodeMessage(encodeMessage({ kind: 'append-request', term: 1, prevIndex: 8, prevTerm: 1, commit: 0, entries })),
    ).toBeNull()
  })

  it('rejects a count that exceeds the frame size', () => {
    // append-request, zeros, and 2^49 entries.
    expect(decodeMessage(Uint8Array.of(5, 1, 0, 0, 0, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 1, 1))).toBeNull()
  })

  it('copies no data', () => {
    const entries = [{ index: 1, term: 1, kind: 'command' as const, data: Uint8Array.of(1, 2, 3) }]
    const frame = encodeMessage({ kind: 'append-request', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries })
    const found = decodeMessage(frame)
    expect(found?.kind === 'append-request' && found.entries[0]?.data.buffer).toBe(frame.buffer)
  })
})

describe('the record codec', () => {
  it('round-trips hard state and entries', async () => {
    await fc.assert(
      fc.property(
        indexOrTerm,
        indexOrTerm,
        fc.option(fc.string({ minLength: 1, unit: 'grapheme' })),
        (term, commit, vote) => {
          expect(decodeHardState(encodeHardState({ term, commit, vote }))).toEqual({ term, commit, vote })
        },
      ),
    )
    await fc.assert(
      fc.property(
        indexOrTerm.chain((index) => entriesAfter(index, 1)),
        (entries) => {
          fc.pre(entries.length > 0)
          expect(decodeEntries(encodeEntries(entries))).toEqual(entries)
        },
      ),
    )
  })

  it('round-trips a log base', async () => {
    await fc.assert(
      fc.property(indexOrTerm, indexOrTerm, configuration, (index, term, current) => {
        const base = { index: index + 1, term: term + 1, configuration: current }
        expect(decodeLogBase(encodeLogBase(base))).toEqual(base)
      }),
    )
  })

  it('never throws on arbitrary bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        decodeLogBase(bytes)
        decodeHardState(bytes)
        decodeEntries(bytes)
      }),
      { numRuns: 3000 },
    )
    expect(decodeEntries(encodeEntries([]))).toBeNull()
  })
})
