/**
 * The history writer mediates all disk access: it opens the file, retries after disk errors, replaces a corrupt file at
 * runtime, and buffers data in memory until it can be written. Disk errors never throw.
 */
import { fail, ok, t, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { Sample, LocalizedMessage } from '#core/observe'
import { fileIdentity, openDatabase, quarantineFile, classifyDiskError, type DiskError } from './database'
import { DocumentCache } from './documents'
import { HISTORY_LIMITS } from './limits'
import { Stores } from './stores'

export interface HistoryLog {
  info(text: string): void
  warn(text: string): void
  error(text: string): void
}

export interface HistoryWriterOptions {
  readonly file: string
  readonly nativeBinding: string | null
  readonly now: () => number
  readonly log: HistoryLog
  /** Called when recording stops or resumes, or a file is moved aside. */
  readonly onChange: () => void
  /** Called when a file is opened, before anything is recorded in it. */
  readonly onNewFile: (stores: Stores) => void
}

type Write = (stores: Stores) => void

export const UNAVAILABLE_HINT = t`Check the data directory’s permissions and free space.`

export const cannotRead = (): Result<never, 'unavailable'> =>
  fail('unavailable', t`The history cannot be read now.`, UNAVAILABLE_HINT)

const errorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error))

export class HistoryWriter {
  readonly documents = new DocumentCache()
  private readonly options: HistoryWriterOptions
  private stores: Stores | null = null
  private pendingWrites: Write[] = []
  private pendingObservations: {
    clusterId: string
    observation: NodeObservation | null
    samples: readonly Sample[]
  }[] = []
  private failedAtMs = Number.NEGATIVE_INFINITY
  private closed = false
  private replacing = false
  private isBatching = false
  private identity: string | null = null
  private appendsSinceFlush = 0
  diskError: DiskError | null = null
  replacedFileNotice: LocalizedMessage | null = null

  constructor(options: HistoryWriterOptions) {
    this.options = options
    this.open()
  }

  /** Buffers data until its cluster is flushed. Returns true if that should happen at once. */
  append(clusterId: string, observation: NodeObservation | null, samples: readonly Sample[]): boolean {
    if (this.closed) return false
    if (this.stores === null) {
      this.pendingObservations.push({ clusterId, observation, samples })
      if (this.pendingObservations.length > HISTORY_LIMITS.pendingObservationsMax) this.pendingObservations.shift()
      return false
    }
    this.appendsSinceFlush += 1
    if (this.diskError !== null && this.appendsSinceFlush > HISTORY_LIMITS.pendingObservationsMax) {
      this.stores.observations.discardPending()
      this.stores.samples.discardPending()
      this.stores.activity.discardPending()
      this.appendsSinceFlush = 0
    }
    const isUrgent = observation !== null && this.stores.observations.append(observation)
    return this.stores.samples.append(clusterId, samples) || isUrgent
  }

  /** Returns true if the write is on disk, or false if it is queued in memory. Writes must be idempotent. */
  writeDurably(write: Write): boolean {
    if (this.closed) return false
    this.pendingWrites.push(write)
    if (this.pendingWrites.length > HISTORY_LIMITS.pendingWritesMax) this.pendingWrites.shift()
    return !this.isBatching && !this.isBackingOff() && this.attempt(() => this.drain())
  }

  /** Batches the durable writes of `work` into one transaction, which is on disk when this returns. */
  batch(work: () => void): void {
    if (this.isBatching) return work()
    this.isBatching = true
    try {
      work()
    } finally {
      this.isBatching = false
      if (this.pendingWrites.length > 0 && !this.closed && !this.isBackingOff()) this.attempt(() => this.drain())
    }
  }

  /** Runs a query, or upkeep that need not be retried. */
  read<Value>(work: (stores: Stores) => Value): Result<Value, 'unavailable'> {
    if (!this.closed && this.stores === null && !this.isBackingOff()) this.open()
    if (this.closed || this.stores === null) return cannotRead()
    try {
      return ok(work(this.stores))
    } catch (error) {
      this.handleError(error)
      return fail('unavailable', t`The history could not be read: ${errorMessage(error)}`, UNAVAILABLE_HINT)
    }
  }

  /** Writes what is queued, and the buffers of `due` as `Stores.flush` does. Returns false during a disk error. */
  flush(due: Set<string>, hasTime: () => boolean): boolean {
    if (this.closed || this.isBackingOff()) return false
    this.recreateIfDeleted()
    return this.attempt(() => {
      this.drain()
      if (this.diskError !== null) this.stores?.probe()
      if (due.size === 0) return
      this.stores?.flush(due, hasTime)
      this.appendsSinceFlush = 0
    })
  }

