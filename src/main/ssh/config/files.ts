/**
 * The files of one ssh_config, each read once. What is wrong with them is remembered instead of thrown, so that the
 * rest can still be read.
 */
import { readdir, readFile, stat } from 'node:fs/promises'
import path from 'node:path'
import { parseLines, type Line } from './lines'
import { matchesFile } from './patterns'

/** Real files have a few kilobytes. */
const FILE_BYTES_MAX = 1024 * 1024
/**
 * How many files one configuration may include in all. Two files that include each other twice would be read 65,536
 * times otherwise.
 */
const FILES_MAX = 1_000
/** How deep files may include each other. OpenSSH stops at the same depth. */
const INCLUDE_DEPTH_MAX = 16
/** A group may write: Debian's `ssh` allows it to a group of one. */
const OTHERS_WRITE = 0o002

export interface ConfigFiles {
  /**
   * Returns the lines of a file; none if there is a problem with it. `chain` has the files that include it, from the
   * outermost on. A file that the user named has to exist and may belong to anybody; `~/.ssh/config` may be missing,
   * but nobody else may write to it.
   */
  lines(file: string, chain: readonly string[], isNamed: boolean): Promise<readonly Line[]>
  /** What is wrong, in the order in which it was found, as whole sentences. */
  readonly problems: readonly string[]
}

/** Files as they were last parsed: every host is looked up in the same ones. */
const lastParsed = new Map<string, ReturnType<typeof parseLines> & { readonly text: string }>()

function parsed(text: string, file: string): ReturnType<typeof parseLines> {
  const last = lastParsed.get(file)
  if (last?.text === text) return last
  if (lastParsed.size === FILES_MAX) lastParsed.clear()
  const next = { ...parseLines(text, file), text }
  lastParsed.set(file, next)
  return next
}

export function configFiles(uid: number): ConfigFiles {
  const known = new Map<string, Promise<readonly Line[] | null>>()
  const problems: string[] = []
  const refuse = (problem: string): readonly Line[] => {
    problems.push(problem)
    return []
  }
  const read = async (file: string, isOwn: boolean): Promise<readonly Line[] | null> => {
    const found = await stat(file).catch(() => null)
    if (found === null) return null
    // OpenSSH reads a folder as an empty file, and so is /dev/null.
    if (found.isDirectory() || file === '/dev/null') return []
    if (!found.isFile() || found.size > FILE_BYTES_MAX)
      return refuse(`${file} is no regular file of at most ${FILE_BYTES_MAX / 1024} KiB.`)
    if (isOwn && ((found.uid !== 0 && found.uid !== uid) || (found.mode & OTHERS_WRITE) !== 0))
      return refuse(`Other users can write to ${file}.`)
    const text = await readFile(file, 'utf8').catch(() => null)
    if (text === null) return null
    const { lines, problem } = parsed(text, file)
    if (problem !== null) problems.push(problem)
    return lines
  }
  return {
    lines: async (file, chain, isNamed) => {
      if (chain.includes(file)) return refuse(`${file} includes itself.`)
      if (chain.length > INCLUDE_DEPTH_MAX)
        return refuse(`${file} is included through more than ${INCLUDE_DEPTH_MAX} files.`)
      if (!known.has(file) && known.size === FILES_MAX)
        return refuse(`The configuration has more than ${FILES_MAX} files.`)
      const isIncluded = chain.length > 0
      const lines = known.get(file) ?? read(file, isIncluded || !isNamed)
      known.set(file, lines)
      return (await lines) ?? (isIncluded || isNamed ? refuse(`${file} cannot be read.`) : [])
    },
    problems,
  }
}

/** Returns the files that a pattern of Include names, in the order of their names. */
export async function filesLike(pattern: string): Promise<readonly string[]> {
  let found = [path.parse(pattern).root]
  for (const part of pattern.split('/').filter((name) => name !== '')) {
    const isPattern = /[*?[]/.test(part)
    const next = await Promise.all(
      found.map(async (folder) => (isPattern ? entriesLike(folder, part) : [path.join(folder, part)])),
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

async function entriesLike(folder: string, pattern: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch(() => [])
  return names
    .filter((name) => matchesFile(name, pattern))
    .sort()
    .map((name) => path.join(folder, name))
}
