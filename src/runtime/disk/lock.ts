/**
 * One process per folder. Node has no flock, and a file with a process id goes stale and can be fought over. A listening socket is held by the
 * kernel and let go with the process, however it ends. A socket file is stale exactly when nobody listens on it.
 *
 * On Linux the socket lies in the folder itself, where no other user can put one. An abstract socket would not do: every user can see and bind its name.
 * Windows has a named pipe, and other systems a socket file in the user's temporary folder.
 */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { fail, ok, type Result } from '../../core/base'
import { errorCode } from '../wal'

export interface FolderLock {
  release(released: () => void): void
}

/** For a folder that is covered by the lock of another one. */
export const NO_LOCK: FolderLock = { release: (released) => { released() } }

/** The folder that holds the socket of the holder. */
const LOCK = 'lock'

/** Throws what the system refuses. */
export async function lockFolder(directory: string): Promise<Result<FolderLock, 'in-use'>> {
  const lock = await (process.platform === 'linux' ? lockInside(directory) : lockByName(directory))
  return lock ? ok(lock) : fail('in-use', `The data folder is in use by another process (${directory}).`, 'Stop the other node that runs from this folder, or choose another folder.')
}

/**
 * A starter listens in a new folder, then renames that folder to `lock`. The system refuses this unless `lock` is missing or empty, so one starter wins.
 * No two sockets have the same name, so removing a stale socket never removes that of a new holder. Returns null if the folder is in use.
 */
async function lockInside(directory: string): Promise<FolderLock | null> {
  const name = randomBytes(8).toString('hex')
  const descriptor = fs.openSync(directory, 'r')
  // The address of a socket holds 107 bytes, and `directory` may be longer.
  const short = `/proc/self/fd/${descriptor}`
  const own = `${short}/${LOCK}-${name}`
  let server: net.Server | undefined
  try {
    fs.mkdirSync(own, { mode: 0o700 })
    server = await listen(`${own}/${name}`)
    while (!renameUnlessTaken(own, `${short}/${LOCK}`)) if (!(await removeStale(`${short}/${LOCK}`))) return null
    const held = server
    server = undefined
    return { release: (released) => { held.close(() => { tidy(path.join(directory, LOCK), name, released) }) } }
  } finally {
    server?.close()
    fs.rmSync(own, { recursive: true, force: true })
    fs.closeSync(descriptor)
  }
}

function renameUnlessTaken(from: string, to: string): boolean {
  try {
    fs.renameSync(from, to)
    return true
  } catch (error) {
    if (['ENOTEMPTY', 'EEXIST'].includes(errorCode(error))) return false
    throw error
  }
}

/** Empties the folder of the lock. Returns false if its holder lives. */
async function removeStale(folder: string): Promise<boolean> {
  const names = await fs.promises.readdir(folder).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') return []
    throw error
  })
  for (const name of names) {
    if (await someoneListens(path.join(folder, name))) return false
    fs.rmSync(path.join(folder, name), { force: true })
  }
  return true
}

/** Failures do no harm: the next starter removes what is left, and a folder that has a new holder is not empty. */
function tidy(folder: string, name: string, done: () => void): void {
  fs.unlink(path.join(folder, name), () => { fs.rmdir(folder, () => { done() }) })
}

/** Named after what the folder is, not what it is called: two paths to one folder are one lock. Returns null if the folder is in use. */
async function lockByName(directory: string): Promise<FolderLock | null> {
  const { dev, ino } = fs.statSync(directory, { bigint: true })
  const name = `quorate-${dev}-${ino}`
  const isPipe = process.platform === 'win32'
  const address = isPipe ? `\\\\.\\pipe\\${name}` : path.join(os.tmpdir(), `${name}.lock`)
  const attempt = (): Promise<FolderLock | null> => listen(address).then((server) => ({ release: (released) => { server.close(() => { released() }) } }), () => null)
  const lock = await attempt()
  if (lock !== null || isPipe || (await someoneListens(address))) return lock
  fs.rmSync(address, { force: true })
  return attempt()
}

function listen(address: string): Promise<net.Server> {
  return new Promise((resolve, reject) => {
    const server = net.createServer((socket) => socket.destroy())
    server.once('error', reject)
    server.listen(address, () => { resolve(server.unref()) })
  })
}

/** Other errors prove nothing: a paused holder has a full queue in the end. */
function someoneListens(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect(address)
    socket.once('connect', () => { socket.destroy(); resolve(true) })
    socket.once('error', (error) => { resolve(!['ECONNREFUSED', 'ENOENT'].includes(errorCode(error))) })
  })
}
