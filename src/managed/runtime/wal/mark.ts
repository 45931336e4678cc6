/**
 * The durability mark: a high-water mark of the log, stored in a separate file. A log that ends before its mark has
 * lost acknowledged records. Without it, a truncated log would look like a torn last write (ADR 12).
 *
 * The file `mark` has two slots, each in its own page: log id (8 bytes) | location (f64) | crc32. The greater valid
 * location counts. `advance` only writes to the page cache, which survives a process crash. The file is flushed in the
 * background, about once a second while it changes. Updates meanwhile go to the other slot, so no page changes during
 * its write-back.
 *
 * An older copy of the whole directory contains a matching mark. To detect that, a log may have one more slot outside
 * its directory, which is left to the system's write-back.
 */
import { ok, t, toHex, type Result } from '#core/base'
import type { Disk, DiskFile, RecordLocation } from '../ports'
import { corrupt, olderCopy } from './failures'
import { WAL_LIMITS } from './limits'
import { logIdBytes, type LogId } from './segment'

const FILE = 'mark'
const SLOT_STRIDE_BYTES = 4096
const SLOT_BYTES = 20
const SLOTS = [0, 1] as const
const EMPTY = new Uint8Array()

type Slot = (typeof SLOTS)[number]

/** Returns an encoder of slots. It reuses one buffer, because it runs with every flush of the log. */
function slotEncoder(disk: Disk, log: LogId): (location: RecordLocation) => Uint8Array {
  const bytes = new Uint8Array(SLOT_BYTES)
  const checked = bytes.subarray(0, 16)
  const view = new DataView(bytes.buffer)
  bytes.set(logIdBytes(log))
  return (location) => {
    view.setFloat64(8, location, true)
    view.setUint32(16, disk.crc32(checked), true)
    return bytes
  }
}

/** The location in a slot, or 0 if the slot is damaged or belongs to another log. */
function readSlot(disk: Disk, file: Uint8Array, slot: Slot, log: LogId): RecordLocation {
  const bytes = file.slice(slot * SLOT_STRIDE_BYTES, slot * SLOT_STRIDE_BYTES + SLOT_BYTES)
  if (bytes.length < SLOT_BYTES || toHex(bytes.subarray(0, 8)) !== log) return 0
  const view = new DataView(bytes.buffer, bytes.byteOffset)
  return view.getUint32(16, true) === disk.crc32(bytes.subarray(0, 16)) ? view.getFloat64(8, true) : 0
}

export const hasMark = (disk: Disk): boolean => disk.list().includes(FILE)

/**
 * Returns a lower bound of the durable end of the log. An unreadable mark is corruption, since truncation could then go
 * unnoticed.
 */
export function readMark(disk: Disk, log: LogId): Result<RecordLocation, 'corrupt'> {
  const bytes = disk.read(FILE) ?? EMPTY
  const location = Math.max(...SLOTS.map((slot) => readSlot(disk, bytes, slot, log)))
  return location > 0 ? ok(location) : corrupt(FILE, t`the file that says how far it goes is missing or not readable`)
}

export interface OutsideMark {
  /** The path that an operator removes to start an older copy deliberately. */
  readonly place: string
  readonly file: DiskFile
}

/** Called before a new log gets its id, so that no crash leaves the mark of an earlier log beside it. */
export function clearOutsideMark({ file }: OutsideMark): void {
  file.write(new Uint8Array(SLOT_BYTES), 0)
  file.flush()
}

/**
 * Fails if the log is an older copy. A missing or damaged mark proves nothing. A mark with another log id means that
 * the member has been rebuilt since.
 */
export function checkOutsideMark(
  disk: Disk,
  { place, file }: OutsideMark,
  log: LogId,
  end: RecordLocation,
): Result<undefined, 'corrupt'> {
  const slot = file.read(0, SLOT_BYTES)
  const marked = toHex(slot.subarray(0, 8))
  return readSlot(disk, slot, 0, marked) <= (marked === log ? end : 0)
    ? ok()
    : olderCopy(t`Its folder is an older copy: the log had come further (${disk.place}).`, place)
}

/** Creates the file atomically and durably. */
export function createMark(disk: Disk, log: LogId, location: RecordLocation): void {
  const file = new Uint8Array(SLOTS.length * SLOT_STRIDE_BYTES)
  for (const slot of SLOTS) file.set(slotEncoder(disk, log)(location), slot * SLOT_STRIDE_BYTES)
  disk.replace(FILE, file)
}

export class Mark {
  private readonly disk: Disk
  private readonly file: DiskFile
  private readonly outside: DiskFile | undefined
  private readonly encodeSlot: (location: RecordLocation) => Uint8Array
  /** The slot that receives updates. */
  private slot: Slot
  private isFlushDue = false
  private isFlushing = false
  private closing: (() => void) | null = null

  constructor(disk: Disk, log: LogId, outside?: DiskFile) {
    this.disk = disk
    this.outside = outside
    this.file = disk.open(FILE)
    this.encodeSlot = slotEncoder(disk, log)
    const bytes = disk.read(FILE) ?? EMPTY
    // The slot with the greater location stays until the other one has passed it.
    this.slot = readSlot(disk, bytes, 0, log) > readSlot(disk, bytes, 1, log) ? 1 : 0
  }

  /** Records that the log is durable up to `location`. Throws on system errors. */
  advance(location: RecordLocation): void {
    const bytes = this.encodeSlot(location)
    this.file.write(bytes, this.slot * SLOT_STRIDE_BYTES)
    this.outside?.write(bytes, 0)
    if (this.isFlushDue) return
    this.isFlushDue = true
    this.disk.later(WAL_LIMITS.markFlushEveryMs, () => {
      if (this.closing === null) this.flush()
    })
  }

  /** An error here does not fail the log: the mark on disk stays older until the next flush. */
  private flush(): void {
    this.isFlushDue = false
    this.isFlushing = true
    this.slot = this.slot === 0 ? 1 : 0
    this.file.writeDurably(EMPTY, 0, () => {
      this.isFlushing = false
      if (this.closing) this.close(this.closing)
    })
  }

  close(closed: () => void): void {
    this.closing = closed
    if (this.isFlushing) return
    this.file.writeDurably(EMPTY, 0, () => {
      this.file.close()
      closed()
    })
  }
}
