/**
 * The files of one ssh_config, each read once. Problems are collected instead of thrown, so that the rest can still be
 * read.
 */
import { readdir, stat } from 'node:fs/promises'
import path from 'node:path'
import { decodeText, lineAt, t, textOf, type Text } from '#core/base'
import { readBytes } from '../../text-file'
import { parseLines, type ConfigLine } from './lines'
import { matchesFile } from './patterns'

/** Real files have a few kilobytes. */
const FILE_BYTES_MAX = 1024 * 1024
/**
 * Maximum number of files in one configuration. Two files that include each other twice would otherwise be read 65,536
 * times.
 */
const FILES_MAX = 1_000
/** Maximum Include depth, the same as in OpenSSH. */
const INCLUDE_DEPTH_MAX = 16
/** Group write access is allowed: Debian's `ssh` permits it for a group with one member. */
const OTHERS_WRITE = 0o002

export interface ConfigFiles {
  /**
   * Returns the lines of a file, or none if it has a problem. `chain` lists the including files, outermost first. A
   * file that the user specified must exist and may have any owner; `~/.ssh/config` may be missing, but must not be
   * writable by others.
   */
  lines(file: string, chain: readonly string[], isNamed: boolean): Promise<readonly ConfigLine[]>
  /** Error messages, in the order in which the problems were found. */
  readonly problems: readonly Text[]
  /** The lines of all files that were read. */
  allLines(): readonly ConfigLine[]
  /** Describes files that are read here as they were meant, but that OpenSSH rejects or misreads. */
  readonly foreign: readonly Text[]
}

/** Cache of parsed files, because every host is resolved from the same ones. */
const parseCache = new Map<string, ReturnType<typeof parseLines> & { readonly text: string }>()

function parseCached(text: string, file: string): ReturnType<typeof parseLines> {
  const last = parseCache.get(file)
  if (last?.text === text) return last
  if (parseCache.size === FILES_MAX) parseCache.clear()
  const next = { ...parseLines(text, file), text }
  parseCache.set(file, next)
  return next
}

const markedLine = (bytes: Buffer): number => lineAt(bytes.toString(), bytes.toString().indexOf('\uFEFF'))

export function configFiles(uid: number): ConfigFiles {
  const known = new Map<string, Promise<readonly ConfigLine[] | null>>()
  const problems: Text[] = []
  const foreign: Text[] = []
  const parsed: (readonly ConfigLine[])[] = []
  const reportProblem = (problem: Text): readonly ConfigLine[] => {
    problems.push(problem)
    return []
  }
  const read = async (file: string, isOwn: boolean): Promise<readonly ConfigLine[] | null> => {
    const found = await stat(file).catch(() => null)
    if (found === null) return null
    // OpenSSH treats a folder, like /dev/null, as an empty file.
    if (found.isDirectory() || file === '/dev/null') return []
    if (!found.isFile() || found.size > FILE_BYTES_MAX)
      return reportProblem(t`${file} is not a regular file, or is larger than ${FILE_BYTES_MAX / 1024} KiB.`)
    // Windows reports every writable file as writable by all.
    if (
      isOwn &&
      process.platform !== 'win32' &&
      ((found.uid !== 0 && found.uid !== uid) || (found.mode & OTHERS_WRITE) !== 0)
    )
      return reportProblem(t`Other users can write to ${file}.`)
    const bytes = await readBytes(file, { bytesMax: FILE_BYTES_MAX })
    if (!bytes.ok) return null
    const decoded = decodeText(bytes.value, file, { isLenient: true, keepsLineEnds: true })
    if (!decoded.ok) return reportProblem(textOf(decoded.error, 'message'))
    // For OpenSSH, CR is white space. It ends lines only in a file without LF.
    const text = decoded.value.trimEnd().includes('\n') ? decoded.value : decoded.value.replace(/\r(?=\s*\S)/g, '\n')
    if (text !== decoded.value) foreign.push(t`${file}, line 1: OpenSSH does not support lines that end in CR alone.`)
    else if (text !== bytes.value.toString())
      foreign.push(
        bytes.value.includes(0)
          ? t`${file}, line ${markedLine(bytes.value)}: OpenSSH does not support UTF-16.`
          : t`${file}, line ${markedLine(bytes.value)}: OpenSSH does not support a byte order mark.`,
      )
    const { lines, problem } = parseCached(text, file)
    if (problem !== null) problems.push(problem)
    parsed.push(lines)
    return lines
  }
  return {
    lines: async (file, chain, isNamed) => {
      if (chain.includes(file)) return reportProblem(t`${file} includes itself.`)
      if (chain.length > INCLUDE_DEPTH_MAX)
        return reportProblem(t`${file} is nested more than ${INCLUDE_DEPTH_MAX} includes deep.`)
      if (!known.has(file) && known.size === FILES_MAX)
        return reportProblem(t`The configuration has more than ${FILES_MAX} files.`)
      const isIncluded = chain.length > 0
      const lines = known.get(file) ?? read(file, isIncluded || !isNamed)
      known.set(file, lines)
      return (await lines) ?? (isIncluded || isNamed ? reportProblem(t`${file} cannot be read.`) : [])
    },
    problems,
    allLines: () => parsed.flat(),
    foreign,
  }
}

/** Returns the files that match an Include pattern, sorted by name. */
export async function globFiles(pattern: string): Promise<readonly string[]> {
  const { root } = path.parse(pattern)
  const parts = pattern.slice(root.length).replaceAll(path.sep, '/').split('/')
  let found = [root]
  for (const part of parts.filter((name) => name !== '')) {
    const isPattern = /[*?[]/.test(part)
    const next = await Promise.all(
      found.map(async (folder) => (isPattern ? matchingEntries(folder, part) : [path.join(folder, part)])),
    )
    found = next.flat().slice(0, FILES_MAX)
  }
  const exists = await Promise.all(
    found.map((file) =>
      stat(file).then(
        () => true,
        () => false,
      ),
    ),
  )
  return found.filter((_, index) => exists[index])
}

async function matchingEntries(folder: string, pattern: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch(() => [])
  return names
    .filter((name) => matchesFile(name, pattern))
    .sort()
    .map((name) => path.join(folder, name))
}
