import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { toHex, utf8Decode, utf8Encode } from '#core/base'
import { decodeBatch, encodeBatch, makeItem } from './batch'
import {
  decodeFrame,
  encodeBody,
  encodeGrounds,
  encodeStatement,
  encodeStatementFrame,
  kindOf,
  type Unsigned,
} from './codec'
import { Group } from './group'
import { NUMBER_MAX, REQUEST_WINDOW } from './limits'
import { batchRecord, committedRecord, decodeRecord, preparedRecord, stableRecord } from './records'
import { RequestWindow } from './request-window'
import { decodeSnapshotMeta, encodeSnapshotMeta } from './snapshot-meta'
import type { Statement } from './types'

/** A non-cryptographic digest, sufficient to distinguish inputs. */
const toyDigest = (bytes: Uint8Array): Uint8Array => {
  const out = new Uint8Array(32)
  for (const [i, byte] of bytes.entries()) out[i % 32] = ((out[i % 32] ?? 0) * 31 + byte + i) & 0xff
  return out
}
const group = new Group('group', 'a', ['a', 'b', 'c', 'd'], { sign: toyDigest, verify: () => true, digest: toyDigest })

const number = fc.oneof(fc.nat(300), fc.nat({ max: NUMBER_MAX - 1 }))
const sequence = number.map((value) => Math.max(1, value))
const digest = fc.uint8Array({ minLength: 32, maxLength: 32 })
const signature = fc.uint8Array({ maxLength: 70 })
const data = fc.uint8Array({ maxLength: 60 })
const signatures = fc
  .uniqueArray(fc.nat(254), { maxLength: 8 })
  .map((replicas) => replicas.sort((one, other) => one - other))
  .chain((replicas) => fc.tuple(...replicas.map((replica) => fc.record({ replica: fc.constant(replica), signature }))))
const checkpoint = fc.record({ sequence: number, digest, signatures })
const proposal = fc.record({ view: number, sequence: number, digest, signature })
const prepared = fc.record({ view: number, sequence: number, digest, proposal: signature, prepares: signatures })
const entry = fc.record({ view: number, sequence: number, digest, commits: signatures, batch: data })
const list = <Value>(of: fc.Arbitrary<Value>): fc.Arbitrary<Value[]> => fc.array(of, { maxLength: 5 })
const kind = <Kind extends string>(value: Kind): fc.Arbitrary<Kind> => fc.constant(value)

const body: fc.Arbitrary<Unsigned> = fc.oneof(
  fc.record({ kind: kind('request'), items: data }),
  fc.record({
    kind: kind('view-change'),
    view: number,
    stable: fc.option(checkpoint),
    prepared: list(prepared),
    grounds: fc.constant([]),
  }),
  fc.record({ kind: kind('new-view'), view: number, viewChanges: list(data), proposals: list(proposal) }),
  fc.record({
    kind: kind('status'),
    view: number,
    isChanging: fc.boolean(),
    stable: number,
    executed: number,
    slots: list(fc.nat(255)),
    viewChanges: list(fc.boolean()),
  }),
  fc.record({ kind: kind('fetch'), from: number }),
  fc.record({ kind: kind('entries'), entries: list(entry) }),
  fc.record({ kind: kind('stable'), certificate: checkpoint }),
  fc.record({
    kind: kind('offer'),
    index: number,
    meta: data,
    stateBytes: number,
    stateHash: fc.string({ unit: 'grapheme' }),
    chunks: fc.nat(65_536),
  }),
  fc.record({ kind: kind('fetch-chunk'), index: number, chunk: number }),
  fc.record({ kind: kind('chunk'), index: number, chunk: number, data }),
  fc.record({ kind: kind('fetch-batch'), sequence: number, digest }),
  fc.record({ kind: kind('batch'), sequence: number, batch: data }),
  fc.record({ kind: kind('evidence'), one: proposal, other: proposal }),
  fc.record({ kind: kind('suspicion'), view: number }),
  fc.record({ kind: kind('passed-on'), frame: data }),
  fc.record({ kind: kind('ask-view'), nonce: fc.uint8Array({ maxLength: 64 }) }),
  fc.record({ kind: kind('tell-view'), nonce: fc.uint8Array({ maxLength: 64 }), view: number }),
)
const statement: fc.Arbitrary<Statement> = fc
  .record({
    kind: fc.constantFrom('pre-prepare' as const, 'prepare' as const, 'commit' as const, 'checkpoint' as const),
    view: number,
    sequence,
    digest,
  })
  .map((given) => (given.kind === 'checkpoint' ? { ...given, view: 0 } : given))

