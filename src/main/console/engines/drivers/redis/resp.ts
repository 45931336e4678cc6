/** RESP2, the protocol of Redis. Pure. */
import { t, TextError } from '#core/base'

/** Limit on array items that a member has announced but not yet sent. */
const PENDING_ITEMS_MAX = 20_000
const DEPTH_MAX = 32
const LINE_BYTES_MAX = 4_096
/** The first line of a value, or a prefix of it. */
const HEADER = /^([+\-:][^\r]*|[$*](-1|\d{1,9})|[$*]-?$)(\r\n?)?$/
const [CRLF, LINE_FEED] = ['\r\n', 0x0a]

export type Reply = string | number | null | Error | Reply[]

export const encodeCommand = (command: readonly string[]): string =>
  command.reduce((text, word) => `${text}$${Buffer.byteLength(word)}\r\n${word}\r\n`, `*${command.length}\r\n`)

/** Parses the byte stream of one connection. It holds only what has arrived, whatever size is announced. */
export class ReplyParser {
  readonly #onReply: (reply: Reply) => void
  /** The unfinished arrays, outermost first. */
  readonly #arrays: { readonly items: Reply[]; readonly size: number }[] = []
  #pendingItems = 0
  #line = ''
  #parts: Buffer[] = []
  /** What is missing of a bulk string and its line break. */
  #missingBytes = 0

  constructor(onReply: (reply: Reply) => void) {
    this.#onReply = onReply
  }

  /** Throws on invalid RESP2 or an oversized array. */
  push(chunk: Buffer): void {
    for (let at = 0; at < chunk.length;)
      at = this.#missingBytes > 0 ? this.#readBulk(chunk, at) : this.#readLine(chunk, at)
  }

  #readBulk(chunk: Buffer, at: number): number {
    const part = chunk.subarray(at, at + this.#missingBytes)
    this.#parts.push(part)
    this.#missingBytes -= part.length
    if (this.#missingBytes === 0) {
      const whole = this.#parts.length === 1 ? part : Buffer.concat(this.#parts)
      this.#parts = []
      this.#add(whole.toString('utf8', 0, whole.length - CRLF.length))
    }
    return at + part.length
  }

  #readLine(chunk: Buffer, at: number): number {
    const end = chunk.indexOf(LINE_FEED, at) + 1 || chunk.length
    const line = (this.#line += chunk.toString('latin1', at, end))
    if (line.length > LINE_BYTES_MAX || !HEADER.test(line))
      throw new TextError(t`it does not follow the Redis protocol`)
    if (line.endsWith(CRLF)) {
      this.#line = ''
      this.#begin(line.charAt(0), line.slice(1, -CRLF.length))
    }
    return end
  }

  #begin(type: string, rest: string): void {
    const number = Number(rest)
    this.#pendingItems = Math.max(0, this.#pendingItems - 1)
    if (type === '+' || type === '-') {
      const text = Buffer.from(rest, 'latin1').toString()
      this.#add(type === '+' ? text : new Error(text))
    } else if (type === ':') this.#add(number)
    else if (number < 0) this.#add(null)
    else if (type === '$') this.#missingBytes = number + CRLF.length
    else if (number === 0) this.#add([])
    else if ((this.#pendingItems += number) > PENDING_ITEMS_MAX)
      throw new TextError(t`it declares a list that is too long`)
    else if (this.#arrays.push({ items: [], size: number }) > DEPTH_MAX)
      throw new TextError(t`it nests lists too deeply`)
  }

  #add(value: Reply): void {
    const array = this.#arrays.at(-1)
    if (array === undefined) return this.#onReply(value)
    if (array.items.push(value) < array.size) return
    this.#arrays.pop()
    this.#add(array.items)
  }
}
