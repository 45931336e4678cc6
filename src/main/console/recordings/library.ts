/** The open recordings. Each is copied into a folder, with its description, and loaded when it is first read. */
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import path from 'node:path'
import { RECORDING_EXTENSION, RECORDING_LIMITS, recordingIdOf, type OpenRecording } from '#contract/recordings'
import { errorCode, fail, ok, t, type Result } from '#core/base'
import { createTopic } from '#wire/topic'
import type { ConsoleOptions } from '../options'
import { readObject } from '../platform/data-directory/format'
import type { LoadCode } from './load'
import { startReplay, type ReplayOptions, type ReplayWorker } from './replay-worker'

export const NOT_OPEN = fail('not-found', t`This recording is not open.`)
const TOO_MANY = fail(
  'too-many',
  t`At most ${RECORDING_LIMITS.openMax} recordings can be open.`,
  t`Close a recording first.`,
)

/** Every window gets all descriptions in one message. */
const DESCRIPTION_CHARACTERS_MAX = 200_000
const TOO_WIDE = fail('too-large', t`This recording has too many clusters or members.`)

/** Of all loaded recordings: twice what one may have. */
const LOADED_BYTES_MAX = 512 * 1024 * 1024
const NO_ROOM = fail(
  'too-large',
  t`There is not enough memory to open this recording while the others are open.`,
  t`Close a recording first.`,
)

type Options = ReplayOptions & Pick<ConsoleOptions, 'nowMs'>
type Loading = Promise<Result<ReplayWorker, LoadCode>>

export const readOwnFile = (file: string): Promise<Result<Buffer, 'unavailable'>> =>
  readFile(file).then(
    (bytes) => ok(bytes),
    (error: unknown) => fail('unavailable', t`${file} could not be read (${errorCode(error)}).`),
  )

/** Skips what is damaged or unreadable. */
function descriptionsIn(folder: string): OpenRecording[] {
  try {
    return readdirSync(folder)
      .filter((name) => name.endsWith('.json'))
      .flatMap((name) => {
        const stored = readObject(path.join(folder, name))
        const isValid = stored?.['id'] === recordingIdOf(name) && Array.isArray(stored['clusters'])
        return isValid ? (stored as unknown as OpenRecording) : []
      })
  } catch {
    return []
  }
}

export class Library {
  readonly changes = createTopic<readonly OpenRecording[]>()
  readonly #folder: string
  readonly #options: Options
  readonly #open: Map<string, OpenRecording>
  readonly #replays = new Map<string, Loading>()
  readonly #stopped = new AbortController()
  /** Files are loaded one at a time, which bounds the memory and the cores that loading takes. */
  #lastLoading: Promise<unknown> = Promise.resolve()
  #freeBytes: number

  constructor(folder: string, options: Options, bytesMax = LOADED_BYTES_MAX) {
    this.#freeBytes = bytesMax
    this.#folder = folder
    this.#options = options
    this.#open = new Map(descriptionsIn(folder).map((each) => [each.id, each]))
  }

  list(): OpenRecording[] {
    return [...this.#open.values()].sort((one, other) => one.name.localeCompare(other.name))
  }

  /** Opening the same file again only renews its name and time. */
  async open(
    file: Buffer,
    about: Pick<OpenRecording, 'name' | 'shipped'>,
  ): Promise<Result<OpenRecording, LoadCode | 'too-many'>> {
    const id = `rec.${createHash('sha256')
      .update(about.shipped ?? '')
      .update(file)
      .digest('hex')
      .slice(0, 12)}`
    if (new Set([id, ...this.#open.keys(), ...this.#replays.keys()]).size > RECORDING_LIMITS.openMax) return TOO_MANY
    const replay = await this.#load(id, async () => ok(file))
    if (!replay.ok) return replay
    const recording = { ...replay.value.description, ...about, openedAtMs: this.#options.nowMs() }
    const description = JSON.stringify(recording)
    const saved =
      description.length > DESCRIPTION_CHARACTERS_MAX
        ? TOO_WIDE
        : this.#change(() => {
            mkdirSync(this.#folder, { recursive: true, mode: 0o700 })
            writeFileSync(this.#file(id, RECORDING_EXTENSION), file, { mode: 0o600 })
            writeFileSync(this.#file(id, '.json'), description, { mode: 0o600 })
            this.#open.set(id, recording)
          })
    if (!saved.ok) this.#unload(id)
    return saved.ok ? ok(recording) : saved
  }

  async replay(id: string): Promise<Result<ReplayWorker, LoadCode | 'not-found'>> {
    return this.#open.has(id) ? this.#load(id, () => readOwnFile(this.#file(id, RECORDING_EXTENSION))) : NOT_OPEN
  }

  close(id: string): Result<null, 'not-found' | 'unavailable'> {
    if (!this.#open.has(id)) return NOT_OPEN
    return this.#change(() => {
      for (const extension of [RECORDING_EXTENSION, '.json']) rmSync(this.#file(id, extension), { force: true })
      this.#open.delete(id)
      this.#unload(id)
    })
  }

  /** No file is loaded afterwards. */
  unloadAll(): void {
    this.#stopped.abort()
    for (const id of this.#replays.keys()) this.#unload(id)
  }

  #load(id: string, read: () => Promise<Result<Buffer, LoadCode>>): Loading {
    const start = async (): Loading => {
      const file = await read()
      const opened = file.ok ? await startReplay({ id, file: file.value }, this.#options, this.#stopped.signal) : file
      const replay = opened.ok ? this.#admit(opened.value) : opened
      if (!replay.ok) this.#replays.delete(id)
      return replay
    }
    const known = this.#replays.get(id)
    if (known !== undefined) return known
    const loading = this.#lastLoading.then(start, start)
    this.#lastLoading = loading
    this.#replays.set(id, loading)
    return loading
  }

  #admit(replay: ReplayWorker): Result<ReplayWorker, LoadCode> {
    this.#freeBytes -= replay.bytes
    if (this.#freeBytes >= 0) return ok(replay)
    this.#release(replay)
    return NO_ROOM
  }

  #release(replay: ReplayWorker): void {
    this.#freeBytes += replay.bytes
    replay.close()
  }

  #unload(id: string): void {
    // Whoever began the loading has been told of its failure.
    void this.#replays.get(id)?.then(
      (replay) => replay.ok && this.#release(replay.value),
      () => undefined,
    )
    this.#replays.delete(id)
  }

  #change(write: () => void): Result<null, 'unavailable'> {
    try {
      write()
    } catch (error) {
      return fail('unavailable', t`${this.#folder} could not be written (${errorCode(error)}).`)
    }
    this.changes.publish(this.list())
    return ok(null)
  }

  #file(id: string, extension: string): string {
    return path.join(this.#folder, id + extension)
  }
}
