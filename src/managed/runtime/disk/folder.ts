/**
 * A folder as the disk of a log. A file is made under a temporary name and renamed once it is durable, so a file with
 * the name of another one is always whole.
 */
import fs from 'node:fs'
import path from 'node:path'
import { crc32 } from 'node:zlib'
import type { Disk, DiskFile } from '../ports'
import { DirectFlushes, overwrite, writeDurably } from './flusher'
import type { FolderLock } from './lock'

/**
 * Zeros are written and flushed in pieces of this size: one large flush would stand in the way of the log's own for its
 * whole length.
 */
const ZERO_BYTES_PER_WRITE = 512 * 1024
const UNFINISHED = '.new'
const PIECE_BYTES = 64 * 1024
const NOTHING = new Uint8Array()

export class FolderDisk implements Disk {
  readonly place: string
  readonly crc32 = crc32
  private readonly lock: FolderLock
  private readonly flushes = new DirectFlushes()
  private outside: DiskFile | undefined

  /** Removes files that were never finished: they hold nothing. */
  constructor(directory: string, lock: FolderLock) {
    this.place = directory
    this.lock = lock
    for (const name of this.list()) if (name.endsWith(UNFINISHED)) this.remove(name)
  }

  list(): readonly string[] {
    return fs.readdirSync(this.place)
  }

  read(name: string, bytesMax = Infinity): Uint8Array | null {
    const file = this.pathOf(name)
    if (!fs.existsSync(file)) return null
    const { size } = fs.statSync(file)
    if (size > bytesMax) return NOTHING
    return size > PIECE_BYTES ? readSparsely(file, size) : fs.readFileSync(file)
  }

  open(name: string): DiskFile {
    return new FolderFile(fs.openSync(this.pathOf(name), 'r+'), this.flushes)
  }

  /** Opens or makes a file in another folder. It is closed with this disk. */
  openOutside(file: string): DiskFile {
    fs.mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 })
    this.outside = new FolderFile(fs.openSync(file, fs.constants.O_RDWR | fs.constants.O_CREAT, 0o600), this.flushes)
    return this.outside
  }

  replace(name: string, data: Uint8Array): void {
    const file = this.pathOf(name)
    fs.writeFileSync(file + UNFINISHED, data, { flush: true })
    fs.renameSync(file + UNFINISHED, file)
    this.syncNames()
  }

  create(
    name: string,
    data: Uint8Array,
    bytes: number,
    created: (error: unknown, file: DiskFile | null) => void,
  ): void {
    this.make(name, data, bytes).then(
      (file) => {
        setImmediate(created, null, file)
      },
      (error: unknown) => {
        setImmediate(created, error, null)
      },
    )
  }

  private async make(name: string, data: Uint8Array, bytes: number): Promise<DiskFile> {
    const unfinished = this.pathOf(name) + UNFINISHED
    try {
      const file = await fs.promises.open(unfinished, 'w')
      try {
        await file.writeFile(data)
        const zeros = new Uint8Array(Math.min(bytes - data.length, ZERO_BYTES_PER_WRITE))
        for (let at = data.length; at < bytes; at += zeros.length) {
          await file.datasync()
          await file.writeFile(zeros.subarray(0, bytes - at))
        }
        await file.sync()
      } finally {
        await file.close()
      }
      await fs.promises.rename(unfinished, this.pathOf(name))
    } catch (error) {
      fs.rmSync(unfinished, { force: true })
      throw error
    }
    this.syncNames()
    return this.open(name)
  }

  remove(name: string): void {
    fs.unlinkSync(this.pathOf(name))
  }

  removeAside(name: string, ended: () => void): void {
    fs.unlink(this.pathOf(name), () => {
      ended()
    })
  }

  soon(run: () => void): void {
    setImmediate(run)
  }

  later(ms: number, run: () => void): void {
    setTimeout(run, ms).unref()
  }

  close(closed: () => void): void {
    this.outside?.close()
    this.lock.release(closed)
  }

  private pathOf(name: string): string {
    return path.join(this.place, name)
  }

  /** Makes new names durable: they are only once the folder itself is flushed. */
  syncNames(): void {
    if (process.platform === 'win32') return // A folder cannot be opened there; NTFS journals names by itself.
    const fd = fs.openSync(this.place, 'r')
    try {
      fs.fsyncSync(fd)
    } finally {
      fs.closeSync(fd)
    }
  }
}

class FolderFile implements DiskFile {
  readonly bytes: number
  private readonly fd: number
  private readonly flushes: DirectFlushes

  constructor(fd: number, flushes: DirectFlushes) {
    this.fd = fd
    this.flushes = flushes
    this.bytes = fs.fstatSync(fd).size
  }

  read(position: number, length: number): Uint8Array {
    const data = Buffer.allocUnsafe(length)
    return data.subarray(0, fs.readSync(this.fd, data, 0, length, position))
  }

  write(data: Uint8Array, position: number): void {
    overwrite(this.fd, data, position)
  }

  flush(): void {
    fs.fdatasyncSync(this.fd)
  }

  writeDurably(data: Uint8Array, position: number, durable: (error: unknown) => void): void {
    writeDurably(this.fd, data, position, this.flushes, durable)
  }

  close(): void {
    fs.closeSync(this.fd)
  }
}

/**
 * A segment is mostly zeros, and records that were read keep all of it alive. Memory that is never written to costs
 * nothing, so zeros are not copied.
 */
function readSparsely(file: string, bytes: number): Uint8Array {
  const [content, piece, zeros] = [Buffer.alloc(bytes), Buffer.alloc(PIECE_BYTES), Buffer.alloc(PIECE_BYTES)]
  const descriptor = fs.openSync(file, 'r')
  try {
    for (let at = 0; ;) {
      const length = fs.readSync(descriptor, piece, 0, Math.min(PIECE_BYTES, bytes - at), at)
      if (length === 0) return content.subarray(0, at)
      if (!piece.equals(zeros)) piece.copy(content, at, 0, length)
      at += length
    }
  } finally {
    fs.closeSync(descriptor)
  }
}
