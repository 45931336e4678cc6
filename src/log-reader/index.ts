/** Streams files and archives into a digest, for the command line and the window. Nothing is written to disk. */
import { isTelling, LOG_FILE_LIMITS as LIMITS, type SkippedFile } from '#contract/log-files'
import { fail, ok, oneLine, t, type Failure, type Result } from '#core/base'
import { Digester, DIGEST_LIMITS, logDecoder, type MemberDigest } from '#core/log-files'
import { metered, Unreadable, type Bytes, type Slices } from './bytes'
import { refusalOf } from './refusal'
import { Halt, unpack, type Inflate, type Visitor } from './unpack'

export { bytesOf, CHUNK_BYTES, Unreadable, type Bytes, type Slices } from './bytes'
export { inflateInBrowser } from './browser-inflate'
export type { Inflate }

export interface LogSource {
  readonly name: string
  /** Default: what its lines or its name tell. */
  readonly member?: string | undefined
  /** It lies in a directory that was given. */
  readonly isFound?: boolean
  /** Not read before its turn. Throws `Unreadable`. */
  readonly bytes: Bytes
  readonly slices?: Slices | undefined
}

export interface ReadOptions {
  readonly inflate: Inflate
  /** Gets the bytes read from all sources so far. The reading waits for it, and ends if it returns false. */
  onProgress(name: string, readBytes: number): boolean | Promise<boolean>
  /** Tells whether any of these is an engine's log. Asked only if another file could not be read. */
  hasLog(digests: MemberDigest[]): Promise<boolean>
}

export interface ReadLogs {
  readonly digests: MemberDigest[]
  readonly skipped: readonly SkippedFile[]
}

/** The files in an archive may each stay below the limit on expansion. */
const FREE_FILES = 4

class Reading implements Visitor {
  readonly inflate: Inflate
  readonly digester = new Digester()
  readonly skipped = new Map<string, Unreadable>()
  /** Why the whole reading was given up. */
  failure: Failure | undefined
  hasWholeFile = false
  /** The files that were begun, and not read to their end. */
  readonly #unfinished = new Set<string>()
  readonly #options: ReadOptions
  #member: string | undefined
  #isFound = false
  #fileCount = 0
  #readBytes = 0
  #source = { packed: 0, unpacked: 0 }

  constructor(options: ReadOptions) {
    this.#options = options
    this.inflate = options.inflate
  }

  async add({ name, member, isFound = false, bytes, slices }: LogSource): Promise<void> {
    const source = (this.#source = { packed: 0, unpacked: 0 })
    this.#member = member
    this.#isFound = isFound
    // Parts of a ZIP archive are read more than once.
    const count = (length: number): void => {
      const added = Math.min(length, (slices?.size ?? Infinity) - source.packed)
      source.packed += added
      this.#readBytes += added
    }
    const counted = slices && {
      size: slices.size,
      read(offset: number, length: number): Promise<Uint8Array> {
        count(length)
        return slices.read(offset, length)
      },
    }
    try {
      await unpack({ name, bytes: metered(bytes, count), slices: counted }, this)
    } catch (error) {
      if (!(error instanceof Halt)) throw error
      this.skip(name, new Unreadable('too-large'))
    }
  }

  onEntry(): void {
    if (++this.#fileCount > LIMITS.filesMax) this.#refuse(t`At most ${LIMITS.filesMax} files can be read.`)
    if (this.digester.isFull) this.#refuse(t`At most ${DIGEST_LIMITS.logsMax} different logs can be read.`)
  }

  onUnpacked(length: number): void {
    const bytesMax = Math.max(FREE_FILES * LIMITS.expandedBytesFree, LIMITS.expansionMax * this.#source.packed)
    if ((this.#source.unpacked += length) > bytesMax) throw new Halt()
  }

  async read(name: string, head: Uint8Array, bytes: Bytes, isInArchive: boolean): Promise<void> {
    const decoder = logDecoder(head, name)
    if (!decoder.ok) throw new Unreadable('binary', { ...decoder.error, code: 'invalid-input' })
    this.digester.beginFile(name, this.#member, this.#isFound || isInArchive)
    this.#unfinished.add(name)
    for await (const chunk of bytes) {
      this.digester.write(decoder.value(chunk))
      if (await this.#options.onProgress(name, this.#readBytes)) continue
      this.failure = fail('cancelled', t`The reading was cancelled.`).error
      throw new Halt()
    }
    this.#unfinished.delete(name)
    if (!this.digester.endFile()) throw new Unreadable('not-a-log')
    this.hasWholeFile = true
  }

  skip(name: string, why: Unreadable): void {
    this.skipped.set(oneLine(name), why)
  }

  /** A digest may be named after a file that a wrapper mentions, within the file that was read. */
  isWhole({ file, laterFiles = [] }: MemberDigest): boolean {
    const unfinished = [...this.#unfinished]
    return [file, ...laterFiles].some((path) => !unfinished.some((each) => `${path}/`.startsWith(`${each}/`)))
  }

  #refuse(message: ReturnType<typeof t>): never {
    this.failure = fail('invalid-input', message, t`Choose the directories or files that hold the logs.`).error
    throw new Halt()
  }
}

/** Fails if no log can be read whole, or if there are too many. What precedes the damage in a file is kept. */
export async function readLogs(sources: Iterable<LogSource>, options: ReadOptions): Promise<Result<ReadLogs>> {
  const reading = new Reading(options)
  for (const source of sources) {
    await reading.add(source)
    if (reading.failure) return { ok: false, error: reading.failure }
  }
  const skipped = [...reading.skipped].map(([file, { reason }]) => ({ file, reason }))
  if (!reading.hasWholeFile) return refusalOf(reading.skipped)
  const digests = reading.digester.finish()
  const isInDoubt = skipped.some(({ reason }) => isTelling(reason))
  if (isInDoubt && !(await options.hasLog(digests.filter((each) => reading.isWhole(each)))))
    return refusalOf(reading.skipped)
  return ok({ digests, skipped })
}
