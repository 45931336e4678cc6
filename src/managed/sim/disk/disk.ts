/**
 * A simulated node's file system, behind the same port as a real directory, with the real write-ahead log on top.
 * Writes go to the page cache and are readable at once; a flush moves them to the medium after a delay. A crash tears
 * the in-flight write by sectors, and a power loss also drops the page cache. Faults corrupt the files, and the log has
 * to detect it.
 */
import CRC32 from 'crc-32'
import { ok, present, type Random, type Result } from '#core/base'
import type { Disk, DiskFile, RecoveredRecord } from '../../runtime/ports'
import { DamagedRead, openLog, type OpenFailureCode, type Wal } from '../../runtime/wal'
import type { DiskFault, DiskPlan } from '../plan'
import { exponential, pick, quantise } from '../streams'

/** Faults that wait for the next flush or read. */
export type OneShotFault = Extract<DiskFault['kind'], 'fsync-error' | 'misdirected-write' | 'misdirected-read'>

/**
 * Share of failed flushes whose data is still readable after a restart: some file systems retain the pages, others
 * reread the medium.
 */
const FAILED_BUT_READ_SHARE = 0.5
/** The file that records how far the log is durable. It has two slots, so corrupting it does not damage the log. */
const MARK = 'mark'

/** The medium's contents in a range where the page cache differs. */
interface Patch {
  readonly at: number
  readonly bytes: Uint8Array
}

interface File {
  /** The contents as reads see them. */
  readonly data: Uint8Array
  /** Written and not flushed, the oldest first. */
  unflushed: Patch[]
  /** Ranges of failed flushes. Their pages count as clean, so no later flush writes them. */
  lost: Patch[]
}

/** Small, so that a simulation fills several. */
const SEGMENT_BYTES = 32 * 1024

export class SimulatedDisk implements Disk {
  /** The disk's name, which is also the node id in its log. */
  readonly place: string
  readonly crc32: Disk['crc32'] = (bytes, before) => CRC32.buf(bytes, before) >>> 0
  readonly counts = { tornWrites: 0, lostWrites: 0 }
  readonly #plan: DiskPlan
  readonly #random: Random
  readonly #nowMs: () => number
  readonly #schedule: (atMs: number, run: () => void) => void
  readonly #onFault: (kind: OneShotFault) => void
  readonly #segmentBytes: number
  readonly #files = new Map<string, File>()
  #log: Wal | null = null
  #soon: (() => void)[] = []
  /** Pending file creations and removals. At a crash each may or may not have taken effect. */
  #pendingOperations = new Set<() => void>()
  /** The in-flight write to the log. */
  #writing: { readonly file: File; readonly patch: Patch } | null = null
  /** Where the last flush of the log begins, until the mark on the medium covers it. */
  #uncovered: { readonly file: File; readonly from: number } | null = null
  /** The medium's contents while the disk only pretends to flush; otherwise null. */
  #medium: Map<string, Uint8Array> | null = null
  /** A log flush has failed since the process started, so the process must fail-stop. */
  hasFailed = false
  /** How many writes to the log have ended. */
  flushes = 0
  isFailingNext = false
  isMisdirectingNext = false
  isMisreadingNext = false
  isFull = false
  stalledUntilMs = 0
  slowerByMs = 0

  /** `schedule` runs something later, unless the process has ended by then. */
  constructor(
    place: string,
    plan: DiskPlan,
    random: Random,
    nowMs: () => number,
    schedule: (atMs: number, run: () => void) => void,
    onFault: (kind: OneShotFault) => void = () => undefined,
    segmentBytes = SEGMENT_BYTES,
  ) {
    this.place = place
    this.#plan = plan
    this.#random = random
    this.#nowMs = nowMs
    this.#schedule = schedule
    this.#onFault = onFault
    this.#segmentBytes = segmentBytes
  }

