/**
 * The files of one operation. `ID.journal` holds the plan and then the records of its run, one to a line, each after
 * its CRC-32. `ID.basis` holds what the plan was derived from, until the run can no longer be continued.
 */
import fs from 'node:fs'
import path from 'node:path'
import { crc32 } from 'node:zlib'
import type { Plan } from '#contract/plans'
import { fromJson, toJson, utf8Encode } from '#core/base'
import { flushDirectory, replaceFile, writeDurably } from '../platform/data-directory/durable-files'
import type { Addition } from './added-step'
import type { JournalRecord } from './progress'
import type { ClusterSnapshot, VerbRequest } from './verb'

export interface JournalHeader {
  readonly version: 1
  readonly plan: Plan
  readonly safePoints: readonly number[]
  /** Why the plan of another server was stored without its basis. */
  readonly foreign?: 'file' | 'host-commands'
}

/** The arguments of `Verb.plan`, and the steps that other domains add. */
export interface PlanBasis {
  readonly snapshot: ClusterSnapshot
  readonly request: VerbRequest
  readonly facts: unknown
  readonly additions?: readonly Addition[]
}

const RESERVED_BYTES = { base: 64 * 1024, perStep: 2 * 1024 }

const checksum = (json: string): string => crc32(utf8Encode(json)).toString(16).padStart(8, '0')
function encode(value: unknown): string {
  const json = toJson(value)
  return `${checksum(json)} ${json}\n`
}
/** Returns undefined for a damaged line. */
const decode = (line: string): unknown =>
  line.slice(0, 8) === checksum(line.slice(9)) ? fromJson(line.slice(9)) : undefined

/** Changes the values of a journal or a basis that is not in use. `change` returns the same value to keep it. */
export function rewriteValues(file: string, change: (value: unknown) => unknown): void {
  const before = fs.readFileSync(file, 'utf8')
  const lines = before.split('\n').map((line) => {
    const value = decode(line)
    const changed = value === undefined ? value : change(value)
    return changed === value ? line : encode(changed).trimEnd()
  })
  const after = lines.join('\n')
  const written = after === before ? null : replaceFile(file, after)
  if (written?.ok === false) throw new Error(written.error.message)
}

/** Every method throws on a disk error. */
export class Journal {
  readonly header: JournalHeader
  readonly #directory: string
  /** Where the next record goes. Reserved space follows it. */
  #endBytes: number

  private constructor(directory: string, header: JournalHeader, endBytes: number) {
    this.#directory = directory
    this.header = header
    this.#endBytes = endBytes
  }

  /** Without a basis, the operation can be shown but not run. */
  static create(directory: string, header: JournalHeader, basis: PlanBasis | null): Journal {
    const line = encode(header)
    const journal = new Journal(directory, header, Buffer.byteLength(line))
    try {
      fs.mkdirSync(directory, { recursive: true, mode: 0o700 })
      if (basis !== null) writeDurably(journal.#file('basis'), encode(basis))
      writeDurably(journal.#file('journal'), line)
      flushDirectory(directory)
    } catch (error) {
      journal.delete()
      throw error
    }
    return journal
  }

  /** Ignores a last record that a crash has cut. Throws if any other is damaged, or the format is unknown. */
  static read(file: string): { readonly journal: Journal; readonly records: readonly JournalRecord[] } {
    const lines = fs.readFileSync(file, 'utf8').trimEnd().split('\n')
    if (decode(lines.at(-1) ?? '') === undefined) lines.pop()
    const [header, ...records] = lines.map(decode) as [Partial<JournalHeader>?, ...(JournalRecord | undefined)[]]
    if (header?.version !== 1 || records.includes(undefined)) throw new Error('it is damaged, or of a newer format')
    const endBytes = Buffer.byteLength(lines.join('\n')) + 1
    return {
      journal: new Journal(path.dirname(file), header as JournalHeader, endBytes),
      records: records as JournalRecord[],
    }
  }

  readBasis(): PlanBasis {
    const basis = decode(fs.readFileSync(this.#file('basis'), 'utf8').trimEnd())
    if (basis === undefined) throw new Error('its basis is damaged')
    return basis as PlanBasis
  }

  /** Allocates the space of a whole run, so that a disk that fills up meanwhile does not stop its records. */
  reserve(): void {
    this.#write(`\n${' '.repeat(RESERVED_BYTES.base + RESERVED_BYTES.perStep * this.header.plan.steps.length)}`, -1)
  }

  append(record: JournalRecord): void {
    this.#endBytes += this.#write(encode(record))
  }

  /** Replaces all records. */
  rewrite(records: readonly JournalRecord[]): void {
    const content = [this.header, ...records].map(encode).join('')
    const written = replaceFile(this.#file('journal'), content)
    if (!written.ok) throw new Error(written.error.message)
    this.#endBytes = Buffer.byteLength(content)
  }

  /** Frees the reserved space and the basis of a run that is over. */
  seal(): void {
    fs.truncateSync(this.#file('journal'), this.#endBytes)
    fs.rmSync(this.#file('basis'), { force: true })
  }

  delete(): void {
    for (const kind of ['journal', 'basis'] as const) fs.rmSync(this.#file(kind), { force: true })
  }

  #file(kind: 'journal' | 'basis'): string {
    return path.join(this.#directory, `${this.header.plan.id}.${kind}`)
  }

  #write(text: string, offset = 0): number {
    const bytes = Buffer.from(text)
    const descriptor = fs.openSync(this.#file('journal'), 'r+')
    try {
      // On a nearly full disk, one write takes only a part.
      for (let at = 0; at < bytes.length;)
        at += fs.writeSync(descriptor, bytes, at, bytes.length - at, this.#endBytes + offset + at)
      fs.fdatasyncSync(descriptor)
    } finally {
      fs.closeSync(descriptor)
    }
    return bytes.length
  }
}
