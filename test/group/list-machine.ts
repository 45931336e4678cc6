/** A minimal state machine for tests. Its state is the list of applied commands, which shows order and duplicates. */
import { fail, ok, toHex, utf8Decode, utf8Encode, type Result } from '#core/base'
import type { StateMachine } from '#managed/core/statemachine'

export class ListMachine implements StateMachine {
  commands: string[] = []
  readonly #deduplicates: boolean

  /** `deduplicates`: equal commands are executed once, like retries within a session. */
  constructor(deduplicates = false) {
    this.#deduplicates = deduplicates
  }

  /** Returns the command's index in the list. */
  apply(command: Uint8Array): Uint8Array {
    const text = utf8Decode(command) ?? `0x${toHex(command)}`
    const known = this.#deduplicates ? this.commands.indexOf(text) : -1
    return utf8Encode(String(known < 0 ? this.commands.push(text) - 1 : known))
  }

  /** Returns how many commands were executed. */
  query(): Uint8Array {
    return utf8Encode(String(this.commands.length))
  }

  /** Returns the value of the last command `key=value`. */
  valueOf(key: string): string | undefined {
    return this.commands.findLast((command) => command.startsWith(`${key}=`))?.slice(key.length + 1)
  }

  snapshot(): Uint8Array {
    return utf8Encode(this.commands.map((command) => `${command};`).join(''))
  }

  restore(snapshot: Uint8Array): Result<undefined, 'corrupt'> {
    const text = utf8Decode(snapshot)
    if (text === null || !/^([^;]+;)*$/.test(text)) return fail('corrupt', 'These bytes are no snapshot.')
    this.commands = text === '' ? [] : text.slice(0, -1).split(';')
    return ok()
  }

  hash(): string {
    let hash = 7
    for (const each of this.commands.join(';')) hash = (Math.imul(hash, 31) + each.charCodeAt(0)) >>> 0
    return hash.toString(16).padStart(16, '0')
  }
}
