/**
 * Removes the secrets that earlier releases wrote into the log (docs/reference/audit.md). A redacted entry keeps its
 * hash, so that saved heads stay valid. That hash no longer fits it, so a later entry, the seal, vouches for its bytes.
 */
import { createHash } from 'node:crypto'
import type { AuditRecord } from '#contract/audit'
import { redactFields } from '#core/base'
import { EMPTY, follow, hasNonce, NEWLINE, parseEntry, splitLines, type Head } from './chain'

const SEAL = 'audit.redacted'
/** Only this kind of entry has ever quoted a member or a host. */
const QUOTING = 'operations.ended'
const REDACTED = /,"redacted":true,"hash":"[0-9a-f]{64}"\}$/

/** The redacted lines that await their seal. */
export class Unsealed {
  readonly lines: number[] = []
  readonly #digest = createHash('sha256')

  /** Returns the head after `line`, or null unless it is a redacted entry in this place. */
  take(previous: Head, line: Buffer): Head | null {
    const entry = REDACTED.test(line.toString()) ? parseEntry(line) : null
    if (entry?.action !== QUOTING || entry.sequence !== previous.sequence + 1) return null
    this.lines.push(entry.sequence)
    this.#digest.update(previous.hash).update(line)
    return { sequence: entry.sequence, hash: entry.hash }
  }

  seal(): AuditRecord {
    const details = { entries: this.lines.length, digest: this.#digest.copy().digest('hex') }
    return { caller: 'quorate', action: SEAL, clusterId: null, details, outcome: 'ok' }
  }

  isSealedBy(line: Buffer): boolean {
    const entry = this.lines.length > 0 && line.includes(SEAL) ? parseEntry(line) : null
    return entry?.action === SEAL && entry.details['digest'] === this.seal().details['digest']
  }
}

/** Returns the log without its secrets, and the seal to append; null if it has none. */
export function redactLog(log: Buffer): { readonly content: Buffer; readonly seal: AuditRecord } | null {
  const unsealed = new Unsealed()
  let previous = EMPTY
  let isChanged = false
  const lines = splitLines(log).map((line) => {
    const [entry, before] = [parseEntry(line), previous]
    if (entry === null) return line
    previous = entry
    const { hash, ...fields } = entry
    const details = redactFields(entry.details, ['failure'])
    if (details === entry.details || hasNonce(line) || REDACTED.test(line.toString())) return line
    isChanged = true
    // An entry that had been tampered with gets no mark, and so still fails.
    const mark = follow(before, line) && { redacted: true }
    const redacted = Buffer.from(JSON.stringify({ ...fields, details, ...mark, hash }))
    unsealed.take(before, redacted)
    return redacted
  })
  if (!isChanged) return null
  const content = Buffer.concat(lines.flatMap((line) => [line, Buffer.of(NEWLINE)])).subarray(0, -1)
  return { content, seal: unsealed.seal() }
}
