/**
 * The audit log: append-only, and chained by hash. Its head is kept in a file of its own, which is written after each
 * entry, so a crash leaves the log at most one entry ahead.
 */
import fs from 'node:fs'
import type { auditContract, AuditEntry, AuditRecord } from '#contract/audit'
import { errorCode } from '#core/base'
import type { Handlers } from '#wire/handlers'
import { flushDirectory, writeDurably, type DataDirectory } from '../../platform/data-directory'
import {
  EMPTY,
  follow,
  formatEntry,
  formatHead,
  hasNonce,
  headFile,
  LINE_BYTES_MAX,
  logFile,
  NEWLINE,
  parseEntry,
  readHead,
  type Head,
} from './chain'
import { listEntries, verifyLog } from './read'
import { redactLog } from './redaction'

const PENDING_MAX = 1_000
const RETRY_MS = 10_000
/** Ends a line that someone cut, so that the next entry is readable and the cut still shows. */
const CUT_MARK = ' [cut]\n'

export interface AuditPorts {
  readonly directory: Pick<DataDirectory, 'path' | 'isReadOnly'>
  readonly nowMs: () => number
  readonly nameOf: (clusterId: string) => string | null
  /** Called with the error code when a write fails, and with null when all entries are written. */
  readonly onFailure: (reason: string | null) => void
}

/** Returns the last complete line, if any, and the length of the log with and without what follows that line. */
function readTail(file: string): { readonly line: Buffer | null; readonly end: number; readonly size: number } {
  const descriptor = fs.openSync(file, 'a+', 0o600)
  try {
    const { size } = fs.fstatSync(descriptor)
    const tail = Buffer.alloc(Math.min(size, 2 * LINE_BYTES_MAX))
    fs.readSync(descriptor, tail, 0, tail.length, size - tail.length)
    const newline = tail.lastIndexOf(NEWLINE)
    const before = tail.subarray(0, Math.max(0, newline))
    const line = newline < 0 ? null : before.subarray(before.lastIndexOf(NEWLINE) + 1)
    return { line, end: size - tail.length + newline + 1, size }
  } finally {
    fs.closeSync(descriptor)
  }
}

export class AuditLog {
  readonly #ports: AuditPorts
  readonly #directory: string
  /** Entries that are not written yet, oldest first. */
  readonly #pending: Omit<AuditEntry, keyof Head>[] = []
  /** The content of the head's file. Null until the first write. */
  #kept: Head | null = null
  #retry: NodeJS.Timeout | undefined
  #isClosed: boolean

  constructor(ports: AuditPorts) {
    this.#ports = ports
    this.#directory = ports.directory.path
    this.#isClosed = ports.directory.isReadOnly
  }

  readonly handlers = {
    'audit.list': (query) => listEntries(this.#directory, query),
    'audit.verify': ({ head }) => verifyLog(this.#directory, head),
  } satisfies Handlers<typeof auditContract>

  /** Never throws. An entry that cannot be written is tried again. `formerName` is for a cluster that is gone. */
  readonly record = ({ caller, action, clusterId, details, outcome }: AuditRecord, formerName?: string): void => {
    const { nowMs, nameOf } = this.#ports
    const clusterName = formerName ?? (clusterId === null ? null : nameOf(clusterId))
    const fits = Buffer.byteLength(JSON.stringify(details)) < LINE_BYTES_MAX / 2
    if (this.#pending.length < PENDING_MAX)
      this.#pending.push({
        atMs: nowMs(),
        caller,
        action,
        clusterId,
        clusterName,
        details: fits ? details : {},
        outcome,
      })
    this.#flush()
  }

  /** Nothing is written afterwards, because another console may hold the directory. */
  close(): void {
    if (this.#pending.length > 0) this.#flush()
    clearTimeout(this.#retry)
    this.#isClosed = true
  }

  /**
   * Removes the secrets that an earlier release has written. It precedes every entry of this one, whose hash rules out
   * a later redaction. Throws on a disk error, and then leaves the log as it was.
   */
  redactOlderEntries(): void {
    const file = logFile(this.#directory)
    const last = fs.existsSync(file) ? readTail(file).line : null
    if (last === null || hasNonce(last) || redactLog(fs.readFileSync(file)) === null) return
    // The repair may change the log.
    const head = this.#recover()
    const redacted = redactLog(fs.readFileSync(file))
    if (redacted === null) return
    const { caller, action, clusterId, details, outcome } = redacted.seal
    const atMs = this.#ports.nowMs()
    const seal = formatEntry(head, { atMs, caller, action, clusterId, clusterName: null, details, outcome })
    try {
      writeDurably(`${file}.new`, Buffer.concat([redacted.content, Buffer.from(seal.line)]))
      fs.renameSync(`${file}.new`, file)
    } finally {
      fs.rmSync(`${file}.new`, { force: true })
    }
    flushDirectory(this.#directory)
    this.#keep(seal.head)
  }

  #flush(): void {
    if (this.#isClosed) return
    clearTimeout(this.#retry)
    try {
      this.redactOlderEntries()
      let head = this.#recover()
      for (let fields; (fields = this.#pending[0]);) {
        const entry = formatEntry(head, fields)
        writeDurably(logFile(this.#directory), entry.line, 'a')
        this.#pending.shift()
        head = this.#keep(entry.head)
      }
      this.#ports.onFailure(null)
    } catch (error) {
      this.#retry = setTimeout(() => this.#flush(), RETRY_MS).unref()
      this.#ports.onFailure(errorCode(error))
    }
  }

  /**
   * Repairs what a crash or a full disk left, and returns the head to continue from. That is the kept head even if the
   * log no longer reaches it, so that the chain stays broken where entries were cut.
   */
  #recover(): Head {
    const kept = (this.#kept ??= this.#loadHead())
    const file = logFile(this.#directory)
    const { line, end, size } = readTail(file)
    const ahead = line && follow(kept, line)
    const head = ahead ? this.#keep(ahead) : kept
    if (end === size) return head
    const isTorn = line === null ? head.sequence === 0 : parseEntry(line)?.hash === head.hash
    if (isTorn) fs.truncateSync(file, end)
    else writeDurably(file, CUT_MARK, 'a')
    return head
  }

  /** The head's file is created before the log, so a log without it has been tampered with. */
  #loadHead(): Head {
    const kept = readHead(this.#directory)
    if (typeof kept === 'object') return kept
    const file = logFile(this.#directory)
    if (kept === 'invalid' || fs.existsSync(file)) writeDurably(file, CUT_MARK, 'a')
    this.#keep(EMPTY)
    // A power failure must not leave a later head without a log.
    writeDurably(file, '', 'a')
    flushDirectory(this.#directory)
    return EMPTY
  }

  #keep(head: Head): Head {
    const file = headFile(this.#directory)
    writeDurably(`${file}.new`, formatHead(head))
    fs.renameSync(`${file}.new`, file)
    flushDirectory(this.#directory)
    return (this.#kept = head)
  }
}