  /** The process starts and reads its log. */
  start(): Result<readonly RecoveredRecord[], OpenFailureCode> {
    this.hasFailed = false
    this.isFailingNext = false
    const newId = Array.from({ length: 16 }, () => this.#random.integer(0, 16).toString(16)).join('')
    const identity = { clusterId: 'simulated', nodeId: this.place }
    const opened = openLog(this, {
      identity,
      newId,
      segmentBytes: this.#segmentBytes,
      hasLived: this.#log !== null,
      nowMs: this.#nowMs,
    })
    if (!opened.ok) return opened
    this.#log = opened.value.wal
    return ok([...opened.value.recovered])
  }

  get log(): Wal {
    return present(this.#log, 'the process has started')
  }

  /** The process dies. A random subset of the in-flight write's sectors and of the pending operations survives. */
  crash(): void {
    if (this.#writing !== null) {
      const { file, patch } = this.#writing
      this.#tear(file, patch)
      file.unflushed = file.unflushed.filter((each) => each !== patch)
    }
    for (const operation of this.#pendingOperations) if (this.#random.next() < 0.5) operation()
    this.#pendingOperations.clear()
    this.#writing = null
    this.#soon = []
    if (this.#medium === null) return
    this.#files.clear()
    for (const [name, data] of this.#medium) this.replace(name, data)
    this.#uncovered = null
  }

  /**
   * From now on flushes reach only the disk's cache, which a crash drops. The returned function ends this and writes
   * the cache out.
   */
  fakeFlushes(): () => void {
    this.#medium ??= new Map([...this.#files].map(([name, { data }]) => [name, data.slice()]))
    return () => {
      this.#medium = null
    }
  }

  /** Drops the page cache. Call it once the process is down. */
  losePower(): void {
    for (const file of this.#files.values()) {
      for (const { at, bytes } of [...file.unflushed.reverse(), ...file.lost]) file.data.set(bytes, at)
      file.unflushed = []
      file.lost = []
    }
  }

  /** Replaces the disk with an empty one. Call it once the process is down. */
  wipe(): void {
    this.#files.clear()
    this.#log = null
    this.#uncovered = null
    this.isMisdirectingNext = false
  }

  /**
   * Flips one durable bit. The last flush is spared while damage to it would be indistinguishable from a torn write
   * after a power loss (docs/internals/simulator.md).
   */
  flipBit(): void {
    const ranges = this.#corruptibleRanges(1)
    let at = this.#random.integer(
      0,
      ranges.reduce((sum, { end }) => sum + end, 0),
    )
    for (const { data, end } of ranges) {
      if (at >= 0 && at < end) data[at] = (data[at] as number) ^ (1 << this.#random.integer(0, 8))
      at -= end
    }
  }

  /**
   * Reads for an observer, without triggering or consuming a pending read fault. Returns null if the data is damaged.
   */
  inspect<Result>(read: () => Result): Result | null {
    const isMisreading = this.isMisreadingNext
    this.isMisreadingNext = false
    try {
      return read()
    } catch (error) {
      if (error instanceof DamagedRead) return null
      throw error
    } finally {
      this.isMisreadingNext = isMisreading
    }
  }

  get isFlushing(): boolean {
    return this.#writing !== null
  }

  /** The turn of the event loop ends. */
  endTurn(): void {
    if (this.#soon.length > 0) for (const run of this.#soon.splice(0)) run()
  }

  list(): readonly string[] {
    return [...this.#files.keys()]
  }

  read(name: string): Uint8Array | null {
    return this.#files.get(name)?.data.slice() ?? null
  }

  open(name: string): DiskFile {
    const file = present(this.#files.get(name), 'a file that is opened is there')
    const { data } = file
    return {
      bytes: data.length,
      read: (position, length) => {
        if (!this.isMisreadingNext) return data.slice(position, position + length)
        this.isMisreadingNext = false
        this.#onFault('misdirected-read')
        return new Uint8Array(length)
      },
      write: (bytes, position) => {
        write(file, bytes, position)
      },
      flush: () => {
        file.unflushed = []
      },
      writeDurably: (bytes, position, durable) => {
        this.#writeDurably(file, bytes, position, durable)
      },
      close: () => undefined,
    }
  }

  replace(name: string, data: Uint8Array): void {
    this.#files.set(name, { data: data.slice(), unflushed: [], lost: [] })
  }

  create(
    name: string,
    data: Uint8Array,
    bytes: number,
    created: (error: unknown, file: DiskFile | null) => void,
  ): void {
    let isMade = false
    this.#scheduleOperation(
      () => {
        const used = [...this.#files.values()].reduce((sum, file) => sum + file.data.length, 0)
        if (this.isFull || used + bytes > this.#plan.capacityBytes) return
        const whole = new Uint8Array(bytes)
        whole.set(data)
        this.replace(name, whole)
        isMade = true
      },
      () => {
        if (isMade) created(null, this.open(name))
        else created(new Error('ENOSPC'), null)
      },
    )
  }

  remove(name: string): void {
    this.#files.delete(name)
  }

  removeAsync(name: string, ended: () => void): void {
    this.#scheduleOperation(() => {
      this.remove(name)
    }, ended)
  }

  /** Runs at the end of the current event-loop turn. */
  soon(run: () => void): void {
    this.#soon.push(run)
  }

  later(ms: number, run: () => void): void {
    this.#schedule(quantise(this.#nowMs() + ms), run)
  }

  close(closed: () => void): void {
    closed()
  }

  #scheduleOperation(operation: () => void, done: () => void): void {
    this.#pendingOperations.add(operation)
    this.#schedule(this.#flushedAtMs(), () => {
      this.#pendingOperations.delete(operation)
      operation()
      done()
    })
  }

  #flushedAtMs(): number {
    const { flushMinMs, flushMeanMs } = this.#plan
    return quantise(
      Math.max(
        this.#nowMs() + flushMinMs + exponential(this.#random, Math.max(0, flushMeanMs - flushMinMs)) + this.slowerByMs,
        this.stalledUntilMs,
      ),
    )
  }

  #writeDurably(file: File, data: Uint8Array, position: number, durable: (error: unknown) => void): void {
    if (data.length === 0) return this.#flushMark(file, durable)
    const patch = write(file, data, position)
    this.#writing = { file, patch }
    this.#schedule(this.#flushedAtMs(), () => {
      this.#writing = null
      this.flushes++
      file.unflushed = []
      if (this.isFailingNext) return this.#failFlush(file, patch, durable)
      this.#uncovered = { file, from: position }
      if (this.isMisdirectingNext) this.#misdirect(data)
      durable(null)
    })
  }

