/**
 * The first program that runs on a host, as text given to its Node: it puts the keeper there, starts it, and leads to
 * it. It talks over its standard input and output. After the line that begins with the mark, each line is one of
 * `FromEntrance`; then the channel is the keeper's.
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
import { REMOTE_PLACES } from './places'

/** The console's one line. */
export interface ToEntrance {
  readonly mark: string
  /** Names the folder of the program. */
  readonly version: string
  readonly files: readonly { readonly name: string; readonly bytes: number; readonly sha256: string }[]
}

export type FromEntrance =
  /** The files are wanted, one behind the other. */
  | { readonly kind: 'send' }
  | { readonly kind: 'failed'; readonly code: string; readonly text: string }
  /** From here on the keeper speaks. */
  | { readonly kind: 'open'; readonly directory: string; readonly address: string; readonly node: string }

const START_TIMEOUT_MS = 10_000
const NODE_MAJOR_MIN = 20

const say = (message: FromEntrance): void => void process.stdout.write(`${JSON.stringify(message)}\n`)

class Refusal extends Error {
  readonly code: string
  constructor(code: string, message: string) {
    super(message)
    this.code = code
  }
}

const input = process.stdin
let held = Buffer.alloc(0)

/** Takes bytes from the input: as many as `enough` says, which returns -1 for more. */
async function take(enough: (held: Buffer) => number): Promise<Buffer> {
  for (;;) {
    const length = enough(held)
    if (length >= 0 && length <= held.length) {
      const taken = held.subarray(0, length)
      held = held.subarray(length)
      return taken
    }
    const chunk = await new Promise<Buffer | null>((resolve) => {
      input.once('data', (data: Buffer) => (input.pause(), input.off('end', ended), resolve(data)))
      const ended = (): void => resolve(null)
      input.once('end', ended).resume()
    })
    if (chunk === null) process.exit(0)
    held = Buffer.concat([held, chunk])
  }
}

const hashOf = (content: Uint8Array): string => createHash('sha256').update(content).digest('hex')

/** The folder may be there already, or another console may make it at the same moment. */
function makePrivateFolder(folder: string): void {
  try {
    mkdirSync(folder, { mode: 0o700 })
  } catch (error) {
    if (!existsSync(folder)) throw error
    if ((statSync(folder).mode & 0o077) !== 0) chmodSync(folder, 0o700)
  }
}

/** The program is whole, or is not there at all: it gets its name once it is durable. */
async function putProgram(folder: string, { files }: ToEntrance): Promise<void> {
  const next = `${folder}.${process.pid}`
  rmSync(next, { recursive: true, force: true })
  mkdirSync(next, { mode: 0o700 })
  try {
    say({ kind: 'send' })
    for (const { name, bytes, sha256 } of files) {
      const content = await take(() => bytes)
      if (hashOf(content) !== sha256) throw new Refusal('agent-changed', `${name} did not arrive as it was sent.`)
      const file = openSync(path.join(next, name), 'wx', 0o600)
      for (let at = 0; at < content.length;) at += writeSync(file, content, at)
      fsyncSync(file)
      closeSync(file)
    }
    renameSync(next, folder)
  } catch (error) {
    rmSync(next, { recursive: true, force: true })
    // Another console was faster: its files are looked at like any.
    if (!existsSync(folder)) throw error
  }
}

function checkProgram(folder: string, { files }: ToEntrance): void {
  for (const { name, sha256 } of files) {
    const file = path.join(folder, name)
    if (!existsSync(file) || hashOf(readFileSync(file)) !== sha256)
      throw new Refusal('agent-changed', `${file} is not what Quorate put there. It was not started.`)
  }
}

const dial = (socket: string): Promise<Socket | null> =>
  new Promise((resolve) => {
    const caller = connect(socket, () => resolve(caller))
    caller.once('error', () => resolve(null))
  })

async function reachKeeper(root: string, program: string): Promise<Socket> {
  process.chdir(root)
  const there = await dial(REMOTE_PLACES.socket)
  if (there !== null) return there
  const log = openSync(REMOTE_PLACES.log, 'w', 0o600)
  const environment = Object.fromEntries(
    ['PATH', 'HOME', 'LANG', 'TZ'].flatMap((name) =>
      process.env[name] === undefined ? [] : [[name, process.env[name]]],
    ),
  )
  spawn(process.execPath, [path.join(program, REMOTE_PLACES.keeper)], {
    detached: true,
    stdio: ['ignore', log, log],
    cwd: root,
    env: environment,
  })
    .on('error', () => undefined)
    .unref()
  for (const endMs = performance.now() + START_TIMEOUT_MS; performance.now() < endMs;) {
    const started = await dial(REMOTE_PLACES.socket)
    if (started !== null) return started
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
  throw new Refusal(
    'start-failed',
    `The keeper did not start: ${readFileSync(REMOTE_PLACES.log, 'utf8').slice(-500).trim() || 'it said nothing'}`,
  )
}

async function enter(): Promise<void> {
  const line = await take((bytes) => bytes.indexOf('\n') + 1 || -1)
  const wanted = JSON.parse(line.toString()) as ToEntrance
  process.stdout.write(`${wanted.mark}\n`)
  if (Number(process.versions.node.split('.')[0]) < NODE_MAJOR_MIN)
    throw new Refusal('node-too-old', `Node ${process.versions.node} is too old: ${NODE_MAJOR_MIN} is needed.`)
  const root = path.join(os.homedir(), REMOTE_PLACES.root)
  const folder = path.join(root, REMOTE_PLACES.programs, wanted.version)
  // One by one: made together, a disk that cannot be written passes for a folder that is missing.
  for (const each of [root, path.dirname(folder)]) makePrivateFolder(each)
  if (!existsSync(folder)) await putProgram(folder, wanted)
  checkProgram(folder, wanted)
  const keeper = await reachKeeper(root, folder)
  // "client address, client port, server address, server port", as sshd tells.
  const address = process.env['SSH_CONNECTION']?.split(' ')[2] ?? '127.0.0.1'
  say({ kind: 'open', directory: path.join(root, REMOTE_PLACES.clusters), address, node: process.versions.node })
  keeper.write(held)
  input.pipe(keeper).pipe(process.stdout)
  keeper.on('error', () => process.exit(0)).on('close', () => process.exit(0))
}

const CODES: Readonly<Record<string, string>> = {
  ENOSPC: 'no-space',
  EDQUOT: 'no-space',
  EROFS: 'read-only',
  EACCES: 'read-only',
  EPERM: 'read-only',
}

// Process lists show this in place of the whole program.
process.title = 'quorate: a console is connected'
process.umask(0o077)
enter().catch((error: unknown) => {
  const { message } = error as Error
  const code =
    error instanceof Refusal ? error.code : (CODES[(error as NodeJS.ErrnoException).code ?? ''] ?? 'start-failed')
  say({ kind: 'failed', code, text: message })
  process.exitCode = 0
  input.destroy()
})
