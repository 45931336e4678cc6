/** The state machine's commands, which are the payloads of log entries, and their encoding. Decoding never throws. */
import { assert, ByteReader, ByteWriter, unreachable } from '#core/base'
import { isClientId, readPackedClientId, writeClientId } from './client-id'
import { readOperation, writeOperation, type Operation, type SingleOperation } from './operations'
import { encodeQuery, type Query } from './queries'

export type Command =
  /**
   * Opens a client's session, unless it is open already. An ended session can never be reopened, however late this
   * command arrives. Only a bounded number of ended ids is remembered, so `after` dates the command on the session
   * clock (see sessions.ts): 0 at first, or the value from an `open-after` reply. Earlier versions and session renewals
   * omit `after`, which opens a session only as long as no client of this state has ever supplied one.
   */
  | { readonly kind: 'open-session'; readonly clientId: string; readonly after?: number }
  /** Ends the session: its locks pass to the next waiters, and its cached replies are dropped. */
  | { readonly kind: 'close-session'; readonly clientId: string }
  /**
   * Ends the session unless it was used after `lastUse` (see the query `sessions`). The state machine has no access to
   * time: the runtime watches `lastUse`, and proposes this once it has not changed for the session timeout.
   */
  | { readonly kind: 'expire-session'; readonly clientId: string; readonly lastUse: number }
  /**
   * One operation, applied exactly once however often it is sent. A client numbers its operations from 1, and includes
   * the lowest number that it still awaits, so that older cached replies can be dropped.
   */
  | {
      readonly kind: 'operate'
      readonly clientId: string
      readonly sequence: number
      readonly lowestOutstanding: number
      readonly operation: Operation
    }
  /**
   * A client's only operation, applied exactly once without a session. The reply is cached under the client id, which
   * is remembered like that of an ended session. `after` is the session clock, read with the query `place` before the
   * command is first sent. The command is rejected once ids that ended after that value may have been evicted.
   */
  | { readonly kind: 'once'; readonly clientId: string; readonly after: number; readonly operation: SingleOperation }
  /** A query ordered through the log. It changes nothing and needs no session. */
  | { readonly kind: 'ask'; readonly query: Query }

/** A command as the state machine uses it: client ids are packed (see client-id.ts), and a query stays encoded. */
export type DecodedCommand =
  | Exclude<Command, { kind: 'ask' | 'open-session' }>
  | { readonly kind: 'open-session'; readonly clientId: string; readonly after: number | null }
  | { readonly kind: 'ask'; readonly query: Uint8Array }

/** These codes are part of the wire and disk formats. */
const CODES = { openSession: 1, operate: 2, closeSession: 3, expireSession: 4, ask: 5, openAfter: 6, once: 7 } as const

/** Throws if the client id is not 16 hexadecimal digits, or a key is empty or too long. Callers must validate both. */
export function encodeCommand(command: Command): Uint8Array {
  switch (command.kind) {
    case 'open-session':
      return command.after === undefined
        ? begin(CODES.openSession, command).bytes
        : begin(CODES.openAfter, command).varint(command.after).bytes
    case 'close-session':
      return begin(CODES.closeSession, command).bytes
    case 'expire-session':
      return begin(CODES.expireSession, command).varint(command.lastUse).bytes
    case 'operate':
      return writeOperation(
        begin(CODES.operate, command).varint(command.sequence).varint(command.lowestOutstanding),
        command.operation,
      ).bytes
    case 'once':
      return writeOperation(begin(CODES.once, command).varint(command.after), command.operation).bytes
    case 'ask':
      return new ByteWriter().byte(CODES.ask).raw(encodeQuery(command.query)).bytes
    default:
      return unreachable(command)
  }
}

function begin(code: number, { clientId }: { readonly clientId: string }): ByteWriter {
  assert(isClientId(clientId), 'a client id is 16 lower-case hexadecimal digits')
  return writeClientId(new ByteWriter().byte(code), clientId)
}

/** Returns null if the bytes are malformed. Values are views of the input. */
export function decodeCommand(bytes: Uint8Array): DecodedCommand | null {
  const reader = new ByteReader(bytes)
  const code = reader.byte()
  if (code === CODES.ask) return { kind: 'ask', query: reader.raw(reader.left) }
  const clientId = readPackedClientId(reader)
  if (reader.failed) return null
  switch (code) {
    case CODES.operate: {
      const sequence = reader.varint()
      const lowestOutstanding = reader.varint()
      const operation = readOperation(reader)
      if (!reader.finished || operation === null || lowestOutstanding === 0 || lowestOutstanding > sequence) return null
      return { kind: 'operate', clientId, sequence, lowestOutstanding, operation }
    }
    case CODES.once: {
      const after = reader.varint()
      const operation = readOperation(reader)
      if (!reader.finished || operation === null || operation.kind === 'acquire' || operation.kind === 'release')
        return null
      return { kind: 'once', clientId, after, operation }
    }
    case CODES.openSession:
      return reader.finished ? { kind: 'open-session', clientId, after: null } : null
    case CODES.openAfter: {
      const after = reader.varint()
      return reader.finished ? { kind: 'open-session', clientId, after } : null
    }
    case CODES.closeSession:
      return reader.finished ? { kind: 'close-session', clientId } : null
    case CODES.expireSession: {
      const lastUse = reader.varint()
      return reader.finished ? { kind: 'expire-session', clientId, lastUse } : null
    }
    default:
      return null
  }
}
