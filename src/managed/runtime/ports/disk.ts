/**
 * The files of one log, and what the log needs of the machine around them. What the system refuses is thrown or given
 * to the callback. No callback runs before its call has returned.
 */
export interface Disk {
  /** Where the files are, for a person. */
  readonly place: string
  /** CRC-32 as in IEEE 802.3. `before`: the checksum of the bytes before these, or a seed. */
  readonly crc32: (bytes: Uint8Array, before?: number) => number
  list(): readonly string[]
  /** The contents of a file; null if there is none, and nothing of one that is longer than `bytesMax`. */
  read(name: string, bytesMax?: number): Uint8Array | null
  /** Opens a file that exists, for reading and writing in place. */
  open(name: string): DiskFile
  /** Puts a file under its name, whole or not at all. It is durable when this returns. */
  replace(name: string, data: Uint8Array): void
  /** Does the same beside other work. Zeros follow the data up to `bytes`. */
  create(name: string, data: Uint8Array, bytes: number, created: (error: unknown, file: DiskFile | null) => void): void
  remove(name: string): void
  /** Does the same beside other work, and ends even if the system refuses. */
  removeAside(name: string, ended: () => void): void
  /** Calls back once the present turn of the event loop has ended. */
  soon(run: () => void): void
  later(ms: number, run: () => void): void
  /** Gives the files up, for the next process to open. */
  close(closed: () => void): void
}

export interface DiskFile {
  readonly bytes: number
  read(position: number, length: number): Uint8Array
  /** Writes into the memory of the system: this survives the end of the process, but no power loss. */
  write(data: Uint8Array, position: number): void
  /** Makes durable what was written. */
  flush(): void
  /** Writes, and calls back once this and all that was written before is durable. */
  writeDurably(data: Uint8Array, position: number, durable: (error: unknown) => void): void
  close(): void
}
