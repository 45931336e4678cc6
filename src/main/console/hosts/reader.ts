/** Asks one host what its kernel says. No program is left there: one script answers as long as its connection lasts. */
import { randomBytes } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { ReachCode } from '../../../contract/reach'
import type { Result } from '../../../core/base'
import { figuresOf, frameReader, hostScript, type Frame, type HostFigures } from '../../../core/host'
import type { Connection } from '../../ssh'

export interface HostReaderOptions {
  readonly connect: () => Promise<Result<Connection, ReachCode>>
  /** Console clock, milliseconds since 1970. */
  readonly nowMs: () => number
  /** The connection began or ended, or the host has said something. */
  readonly onChange: () => void
  readonly onFigures: (figures: HostFigures, atMs: number) => void
}

/** After a failure the host is left alone for this long, then for twice as long, and so on. */
const PAUSE = { msMin: 5_000, msMax: 60_000 } as const

export class HostReader {
  /** As `Connection` names it; null if the host is not connected. */
  transport: string | null = null
  heardAtMs: number | null = null
  figures: HostFigures | null = null
  private readonly options: HostReaderOptions
  private stream: Duplex | null = null
  private begins = false
  private closed = false
  private pauseMs: number = PAUSE.msMin
  private nextTryMs = 0
  private questions = 0
  /** Null: the last question was answered. */
  private askedAtMs: number | null = null
  private before: Frame | null = null
  private wantedSinceMs: number | null = null

  constructor(options: HostReaderOptions) {
    this.options = options
  }

  /** Since its last word, or since somebody wants one again. */
  get silentForMs(): number {
    return this.wantedSinceMs === null ? 0 : this.options.nowMs() - Math.max(this.wantedSinceMs, this.heardAtMs ?? 0)
  }

  /** Nobody wants to hear the host for now. */
  rest(): void {
    this.wantedSinceMs = null
  }

  /** A question that was not answered is not repeated: answers would pile up on a host that hangs. */
  ask(): void {
    if (this.closed) return
    this.wantedSinceMs ??= this.options.nowMs()
    if (this.stream === null) {
      if (!this.begins && this.options.nowMs() >= this.nextTryMs) void this.begin()
    } else if (this.askedAtMs === null) {
      this.questions += 1
      this.askedAtMs = this.options.nowMs()
      this.stream.write(`${this.questions}\n`)
    }
  }

  retry(): void {
    this.nextTryMs = 0
    this.ask()
  }

  close(): void {
    this.closed = true
    this.stream?.destroy()
  }

  private async begin(): Promise<void> {
    this.begins = true
    const mark = randomBytes(16).toString('hex')
    const connection = await this.options.connect()
    const process = connection.ok ? await connection.value.run(hostScript(mark)) : connection
    this.begins = false
    if (!connection.ok || !process.ok) return this.pause()
    const { stream } = process.value
    if (this.closed) return void stream.destroy()
    const isRead = frameReader(mark, (frame) => this.heard(frame))
    stream
      .setEncoding('utf8')
      .on('data', (text: string) => void (isRead(text, this.options.nowMs()) || stream.destroy()))
      .once('close', () => this.ended())
    this.stream = stream
    this.transport = connection.value.transport
    this.options.onChange()
    this.ask()
  }

  private heard(frame: Frame): void {
    if (this.askedAtMs === null || frame.asked !== String(this.questions)) return
    this.figures = figuresOf(frame, this.before, this.askedAtMs)
    this.heardAtMs = frame.heardAtMs
    this.before = frame
    this.askedAtMs = null
    this.pauseMs = PAUSE.msMin
    this.options.onFigures(this.figures, frame.heardAtMs)
    this.options.onChange()
  }

  private ended(): void {
    this.stream = this.transport = this.askedAtMs = this.before = null
    this.pause()
    if (!this.closed) this.options.onChange()
  }

  private pause(): void {
    this.nextTryMs = this.options.nowMs() + this.pauseMs
    this.pauseMs = Math.min(2 * this.pauseMs, PAUSE.msMax)
  }
}
