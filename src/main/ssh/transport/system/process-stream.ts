import type { ChildProcessByStdio } from 'node:child_process'
import { Duplex, type Readable, type Writable } from 'node:stream'

/**
 * Standard input and output of a process as one stream. It ends with the process, once everything has been read;
 * destroying it ends the process.
 */
export class ProcessStream extends Duplex {
  private readonly process: ChildProcessByStdio<Writable, Readable, Readable>

  constructor(process: ChildProcessByStdio<Writable, Readable, Readable>) {
    super({ allowHalfOpen: false })
    this.process = process
    process.stdin.on('error', () => undefined)
    process.stdout
      .on('error', () => undefined)
      .on('data', (data: Buffer) => void (this.push(data) || process.stdout.pause()))
      .once('close', () => this.push(null))
    // The caller that destroys it has asked for the end, and hears of it by `close`.
    this.on('error', () => undefined)
  }

  override _read(): void {
    this.process.stdout.resume()
  }

  /** A process that reads no more ends by itself; what it wrote last is still to be read. */
  override _write(data: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.process.stdin.write(data, () => done())
  }

  override _final(done: () => void): void {
    this.process.stdin.end(() => done())
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.process.kill()
    done(error)
  }
}
