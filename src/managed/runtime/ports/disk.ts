/**
 * The file system and timers of one write-ahead log. System errors are thrown, or passed to the callback. No callback
 * runs synchronously.
 */
export interface Disk {
  /** The location of the files, for error messages. */
  readonly place: string
  /** CRC-32 as in IEEE 802.3. `before`: the checksum of the bytes before these, or a seed. */
  readonly crc32: (bytes: Uint8Array, before?: number) => number
  list(): readonly string[]
  /** The contents of a file: null if it does not exist, and empty if it exceeds `bytesMax`. */
  read(name: string, bytesMax?: number): Uint8Array | null
  /** Opens a file that exists, for reading and writing in place. */
  open(name: string): DiskFile
  /** Creates or replaces a file atomically. It is durable on return. */
  replace(name: string, data: Uint8Array): void
  /** The asynchronous `replace`, which also pads the file with zeros to `bytes`. */
  create(name: string, data: Uint8Array, bytes: number, created: (error: unknown, file: DiskFile | null) => void): void
  remove(name: string): void
  /** Removes a file asynchronously, ignoring errors. */
  removeAsync(name: string, ended: () => void): void
  /** Calls back once the present turn of the event loop has ended. */
  soon(run: () => void): void
  later(ms: number, run: () => void): void
  /** Releases the files, so that another process can open them. */
  close(closed: () => void): void
}

export interface DiskFile {
  readonly bytes: number
  read(position: number, length: number): Uint8Array
  /** Writes to the page cache, which survives a process crash but not a power loss. */
  write(data: Uint8Array, position: number): void
  /** Makes durable what was written. */
  flush(): void
  /** Writes, and calls back once this and all that was written before is durable. */
  writeDurably(data: Uint8Array, position: number, durable: (error: unknown) => void): void
  close(): void
}
