/**
 * The `Disk` port on a real directory. Files are created under a temporary name and renamed once durable, so a file
 * with its final name is always complete.
 */
import fs from 'node:fs'
import path from 'node:path'
import { crc32 } from 'node:zlib'
import type { Disk, DiskFile } from '../ports'
import { DirectFlushes, overwrite, writeDurably } from './flusher'
import type { FolderLock } from './lock'

/**
 * Preallocation writes and flushes in chunks of this size, because one large flush would block the log's own flushes.
 */
const ZERO_BYTES_PER_WRITE = 512 * 1024
const TEMPORARY_SUFFIX = '.new'
const CHUNK_BYTES = 64 * 1024
const EMPTY = new Uint8Array()

export class FolderDisk implements Disk {
  readonly place: string
  readonly crc32 = crc32
  private readonly lock: FolderLock
  private readonly flushes = new DirectFlushes()
  private outside: DiskFile | undefined

  /** Removes leftover temporary files, which hold nothing of value. */
  constructor(directory: string, lock: FolderLock) {
    this.place = directory
    this.lock = lock
    for (const name of this.list()) if (name.endsWith(TEMPORARY_SUFFIX)) this.remove(name)
  }

  list(): readonly string[] {
    return fs.readdirSync(this.place)
  }

  read(name: string, bytesMax = Infinity): Uint8Array | null {
    const file = this.pathOf(name)
    if (!fs.existsSync(file)) return null
    const { size } = fs.statSync(file)
    if (size > bytesMax) return EMPTY
    return size > CHUNK_BYTES ? readSparsely(file, size) : fs.readFileSync(file)
  }

  open(name: string): DiskFile {
    return new FolderFile(fs.openSync(this.pathOf(name), 'r+'), this.flushes)
  }

  /** Opens or creates a file in another directory. It is closed with this disk. */
  openOutside(file: string): DiskFile {
    fs.mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 })
    this.outside = new FolderFile(fs.openSync(file, fs.constants.O_RDWR | fs.constants.O_CREAT, 0o600), this.flushes)
    return this.outside
  }

  replace(name: string, data: Uint8Array): void {
    const file = this.pathOf(name)
    fs.writeFileSync(file + TEMPORARY_SUFFIX, data, { flush: true })
    fs.renameSync(file + TEMPORARY_SUFFIX, file)
    this.syncDirectory()
  }

  create(
    name: string,
    data: Uint8Array,
    bytes: number,
    created: (error: unknown, file: DiskFile | null) => void,
  ): void {
    this.createAtomically(name, data, bytes).then(
      (file) => {
        setImmediate(created, null, file)
      },
      (error: unknown) => {
        setImmediate(created, error, null)
      },
    )
  }

  private async createAtomically(name: string, data: Uint8Array, bytes: number): Promise<DiskFile> {
    const temporary = this.pathOf(name) + TEMPORARY_SUFFIX
    try {
      const file = await fs.promises.open(temporary, 'w')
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
      await fs.promises.rename(temporary, this.pathOf(name))
    } catch (error) {
      fs.rmSync(temporary, { force: true })
      throw error
    }
    this.syncDirectory()
    return this.open(name)
  }

  remove(name: string): void {
    fs.unlinkSync(this.pathOf(name))
  }

  removeAsync(name: string, ended: () => void): void {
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

  /** Flushes the directory, which makes new file names durable. */
  syncDirectory(): void {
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
 * A segment is mostly zeros, and recovered records keep its whole buffer alive. Untouched pages use no memory, so zeros
 * are not copied.
 */
function readSparsely(file: string, bytes: number): Uint8Array {
  const [content, chunk, zeros] = [Buffer.alloc(bytes), Buffer.alloc(CHUNK_BYTES), Buffer.alloc(CHUNK_BYTES)]
  const descriptor = fs.openSync(file, 'r')
  try {
    for (let at = 0; ;) {
      const length = fs.readSync(descriptor, chunk, 0, Math.min(CHUNK_BYTES, bytes - at), at)
      if (length === 0) return content.subarray(0, at)
      if (!chunk.equals(zeros)) chunk.copy(content, at, 0, length)
      at += length
    }
  } finally {
    fs.closeSync(descriptor)
  }
}
