/**
 * An exclusive lock on a data directory. Node has no flock, and the lock must be released however its process exits.
 *
 * On Linux it is an empty file in the directory, where no other user can create one. An abstract socket would not do,
 * since any user can see and bind its name. A socket file would break programs that copy the directory.
 *
 * Windows uses a named pipe. Other systems use a socket file in the user's temporary directory, which is stale exactly
 * when it has no listener.
 */
import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { fail, ok, present, t, type Result } from '#core/base'
import { errorCode } from '../wal'

export interface FolderLock {
  release(released: () => void): void
}

/** For a folder that is covered by the lock of another one. */
export const NO_LOCK: FolderLock = {
  release: (released) => {
    released()
  },
}

const LOCK_FILE = /^lock-(\d+)-/
/** A hardened system may hide it. */
const BOOT_ID = '/proc/sys/kernel/random/boot_id'
/** Field indexes in /proc/PID/stat, counted after the command name. */
const FIELDS = { state: 0, threads: 17, startTicks: 19 } as const

/** Throws on system errors. */
export async function lockFolder(directory: string): Promise<Result<FolderLock, 'in-use'>> {
  const lock = process.platform === 'linux' ? lockWithFile(directory) : await lockWithSocket(directory)
  return lock
    ? ok(lock)
    : fail(
        'in-use',
        t`The data folder is in use by another process (${directory}).`,
        t`Stop the other node that runs from this folder, or choose another folder.`,
      )
}

/**
 * Each process creates its own file, and then looks for others. Of two contenders at least one sees the other, so both
 * may fail, but never both succeed. Returns null if the directory is in use.
 */
function lockWithFile(directory: string): FolderLock | null {
  const own = present(lockFileOf('self', directory), 'this process runs')
  const remove = (name: string): void => {
    fs.rmSync(path.join(directory, name), { force: true })
  }
  if (fs.existsSync(path.join(directory, own))) return null
  fs.writeFileSync(path.join(directory, own), '', { mode: 0o600 })
  const others = fs.readdirSync(directory).filter((name) => name !== own && LOCK_FILE.test(name))
  if (others.some((name) => name === lockFileOf(LOCK_FILE.exec(name)?.[1] ?? '', directory))) {
    remove(own)
    return null
  }
  others.forEach(remove)
  // A file that cannot be removed is stale once this process has ended.
  return {
    release: (released) => {
      fs.unlink(path.join(directory, own), () => {
        released()
      })
    },
  }
}

/** A process's lock file name, which differs after PID reuse and in a copy of the directory. Null if it has exited. */
function lockFileOf(pid: string, directory: string): string | null {
  let stat: string
  try {
    stat = fs.readFileSync(`/proc/${pid}/stat`, 'utf8')
  } catch (error) {
    // A process that is hidden from this one belongs to another user, who cannot enter the folder.
    if (pid !== 'self' && ['ENOENT', 'ESRCH', 'EPERM', 'EACCES'].includes(errorCode(error))) return null
    throw error
  }
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  // A zombie counts as exited, unless another of its threads remains and may still write.
  if (fields[FIELDS.state] === 'Z' && fields[FIELDS.threads] === '1') return null
  const boot = fs.existsSync(BOOT_ID) ? fs.readFileSync(BOOT_ID, 'utf8').trim() : ''
  return [
    'lock',
    Number.parseInt(stat),
    fields[FIELDS.startTicks],
    fs.statSync(directory, { bigint: true }).ino,
    boot,
  ].join('-')
}

/**
 * The socket is named by device and inode, so all paths to a directory share one lock. Returns null if it is in use.
 */
async function lockWithSocket(directory: string): Promise<FolderLock | null> {
  const { dev, ino } = fs.statSync(directory, { bigint: true })
  const name = `quorate-${dev}-${ino}`
  const isPipe = process.platform === 'win32'
  const address = isPipe ? `\\\\.\\pipe\\${name}` : path.join(os.tmpdir(), `${name}.lock`)
  const attempt = (): Promise<FolderLock | null> =>
    listen(address).then(
      (server) => ({
        release: (released) => {
          server.close(() => {
            released()
          })
        },
      }),
      () => null,
    )
  const lock = await attempt()
  if (lock !== null || isPipe || (await hasListener(address))) return lock
  fs.rmSync(address, { force: true })
  return attempt()
}

function listen(address: string): Promise<net.Server> {
  return new Promise((resolve, reject) => {
    const server = net.createServer((socket) => socket.destroy())
    server.once('error', reject)
    server.listen(address, () => {
      resolve(server.unref())
    })
  })
}

/** Other errors do not prove the lock stale: a paused holder's accept queue eventually fills. */
function hasListener(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect(address)
    socket.once('connect', () => {
      socket.destroy()
      resolve(true)
    })
    socket.once('error', (error) => {
      resolve(!['ECONNREFUSED', 'ENOENT'].includes(errorCode(error)))
    })
  })
}
