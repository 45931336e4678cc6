/** The format of the audit log and of its head (docs/reference/audit.md). */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import path from 'node:path'
import * as v from 'valibot'
import type { AuditEntry } from '#contract/audit'
import { errorCode } from '#core/base'

export const logFile = (directory: string): string => path.join(directory, 'audit.log')
export const headFile = (directory: string): string => path.join(directory, 'audit.head')

export const NEWLINE = 0x0a
/** No entry is longer, so readers need not hold more of a line. */
export const LINE_BYTES_MAX = 256 * 1024

/** The last entry of a chain. */
export type Head = Pick<AuditEntry, 'sequence' | 'hash'>
export const EMPTY: Head = { sequence: 0, hash: '0'.repeat(64) }

const entrySchema = v.object({
  sequence: v.number(),
  atMs: v.number(),
  caller: v.string(),
  action: v.string(),
  clusterId: v.nullable(v.string()),
  clusterName: v.nullable(v.string()),
  details: v.record(v.string(), v.union([v.string(), v.number(), v.boolean()])),
  outcome: v.string(),
  hash: v.string(),
})

const hashOf = (previous: Head, body: string | Buffer): string =>
  createHash('sha256').update(previous.hash).update(body).digest('hex')
const endingOf = (hash: string): string => `,"hash":"${hash}"}`
const ENDING_BYTES = endingOf(EMPTY.hash).length

/**
 * Whether a hash is that of an entry with a nonce, which follows any redaction. A saved head is all that a forger
 * cannot change, so it must tell by itself that no later redaction is genuine. One in 1,024 older hashes passes too.
 */
export const isAfterRedaction = (hash: string): boolean => hash < '004'
export const hasNonce = (line: Buffer): boolean =>
  /,"nonce":\d+$/.test(line.subarray(0, -ENDING_BYTES).toString('latin1'))

export function formatEntry(previous: Head, fields: Omit<AuditEntry, keyof Head>): { line: string; head: Head } {
  const sequence = previous.sequence + 1
  const start = `${JSON.stringify({ sequence, ...fields }).slice(0, -1)},"nonce":`
  const started = createHash('sha256').update(previous.hash).update(start)
  for (let nonce = 0; ; nonce += 1) {
    const hash = started.copy().update(String(nonce)).digest('hex')
    if (isAfterRedaction(hash)) return { line: `${start}${String(nonce)}${endingOf(hash)}\n`, head: { sequence, hash } }
  }
}

/** Returns the head after `line`, or null unless it follows `previous`. Bytes are hashed, not their parsed meaning. */
export function follow(previous: Head, line: Buffer): Head | null {
  const hash = hashOf(previous, line.subarray(0, -ENDING_BYTES))
  const isNext = line.subarray(-ENDING_BYTES).toString('latin1') === endingOf(hash)
  return isNext && line.toString('latin1', 0, 32).startsWith(`{"sequence":${String(previous.sequence + 1)},`)
    ? { sequence: previous.sequence + 1, hash }
    : null
}

/** The last part is what follows the last newline. */
export function splitLines(bytes: Buffer): Buffer[] {
  const parts: Buffer[] = []
  let start = 0
  for (let end; (end = bytes.indexOf(NEWLINE, start)) >= 0; start = end + 1) parts.push(bytes.subarray(start, end))
  return [...parts, bytes.subarray(start)]
}

export function parseEntry(line: Buffer): AuditEntry | null {
  try {
    return v.parse(entrySchema, JSON.parse(line.toString()))
  } catch {
    return null
  }
}

export const formatHead = ({ sequence, hash }: Head): string => `${String(sequence)} ${hash}\n`

/** Throws if the file exists and cannot be read. */
export function readHead(directory: string): Head | 'missing' | 'invalid' {
  try {
    const [, sequence, hash] =
      /^(0|[1-9]\d{0,14}) ([0-9a-f]{64})\n$/.exec(readFileSync(headFile(directory), 'latin1')) ?? []
    return hash === undefined ? 'invalid' : { sequence: Number(sequence), hash }
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return 'missing'
    throw error
  }
}
