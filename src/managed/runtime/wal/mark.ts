/**
 * How far the log is durable, written down outside of the log. A log that ends before its mark has lost what was
 * acknowledged; without the mark, a log that was cut short and a last flush that was torn would look the same (ADR 12).
 *
 * The file `mark` has two slots, each in a page of its own: log id (8 bytes) | location (f64) | crc32. The greater
 * valid location counts. `advance` only copies into the page cache, which survives the end of the process. The file is
 * flushed beside the log's work, about once a second while there is change; meanwhile the other slot takes the changes,
 * so no page changes on its way to the disk.
 *
 * An older copy of the whole folder brings its own mark along. So a log may have one more slot outside its folder,
 * which the system flushes when it likes.
 */
import { ok, toHex, type Result } from '#core/base'
import type { Disk, DiskFile, RecordLocation } from '../ports'
import { corrupt, olderCopy } from './failures'
import { WAL_LIMITS } from './limits'
import { logIdBytes, type LogId } from './segment'

const FILE = 'mark'
const SLOT_EVERY_BYTES = 4096
const SLOT_BYTES = 20
const SLOTS = [0, 1] as const
const NOTHING = new Uint8Array()

type Slot = (typeof SLOTS)[number]

/** What a slot holds, in memory that is used again: this runs with every flush of the log. */
function slotOf(disk: Disk, log: LogId): (location: RecordLocation) => Uint8Array {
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
function locationIn(disk: Disk, file: Uint8Array, slot: Slot, log: LogId): RecordLocation {
  const bytes = file.slice(slot * SLOT_EVERY_BYTES, slot * SLOT_EVERY_BYTES + SLOT_BYTES)
  if (bytes.length < SLOT_BYTES || toHex(bytes.subarray(0, 8)) !== log) return 0
  const view = new DataView(bytes.buffer, bytes.byteOffset)
  return view.getUint32(16, true) === disk.crc32(bytes.subarray(0, 16)) ? view.getFloat64(8, true) : 0
}

export const isMarked = (disk: Disk): boolean => disk.list().includes(FILE)

/**
 * Where the log was durable up to, at least. Without a readable mark nobody can tell whether the end of the log is
 * there: that is damage.
 */
export function readMark(disk: Disk, log: LogId): Result<RecordLocation, 'corrupt'> {
  const bytes = disk.read(FILE) ?? NOTHING
  const location = Math.max(...SLOTS.map((slot) => locationIn(disk, bytes, slot, log)))
  return location > 0 ? ok(location) : corrupt(FILE, 'the file that says how far it goes is missing or not readable')
}

export interface OutsideMark {
  /** What people remove to start an older copy on purpose. */
  readonly place: string
  readonly file: DiskFile
}

/** Called before a new log gets its id, so that no crash leaves the mark of an earlier log beside it. */
export function clearOutside({ file }: OutsideMark): void {
  file.write(new Uint8Array(SLOT_BYTES), 0)
  file.flush()
}

/**
 * A mark that is missing or damaged proves nothing. A mark of another log is of a later log: the member was refilled
 * since.
 */
export function checkOutside(
  disk: Disk,
  { place, file }: OutsideMark,
  log: LogId,
  end: RecordLocation,
): Result<undefined, 'corrupt'> {
  const slot = file.read(0, SLOT_BYTES)
  const marked = toHex(slot.subarray(0, 8))
  return locationIn(disk, slot, 0, marked) <= (marked === log ? end : 0)
    ? ok()
    : olderCopy(`Its folder is an older copy: the log had come further (${disk.place}).`, place)
}

/** Durable, whole, under its name when it returns. */
export function createMark(disk: Disk, log: LogId, location: RecordLocation): void {
  const file = new Uint8Array(SLOTS.length * SLOT_EVERY_BYTES)
  for (const slot of SLOTS) file.set(slotOf(disk, log)(location), slot * SLOT_EVERY_BYTES)
  disk.replace(FILE, file)
}

export class Mark {
  private readonly disk: Disk
  private readonly file: DiskFile
  private readonly outside: DiskFile | undefined
  private readonly slotAt: (location: RecordLocation) => Uint8Array
  /** The slot that takes the changes. */
  private slot: Slot
  private isFlushDue = false
  private isFlushing = false
  private closing: (() => void) | null = null

  constructor(disk: Disk, log: LogId, outside?: DiskFile) {
    this.disk = disk
    this.outside = outside
    this.file = disk.open(FILE)
    this.slotAt = slotOf(disk, log)
    const bytes = disk.read(FILE) ?? NOTHING
    // The slot with the greater location stays until the other one has passed it.
    this.slot = locationIn(disk, bytes, 0, log) > locationIn(disk, bytes, 1, log) ? 1 : 0
  }

  /** The log is durable up to `location`. Throws what the system refuses. */
  advance(location: RecordLocation): void {
    const bytes = this.slotAt(location)
    this.file.write(bytes, this.slot * SLOT_EVERY_BYTES)
    this.outside?.write(bytes, 0)
    if (this.isFlushDue) return
    this.isFlushDue = true
    this.disk.later(WAL_LIMITS.markFlushEveryMs, () => {
      if (this.closing === null) this.flush()
    })
  }

  /** A refusal is no failure of the log: the mark on the disk stays older, and the next flush writes a newer one. */
  private flush(): void {
    this.isFlushDue = false
    this.isFlushing = true
    this.slot = this.slot === 0 ? 1 : 0
    this.file.writeDurably(NOTHING, 0, () => {
      this.isFlushing = false
      if (this.closing) this.close(this.closing)
    })
  }

  close(closed: () => void): void {
    this.closing = closed
    if (this.isFlushing) return
    this.file.writeDurably(NOTHING, 0, () => {
      this.file.close()
      closed()
    })
  }
}