const tailOf = ({ kind: of }: Statement, tail: Uint8Array): Uint8Array | null =>
  of === 'pre-prepare' || of === 'prepare' ? tail : null
const frameOf = (sender: number, message: Unsigned, by: Uint8Array): Uint8Array =>
  encodeStatementFrame(encodeBody(sender, message), by, null)

describe('the message codec', () => {
  it('round-trips every message with its sender, signature and signed bytes', async () => {
    await fc.assert(
      fc.property(fc.nat(254), body, signature, (sender, message, by) => {
        const found = decodeFrame(frameOf(sender, message, by))
        expect(found).toEqual({ sender, message, signed: encodeBody(sender, message), signature: by })
      }),
    )
  })

  it('round-trips the grounds of a view change, which its signature does not cover', async () => {
    await fc.assert(
      fc.property(signatures, signature, (grounds, by) => {
        const signed = encodeBody(1, { kind: 'view-change', view: 3, stable: null, prepared: [], grounds: [] })
        const found = decodeFrame(encodeStatementFrame(signed, by, encodeGrounds(grounds)))
        expect(found).toMatchObject({ signed, signature: by, message: { view: 3, grounds } })
      }),
    )
  })

  it('round-trips every statement, with the same signed bytes in any context', async () => {
    await fc.assert(
      fc.property(fc.nat(254), statement, signature, signature, (sender, given, by, tail) => {
        const signed = encodeStatement(sender, given)
        const found = decodeFrame(encodeStatementFrame(signed, by, tailOf(given, tail)))
        expect(found?.signed).toEqual(signed)
        expect(found?.signature).toEqual(by)
        expect(found?.message).toMatchObject({
          kind: given.kind,
          sequence: given.sequence,
          digest: given.digest,
          signature: by,
        })
      }),
    )
  })

  it('binds kind, sender, view, sequence number and digest: no two statements have the same signed bytes', async () => {
    await fc.assert(
      fc.property(fc.nat(254), statement, fc.nat(254), statement, (one, first, other, second) => {
        const isSame = String(encodeStatement(one, first)) === String(encodeStatement(other, second))
        expect(isSame).toBe(one === other && JSON.stringify(first) === JSON.stringify(second))
      }),
    )
  })

  it('never throws on arbitrary bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 120 }), (bytes) => {
        decodeFrame(bytes)
      }),
      { numRuns: 5000 },
    )
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 17 }), fc.uint8Array({ maxLength: 120 }), (of, bytes) => {
        decodeFrame(Uint8Array.of(of, ...bytes))
      }),
      { numRuns: 5000 },
    )
  })

  it('rejects a frame that is truncated or has trailing bytes', async () => {
    await fc.assert(
      fc.property(body, signature, fc.nat(), (message, by, cut) => {
        const frame = frameOf(1, message, by)
        expect(decodeFrame(frame.subarray(0, cut % frame.length))).toBeNull()
        expect(decodeFrame(Uint8Array.of(...frame, 0))).toBeNull()
      }),
    )
  })

  it('refuses a certificate that names a replica twice', () => {
    const twice = { replica: 2, signature: Uint8Array.of(1) }
    const certificate = { sequence: 4, digest: new Uint8Array(32), signatures: [twice, twice, twice] }
    expect(decodeFrame(frameOf(1, { kind: 'stable', certificate }, Uint8Array.of(1)))).toBeNull()
  })

  it('rejects a count that exceeds the frame size', () => {
    // entries, sender 0, 2^42 of them.
    expect(decodeFrame(Uint8Array.of(10, 0, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 1, 0))).toBeNull()
  })
})

