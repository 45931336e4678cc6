import { Duplex } from 'node:stream'
import type { Channel } from 'ssh2'
import { SSH_LIMITS } from '../limits'

/**
 * Wraps an ssh2 channel in a stream that closes when it is destroyed. The channel itself only sends a close request: it
 * stays open, and delivers data, until the server confirms.
 */
export class ChannelStream extends Duplex {
  private readonly channel: Channel

  /** @param onFlood called if the server keeps sending data that is not read */
  constructor(channel: Channel, onFlood: () => void) {
    super()
    this.channel = channel
    const push = channel.push.bind(channel)
    // Standard error shares the window, so reading it lets the server send more output.
    channel.push = (data: Buffer | null) => {
      if (channel.readableLength > SSH_LIMITS.unreadBytesMax) onFlood()
      return push(data)
    }
    channel
      .on('error', () => undefined)
      .on('data', (data: Buffer) => void (this.destroyed || this.push(data) || channel.pause()))
      .once('end', () => this.push(null))
    this.on('error', () => undefined).once('end', () => this.destroy())
  }

  override _read(): void {
    this.channel.resume()
  }

  override _write(data: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.channel.write(data, () => done())
  }

  override _final(done: () => void): void {
    this.channel.end(() => done())
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    // On its own, `destroy` would wait for a blocked write, and deliver it after the caller has given up.
    if (this.channel.writableLength > 0) this.channel.close()
    this.channel.destroy()
    this.channel.resume()
    done(error)
  }
}
