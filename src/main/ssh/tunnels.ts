/**
 * Addresses that only a host can reach, as socket files of this machine: a connection to the file leads through the
 * host to the address. This is for programs that take no ready stream. No port is opened, and nobody but the user may
 * enter the folder.
 */
import { chmodSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { connect as connectTo, createServer, type Socket } from 'node:net'
import path from 'node:path'
import type { Duplex } from 'node:stream'
import { fail, ok, type Failure, type Result } from '../../core/base'
import type { ReachCode, RouteBreak } from '../../contract/reach'
import type { Connection, Destination } from './connection'
import type { Network } from './network'
import { placeForSockets } from './socket-place'

const LIMITS = {
  /** After a failure the host is left alone for this long, then for twice as long, and so on. */
  pauseMs: 500,
  pauseMsMax: 15_000,
} as const
const FOLDER = 'quorate-tunnel-'
const FILE = 'socket'

const NO_FILES = fail(
  'no-socket-files',
  'On Windows, clusters cannot be reached through another host.',
  'Run `quorate serve` on Linux or macOS, and open its page here.',
)

export interface TunnelFailure extends Failure<ReachCode> {
  /** The host answers; the address behind it does not. */
  readonly isBehindHost: boolean
}

export interface Tunnel {
  /** As SSH knows the host. */
  readonly via: string
  readonly file: string
  /** Why nobody gets through now. Null: nothing is known to be in the way. */
  readonly failure: TunnelFailure | null
  /** Returns null if the host answers within `ms`. */
  findBreak(ms: number): Promise<RouteBreak | null>
  /** A connection that needs no file. */
  dial(): Promise<Result<Duplex, ReachCode>>
  close(): void
}

type Routes = Pick<Network, 'connect' | 'findBreak' | 'checks'>

export class Tunnels {
  private readonly network: Routes
  private readonly host: string
  private reaching: Promise<Result<Connection, ReachCode>> | null = null
  /** From then on a connection that is being fetched is no sign of trouble. */
  private wasReached = false
  private failed: {
    readonly error: Failure<ReachCode>
    readonly pauseMs: number
    readonly untilMs: number
    readonly checks: number
  } | null = null

  constructor(network: Routes, host: string) {
    this.network = network
    this.host = host
  }

  /** Why the host is not reached. */
  private get failure(): Failure<ReachCode> | null {
    if (this.failed !== null) return this.failed.error
    return this.reaching === null || this.wasReached
      ? null
      : {
          code: 'not-reached',
          message: `${this.host} has not answered yet.`,
          hint: 'The connection to it is being made.',
        }
  }

  /** Connects to the host, or gives the connection that is there. */
  reach(): Promise<Result<Connection, ReachCode>> {
    if (this.failed !== null && performance.now() < this.failed.untilMs && this.failed.checks === this.network.checks)
      return Promise.resolve({ ok: false, error: this.failed.error })
    this.reaching ??= this.connect().finally(() => void (this.reaching = null))
    return this.reaching
  }

  private async connect(): Promise<Result<Connection, ReachCode>> {
    const { checks } = this.network
    const reached = process.platform === 'win32' ? NO_FILES : await this.network.connect(this.host)
    const pauseMs = this.failed === null ? LIMITS.pauseMs : Math.min(2 * this.failed.pauseMs, LIMITS.pauseMsMax)
    this.wasReached ||= reached.ok
    this.failed = reached.ok ? null : { error: reached.error, pauseMs, untilMs: performance.now() + pauseMs, checks }
    return reached
  }

  open(to: Destination): Tunnel {
    let refusal: TunnelFailure | null = null
    const dial = async (): Promise<Result<Duplex, ReachCode>> => {
      const reached = await this.reach()
      if (!reached.ok) return reached
      const dialled = await reached.value.dial(to)
      refusal = dialled.ok ? null : { ...dialled.error, isBehindHost: dialled.error.code === 'not-reached' }
      return dialled
    }
    const listening = process.platform === 'win32' ? NO_FILES : listen(dial)
    const failure = (): TunnelFailure | null => {
      const before = listening.ok ? this.failure : listening.error
      return before === null ? refusal : { ...before, isBehindHost: false }
    }
    const { file, close } = listening.ok ? listening.value : { file: '', close: () => undefined }
    const findBreak = (ms: number): Promise<RouteBreak | null> => this.network.findBreak(this.host, ms)
    return {
      via: this.host,
      file,
      dial,
      findBreak,
      close,
      get failure() {
        return failure()
      },
    }
  }
}

function listen(
  dial: () => Promise<Result<Duplex>>,
): Result<{ readonly file: string; readonly close: () => void }, 'no-socket-files'> {
  const place = placeForFolders()
  try {
    const folder = mkdtempSync(path.join(place, FOLDER))
    const stop = listenAt(path.join(folder, FILE), dial)
    return ok({
      file: path.join(folder, FILE),
      close: () => {
        stop()
        rmSync(folder, { recursive: true, force: true })
      },
    })
  } catch (error) {
    return fail(
      'no-socket-files',
      `No socket file can be made in ${place}: ${(error as Error).message}.`,
      'Make room there, or name another folder in TMPDIR.',
    )
  }
}

/** Returns what ends it, and every connection with it. */
function listenAt(file: string, dial: () => Promise<Result<Duplex>>): () => void {
  const open = new Set<Socket>()
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    open.add(socket)
    socket.on('error', () => undefined).once('close', () => open.delete(socket))
    void dial().then((dialled) => (dialled.ok ? join(socket, dialled.value) : socket.destroy()))
  })
  // An error is told a moment later. Then there is no file, and the next line throws.
  server.on('error', () => undefined).listen(file)
  chmodSync(file, 0o600)
  return () => {
    server.close()
    for (const socket of open) socket.destroy()
  }
}

function join(one: Socket, other: Duplex): void {
  one.once('close', () => void other.destroy())
  other.once('close', () => void one.destroy())
  if (one.destroyed) other.destroy()
  else one.pipe(other).pipe(one)
}

const placeForFolders = (): string => placeForSockets(path.join(`${FOLDER}123456`, FILE))

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}

/** Removes the files of processes that were killed: nobody listens there any more. */
export function removeDeadTunnels(): void {
  const place = placeForFolders()
  for (const name of namesIn(place).filter((each) => each.startsWith(FOLDER))) {
    const socket = connectTo(path.join(place, name, FILE), () => socket.destroy())
    socket.on(
      'error',
      (error: NodeJS.ErrnoException) =>
        void (error.code === 'ECONNREFUSED' && rmSync(path.join(place, name), { recursive: true, force: true })),
    )
  }
}
