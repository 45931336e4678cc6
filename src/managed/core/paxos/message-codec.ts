/**
 * Wire format of Paxos messages: one byte for the kind, then varints, flags, strings and entries. Decoding never
 * throws: it returns null unless the frame is exactly one message. Decoded data is a view of the frame, not a copy.
 *
 * types.ts documents each message and its fields. A _run_ is a sequence of entries in consecutive slots of one ballot.
 */
import { ByteWriter, readWhole, unreachable, type ByteReader } from '#core/base'
import { readRuns, splitIntoRuns, writeRun } from './entry-codec'
import type { Accepted, Heartbeat, Message, MessageKind } from './types'

/** The order defines the wire codes: append only. Codes start at 1, so that an all-zero frame is invalid. */
export const MESSAGE_KINDS: readonly MessageKind[] = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'refusal',
  'heartbeat',
  'chosen',
  'confirm',
  'confirmed',
  'learn',
  'decided',
  'snapshot-offer',
  'snapshot-request',
  'snapshot-chunk',
  'take-over',
  'forward',
  'forward-refused',
  'read-request',
  'read-index',
]
const CODES = Object.fromEntries(MESSAGE_KINDS.map((kind, i) => [kind, i + 1])) as Record<MessageKind, number>

/** Each message's numeric fields, in wire order. They precede all other fields. */
const NUMBERS = {
  prepare: ['ballot', 'from', 'released'],
  promise: ['ballot', 'from', 'next', 'chosen'],
  accept: ['ballot', 'chosen'],
  accepted: ['ballot', 'from', 'to', 'chosen'],
  refusal: ['ballot', 'promised'],
  heartbeat: ['leads', 'leader', 'chosen', 'last'],
  chosen: ['ballot', 'chosen'],
  confirm: ['ballot', 'round'],
  confirmed: ['ballot', 'round'],
  learn: ['from'],
  decided: ['chosen'],
  'snapshot-offer': ['index', 'stateBytes', 'chunks'],
  'snapshot-request': ['index', 'chunk'],
  'snapshot-chunk': ['index', 'chunk'],
  'take-over': ['ballot'],
  forward: ['ballot', 'incarnation', 'sequence'],
  'forward-refused': ['incarnation', 'sequence', 'count'],
  'read-request': ['ballot', 'incarnation', 'sequence'],
  'read-index': ['incarnation', 'sequence', 'index'],
} as const satisfies Record<MessageKind, readonly string[]>

const FLAGS = { quorumConnected: 1, trusting: 2, hearsYou: 4 } as const

const flagsOf = (heartbeat: Heartbeat): number =>
  (heartbeat.isQuorumConnected ? FLAGS.quorumConnected : 0) |
  (heartbeat.trustsLeader ? FLAGS.trusting : 0) |
  (heartbeat.hearsYou ? FLAGS.hearsYou : 0)

export function encodeMessage(message: Message): Uint8Array {
  const writer = new ByteWriter().byte(CODES[message.kind])
  for (const field of NUMBERS[message.kind])
    writer.varint((message as unknown as Record<string, number>)[field] as number)
  switch (message.kind) {
    case 'promise':
    case 'accept':
    case 'decided':
      return writer.list(splitIntoRuns(message.entries), (run) => writeRun(writer, run)).bytes
    case 'heartbeat':
      return writer.byte(flagsOf(message)).bytes
    case 'forward-refused':
      return writer.byte(message.isBusy ? 1 : 0).bytes
    case 'read-index':
      return writer.byte(message.isSafe ? 1 : 0).bytes
    case 'snapshot-offer':
      return writer.text(message.stateHash).sized(message.meta).bytes
    case 'snapshot-chunk':
      return writer.sized(message.data).bytes
    case 'forward':
      return writer.list(message.commands, (command) => writer.sized(command)).bytes
    default:
      return writer.bytes
  }
}

