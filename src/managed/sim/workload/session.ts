/**
 * The client side of the state machine's exactly-once sessions: assigns ids and sequence numbers, and encodes commands.
 * It opens one session after another, and several workload clients may share it.
 *
 * The state machine numbers ended sessions and remembers only the latest. Opening commands and sessionless operations
 * carry a recent such number in `after`, so that late duplicates of forgotten ones can be rejected.
 */
import { decodeReply, encodeCommand, type Operation, type SingleOperation } from '../../core/statemachine'

const idOf = (index: number, number: number): string =>
  `${(index + 1).toString(16).padStart(8, '0')}${number.toString(16).padStart(8, '0')}`
/** Ids from here on belong to sessionless operations. */
const FIRST_SINGLE = 0x8000_0000
/** The kind of a command comes first, then the id of its client. */
const FIRST_CLIENT = encodeCommand({ kind: 'open-session', clientId: idOf(0, 0) }).slice(1, 5)

/** Whether the command comes from the first client, in any of its sessions. */
export const isOfFirstClient = (command: Uint8Array): boolean =>
  FIRST_CLIENT.every((byte, i) => command[i + 1] === byte)

export class ClientSession {
  readonly #index: number
  /** Counts the sessions of this client. */
  number = 0
  isOpen = false
  /** An `open-session` command is in flight. */
  isOpening = false
  #sequence = 0
  #singles = 0
  /**
   * The position in the sequence of ended sessions that the next `open-session` must name, from an `open-after` reply.
   */
  #after = 0
  /** Sequence numbers that may still be retried, in ascending order. */
  readonly #outstanding = new Set<number>()

  constructor(index: number) {
    this.#index = index
  }

  get isUsed(): boolean {
    return this.#sequence > 0
  }

  get clientId(): string {
    return idOf(this.#index, this.number)
  }

  /** Returns the command that opens the next session. */
  open(): Uint8Array {
    this.number++
    this.#sequence = 0
    this.#outstanding.clear()
    this.isOpening = true
    return encodeCommand({ kind: 'open-session', clientId: this.clientId, after: this.#after })
  }

  /** Handles the reply to `open-session`. */
  handleOpenReply(reply: Uint8Array): void {
    const decoded = decodeReply(reply)
    this.isOpening = false
    this.isOpen = decoded?.kind === 'done'
    if (decoded?.kind === 'open-after') this.#after = decoded.place
  }

  /** Marks session `number` as closed, if it is the current one. */
  ended(number: number): void {
    if (number === this.number) this.isOpen = false
  }

  operate(operation: Operation): { readonly sequence: number; readonly bytes: Uint8Array } {
    const sequence = ++this.#sequence
    this.#outstanding.add(sequence)
    const [lowestOutstanding = sequence] = this.#outstanding
    return {
      sequence,
      bytes: encodeCommand({ kind: 'operate', clientId: this.clientId, sequence, lowestOutstanding, operation }),
    }
  }

  /** Encodes a sessionless operation. For `after`, see the `once` command. */
  operateOnce(operation: SingleOperation, after: number): Uint8Array {
    return encodeCommand({
      kind: 'once',
      clientId: idOf(this.#index, FIRST_SINGLE + this.#singles++),
      after,
      operation,
    })
  }

  /** Marks a sequence number as never to be retried. */
  settled(number: number, sequence: number): void {
    if (number === this.number) this.#outstanding.delete(sequence)
  }
}
