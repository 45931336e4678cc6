import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { LEVELS } from '../machine'
import {
  decodeReply,
  decodeRequest,
  encodeReply,
  encodeRequest,
  type ClientReply,
  type ClientRequest,
} from './client-protocol'
import { decodeHello, decodeWelcome, encodeHello, encodeWelcome, type Hello, type Welcome } from './hello'

const id = fc.maxSafeNat()
const text = fc.string({ maxLength: 20, unit: 'grapheme' })
const position = fc.oneof(
  fc.record({ lineage: text, index: id }),
  fc.record({ lineage: text, vector: fc.array(fc.tuple(text, id)).map((pairs) => new Map(pairs)) }),
)
const request: fc.Arbitrary<ClientRequest> = fc.oneof(
  fc.record({ kind: fc.constantFrom('propose', 'read', 'who-leads', 'look'), id, payload: fc.uint8Array() }),
  fc.record({
    kind: fc.constantFrom('propose-at', 'read-at'),
    id,
    requirement: fc.record({ level: fc.constantFrom(...LEVELS), after: fc.option(position) }),
    payload: fc.uint8Array(),
  }),
)
const reply: fc.Arbitrary<ClientReply> = fc.oneof(
  fc.record({
    code: fc.constant('ok-at' as const),
    id,
    freshness: fc.record({ position, ageMs: fc.option(fc.nat()) }),
    payload: fc.uint8Array(),
  }),
  fc.record({ code: fc.constantFrom('not-yet', 'other-lineage', 'no-data', 'level-refused'), id }),
  fc.record({ code: fc.constant('ok' as const), id, payload: fc.uint8Array() }),
  fc.record({ code: fc.constant('tentative' as const), id, view: id, payload: fc.uint8Array() }),
  fc.record({ code: fc.constant('leading' as const), id, term: id }),
  fc.record({ code: fc.constant('not-leader' as const), id, leaderId: text, host: text, port: fc.nat(65_535) }),
  fc.record({
    code: fc.constantFrom(
      'busy' as const,
      'too-large' as const,
      'stopped' as const,
      'malformed' as const,
      'unknown' as const,
    ),
    id,
  }),
)
const hello: fc.Arbitrary<Hello> = fc.record({
  kind: fc.constantFrom('peer', 'client'),
  version: fc.nat(255),
  clusterId: text,
  from: text,
  to: text,
  protocol: text,
  salt: text,
})
const welcome: fc.Arbitrary<Welcome> = fc.record({
  version: fc.nat(255),
  refusal: fc.constantFrom(null, 'version', 'cluster', 'node', 'stranger', 'full', 'protocol', 'identity'),
  clusterId: text,
  nodeId: text,
  protocol: text,
  salt: text,
})

test('every message round-trips', async () => {
  await fc.assert(
    fc.property(request, (each) => {
      expect(decodeRequest(encodeRequest(each))).toEqual(each)
    }),
  )
  await fc.assert(
    fc.property(reply, (each) => {
      expect(decodeReply(encodeReply(each))).toEqual(each)
    }),
  )
  await fc.assert(
    fc.property(hello, (each) => {
      expect(decodeHello(encodeHello(each))).toEqual(each)
    }),
  )
  await fc.assert(
    fc.property(welcome, (each) => {
      expect(decodeWelcome(encodeWelcome(each))).toEqual(each)
    }),
  )
})

test('a request names its group, and one for group 0 has the bytes of a cluster without shards', async () => {
  await fc.assert(
    fc.property(request, fc.integer({ min: 1, max: 100_000 }), (each, group) => {
      expect(decodeRequest(encodeRequest({ ...each, group }))).toEqual({ ...each, group })
    }),
  )
  expect([...encodeRequest({ kind: 'read', id: 5, group: 0, payload: Uint8Array.of(9) })]).toEqual([1, 5, 9])
})

test('decoders never throw, and reject truncated input', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
      for (const decode of [decodeRequest, decodeReply, decodeHello, decodeWelcome]) decode(bytes)
    }),
    { numRuns: 1000 },
  )
  await fc.assert(
    fc.property(hello, fc.nat(), (each, cut) => {
      const bytes = encodeHello(each)
      expect(decodeHello(bytes.subarray(0, cut % bytes.length))).toBeUndefined()
    }),
  )
})
