import { Duplex } from 'node:stream'
import { SSH_LIMITS } from '../limits'

/**
 * Wraps an ssh2 channel in a stream that closes when it is destroyed. The channel itself only sends a close request: it
 * stays open, and delivers data, until the server confirms.
 */
export class ChannelStream extends Duplex {
  private readonly channel: Duplex

  /** @param onFlood called if the server keeps sending data that is not read */
  constructor(channel: Duplex, onFlood: () => void) {
    super()
    this.channel = channel
    const push = channel.push.bind(channel)
    let droppedBytes = 0
    // ssh2 does not enforce the channel window on the server.
    channel.push = (data: Buffer | null) => {
      if (this.destroyed) droppedBytes += data?.length ?? 0
      if (droppedBytes + channel.readableLength > SSH_LIMITS.unreadBytesMax) onFlood()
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
    this.channel.destroy().resume()
    done(error)
  }
}
