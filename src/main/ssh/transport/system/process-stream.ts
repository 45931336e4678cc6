import type { ChildProcessByStdio } from 'node:child_process'
import { Duplex, type Readable, type Writable } from 'node:stream'

/**
 * The standard input and output of a process as one stream. It ends after the process exits and all output is read;
 * destroying it kills the process.
 */
export class ProcessStream extends Duplex {
  private readonly process: ChildProcessByStdio<Writable, Readable, Readable>
  private readonly kill: () => void

  constructor(process: ChildProcessByStdio<Writable, Readable, Readable>, kill = (): void => void process.kill()) {
    super({ allowHalfOpen: false })
    this.process = process
    this.kill = kill
    process.stdin.on('error', () => undefined)
    process.stdout
      .on('error', () => undefined)
      .on('data', (data: Buffer) => void (this.push(data) || process.stdout.pause()))
      .once('close', () => this.push(null))
    // Errors are ignored: a caller that destroys the stream is notified by `close`.
    this.on('error', () => undefined)
  }

  override _read(): void {
    this.process.stdout.resume()
  }

  /** Write errors are ignored: a process that stops reading exits by itself, and its last output must still be read. */
  override _write(data: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.process.stdin.write(data, () => done())
  }

  override _final(done: () => void): void {
    this.process.stdin.end(() => done())
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.kill()
    done(error)
  }
}
