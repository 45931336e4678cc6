/**
 * The socket that connects the CLI to a running console. While a console runs, `console.json` in its data directory
 * holds a local socket path and a token; only the directory's owner can access either. A client sends the token as one
 * line, then both sides use the contract.
 */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import { chmodSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { connect, createServer, type Server, type Socket } from 'node:net'
import os from 'node:os'
import path from 'node:path'
import * as v from 'valibot'
import { isUnsupportedRelease } from '#contract/releases'
import { fail, ok, type Result } from '#core/base'
import { socketChannel, type Channel } from '#wire/channel'
import { clientOver, type ConsoleClient } from '#wire/client'
import { createBlockless, readBlockless, removeBlockless } from './platform/data-directory/blockless-file'
import { isDiskFull } from './platform/data-directory/durable-files'

const LIMITS = {
  /** For connecting, and for the token. On an overloaded machine, either process can stall for seconds. */
  handshakeTimeoutMs: 30_000,
  callersMax: 16,
  /**
   * Maximum length of a UNIX domain socket path: sockaddr_un has 108 bytes on Linux and 104 on macOS, including the
   * terminating NUL.
   */
  socketPathBytesMax: 100,
} as const

const connectionSchema = v.object({
  format: v.literal(1),
  pid: v.pipe(v.number(), v.integer(), v.minValue(1)),
  /** A UNIX domain socket, or a named pipe on Windows. */
  socket: v.pipe(v.string(), v.minLength(1), v.maxLength(512)),
  token: v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/)),
  version: v.pipe(v.string(), v.maxLength(64)),
})
type Connection = v.InferOutput<typeof connectionSchema>

const fileIn = (dataDirectory: string): string => path.join(dataDirectory, 'console.json')

function writeConnection(dataDirectory: string, connection: Connection): void {
  const next = `${fileIn(dataDirectory)}.new`
  rmSync(next, { force: true })
  try {
    writeFileSync(next, JSON.stringify(connection), { mode: 0o600, flag: 'wx' })
  } catch (error) {
    if (!isDiskFull(error)) throw error
    rmSync(next, { force: true })
    createBlockless(next, JSON.stringify(connection))
  }
  removeBlockless(fileIn(dataDirectory))
  renameSync(next, fileIn(dataDirectory))
}

/**
 * Returns null if the file is missing or unreadable. A killed console leaves its file behind, so only connecting proves
 * that it is running.
 */
function readConnection(dataDirectory: string): Connection | null {
  try {
    const parsed = v.safeParse(connectionSchema, JSON.parse(readBlockless(fileIn(dataDirectory))))
    return parsed.success ? parsed.output : null
  } catch {
    return null
  }
}

/** A console keeps running while Quorate is upgraded, and then lacks the calls of new commands. */
const outdated = ({ pid, version }: Connection): Result<never> =>
  fail(
    'outdated-console',
    `The running console (Quorate ${version}, process ${pid}) does not support this command.`,
    'Quit it, start the installed version, and repeat the command.',
  )

/** Returns null if no console runs on this data directory. */
export function connectToConsole(dataDirectory: string): Promise<ConsoleClient | null> {
  const found = readConnection(dataDirectory)
  if (found === null) return Promise.resolve(null)
  return new Promise((resolve) => {
    const socket = connect(found.socket)
    const timer = setTimeout(() => {
      socket.destroy()
    }, LIMITS.handshakeTimeoutMs)
    socket.on('error', () => {
      socket.destroy()
    })
    socket.once('close', () => {
      clearTimeout(timer)
      resolve(null)
    })
    socket.once('connect', () => {
      clearTimeout(timer)
      socket.write(`${found.token}\n`)
      const client = clientOver(socketChannel(socket), outdated(found))
      resolve(
        isUnsupportedRelease(found.version) ? Object.assign(client, { call: async () => outdated(found) }) : client,
      )
    })
  })
}

export interface CommandSocketOptions {
  /** Must be locked by the caller: one console per data directory. */
  readonly dataDirectory: string
  readonly version: string
  /** Serves the contract to an authenticated client. */
  readonly serve: (channel: Channel) => void
}

