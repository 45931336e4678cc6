/**
 * A session of the state machine as its client knows it: one after the other, each shared by so many askers as the plan
 * has.
 */
import { decodeReply, encodeCommand, type Operation, type SingleOperation } from '../../core/statemachine'

const idOf = (index: number, number: number): string =>
  `${(index + 1).toString(16).padStart(8, '0')}${number.toString(16).padStart(8, '0')}`
/** Ids from here on are of single operations. */
const FIRST_SINGLE = 0x8000_0000
/** The kind of a command comes first, then the id of its client. */
const FIRST_CLIENT = encodeCommand({ kind: 'open-session', clientId: idOf(0, 0) }).slice(1, 5)

/** A command of the first client, in any of its sessions. */
export const isOfFirstClient = (command: Uint8Array): boolean =>
  FIRST_CLIENT.every((byte, i) => command[i + 1] === byte)

export class ClientSession {
  readonly #index: number
  /** Counts the sessions of this client. */
  number = 0
  isOpen = false
  /** It is being opened. */
  isAwaited = false
  #sequence = 0
  #singles = 0
  /** After which end of a session its next one begins. */
  #after = 0
  /** Sequences whose answers may still be asked for, in ascending order. */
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

  /** The next one. */
  open(): Uint8Array {
    this.number++
    this.#sequence = 0
    this.#outstanding.clear()
    this.isAwaited = true
    return encodeCommand({ kind: 'open-session', clientId: this.clientId, after: this.#after })
  }

  /** What the group says to the one that was to be opened. */
  answered(reply: Uint8Array): void {
    const found = decodeReply(reply)
    this.isAwaited = false
    this.isOpen = found?.kind === 'done'
    if (found?.kind === 'open-after') this.#after = found.place
  }

  /** The `number`-th is over, where it is the one that is open. */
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

  /** Without the session. `after`: see the command. */
  operateOnce(operation: SingleOperation, after: number): Uint8Array {
    return encodeCommand({
      kind: 'once',
      clientId: idOf(this.#index, FIRST_SINGLE + this.#singles++),
      after,
      operation,
    })
  }

  /** Nobody asks for this again. */
  settled(number: number, sequence: number): void {
    if (number === this.number) this.#outstanding.delete(sequence)
  }
}
