/** Lists and verifies the audit log. Both only read, need no lock, and hold a bounded part of the file. */
import { existsSync } from 'node:fs'
import { open, type FileHandle } from 'node:fs/promises'
import type { AuditEntry, AuditVerdict } from '#contract/audit'
import { errorCode, fail, ok, redactFields, t, type Result } from '#core/base'
import {
  EMPTY,
  follow,
  isAfterRedaction,
  LINE_BYTES_MAX,
  logFile,
  parseEntry,
  readHead,
  splitLines,
  type Head,
} from './chain'
import { Unsealed } from './redaction'

const CHUNK_BYTES = 256 * 1024

async function readChunk(log: FileHandle, start: number, length = CHUNK_BYTES): Promise<Buffer> {
  const { buffer, bytesRead } = await log.read(Buffer.allocUnsafe(length), 0, length, start)
  return buffer.subarray(0, bytesRead)
}

/** Yields the complete lines in batches. A last line without its newline is a write that was interrupted. */
async function* oldestFirst(log: FileHandle | null): AsyncGenerator<Buffer[]> {
  let rest: Buffer = Buffer.alloc(0)
  for (let start = 0, chunk; log && (chunk = await readChunk(log, start)).length > 0; start += chunk.length) {
    const lines = splitLines(Buffer.concat([rest, chunk]))
    rest = lines.pop()?.subarray(0, LINE_BYTES_MAX) ?? rest
    yield lines
  }
}

async function* newestFirst(log: FileHandle | null): AsyncGenerator<Buffer[]> {
  let rest: Buffer = Buffer.alloc(0)
  for (let end = (await log?.stat())?.size ?? 0; log && end > 0; end -= CHUNK_BYTES) {
    const start = Math.max(0, end - CHUNK_BYTES)
    const lines = splitLines(Buffer.concat([await readChunk(log, start, end - start), rest]))
    if (start > 0) rest = lines.shift()?.subarray(0, LINE_BYTES_MAX) ?? rest
    yield lines.reverse()
  }
}

async function withLog<Value>(
  directory: string,
  read: (log: FileHandle | null) => Promise<Value>,
): Promise<Result<Value, 'internal'>> {
  let log: FileHandle | null = null
  try {
    log = await open(logFile(directory)).catch((error: unknown) => {
      if (errorCode(error) === 'ENOENT') return null
      throw error
    })
    return ok(await read(log))
  } catch (error) {
    const message = t`The audit log in ${directory} cannot be read (${errorCode(error)}).`
    return fail('internal', message, t`Check the owner and permissions of its files.`)
  } finally {
    await log?.close()
  }
}

/** Newest first. Lines that are no entries are skipped: `verifyLog` reports them. */
export const listEntries = (
  directory: string,
  { clusterId, limit }: { readonly clusterId?: string; readonly limit: number },
): Promise<Result<AuditEntry[], 'internal'>> =>
  withLog(directory, async (log) => {
    const entries: AuditEntry[] = []
    for await (const lines of newestFirst(log))
      for (const line of lines) {
        const entry = line.includes(clusterId ?? '{') ? redactFields(parseEntry(line), ['failure']) : null
        if (entry && (clusterId ?? entry.clusterId) === entry.clusterId && entries.push(entry) === limit) return entries
      }
    return entries
  })

/** `noted` is a hash that the log must still contain. The verdict's head is that of the intact part. */
export const verifyLog = (directory: string, noted?: string): Promise<Result<AuditVerdict, 'internal'>> =>
  withLog(directory, async (log) => {
    // A running console writes the log before the head, so the head is read before the log.
    const kept = readHead(directory)
    let head: Head = EMPTY
    /** It stays behind `head` from a redacted entry to its seal. */
    let intact = head
    let hasNoted = noted === undefined
    let unsealed = new Unsealed()
    let redaction: AuditVerdict['redaction']
    let isNotedUnsealed = false
    const verdict = (kind?: NonNullable<AuditVerdict['fault']>['kind'], after = head): AuditVerdict => ({
      entries: intact.sequence,
      head: intact === EMPTY ? null : intact.hash,
      fault: kind === undefined ? null : { kind, line: after.sequence + 1 },
      ...(redaction && { redaction }),
    })
    for await (const lines of oldestFirst(log))
      for (const line of lines) {
        const next = follow(head, line) ?? unsealed.take(head, line)
        if (next === null) return verdict((parseEntry(line)?.sequence ?? 0) > head.sequence + 1 ? 'missing' : 'changed')
        if (typeof kept === 'object' && kept.sequence === next.sequence && kept.hash !== next.hash)
          return verdict('changed')
        head = next
        if (unsealed.isSealedBy(line)) {
          redaction = { lines: [...(redaction?.lines ?? []), ...unsealed.lines], isAfterHead: isNotedUnsealed }
          unsealed = new Unsealed()
        }
        if (unsealed.lines.length === 0) intact = head
        if (head.hash !== noted?.toLowerCase()) continue
        hasNoted = true
        isNotedUnsealed ||= intact !== head
        if (isNotedUnsealed && isAfterRedaction(head.hash)) return verdict('changed', intact)
      }
    if (intact !== head) return verdict('changed', intact)
    const reachesKept =
      typeof kept === 'object'
        ? kept.sequence <= head.sequence && (kept.sequence > 0 || kept.hash === EMPTY.hash)
        : kept === 'missing' && !existsSync(logFile(directory))
    return verdict(reachesKept && hasNoted ? undefined : 'cut')
  })