export interface CommandSocket {
  readonly path: string
  close(): Promise<void>
}

/**
 * Returns the socket path, and the path to remove on close. If the path would be too long, the socket goes in a private
 * temporary folder.
 */
function chooseSocket(directory: string): { readonly socket: string; readonly remove: string } {
  if (process.platform === 'win32') {
    const name = createHash('sha256')
      .update(`${directory}${randomBytes(16).toString('hex')}`)
      .digest('hex')
      .slice(0, 32)
    return { socket: `\\\\.\\pipe\\quorate-${name}`, remove: '' }
  }
  const inside = path.join(directory, 'console.sock')
  if (Buffer.byteLength(inside) <= LIMITS.socketPathBytesMax) return { socket: inside, remove: inside }
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-'))
  return { socket: path.join(folder, 'console.sock'), remove: folder }
}

function isToken(line: string, token: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest()
  return timingSafeEqual(digest(line), digest(token))
}

function authenticate(socket: Socket, token: string, serve: CommandSocketOptions['serve']): void {
  const timer = setTimeout(() => {
    socket.destroy()
  }, LIMITS.handshakeTimeoutMs)
  socket.once('close', () => {
    clearTimeout(timer)
  })
  socket.on('error', () => {
    socket.destroy()
  })
  const channel = socketChannel(socket, (line) => {
    clearTimeout(timer)
    if (isToken(line, token)) serve(channel)
    else socket.destroy()
  })
}

const listenFailed = (what: string, error: unknown) =>
  fail(
    'listen-failed',
    `${what}: ${(error as Error).message}.`,
    'The console runs without it; commands for managed clusters cannot reach it.',
  )

function listen(server: Server, socket: string): Promise<Result<undefined, 'listen-failed'>> {
  return new Promise((resolve) => {
    server.once('error', (error) => {
      resolve(listenFailed('The socket for the command line cannot be opened', error))
    })
    // The umask is set before the socket is created, so that other users can never connect.
    const mask = process.platform === 'win32' ? null : setUmask()
    server.listen(socket, () => {
      if (process.platform !== 'win32') chmodSync(socket, 0o600)
      resolve(ok())
    })
    if (mask !== null) process.umask(mask)
  })
}

/**
 * Returns the previous umask, or null in a worker thread, which cannot change it. The folder is private to its owner in
 * any case.
 */
function setUmask(): number | null {
  try {
    return process.umask(0o177)
  } catch {
    return null
  }
}

export async function openCommandSocket({
  dataDirectory,
  version,
  serve,
}: CommandSocketOptions): Promise<Result<CommandSocket, 'listen-failed'>> {
  const { socket, remove } = chooseSocket(dataDirectory)
  // The directory is locked, so any existing socket was left by a killed console.
  if (remove === socket) removeBlockless(socket)
  const token = randomBytes(32).toString('hex')
  const callers = new Set<Socket>()
  const server = createServer((caller) => {
    if (callers.size >= LIMITS.callersMax) {
      caller.destroy()
      return
    }
    callers.add(caller)
    caller.once('close', () => callers.delete(caller))
    authenticate(caller, token, serve)
  })
  const listening = await listen(server, socket)
  if (!listening.ok) return listening
  const removeSocket = (): void => {
    if (remove === socket) removeBlockless(socket)
    else if (remove !== '') rmSync(remove, { recursive: true, force: true })
  }
  try {
    writeConnection(dataDirectory, { format: 1, pid: process.pid, socket, token, version })
  } catch (error) {
    server.close()
    removeSocket()
    return listenFailed('The file by which the command line finds this console cannot be written', error)
  }
  return ok({
    path: socket,
    close: async () => {
      // The file is removed only if it still belongs to this console.
      if (readConnection(dataDirectory)?.token === token) removeBlockless(fileIn(dataDirectory))
      const closed = new Promise((resolve) => {
        server.close(resolve)
      })
      for (const caller of callers) caller.destroy()
      await closed
      removeSocket()
    },
  })
}
