/**
 * The codec of client requests and replies, one frame each. Commands and queries are opaque bytes of the state machine.
 *
 *     request: (0xff | group varint), unless the group is 0 | kind u8 | request id varint |
 *              level and position, for the `-at` kinds | command or query
 *     reply:   code u8 | request id varint | the fields of that code
 *
 * The numbers of kinds and codes are part of the format: only append. Every request gets one final reply. With PBFT's
 * tentative execution, `tentative` replies may precede it.
 *
 * An `UnmetReason` says why a consistency requirement cannot be met: the member lags (`not-yet`), holds no data, does
 * not offer the level, or the position is from another cluster or before a forced recovery (`other-lineage`).
 */
import { ByteReader, ByteWriter } from '#core/base'
import type { ConsistencyRequirement, UnmetReason, Freshness } from '../machine'
import { readRequirement, readFreshness, writeRequirement, writeFreshness } from './positions'

/**
 * `group`: the target group in a sharded cluster. Default: group 0, the only one that serves clients without shards.
 */
export type ClientRequest = { readonly group?: number } & (
  | { readonly kind: 'propose' | 'read'; readonly id: number; readonly payload: Uint8Array }
  /** The same at a consistency level. The reply is `ok-at`. */
  | {
      readonly kind: 'propose-at' | 'read-at'
      readonly id: number
      readonly requirement: ConsistencyRequirement
      readonly payload: Uint8Array
    }
  /** Leader discovery. The reply is `leading` or `not-leader`. */
  | { readonly kind: 'who-leads'; readonly id: number; readonly payload: Uint8Array }
  /** A local read: the member serves it from its own, possibly stale state, without contacting the group. */
  | { readonly kind: 'look'; readonly id: number; readonly payload: Uint8Array }
)

export type ClientReply =
  | { readonly code: 'ok'; readonly id: number; readonly payload: Uint8Array }
  | { readonly code: 'ok-at'; readonly id: number; readonly freshness: Freshness; readonly payload: Uint8Array }
  /** The result of a tentative execution in `view`, which may not commit. A final reply follows. */
  | { readonly code: 'tentative'; readonly id: number; readonly view: number; readonly payload: Uint8Array }
  | { readonly code: 'leading'; readonly id: number; readonly term: number }
  /** The request had no effect. `leaderId` is empty if this node knows no leader. */
  | {
      readonly code: 'not-leader'
      readonly id: number
      readonly leaderId: string
      readonly host: string
      readonly port: number
    }
  /** The request had no effect. */
  | { readonly code: 'busy' | 'too-large' | 'stopped' | 'malformed' | UnmetReason; readonly id: number }
  /** A command was appended and this node does not know its outcome, or a read was dropped. */
  | { readonly code: 'unknown'; readonly id: number }

const REQUEST_KINDS = ['propose', 'read', 'who-leads', 'look', 'propose-at', 'read-at'] as const
const REPLY_CODES = [
  'ok',
  'leading',
  'not-leader',
  'busy',
  'too-large',
  'stopped',
  'malformed',
  'unknown',
  'tentative',
  'ok-at',
  'not-yet',
  'other-lineage',
  'no-data',
  'level-refused',
] as const

/** A first byte that is no request kind, and announces a group number. */
const GROUP_PREFIX = 0xff

const codeOf = new Map<string, number>(REPLY_CODES.map((code, index) => [code, index]))

export function encodeRequest(request: ClientRequest): Uint8Array {
  const { group = 0 } = request
  const writer = new ByteWriter()
  if (group !== 0) writer.byte(GROUP_PREFIX).varint(group)
  writer.byte(REQUEST_KINDS.indexOf(request.kind)).varint(request.id)
  if ('requirement' in request) writeRequirement(writer, request.requirement)
  return writer.raw(request.payload).bytes
}

export function decodeRequest(frame: Uint8Array): ClientRequest | undefined {
  if (frame[0] !== GROUP_PREFIX) return readRequest(new ByteReader(frame))
  const reader = new ByteReader(frame, 1)
  const group = reader.varint()
  const request = readRequest(reader)
  return request && { ...request, group }
}

function readRequest(reader: ByteReader): ClientRequest | undefined {
  const kind = REQUEST_KINDS[reader.byte()]
  const id = reader.varint()
  if (kind === undefined || reader.failed) return undefined
  if (kind !== 'propose-at' && kind !== 'read-at') return { kind, id, payload: reader.raw(reader.left) }
  const requirement = readRequirement(reader)
  return requirement && { kind, id, requirement, payload: reader.raw(reader.left) }
}

export function encodeReply(reply: ClientReply): Uint8Array {
  const writer = new ByteWriter().byte(codeOf.get(reply.code) as number).varint(reply.id)
  switch (reply.code) {
    case 'ok':
      return writer.raw(reply.payload).bytes
    case 'ok-at':
      return writeFreshness(writer, reply.freshness).raw(reply.payload).bytes
    case 'tentative':
      return writer.varint(reply.view).raw(reply.payload).bytes
    case 'leading':
      return writer.varint(reply.term).bytes
    case 'not-leader':
      return writer.text(reply.leaderId).text(reply.host).varint(reply.port).bytes
    default:
      return writer.bytes
  }
}

export function decodeReply(frame: Uint8Array): ClientReply | undefined {
  const reader = new ByteReader(frame)
  const code = REPLY_CODES[reader.byte()]
  const id = reader.varint()
  if (code === undefined || reader.failed) return undefined
  if (code === 'ok') return { code, id, payload: reader.raw(reader.left) }
  if (code === 'ok-at') {
    const freshness = readFreshness(reader)
    return freshness && { code, id, freshness, payload: reader.raw(reader.left) }
  }
  if (code === 'tentative') {
    const view = reader.varint()
    return reader.failed ? undefined : { code, id, view, payload: reader.raw(reader.left) }
  }
  const reply: ClientReply =
    code === 'leading'
      ? { code, id, term: reader.varint() }
      : code === 'not-leader'
        ? { code, id, leaderId: reader.text(), host: reader.text(), port: reader.varint() }
        : { code, id }
  return reader.finished ? reply : undefined
}