/** Returns null if the frame is malformed. */
export const decodeMessage = (frame: Uint8Array): Message | null =>
  readWhole(frame, (reader) => {
    const kind = MESSAGE_KINDS[reader.byte() - 1]
    const message =
      kind === undefined
        ? null
        : readBody(
            reader,
            kind,
            NUMBERS[kind].map(() => reader.varint()),
          )
    return message !== null && !reader.failed && isWellFormed(message) ? message : null
  })

function readBody(reader: ByteReader, kind: MessageKind, numbers: readonly number[]): Message | null {
  const [a, b, c, d] = numbers as [number, number, number, number]
  switch (kind) {
    case 'prepare':
      return { kind, ballot: a, from: b, released: c }
    case 'promise':
      return withEntries(reader, (entries) => ({ kind, ballot: a, from: b, next: c, chosen: d, entries }))
    case 'accept':
      return withEntries(reader, (entries) => ({ kind, ballot: a, chosen: b, entries }))
    case 'accepted':
      return { kind, ballot: a, from: b, to: c, chosen: d }
    case 'refusal':
      return { kind, ballot: a, promised: b }
    case 'heartbeat':
      return readHeartbeat(reader, a, b, c, d)
    case 'chosen':
      return { kind, ballot: a, chosen: b }
    case 'confirm':
    case 'confirmed':
      return { kind, ballot: a, round: b }
    case 'learn':
      return { kind, from: a }
    case 'decided':
      return withEntries(reader, (entries) => ({ kind, chosen: a, entries }))
    case 'snapshot-offer':
      return { kind, index: a, stateBytes: b, chunks: c, stateHash: reader.text(), meta: reader.sized() }
    case 'snapshot-request':
      return { kind, index: a, chunk: b }
    case 'snapshot-chunk':
      return { kind, index: a, chunk: b, data: reader.sized() }
    case 'take-over':
      return { kind, ballot: a }
    case 'forward':
      return { kind, ballot: a, incarnation: b, sequence: c, commands: reader.list((from) => from.sized()) }
    case 'forward-refused':
      return { kind, incarnation: a, sequence: b, count: c, isBusy: reader.flag() }
    case 'read-request':
      return { kind, ballot: a, incarnation: b, sequence: c }
    case 'read-index':
      return { kind, incarnation: a, sequence: b, index: c, isSafe: reader.flag() }
    default:
      return unreachable(kind)
  }
}

function withEntries(reader: ByteReader, make: (entries: readonly Accepted[]) => Message): Message | null {
  const entries = readRuns(reader)
  return entries === null ? null : make(entries)
}

function readHeartbeat(
  reader: ByteReader,
  leads: number,
  leader: number,
  chosen: number,
  last: number,
): Heartbeat | null {
  const flags = reader.byte()
  // 7 is all of `FLAGS` together.
  if (flags > 7) return null
  return {
    kind: 'heartbeat',
    leads,
    leader,
    chosen,
    last,
    isQuorumConnected: (flags & FLAGS.quorumConnected) > 0,
    trustsLeader: (flags & FLAGS.trusting) > 0,
    hearsYou: (flags & FLAGS.hearsYou) > 0,
  }
}

/** Structural checks that every message from a correct member passes. */
function isWellFormed(message: Message): boolean {
  switch (message.kind) {
    case 'prepare':
    case 'learn':
      return message.from > 0
    case 'promise':
      return (
        message.from > 0 &&
        message.entries.every(
          ({ ballot, slot }) => slot >= message.from && ballot < message.ballot + 1 && slot > message.chosen,
        )
      )
    case 'accept': {
      const [first] = message.entries
      return (
        first !== undefined &&
        message.entries.every(({ ballot, slot }, i) => ballot === message.ballot && slot === first.slot + i)
      )
    }
    case 'accepted':
      return message.from > 0 && message.from <= message.to
    case 'forward':
      return Number.isSafeInteger(message.sequence + message.commands.length)
    case 'forward-refused':
      return Number.isSafeInteger(message.sequence + message.count)
    default:
      return true
  }
}
