/**
 * Exposes addresses that only a remote host can reach as local UNIX sockets: a connection to the socket is forwarded
 * through the host. This is for programs that cannot take an existing stream. No port is opened, and only the user can
 * access the folder. On Windows it is a named pipe, to which other users cannot write.
 */
import { randomUUID } from 'node:crypto'
import { chmodSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { connect as connectTo, createServer, type Socket } from 'node:net'
import path from 'node:path'
import type { Duplex } from 'node:stream'
import { fail, localize, nextBackoff, ok, t, type Failure, type Result } from '#core/base'
import type { SshErrorCode, SshRouteFailure } from '#contract/ssh-connection'
import { isAlive } from '../programs/process-identity'
import type { Connection, Destination } from './connection'
import type { SshConnectionPool } from './connection-pool'
import { socketDirectory } from './socket-directory'

const LIMITS = {
  /** Initial backoff after a failure. It doubles with each further failure. */
  pauseMs: 500,
  pauseMsMax: 15_000,
} as const
const FOLDER = 'quorate-tunnel-'
const FILE = 'socket'

export interface TunnelFailure extends Failure<SshErrorCode> {
  /** True if the host responds, but the address behind it does not. */
  readonly isBehindHost: boolean
}

export interface Tunnel {
  /** The SSH name of the host. */
  readonly via: string
  readonly file: string
  /** Why the tunnel currently fails, or null if no failure is known. */
  readonly failure: TunnelFailure | null
  /** Returns the first failing hop on the route, or null if the host responds within `ms`. */
  findBrokenHop(ms: number): Promise<SshRouteFailure | null>
  /** Opens a connection directly, without the socket file. */
  dial(): Promise<Result<Duplex, SshErrorCode>>
  /** Resets the connection to the host unless that responds, so that what is queued in it is never delivered. */
  discardUnsent(): void
  close(): void
}

type Routes = Pick<SshConnectionPool, 'connect' | 'findBreak' | 'checks'>

export class Tunnels {
  private readonly network: Routes
  private readonly host: string
  private connecting: Promise<Result<Connection, SshErrorCode>> | null = null
  /** After the first success, a pending connection no longer counts as a failure. */
  private hasConnected = false
  private failed: {
    readonly error: Failure<SshErrorCode>
    readonly pauseMs: number
    readonly untilMs: number
    readonly checks: number
  } | null = null

  constructor(network: Routes, host: string) {
    this.network = network
    this.host = host
  }

  /** Why the host is unreachable, or null. */
  private get failure(): Failure<SshErrorCode> | null {
    if (this.failed !== null) return this.failed.error
    return this.connecting === null || this.hasConnected
      ? null
      : {
          code: 'not-reached',
          ...localize({
            message: t`${this.host} has not responded yet.`,
            hint: t`Wait for the connection to be established.`,
          }),
        }
  }

  /** Connects to the host, or returns the existing connection. */
  connectHost(): Promise<Result<Connection, SshErrorCode>> {
    if (this.failed !== null && performance.now() < this.failed.untilMs && this.failed.checks === this.network.checks)
      return Promise.resolve({ ok: false, error: this.failed.error })
    this.connecting ??= this.connect().finally(() => void (this.connecting = null))
    return this.connecting
  }

  private async connect(): Promise<Result<Connection, SshErrorCode>> {
    const { checks } = this.network
    const connected = await this.network.connect(this.host)
    const pauseMs = this.failed === null ? LIMITS.pauseMs : nextBackoff(this.failed.pauseMs, LIMITS.pauseMsMax)
    this.hasConnected ||= connected.ok
    this.failed = connected.ok
      ? null
      : { error: connected.error, pauseMs, untilMs: performance.now() + pauseMs, checks }
    return connected
  }

  open(to: Destination): Tunnel {
    let used: Connection | undefined
    let refusal: TunnelFailure | null = null
    const dial = async (): Promise<Result<Duplex, SshErrorCode>> => {
      const connected = await this.connectHost()
      if (!connected.ok) return connected
      const dialled = await connected.value.dial(to)
      if (dialled.ok) used = connected.value
      refusal = dialled.ok ? null : { ...dialled.error, isBehindHost: dialled.error.code === 'not-reached' }
      return dialled
    }
    const listening = listenOnSocketFile(dial)
    const failure = (): TunnelFailure | null => {
      const before = listening.ok ? this.failure : listening.error
      return before === null ? refusal : { ...before, isBehindHost: false }
    }
    const { file, close } = listening.ok ? listening.value : { file: '', close: () => undefined }
    const findBrokenHop = (ms: number): Promise<SshRouteFailure | null> => this.network.findBreak(this.host, ms)
    return {
      via: this.host,
      file,
      dial,
      findBrokenHop,
      discardUnsent: () => void used?.check(),
      close,
      get failure() {
        return failure()
      },
    }
  }
}

/** Creates a socket file, and joins each connection to it with a stream from `dial`. */
export function listenOnSocketFile(
  dial: () => Promise<Result<Duplex>>,
): Result<{ readonly file: string; readonly close: () => void }, 'no-socket-files'> {
  if (process.platform === 'win32') {
    const file = `\\\\.\\pipe\\${FOLDER}${randomUUID()}`
    return ok({ file, close: listenAt(file, dial) })
  }
  const directory = tunnelDirectory()
  try {
    const folder = mkdtempSync(path.join(directory, ownPrefix()))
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
      t`Cannot create a socket file in ${directory}: ${(error as Error).message}.`,
      t`Free up space in that directory, or set TMPDIR to another directory.`,
    )
  }
}

