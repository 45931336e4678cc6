/**
 * Bootstrap script: the first program to run on a host, passed to its Node as text. It installs and starts the host
 * daemon, then proxies stdin and stdout to it. After the line that starts with the marker, each line is a
 * `BootstrapMessage`, until the daemon takes over the channel.
 */
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  chmodSync,
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs'
import { connect, type Socket } from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { REMOTE_PATHS } from './paths'

/** The single line that the console sends. */
export interface BootstrapRequest {
  readonly mark: string
  /** Name of the program's folder. */
  readonly version: string
  readonly files: readonly { readonly name: string; readonly bytes: number; readonly sha256: string }[]
}

/** This script has no catalogue, so the console words these. */
export type BootstrapFault = 'corrupted' | 'changed' | 'no-daemon' | 'old-node'

export type BootstrapMessage =
  /** Requests the files, concatenated in order. */
  | { readonly kind: 'send' }
  /** With a `fault`, `text` is the file, output or version that it concerns. */
  | { readonly kind: 'failed'; readonly code: string; readonly text: string; readonly fault?: BootstrapFault }
  /** Everything after this comes from the host daemon. */
  | { readonly kind: 'open'; readonly directory: string; readonly address: string; readonly node: string }

const START_TIMEOUT_MS = 10_000
const NODE_MAJOR_MIN = 20

const send = (message: BootstrapMessage): void => void process.stdout.write(`${JSON.stringify(message)}\n`)

class BootstrapError extends Error {
  readonly code: string
  readonly fault: BootstrapFault
  constructor(code: string, fault: BootstrapFault, detail: string) {
    super(detail)
    this.fault = fault
    this.code = code
  }
}

const input = process.stdin
let buffered = Buffer.alloc(0)

/** Reads as many bytes from stdin as `lengthOf` returns. It returns -1 to wait for more input. */
async function readInput(lengthOf: (buffered: Buffer) => number): Promise<Buffer> {
  for (;;) {
    const length = lengthOf(buffered)
    if (length >= 0 && length <= buffered.length) {
      const taken = buffered.subarray(0, length)
      buffered = buffered.subarray(length)
      return taken
    }
    const chunk = await new Promise<Buffer | null>((resolve) => {
      input.once('data', (data: Buffer) => (input.pause(), input.off('end', ended), resolve(data)))
      const ended = (): void => resolve(null)
      input.once('end', ended).resume()
    })
    if (chunk === null) process.exit(0)
    buffered = Buffer.concat([buffered, chunk])
  }
}

const hashOf = (content: Uint8Array): string => createHash('sha256').update(content).digest('hex')

/** Creates an owner-only folder. It may already exist, or be created concurrently by another console. */
function makePrivateFolder(folder: string): void {
  try {
    mkdirSync(folder, { mode: 0o700 })
  } catch (error) {
    if (!existsSync(folder)) throw error
    if ((statSync(folder).mode & 0o077) !== 0) chmodSync(folder, 0o700)
  }
}

/** Installs the program atomically: the folder gets its final name only once the files are durable. */
async function installProgram(folder: string, { files }: BootstrapRequest): Promise<void> {
  const next = `${folder}.${process.pid}`
  rmSync(next, { recursive: true, force: true })
  mkdirSync(next, { mode: 0o700 })
  try {
    send({ kind: 'send' })
    for (const { name, bytes, sha256 } of files) {
      const content = await readInput(() => bytes)
      if (hashOf(content) !== sha256) throw new BootstrapError('agent-changed', 'corrupted', name)
      const file = openSync(path.join(next, name), 'wx', 0o600)
      for (let at = 0; at < content.length;) at += writeSync(file, content, at)
      fsyncSync(file)
      closeSync(file)
    }
    renameSync(next, folder)
  } catch (error) {
    rmSync(next, { recursive: true, force: true })
    // Another console won the race; its files are verified like any others.
    if (!existsSync(folder)) throw error
  }
}

function checkProgram(folder: string, { files }: BootstrapRequest): void {
  for (const { name, sha256 } of files) {
    const file = path.join(folder, name)
    if (!existsSync(file) || hashOf(readFileSync(file)) !== sha256)
      throw new BootstrapError('agent-changed', 'changed', file)
  }
}

const dial = (socket: string): Promise<Socket | null> =>
  new Promise((resolve) => {
    const client = connect(socket, () => resolve(client))
    client.once('error', () => resolve(null))
  })

async function connectOrStartDaemon(root: string, program: string): Promise<Socket> {
  process.chdir(root)
  const existing = await dial(REMOTE_PATHS.socket)
  if (existing !== null) return existing
  const log = openSync(REMOTE_PATHS.log, 'w', 0o600)
  const environment = Object.fromEntries(
    ['PATH', 'HOME', 'LANG', 'TZ'].flatMap((name) =>
      process.env[name] === undefined ? [] : [[name, process.env[name]]],
    ),
  )
  spawn(process.execPath, [path.join(program, REMOTE_PATHS.keeper)], {
    detached: true,
    stdio: ['ignore', log, log],
    cwd: root,
    env: environment,
  })
    .on('error', () => undefined)
    .unref()
  for (const endMs = performance.now() + START_TIMEOUT_MS; performance.now() < endMs;) {
    const started = await dial(REMOTE_PATHS.socket)
    if (started !== null) return started
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
  throw new BootstrapError('start-failed', 'no-daemon', readFileSync(REMOTE_PATHS.log, 'utf8').slice(-500).trim())
}

async function bootstrap(): Promise<void> {
  const line = await readInput((bytes) => bytes.indexOf('\n') + 1 || -1)
  const request = JSON.parse(line.toString()) as BootstrapRequest
  process.stdout.write(`${request.mark}\n`)
  if (Number(process.versions.node.split('.')[0]) < NODE_MAJOR_MIN)
    throw new BootstrapError('node-too-old', 'old-node', process.versions.node)
  const root = path.join(os.homedir(), REMOTE_PATHS.root)
  const folder = path.join(root, REMOTE_PATHS.programs, request.version)
  // Created one at a time: a recursive mkdir reports a read-only disk as a missing folder.
  for (const each of [root, path.dirname(folder)]) makePrivateFolder(each)
  if (!existsSync(folder)) await installProgram(folder, request)
  checkProgram(folder, request)
  const daemon = await connectOrStartDaemon(root, folder)
  // sshd sets "client address, client port, server address, server port".
  const address = process.env['SSH_CONNECTION']?.split(' ')[2] ?? '127.0.0.1'
  send({ kind: 'open', directory: path.join(root, REMOTE_PATHS.clusters), address, node: process.versions.node })
  daemon.write(buffered)
  input.pipe(daemon).pipe(process.stdout)
  daemon.on('error', () => process.exit(0)).on('close', () => process.exit(0))
}

const CODES: Readonly<Record<string, string>> = {
  ENOSPC: 'no-space',
  EDQUOT: 'no-space',
  EROFS: 'read-only',
  EACCES: 'read-only',
  EPERM: 'read-only',
}

// Shown in process lists instead of the whole script.
process.title = 'quorate: a console is connected'
process.umask(0o077)
bootstrap().catch((error: unknown) => {
  const { message } = error as Error
  const code =
    error instanceof BootstrapError
      ? error.code
      : (CODES[(error as NodeJS.ErrnoException).code ?? ''] ?? 'start-failed')
  send({ kind: 'failed', code, text: message, ...(error instanceof BootstrapError && { fault: error.fault }) })
  process.exitCode = 0
  input.destroy()
})
