/**
 * Runs a CommonJS bundle from the code that V8 compiled in an earlier run. Unlike Node's compile cache, this works in
 * every supported Electron. Without a usable cache, the program only starts more slowly.
 */
import { isAscii } from 'node:buffer'
import { readFileSync } from 'node:fs'
import { mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import path from 'node:path'
import { cachedDataVersionTag } from 'node:v8'
import { Script } from 'node:vm'
import { crc32 } from 'node:zlib'

/** By then the start is over, and the functions that it called are compiled too. */
const SAVE_AFTER_MS = 5_000
const CHECKSUM_BYTES = 4

interface LoadedModule {
  exports: unknown
}

const checksumOf = (data: Buffer | string): Buffer => Buffer.from(Uint32Array.of(crc32(data)).buffer)

function readSource(file: string): string {
  const bytes = readFileSync(file)
  // Latin-1 needs no decoding.
  return bytes.toString(isAscii(bytes) ? 'latin1' : 'utf8')
}

/** V8 verifies no checksum, and would run damaged code. */
function readIntact(file: string): Buffer | undefined {
  try {
    const stored = readFileSync(file)
    const code = stored.subarray(CHECKSUM_BYTES)
    return checksumOf(code).equals(stored.subarray(0, CHECKSUM_BYTES)) ? code : undefined
  } catch {
    return undefined
  }
}

/** Several processes may write the same file at once. */
async function writeWhole(file: string, code: Buffer): Promise<void> {
  const partial = `${file}.${process.pid}`
  try {
    await writeFile(partial, [checksumOf(code), code], { mode: 0o600 })
    await rename(partial, file)
  } finally {
    await rm(partial, { force: true })
  }
}

export class CachedProgram {
  readonly #entry: string
  /** That of this build. Its siblings are of other builds. */
  readonly #folder: string
  /** Changes with V8's flags. The next start would reject what is saved after that. */
  readonly #versionTag = cachedDataVersionTag()
  readonly #modules = new Map<string, LoadedModule>()
  /** By their file in the cache. */
  readonly #unsaved = new Map<string, Script>()

  /** The names of the entry's chunks must change with their contents. `cacheFolder` is for this program alone. */
  constructor(entry: string, cacheFolder: string) {
    const build = [`${process.versions.v8} ${process.arch} ${entry}`, readFileSync(entry)].map(checksumOf)
    this.#entry = entry
    this.#folder = path.join(cacheFolder, Buffer.concat(build).toString('hex'))
  }

  /** Returns the entry's exports. */
  run(): unknown {
    return this.#load(this.#entry).exports
  }

  /** Saves what had to be compiled, and removes the code of other builds. It never fails. */
  async save(): Promise<void> {
    const [unsaved, parent] = [[...this.#unsaved], path.dirname(this.#folder)]
    this.#unsaved.clear()
    if (unsaved.length === 0 || cachedDataVersionTag() !== this.#versionTag) return
    try {
      await mkdir(this.#folder, { recursive: true, mode: 0o700 })
      for (const [file, script] of unsaved) await writeWhole(file, script.createCachedData())
      for (const name of await readdir(parent))
        if (name !== path.basename(this.#folder)) await rm(path.join(parent, name), { recursive: true, force: true })
    } catch {
      // The disk is full or read-only. The next start tries again.
    }
  }

  #load(file: string): LoadedModule {
    const loaded = this.#modules.get(file)
    if (loaded) return loaded
    const [directory, requireOther] = [path.dirname(file), createRequire(file)]
    const requireAny = (id: string): unknown =>
      /^\..*\.cjs$/.test(id) ? this.#load(path.join(directory, id)).exports : requireOther(id)
    const evaluate = this.#compile(file).runInThisContext() as (...scope: unknown[]) => void
    const created: LoadedModule = { exports: {} }
    this.#modules.set(file, created)
    try {
      evaluate(created.exports, requireAny, created, file, directory)
    } catch (error) {
      this.#modules.delete(file)
      throw error
    }
    return created
  }

  #compile(file: string): Script {
    const cacheFile = path.join(this.#folder, `${path.basename(file, '.cjs')}.bin`)
    const cachedData = readIntact(cacheFile)
    const source = `(function (exports, require, module, __filename, __dirname) {${readSource(file)}\n})`
    const script = new Script(source, { filename: file, ...(cachedData && { cachedData }) })
    if (cachedData && !script.cachedDataRejected) return script
    if (this.#unsaved.size === 0) setTimeout(() => void this.save(), SAVE_AFTER_MS).unref()
    this.#unsaved.set(cacheFile, script)
    return script
  }
}