  close(): void {
    if (this.closed) return
    this.closed = true
    try {
      this.stores?.close()
    } catch (error) {
      this.options.log.warn(`history: the file was not closed cleanly: ${errorMessage(error)}`)
    }
    this.stores = null
  }

  private isBackingOff(): boolean {
    return this.diskError !== null && Math.abs(this.options.now() - this.failedAtMs) < HISTORY_LIMITS.retryAfterMs
  }

  private attempt(work: () => void): boolean {
    try {
      if (this.stores === null) this.open()
      if (this.stores === null) return false
      work()
      this.setDiskError(null)
      return true
    } catch (error) {
      this.handleError(error)
      return false
    }
  }

  private drain(): void {
    if (this.pendingWrites.length === 0 || this.stores === null) return
    try {
      this.stores.writeDurably(this.pendingWrites)
      this.pendingWrites = []
      return
    } catch (error) {
      if (classifyDiskError(error) !== null) throw error
    }
    // Not a disk error: retry one by one, so that the faulty write does not block the others.
    for (let write = this.pendingWrites[0]; write !== undefined; write = this.pendingWrites[0]) {
      try {
        this.stores.writeDurably([write])
      } catch (error) {
        if (classifyDiskError(error) !== null) throw error
        this.options.log.error(`history: a record could not be written: ${errorMessage(error)}`)
      }
      this.pendingWrites.shift()
    }
  }

  private open(quarantined?: string): void {
    const { file, nativeBinding, now, log } = this.options
    const opened = openDatabase(file, nativeBinding, now(), quarantined)
    if (!opened.ok) {
      if (this.diskError === null) log.warn(`history: ${opened.error.message}`)
      this.setDiskError(opened.error.code)
      return
    }
    const { db, notice } = opened.value
    this.identity = fileIdentity(file)
    try {
      this.stores = new Stores(db)
      this.options.onNewFile(this.stores)
      this.documents.load(db)
      if (notice !== null) this.replacedFileNotice = notice
      for (const { clusterId, observation, samples } of this.pendingObservations.splice(0))
        this.append(clusterId, observation, samples)
      this.setDiskError(null)
      if (notice !== null) this.options.onChange()
    } catch (error) {
      db.close()
      this.stores = null
      this.handleError(error)
      if (classifyDiskError(error) === null) this.setDiskError('unwritable')
    }
  }

  private handleError(error: unknown): void {
    const diskError = classifyDiskError(error)
    if (diskError === 'corrupt') this.replaceCorruptFile(error)
    else if (diskError === null) this.options.log.error(`history: ${errorMessage(error)}`)
    else this.setDiskError(diskError)
  }

  /** Creates a new file if the open one was deleted. Writes to a deleted file succeed but are lost. */
  private recreateIfDeleted(): void {
    const { file, log, onChange } = this.options
    if (this.stores === null || fileIdentity(file) === this.identity) return
    log.error(`history: ${file} was removed while it was in use`)
    try {
      this.stores.db.close()
    } catch (error) {
      log.warn(`history: the removed file was not closed cleanly: ${errorMessage(error)}`)
    }
    this.stores = null
    this.replacedFileNotice = { key: 'notice.history.removed', parameters: { file } }
    this.pendingWrites.unshift((stores) => this.documents.saveAll(stores.db))
    this.open()
    onChange()
  }

  /** Replaces a file that is found to be corrupt while in use. */
  private replaceCorruptFile(error: unknown): void {
    const { file, now, log } = this.options
    log.error(`history: the file is damaged and is set aside: ${errorMessage(error)}`)
    const isRepeated = this.replacing
    this.replacing = true
    try {
      this.stores?.db.close()
    } catch {
      // Closing a corrupt file may fail too; the rename below proceeds regardless.
    }
    this.stores = null
    let quarantined: string
    try {
      quarantined = quarantineFile(file, now())
      this.replacedFileNotice = { key: 'notice.history.set-aside-corrupt', parameters: { file: quarantined } }
    } catch (renameError) {
      log.error(`history: it could not be set aside: ${errorMessage(renameError)}`)
      this.replacing = false
      this.setDiskError('unwritable')
      return
    }
    this.pendingWrites.unshift((stores) => this.documents.saveAll(stores.db))
    // If the new file is corrupt too, wait for the next retry.
    if (isRepeated) this.setDiskError('corrupt')
    else this.open(quarantined)
    this.replacing = false
    this.options.onChange()
  }

  private setDiskError(diskError: DiskError | null): void {
    if (diskError !== null && !this.isBackingOff()) this.failedAtMs = this.options.now()
    if (diskError === this.diskError) return
    this.diskError = diskError
    this.options.onChange()
  }
}
