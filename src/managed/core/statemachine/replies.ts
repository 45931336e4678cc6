/** The state machine's replies and their encoding. Decoding never throws. */
import { ByteWriter, readWhole, type ByteReader } from '#core/base'
import { CLIENT_ID_BYTES, readClientId, writeClientId } from './client-id'
import { readInteger, readOptional, writeInteger, writeOptional } from './codec'
import { readConflict, readVersion, writeConflict, writeVersion, type Conflict, type Version } from './versions'

export interface Pair {
  readonly key: string
  readonly value: Uint8Array
}

export interface SessionUse {
  readonly clientId: string
  /** The session clock at its last use. Every command of any session advances that clock, so the value is unique. */
  readonly lastUse: number
}

export type BareReply =
  | { readonly kind: 'done' }
  | { readonly kind: 'not-found' }
  /**
   * The key holds something else (compare-and-swap), or the session was used since (expire-session); nothing was
   * changed.
   */
  | { readonly kind: 'mismatch' }
  /**
   * The session is not open. The client must open one under a new id. The outcome of its unanswered operations is
   * unknown.
   */
  | { readonly kind: 'session-expired' }
  /** The operation was applied earlier, and its reply was discarded because the client no longer awaited it. */
  | { readonly kind: 'already-answered' }
  /** More operations, or bytes of replies, outstanding than a session may have; nothing was changed. */
  | { readonly kind: 'too-many-outstanding' }
  | { readonly kind: 'malformed' }
  /** Another client has the lock. */
  | { readonly kind: 'held' }
  /** The client does not hold the lock with this token. */
  | { readonly kind: 'not-held' }
  /** A limit of the object would be exceeded; nothing was changed. */
  | { readonly kind: 'limit-reached' }
  /**
   * Locks, queues, transactions, compare-and-swap and append need totally ordered writes, which this cluster does not
   * provide; nothing was changed.
   */
  | { readonly kind: 'needs-agreement' }
  /** The context does not come from a read of this key in this cluster; nothing was changed. */
  | { readonly kind: 'bad-context' }

export type Reply =
  | BareReply
  | { readonly kind: 'value'; readonly value: Uint8Array }
  | { readonly kind: 'pairs'; readonly pairs: readonly Pair[]; readonly more: boolean }
  /** The client has the lock. Every grant of any lock has a greater token than all before it. */
  | { readonly kind: 'granted'; readonly token: number }
  /** The client waits for the lock; 1 is next. */
  | { readonly kind: 'waiting'; readonly position: number }
  | { readonly kind: 'number'; readonly value: number }
  /** For a free lock, `holder` is null and `token` is 0. `waiting` is in FIFO order. */
  | {
      readonly kind: 'lock'
      readonly holder: string | null
      readonly token: number
      readonly waiting: readonly string[]
    }
  | { readonly kind: 'sessions'; readonly sessions: readonly SessionUse[] }
  /**
   * No session was opened, because ids that ended before `place` on the session clock are evicted. Retry with `after`
   * set to `place`.
   */
  | { readonly kind: 'open-after'; readonly place: number }
  | { readonly kind: 'elements'; readonly elements: readonly Uint8Array[] }
  /**
   * None if the key holds nothing, several if it has siblings. `more`: other siblings did not fit, and `context` does
   * not replace those.
   */
  | {
      readonly kind: 'versions'
      readonly versions: readonly Version[]
      readonly context: string
      readonly more: boolean
    }
  /** The open ones first. `open` and `settled` also count those that did not fit. */
  | {
      readonly kind: 'conflicts'
      readonly conflicts: readonly Conflict[]
      readonly open: number
      readonly settled: number
    }
  /** The transaction took effect. `values` are those of its `read`, in that order; null if the key held nothing. */
  | { readonly kind: 'transacted'; readonly values: readonly (Uint8Array | null)[] }
  /** The transaction changed nothing: `key` failed its expectation, or its write or read would exceed a limit. */
  | { readonly kind: 'unmet'; readonly why: 'mismatch' | 'limit-reached'; readonly key: string }
  /**
   * This group does not own the slot; nothing was changed. Retry at `group`, or read the shard table if that is 0.
   * `version` is the id of the move that caused this redirect, or 0.
   */
  | { readonly kind: 'moved'; readonly group: number; readonly version: number }
  /** A prepared transaction holds the key; nothing was changed. */
  | { readonly kind: 'locked'; readonly transaction: string }

/** Encoded by index: only append. */
const KINDS: readonly Reply['kind'][] = [
  'done',
  'not-found',
  'mismatch',
  'session-expired',
  'already-answered',
  'too-many-outstanding',
  'malformed',
  'value',
  'pairs',
  'held',
  'not-held',
  'limit-reached',
  'granted',
  'waiting',
  'number',
  'lock',
  'sessions',
  'open-after',
  'needs-agreement',
  'bad-context',
  'elements',
  'versions',
  'conflicts',
  'transacted',
  'unmet',
  'moved',
  'locked',
]

const bare = (kind: BareReply['kind']): Uint8Array => Uint8Array.of(KINDS.indexOf(kind))

