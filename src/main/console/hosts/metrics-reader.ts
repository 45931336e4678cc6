/**
 * Polls kernel metrics from one host. Nothing is installed there: a single script responds for as long as its
 * connection lasts.
 */
import { randomBytes } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { SshErrorCode } from '#contract/ssh-connection'
import { nextBackoff, type Result } from '#core/base'
import { figuresOf, frameReader, hostScript, type Frame, type HostFigures } from '#core/host'
import type { HostShell } from './this-machine'

export interface HostMetricsReaderOptions {
  readonly connect: () => Promise<Result<HostShell, SshErrorCode>>
  /** Returns the paths whose volumes are measured. */
  readonly paths?: () => readonly string[]
  /** Console clock, in Unix milliseconds. */
  readonly nowMs: () => number
  /** Called when the connection opens or closes, or new metrics arrive. */
  readonly onChange: () => void
  readonly onMetrics: (figures: HostFigures, atMs: number) => void
}

/** Exponential backoff after a failure. */
const BACKOFF = { msMin: 5_000, msMax: 60_000 } as const

export class HostMetricsReader {
  /** Transport name from `Connection`, or null while disconnected. */
  transport: string | null = null
  lastSeenAtMs: number | null = null
  metrics: HostFigures | null = null
  /** True once its uptime has gone back. */
  hasRebooted = false
  private paths: readonly string[] = []
  private readonly options: HostMetricsReaderOptions
  private stream: Duplex | null = null
  private isConnecting = false
  private closed = false
  private backoffMs: number = BACKOFF.msMin
  private nextAttemptAtMs = 0
  private requestCount = 0
  /** Null if no request is pending. */
  private requestedAtMs: number | null = null
  private previousFrame: Frame | null = null
  private pollingSinceMs: number | null = null

  constructor(options: HostMetricsReaderOptions) {
    this.options = options
  }

  /** Time since the last response or since polling resumed, whichever is later. */
  get unresponsiveForMs(): number {
    return this.pollingSinceMs === null
      ? 0
      : this.options.nowMs() - Math.max(this.pollingSinceMs, this.lastSeenAtMs ?? 0)
  }

  /** Marks polling as suspended until the next `poll`. */
  suspend(): void {
    this.pollingSinceMs = null
  }

  /** Requests metrics, unless a request is pending: responses would pile up on a hung host. */
  poll(): void {
    if (this.closed) return
    this.pollingSinceMs ??= this.options.nowMs()
    if (this.stream === null) {
      if (!this.isConnecting && this.options.nowMs() >= this.nextAttemptAtMs) void this.connect()
    } else if (this.requestedAtMs === null) {
      this.requestCount += 1
      this.requestedAtMs = this.options.nowMs()
      this.paths = this.options.paths?.() ?? []
      this.stream.write(`${[this.requestCount, ...this.paths].join('\t')}\n`)
    }
  }

  retry(): void {
    this.nextAttemptAtMs = 0
    this.poll()
  }

  close(): void {
    this.closed = true
    this.stream?.destroy()
  }

  private async connect(): Promise<void> {
    this.isConnecting = true
    const marker = randomBytes(16).toString('hex')
    const connection = await this.options.connect()
    const process = connection.ok ? await connection.value.run(hostScript(marker)) : connection
    this.isConnecting = false
    if (!connection.ok || !process.ok) return this.backOff()
    const { stream } = process.value
    if (this.closed) return void stream.destroy()
    const parseChunk = frameReader(marker, (frame) => this.handleFrame(frame))
    stream
      .setEncoding('utf8')
      .on('data', (text: string) => void (parseChunk(text, this.options.nowMs()) || stream.destroy()))
      .once('close', () => this.handleClose())
    this.stream = stream
    this.transport = connection.value.transport
    this.options.onChange()
    this.poll()
  }

  private handleFrame(frame: Frame): void {
    if (this.requestedAtMs === null || frame.asked !== String(this.requestCount)) return
    const uptimeMs = Number(this.metrics?.uptimeMs)
    this.metrics = figuresOf(frame, this.previousFrame, this.requestedAtMs, this.paths)
    this.hasRebooted ||= Number(this.metrics.uptimeMs) < uptimeMs
    this.lastSeenAtMs = frame.heardAtMs
    this.previousFrame = frame
    this.requestedAtMs = null
    this.backoffMs = BACKOFF.msMin
    this.options.onMetrics(this.metrics, frame.heardAtMs)
    this.options.onChange()
  }

  private handleClose(): void {
    this.stream = this.transport = this.requestedAtMs = this.previousFrame = null
    this.backOff()
    if (!this.closed) this.options.onChange()
  }

  private backOff(): void {
    this.nextAttemptAtMs = this.options.nowMs() + this.backoffMs
    this.backoffMs = nextBackoff(this.backoffMs, BACKOFF.msMax)
  }
}