/** Every value that differs from `value` in one field, at any depth, with the path of that field. */
function* changesOf(value: unknown, path = ''): Generator<readonly [path: string, changed: unknown]> {
  if (typeof value === 'number') yield* [value + 1, value + 128].map((other) => [path, other] as const)
  else if (typeof value === 'boolean') yield [path, !value]
  else if (typeof value === 'string') yield [path, `${value}x`]
  else if (value instanceof Uint8Array) {
    for (const [at, byte] of value.entries()) yield [`${path}[${at}]`, value.with(at, byte ^ 1)]
    if (!path.endsWith('digest')) yield [`${path}.length`, Uint8Array.of(...value, 0)]
  } else if (Array.isArray(value)) {
    for (const [at, item] of value.entries()) {
      yield [`${path} without ${at}`, value.toSpliced(at, 1)]
      for (const [inner, changed] of changesOf(item, `${path}[${at}]`)) yield [inner, value.with(at, changed)]
    }
  } else if (value !== null) {
    if (path === '.stable') yield [path, null]
    for (const [name, field] of Object.entries(value as object)) {
      if (name === 'kind') continue
      for (const [inner, changed] of changesOf(field, `${path}.${name}`)) yield [inner, { ...value, [name]: changed }]
    }
  }
}

describe('a signature', () => {
  const IDS = ['a', 'b', 'c', 'd']
  const KINDS = Array.from({ length: 256 }, (_, code) => kindOf(Uint8Array.of(code)) ?? []).flat()
  /** An ideal scheme: a signature is the number of an entry in this list, and holds for exactly that entry. */
  const issued: string[] = []
  const groupAt = (replica: number, groupId = 'group') =>
    new Group(groupId, IDS[replica] ?? '', IDS, {
      sign: (bytes) => utf8Encode(String(issued.push(`${IDS[replica]} ${toHex(bytes)}`))),
      verify: (id, bytes, by) =>
        issued[Number(/^[1-9]\d*$/.exec(utf8Decode(by) ?? '')?.[0]) - 1] === `${id} ${toHex(bytes)}`,
      digest: toyDigest,
    })
  const receiver = groupAt(0)
  const isStatement = (message: Unsigned | Statement): message is Statement => 'digest' in message && 'view' in message
  const signedPart = (sender: number, message: Unsigned | Statement) =>
    isStatement(message) ? encodeStatement(sender, message) : encodeBody(sender, message)
  const signatureOf = (replica: number, message: Unsigned | Statement) =>
    groupAt(replica).sign(signedPart(replica, message))
  const isAccepted = (frame: Uint8Array, by = receiver): boolean => {
    const found = decodeFrame(frame)
    return found !== null && by.isSigned(found)
  }
  /** The paths of the fields that can be changed without `holds` noticing. */
  const unbound = <Value>(value: Value, holds: (value: Value) => boolean): readonly string[] => {
    expect(holds(value)).toBe(true)
    return [...changesOf(value)].filter(([, changed]) => holds(changed as Value)).map(([path]) => path)
  }
  const RUNS = { numRuns: 15 }

  it('is tested below for every kind of message', async () => {
    const sampled = (await fc.sample(fc.oneof(body, statement), { numRuns: 2_000 })).map((each) => each.kind)
    expect(new Set(sampled)).toEqual(new Set(KINDS))
  })

  it.each(KINDS)('of %s fails once any field, the sender, the kind or the group is changed', async (of) => {
    const messages = fc.oneof(body, statement).filter((each) => each.kind === of)
    await fc.assert(
      fc.property(fc.nat(3), messages, (sender, message) => {
        const by = signatureOf(sender, message)
        const frame = (from: number, changed: typeof message) =>
          encodeStatementFrame(signedPart(from, changed), by, isStatement(changed) ? tailOf(changed, by) : null)
        expect(
          unbound(
            { sender, ...message },
            ({ sender: from, ...changed }) => from < 256 && isAccepted(frame(from, changed)),
          ),
        ).toEqual([])
        const whole = frame(sender, message)
        expect(KINDS.filter((_, at) => isAccepted(whole.with(0, at + 1)))).toEqual([of])
        expect(isAccepted(whole, groupAt(0, 'another group'))).toBe(false)
      }),
      RUNS,
    )
  })

  // What follows the signature of a frame is bound by a digest or by signatures of its own.
  it('binds the batch of a pre-prepare, the proposal in a prepare and the grounds of a view change', async () => {
    await fc.assert(
      fc.property(number, sequence, data, (view, at, batch) => {
        const bound = receiver.batchDigest(at, batch)
        expect(
          unbound({ at, batch }, (each) => toHex(receiver.batchDigest(each.at, each.batch)) === toHex(bound)),
        ).toEqual([])
        const subject = { view, sequence: at, digest: bound }
        const proposed = {
          ...subject,
          signature: signatureOf(receiver.primaryOf(view), { ...subject, kind: 'pre-prepare' }),
        }
        expect(unbound(proposed, (each) => receiver.isProposal(each))).toEqual([])
        const ground = { replica: 2, signature: signatureOf(2, { kind: 'suspicion', view }) }
        expect(unbound({ view, ground }, (each) => receiver.areSuspicions(each.view, [each.ground]))).toEqual([])
      }),
      RUNS,
    )
  })

  it('in a certificate fails once any field of the certificate is changed', async () => {
    await fc.assert(
      fc.property(fc.record({ view: number, sequence, digest }), (subject) => {
        const primary = receiver.primaryOf(subject.view)
        const backups = [0, 1, 2, 3].filter((replica) => replica !== primary)
        const signed = (replicas: readonly number[], content: Statement) =>
          replicas.map((replica) => ({ replica, signature: signatureOf(replica, content) }))
        const certificate = {
          ...subject,
          proposal: signatureOf(primary, { ...subject, kind: 'pre-prepare' }),
          prepares: signed(backups.slice(1), { ...subject, kind: 'prepare' }),
        }
        expect(unbound(certificate, (each) => receiver.isPrepared(each))).toEqual([])
        const committed = { ...subject, commits: signed(backups, { ...subject, kind: 'commit' }) }
        expect(unbound(committed, (each) => receiver.isCommitted(each))).toEqual([])
        const stable = {
          sequence: subject.sequence,
          digest: subject.digest,
          signatures: signed(backups, { ...subject, view: 0, kind: 'checkpoint' }),
        }
        expect(unbound(stable, (each) => receiver.isCheckpoint(each, 3))).toEqual([])
      }),
      RUNS,
    )
  })
})

