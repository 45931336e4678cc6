import type { Duplex } from 'node:stream'
import { socketChannel, type Channel } from '#wire/channel'

/** Total size of all lines: login shell output plus bootstrap messages. */
const PREAMBLE_BYTES_MAX = 256 * 1024
/** Send buffer limit for a daemon that stops reading. Short messages use ten times their size in memory. */
const UNSENT_BYTES_MAX = 2 * 1024 * 1024

/** Wraps the console's end of a host daemon stream in a channel. */
export const daemonChannel = (stream: Duplex): Channel => socketChannel(stream, undefined, UNSENT_BYTES_MAX)

/** Reads a stream line by line, then releases it with the unread bytes put back. */
export class LineReader {
  private readonly stream: Duplex
  private buffered = Buffer.alloc(0)
  private consumedBytes = 0

  constructor(stream: Duplex) {
    this.stream = stream
  }

  async next(): Promise<string> {
    for (;;) {
      const end = this.buffered.indexOf('\n')
      if (this.consumedBytes + (end >= 0 ? end : this.buffered.length) > PREAMBLE_BYTES_MAX)
        throw new RangeError('too much text')
      if (end >= 0) {
        this.consumedBytes += end + 1
        const line = this.buffered.toString('utf8', 0, end)
        this.buffered = this.buffered.subarray(end + 1)
        return line
      }
      this.buffered = Buffer.concat([this.buffered, await this.readChunk()])
    }
  }

  release(): Duplex {
    if (this.buffered.length > 0) this.stream.unshift(this.buffered)
    return this.stream
  }

  private readChunk(): Promise<Buffer> {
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