/** Replies without a payload, encoded once and shared. They must not be modified. */
export const BARE_REPLIES = {
  done: bare('done'),
  'not-found': bare('not-found'),
  mismatch: bare('mismatch'),
  'session-expired': bare('session-expired'),
  'already-answered': bare('already-answered'),
  'too-many-outstanding': bare('too-many-outstanding'),
  malformed: bare('malformed'),
  held: bare('held'),
  'not-held': bare('not-held'),
  'limit-reached': bare('limit-reached'),
  'needs-agreement': bare('needs-agreement'),
  'bad-context': bare('bad-context'),
} satisfies Record<BareReply['kind'], Uint8Array>

const BARE_BY_CODE = new Map(Object.values(BARE_REPLIES).map((bytes) => [bytes[0], bytes]))

/** Returns bytes that are safe to retain: the shared encoding of a reply without payload, or else a copy. */
export const retainReply = (bytes: Uint8Array): Uint8Array =>
  (bytes.length === 1 ? BARE_BY_CODE.get(bytes[0]) : undefined) ?? bytes.slice()

export function encodeReply(reply: Reply): Uint8Array {
  const writer = new ByteWriter().byte(KINDS.indexOf(reply.kind))
  switch (reply.kind) {
    case 'value':
      return writer.raw(reply.value).bytes
    case 'pairs':
      return writer.byte(reply.more ? 1 : 0).list(reply.pairs, ({ key, value }) => writer.text(key).sized(value)).bytes
    case 'granted':
      return writer.varint(reply.token).bytes
    case 'waiting':
      return writer.varint(reply.position).bytes
    case 'open-after':
      return writer.varint(reply.place).bytes
    case 'number':
      return writeInteger(writer, reply.value).bytes
    case 'lock':
      if (reply.holder === null) return writer.byte(0).bytes
      return writeClientId(writer.byte(1), reply.holder)
        .varint(reply.token)
        .list(reply.waiting, (clientId) => writeClientId(writer, clientId)).bytes
    case 'sessions':
      return writer.list(reply.sessions, ({ clientId, lastUse }) => writeClientId(writer, clientId).varint(lastUse))
        .bytes
    case 'elements':
      return writer.list(reply.elements, (element) => writer.sized(element)).bytes
    case 'versions':
      return writer
        .list(reply.versions, (version) => writeVersion(writer, version))
        .text(reply.context)
        .byte(reply.more ? 1 : 0).bytes
    case 'conflicts':
      return writer
        .list(reply.conflicts, (conflict) => {
          writeConflict(writer, conflict)
        })
        .varint(reply.open)
        .varint(reply.settled).bytes
    case 'transacted':
      return writer.list(reply.values, (value) => writeOptional(writer, value)).bytes
    case 'unmet':
      return writer.byte(reply.why === 'mismatch' ? 0 : 1).text(reply.key).bytes
    case 'moved':
      return writer.varint(reply.group).varint(reply.version).bytes
    case 'locked':
      return writer.text(reply.transaction).bytes
    default:
      return writer.bytes
  }
}

/** Returns null if the bytes are malformed. Values are views of the input. */
export const decodeReply = (bytes: Uint8Array): Reply | null =>
  readWhole(bytes, (reader) => {
    const kind = KINDS[reader.byte()]
    return kind === undefined ? null : readReply(kind, reader)
  })

function readReply(kind: Reply['kind'], reader: ByteReader): Reply {
  switch (kind) {
    case 'value':
      return { kind, value: reader.raw(reader.left) }
    case 'pairs': {
      const more = reader.flag()
      return { kind, pairs: reader.list(() => ({ key: reader.text(), value: reader.sized() }), 2), more }
    }
    case 'granted':
      return { kind, token: reader.varint() }
    case 'waiting':
      return { kind, position: reader.varint() }
    case 'open-after':
      return { kind, place: reader.varint() }
    case 'number':
      return { kind, value: readInteger(reader) }
    case 'lock':
      if (!reader.flag()) return { kind, holder: null, token: 0, waiting: [] }
      return {
        kind,
        holder: readClientId(reader),
        token: reader.varint(),
        waiting: reader.list(readClientId, CLIENT_ID_BYTES),
      }
    case 'sessions':
      return {
        kind,
        sessions: reader.list(
          () => ({ clientId: readClientId(reader), lastUse: reader.varint() }),
          CLIENT_ID_BYTES + 1,
        ),
      }
    case 'elements':
      return { kind, elements: reader.list(() => reader.sized()) }
    case 'versions':
      return { kind, versions: reader.list(readVersion), context: reader.text(), more: reader.flag() }
    case 'conflicts':
      return { kind, conflicts: reader.list(readConflict), open: reader.varint(), settled: reader.varint() }
    case 'transacted':
      return { kind, values: reader.list(readOptional) }
    case 'unmet':
      return { kind, why: reader.flag() ? 'limit-reached' : 'mismatch', key: reader.text() }
    case 'moved':
      return { kind, group: reader.varint(), version: reader.varint() }
    case 'locked':
      return { kind, transaction: reader.text() }
    default:
      return { kind }
  }
}