describe('records, batches and snapshot metadata', () => {
  it('round-trip', async () => {
    await fc.assert(
      fc.property(prepared, (certificate) => {
        expect(decodeRecord(preparedRecord(certificate))).toEqual({ kind: 'prepared', certificate })
      }),
    )
    await fc.assert(
      fc.property(entry, (given) => {
        expect(decodeRecord(committedRecord(given))).toEqual({ kind: 'committed', entry: given })
      }),
    )
    await fc.assert(
      fc.property(checkpoint, (certificate) => {
        expect(decodeRecord(stableRecord(certificate))).toEqual({ kind: 'stable', certificate })
      }),
    )
    await fc.assert(
      fc.property(number, data, (at, batch) => {
        expect(decodeRecord(batchRecord(at, batch))).toEqual({ kind: 'batch', sequence: at, batch })
      }),
    )
    await fc.assert(
      fc.property(
        fc.record({
          sequence: number,
          stateDigest: digest,
          window: data,
          certificate: fc.option(checkpoint),
          stable: fc.option(checkpoint),
        }),
        (meta) => {
          expect(decodeSnapshotMeta(encodeSnapshotMeta(meta))).toEqual(meta)
        },
      ),
    )
    const item = fc
      .tuple(fc.constantFrom('command' as const, 'marker' as const, 'repeat' as const), data)
      .map(([of, bytes]) => makeItem(group, of, bytes))
    await fc.assert(
      fc.property(list(item), (items) => {
        expect(decodeBatch(group, encodeBatch(items))).toEqual(items)
      }),
    )
  })

  it('never throw on arbitrary bytes', async () => {
    await fc.assert(
      fc.property(fc.nat(9), fc.uint8Array({ maxLength: 120 }), (type, payload) => {
        decodeRecord({ type, payload })
        decodeSnapshotMeta(payload)
        decodeBatch(group, payload)
        RequestWindow.decode(payload)
      }),
      { numRuns: 5000 },
    )
  })
})

describe('the request window', () => {
  it('remembers the latest ids in order, also after a state transfer', () => {
    const window = new RequestWindow(3)
    const ids = ['a', 'b', 'c', 'd'].map((letter) => makeItem(group, 'command', Uint8Array.of(letter.charCodeAt(0))).id)
    for (const id of ids) window.add(id)
    expect(ids.map((id) => window.has(id))).toEqual([false, true, true, true])
    const copy = RequestWindow.decode(window.encode(), 3)
    expect(copy?.encode()).toEqual(window.encode())
    copy?.add(ids[0] ?? '')
    expect(ids.map((id) => copy?.has(id))).toEqual([true, false, true, true])
    expect(RequestWindow.decode(new Uint8Array((REQUEST_WINDOW + 1) * 16))).toBeNull()
    // A window with a duplicate id is invalid.
    expect(RequestWindow.decode(new Uint8Array(32))).toBeNull()
  })
})