/** Listens on a socket file. Returns a function that closes the server and all of its connections. */
function listenAt(file: string, dial: () => Promise<Result<Duplex>>): () => void {
  const open = new Set<Socket>()
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    open.add(socket)
    socket.on('error', () => undefined).once('close', () => open.delete(socket))
    void dial().then((dialled) => (dialled.ok ? pipeBothWays(socket, dialled.value) : socket.destroy()))
  })
  // A listen error is emitted asynchronously. The file is then missing, and the next line throws.
  server.on('error', () => undefined).listen(file)
  if (process.platform !== 'win32') chmodSync(file, 0o600)
  return () => {
    server.close()
    for (const socket of open) socket.destroy()
  }
}

function pipeBothWays(one: Socket, other: Duplex): void {
  one.once('close', () => void other.destroy())
  other.once('close', () => void one.destroy())
  if (one.destroyed) other.destroy()
  else one.pipe(other).pipe(one)
}

const ownPrefix = (): string => `${FOLDER}${process.pid}-`
/** The sample has the longest process ID, so that all processes choose the same directory. */
const tunnelDirectory = (): string => socketDirectory(path.join(`${FOLDER}1234567-123456`, FILE))

function belongsToAnotherProcess(name: string): boolean {
  const pid = /^([1-9]\d*)-/.exec(name.slice(FOLDER.length))?.[1]
  // In a container, the killed process had the ID of this one.
  return pid !== undefined && !name.startsWith(ownPrefix()) && isAlive(Number(pid))
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}

/** Removes the sockets that killed processes left behind. */
export function removeStaleTunnels(): void {
  const directory = tunnelDirectory()
  for (const name of namesIn(directory).filter((each) => each.startsWith(FOLDER))) {
    // A connection to a live tunnel would be forwarded to its member.
    if (belongsToAnotherProcess(name)) continue
    const socket = connectTo(path.join(directory, name, FILE), () => socket.destroy())
    socket.on(
      'error',
      (error: NodeJS.ErrnoException) =>
        void (error.code === 'ECONNREFUSED' && rmSync(path.join(directory, name), { recursive: true, force: true })),
    )
  }
}
