/** What is put into the log for the state machine, and its binary form. Decoding is total. */
import { assert, ByteReader, ByteWriter, unreachable } from '#core/base'
import { isClientId, readPackedClientId, writeClientId } from './client-id'
import { readOperation, writeOperation, type Operation, type SingleOperation } from './operations'
import { encodeQuery, type Query } from './queries'

export type Command =
  /**
   * Opens the session of a client, or finds it open. A client id serves one session: once it has ended, it cannot be
   * opened again, however late this command arrives. Ended ids are remembered for long and not for ever, so the client
   * says `after` which end its session begins: 0 at first, and what the reply `open-after` names where that is
   * forgotten. Without `after` (earlier versions, and whoever renews a session) it opens one only as long as no client
   * of this state ever gave one.
   */
  | { readonly kind: 'open-session'; readonly clientId: string; readonly after?: number }
  /** Ends it: its locks go to those who wait, its replies are forgotten. */
  | { readonly kind: 'close-session'; readonly clientId: string }
  /**
   * Ends it unless it was used after `lastUse` (see the query `sessions`). Time never enters the machine: whoever has a
   * clock watches the uses, and asks for this once one has not changed for as long as sessions live.
   */
  | { readonly kind: 'expire-session'; readonly clientId: string; readonly lastUse: number }
  /**
   * One operation, applied exactly once however often it is sent. A client numbers its operations from 1 and names the
   * lowest one that it still waits for, so that older replies can be forgotten.
   */
  | {
      readonly kind: 'operate'
      readonly clientId: string
      readonly sequence: number
      readonly lowestOutstanding: number
      readonly operation: Operation
    }
  /**
   * The only operation of a client, applied exactly once however often it is sent, without a session before or after
   * it. The machine keeps the reply with the client id, as it remembers the ids of ended sessions. `after` is the
   * answer to the query `place`, asked before the command is first sent: the machine refuses the command once it may
   * have forgotten ids from after that place.
   */
  | { readonly kind: 'once'; readonly clientId: string; readonly after: number; readonly operation: SingleOperation }
  /** A query that is answered at its place in the order of commands; it changes nothing and needs no session. */
  | { readonly kind: 'ask'; readonly query: Query }

/** As the machine sees it: client ids are packed (see client-id.ts), a query stays in its bytes. */
export type DecodedCommand =
  | Exclude<Command, { kind: 'ask' | 'open-session' }>
  | { readonly kind: 'open-session'; readonly clientId: string; readonly after: number | null }
  | { readonly kind: 'ask'; readonly query: Uint8Array }

/** These numbers are the format. */
const CODES = { openSession: 1, operate: 2, closeSession: 3, expireSession: 4, ask: 5, openAfter: 6, once: 7 } as const

/**
 * Throws on a client id that is not 16 hexadecimal digits or a key that is empty or too long: these are the caller's to
 * check.
 */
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

/** Null where the bytes are no command. Values are views. */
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