  /** Only the mark is flushed without being written to. It covers what was durable when its flush began. */
  #flushMark(file: File, durable: (error: unknown) => void): void {
    const { unflushed } = file
    const covered = this.#uncovered
    this.#schedule(this.#flushedAtMs(), () => {
      file.unflushed = file.unflushed.filter((patch) => !unflushed.includes(patch))
      if (this.#uncovered === covered) this.#uncovered = null
      durable(null)
    })
  }

  /** A flush has failed. Its pages count as clean now: what is in them may still be read, until the power fails. */
  #failFlush(file: File, patch: Patch, durable: (error: unknown) => void): void {
    this.isFailingNext = false
    this.hasFailed = true
    this.#onFault('fsync-error')
    const end = patch.at + patch.bytes.length
    const read = file.data.slice(patch.at, end)
    this.#tear(file, patch)
    if (this.#random.next() < FAILED_BUT_READ_SHARE) {
      file.lost.push({ at: patch.at, bytes: file.data.slice(patch.at, end) })
      file.data.set(read, patch.at)
    }
    durable(new Error('EIO'))
  }

  /** File prefixes of at least `bytesMin` bytes that are in use and durable, and in which damage is detectable. */
  #corruptibleRanges(bytesMin: number): readonly { readonly data: Uint8Array; readonly end: number }[] {
    return [...this.#files].flatMap(([name, file]) => {
      let end = file.data.length
      while (end > 0 && file.data[end - 1] === 0) end--
      if (file === this.#writing?.file) end = Math.min(end, this.#writing.patch.at)
      if (file === this.#uncovered?.file) end = Math.min(end, this.#uncovered.from)
      return name === MARK || end < bytesMin ? [] : [{ data: file.data, end }]
    })
  }

  /** Also writes the first sector of the completed flush over a random other sector. */
  #misdirect(data: Uint8Array): void {
    const { sectorBytes } = this.#plan
    const place = pick(this.#random, this.#corruptibleRanges(sectorBytes))
    if (place === undefined) return
    this.isMisdirectingNext = false
    this.#onFault('misdirected-write')
    place.data.set(
      data.subarray(0, sectorBytes),
      this.#random.integer(0, Math.floor(place.end / sectorBytes)) * sectorBytes,
    )
  }

  /** Reverts a random subset of a write's sectors to their old contents. */
  #tear(file: File, { at: from, bytes }: Patch): void {
    const { sectorBytes, tornShare } = this.#plan
    const to = from + bytes.length
    let [persisted, reverted] = [0, 0]
    for (let at = from; at < to;) {
      const next = Math.min(to, at + sectorBytes - (at % sectorBytes))
      if (this.#random.next() < tornShare) persisted++
      else {
        file.data.set(bytes.subarray(at - from, next - from), at)
        reverted++
      }
      at = next
    }
    if (persisted > 0 && reverted > 0) this.counts.tornWrites++
    else if (reverted > 0) this.counts.lostWrites++
  }
}

/** Writes to the page cache, and returns the medium's contents of that range. */
function write(file: File, data: Uint8Array, at: number): Patch {
  const known = file.unflushed.find((patch) => patch.at === at && patch.bytes.length === data.length)
  const patch = known ?? { at, bytes: file.data.slice(at, at + data.length) }
  if (known === undefined) file.unflushed.push(patch)
  file.data.set(data, at)
  // Pages that are written again are no longer clean.
  for (const { at: lostAt, bytes } of file.lost) {
    const from = Math.max(at, lostAt)
    const to = Math.min(at + data.length, lostAt + bytes.length)
    if (from < to) bytes.set(data.subarray(from - at, to - at), from - lostAt)
  }
  return patch
}
