/** What differs between a checkout and a package. */
import path from 'node:path'

const ARCHIVE = `${path.sep}app.asar${path.sep}`
const archiveAt = import.meta.filename.lastIndexOf(ARCHIVE)

/** Tells by where this code lies. Electron's own flag goes by the name of the executable, which a copy can change. */
export const isPackaged = archiveAt >= 0

/**
 * Returns the path of the database module, or null for the one of its npm package. A package never loads what the
 * environment names.
 */
export const nativeBinding = (): string | null =>
  isPackaged
    ? path.join(import.meta.filename.slice(0, archiveAt), 'better_sqlite3.node')
    : (process.env['QUORATE_SQLITE_BINDING'] ?? null)

/**
 * Without a page Chromium needs no display, helpers or sandbox, and has nothing to say. resources/linux/quorate gives
 * the same switches.
 */
export const WITHOUT_PAGE = ['--ozone-platform=headless', '--no-sandbox', '--no-zygote', '--log-level=3'] as const
const AGENT = '--agent'
const ANSWERED_IN_TERMINAL = ['--help', '-h', '--version', '-V', '--json']

/** Return the arguments with which `process.execPath` is an agent, or the command line. */
export const asAgent = (entry: string): string[] => (isPackaged ? [...WITHOUT_PAGE, AGENT] : [entry])
export const asCommand = (words: readonly string[]): string[] => [
  ...(isPackaged ? [...WITHOUT_PAGE, '--'] : process.argv.slice(1, 2)),
  ...words,
]

export const LINK_SCHEME = 'quorate'
/** Longer links are cut: the page reads no more. */
const LINK_CHARACTERS_MAX = 16_384
const isLink = (word: string): boolean => word.toLowerCase().startsWith(`${LINK_SCHEME}:`)

/** Returns the link among the arguments with which the system starts the app, or null. Only the page interprets it. */
export const linkAmong = (argv: readonly string[]): string | null =>
  argv.find(isLink)?.slice(0, LINK_CHARACTERS_MAX) ?? null

export type Role = { readonly kind: 'window' } | { readonly kind: 'agent' | 'cli'; readonly words: readonly string[] }

/** Returns what the executable of a package is with these arguments. Switches and links open the window. */
export function roleOf(argv: readonly string[]): Role {
  const from = argv.findIndex((word) => !WITHOUT_PAGE.some((each) => each === word))
  const words = from < 0 ? [] : argv.slice(from)
  if (words[0] === AGENT) return { kind: 'agent', words: [] }
  if (words[0] === '--') return { kind: 'cli', words: words.slice(1) }
  const isCommand = words.some(
    (word, at) =>
      words[at - 1] !== '--data' && !isLink(word) && (!word.startsWith('-') || ANSWERED_IN_TERMINAL.includes(word)),
  )
  return isCommand ? { kind: 'cli', words } : { kind: 'window' }
}
