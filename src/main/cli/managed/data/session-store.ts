/**
 * Sessions that outlive a command, stored in `<data>/sessions/<name>/` with one file when idle. A command merges all
 * files there, writes its result as a new file, and then removes the files that it read. Positions only grow, so
 * concurrent commands need no lock and lose nothing.
 */
import { randomUUID } from 'node:crypto'
import { access, constants, mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import path from 'node:path'
import * as v from 'valibot'
import { clusterId, clusterName } from '#contract/fields'
import { errorCode, fail, ok, type Result } from '#core/base'
import { SessionPositions, type Position } from '#managed/core/machine'

const NAME = /^\w[\w.-]{0,63}$/
const FILE_BYTES_MAX = 4 * 1024 * 1024
/** The maximum number of retries when another command replaces a file during the read. */
const READS_MAX = 100

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const position = v.nullable(
  v.union([
    v.object({ lineage: v.string(), index: count }),
    v.object({
      lineage: v.string(),
      vector: v.pipe(
        v.record(v.string(), count),
        v.transform((numbers) => new Map(Object.entries(numbers))),
      ),
    }),
  ]),
)
const fileSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    version: v.literal(1),
    cluster: v.object({ id: clusterId, name: clusterName }),
    lineage: v.string(),
    usedAtMs: v.pipe(count, v.maxValue(8e15)),
    written: position,
    seen: position,
  }),
)
type SessionFile = v.InferOutput<typeof fileSchema>

/** The cluster that a session belongs to, and its lineage. */
export type SessionOwner = Pick<SessionFile, 'cluster' | 'lineage'>

export interface StoredSession {
  readonly name: string
  /** The cluster that owns the session; null if the session is new. */
  readonly home: SessionOwner | null
  readonly usedAtMs: number
  readonly positions: SessionPositions
  /** The files that the session was read from. */
  readonly files: readonly string[]
}

export const positionJson = (at: Position | null): object | null =>
  at !== null && 'vector' in at ? { lineage: at.lineage, vector: Object.fromEntries(at.vector) } : at

export const resetSessionHint = (name: string): string =>
  `Use another name, or reset the session: \`quorate data session delete ${name}\`.`
export class SessionStore {
  readonly #folder: string

  constructor(dataDirectory: string) {
    this.#folder = path.join(dataDirectory, 'sessions')
  }

  async names(): Promise<readonly string[]> {
    return (await readdir(this.#folder).catch(() => [])).filter((name) => NAME.test(name)).sort()
  }

  /** Loads a session, and verifies that it can be saved before any request uses it. */
  open(name: string): Promise<Result<StoredSession>> {
    return this.#withSessionFolder(name, async (folder) => {
      await mkdir(folder, { recursive: true, mode: 0o700 })
      await access(folder, constants.W_OK)
      const read = await readAll(folder, READS_MAX)
      const parts = read.flatMap(({ part }) => part ?? [])
      const [home = null] = parts
      // Continuing with partial state would give weaker consistency than requested.
      if (parts.length < read.length || parts.some(({ lineage }) => lineage !== home?.lineage))
        return fail('session-damaged', `Session ${name} cannot be read: its files are damaged.`, resetSessionHint(name))
      const positions = new SessionPositions()
      for (const { written, seen } of parts) {
        positions.wrote(written)
        positions.read(seen)
      }
      return ok({
        name,
        home,
        positions,
        usedAtMs: Math.max(0, ...parts.map(({ usedAtMs }) => usedAtMs)),
        files: read.map(({ file }) => file),
      })
    })
  }

  save({ name, positions, files }: StoredSession, { cluster, lineage }: SessionOwner): Promise<Result<undefined>> {
    return this.#withSessionFolder(name, async (folder) => {
      const file = path.join(folder, randomUUID())
      const content = {
        version: 1,
        cluster,
        lineage,
        usedAtMs: Date.now(),
        written: positionJson(positions.written),
        seen: positionJson(positions.seen),
      }
      await writeFile(`${file}.new`, JSON.stringify(content), { mode: 0o600, flush: true })
      await rename(`${file}.new`, `${file}.json`)
      for (const each of files) await rm(each, { force: true })
      return ok()
    })
  }

  delete(name: string): Promise<Result<undefined>> {
    return this.#withSessionFolder(name, async (folder) => {
      if (!(await this.names()).includes(name))
        return fail('not-found', `There is no session ${name}.`, 'List the sessions with `quorate data session list`.')
      await rm(folder, { recursive: true, force: true })
      return ok()
    })
  }

  async #withSessionFolder<Value>(
    name: string,
    work: (folder: string) => Promise<Result<Value>>,
  ): Promise<Result<Value>> {
    if (!NAME.test(name))
      return fail(
        'usage',
        'That is not a valid session name.',
        'Use 1 to 64 letters, digits, dots or dashes; begin with a letter or digit.',
      )
    const folder = path.join(this.#folder, name)
    try {
      return await work(folder)
    } catch (error) {
      return fail(
        'session-not-kept',
        `Session ${name} cannot be saved in ${folder} (${errorCode(error)}).`,
        'Check the free space and the permissions of that directory.',
      )
    }
  }
}

/** Reads all files of a session. `part` is null if the file is corrupt. */
async function readAll(
  folder: string,
  readsLeft: number,
): Promise<readonly { readonly file: string; readonly part: SessionFile | null }[]> {
  const files = (await readdir(folder)).filter((each) => each.endsWith('.json')).map((each) => path.join(folder, each))
  try {
    return await Promise.all(
      files.map(async (file) => {
        const found = await stat(file)
        const parsed = v.safeParse(
          fileSchema,
          found.isFile() && found.size <= FILE_BYTES_MAX ? await readFile(file, 'utf8') : '',
        )
        return { file, part: parsed.success ? parsed.output : null }
      }),
    )
  } catch (error) {
    if (errorCode(error) !== 'ENOENT' || readsLeft === 0) throw error
    return readAll(folder, readsLeft - 1)
  }
}
