import type { Duplex } from 'node:stream'
import { socketChannel, type Channel } from '../../../../wire/channel'

/** All lines together: what a login shell prints, and our own words. */
const CHATTER_BYTES_MAX = 256 * 1024
/** What may wait for a keeper that does not read. Short messages take ten times their length in memory. */
const UNSENT_BYTES_MAX = 2 * 1024 * 1024

/** The console's end of the stream on which a keeper speaks. */
export const keeperChannel = (stream: Duplex): Channel => socketChannel(stream, undefined, UNSENT_BYTES_MAX)

/** Reads a stream line by line, then gives it back with everything behind the last line. */
export class Lines {
  private readonly stream: Duplex
  private held = Buffer.alloc(0)
  private takenBytes = 0

  constructor(stream: Duplex) {
    this.stream = stream
  }

  async next(): Promise<string> {
    for (;;) {
      const end = this.held.indexOf('\n')
      if (this.takenBytes + (end >= 0 ? end : this.held.length) > CHATTER_BYTES_MAX)
        throw new RangeError('too much text')
      if (end >= 0) {
        this.takenBytes += end + 1
        const line = this.held.toString('utf8', 0, end)
        this.held = this.held.subarray(end + 1)
        return line
      }
      this.held = Buffer.concat([this.held, await this.more()])
    }
  }

  rest(): Duplex {
    if (this.held.length > 0) this.stream.unshift(this.held)
    return this.stream
  }

  private more(): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      if (this.stream.destroyed || this.stream.readableEnded) return reject(new Error('ended'))
      const read = (): void => {
        const chunk = this.stream.read() as Buffer | null
        if (chunk === null) return void this.stream.once('readable', read)
        this.stream.off('close', ended).off('end', ended)
        resolve(chunk)
      }
      const ended = (): void => reject(new Error('ended'))
      this.stream.once('close', ended).once('end', ended)
      read()
    })
  }
}
