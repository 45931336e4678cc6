/** Differences between a source checkout and a packaged app. */
import path from 'node:path'
import { isChromiumSwitch } from './switches'

const ARCHIVE = `${path.sep}app.asar${path.sep}`
const archiveAt = import.meta.filename.lastIndexOf(ARCHIVE)

/**
 * Decided by the location of this code. Electron's own flag depends on the executable's name, which a copy can change.
 */
export const isPackaged = archiveAt >= 0

/**
 * Returns the path of the database module, or null for the one in its npm package. A packaged app never loads a path
 * from the environment.
 */
export const nativeBinding = (): string | null =>
  isPackaged
    ? path.join(import.meta.filename.slice(0, archiveAt), 'better_sqlite3.node')
    : (process.env['QUORATE_SQLITE_BINDING'] ?? null)

/**
 * Without a page, Chromium needs no display, helper processes, sandbox or log output. resources/linux/quorate passes
 * the same switches.
 */
export const HEADLESS_SWITCHES = ['--ozone-platform=headless', '--no-sandbox', '--no-zygote', '--log-level=3'] as const
const AGENT = '--agent'
const FUNCTION = '--function'

/** These return the arguments that start `process.execPath` as an agent, a function's module, or the CLI. */
export const agentArguments = (entry: string): string[] => (isPackaged ? [...HEADLESS_SWITCHES, AGENT] : [entry])
export const moduleArguments = (entry: string): string[] =>
  isPackaged ? [...HEADLESS_SWITCHES, FUNCTION, '--'] : [entry]
export const cliArguments = (args: readonly string[]): string[] => [
  ...(isPackaged ? [...HEADLESS_SWITCHES, '--'] : process.argv.slice(1, 2)),
  ...args,
]

export const LINK_SCHEME = 'quorate'
/** Longer links are truncated, because the page reads no more than this. */
const LINK_CHARACTERS_MAX = 16_384
const isLink = (arg: string): boolean => arg.toLowerCase().startsWith(`${LINK_SCHEME}:`)

/** Returns the deep link in the app's launch arguments, or null. Only the page interprets it. */
export const findDeepLink = (argv: readonly string[]): string | null =>
  argv.find(isLink)?.slice(0, LINK_CHARACTERS_MAX) ?? null

export type Role =
  | { readonly kind: 'window' }
  | { readonly kind: 'agent' | 'function' | 'cli'; readonly words: readonly string[] }

const isWindowOption = (arg: string): boolean => /^--(data(=.+)?|no-sandbox-cluster|report-start)$/s.test(arg)

/**
 * Returns the role of the packaged executable for these arguments. Links, the window's options and Chromium's switches
 * open the window. Anything else goes to the CLI, which reports a mistyped flag.
 */
export function roleOf(argv: readonly string[]): Role {
  const from = argv.findIndex((arg) => !HEADLESS_SWITCHES.some((each) => each === arg))
  const args = from < 0 ? [] : argv.slice(from)
  if (args[0] === AGENT) return { kind: 'agent', words: [] }
  if (args[0] === FUNCTION && args[1] === '--') return { kind: 'function', words: args.slice(2) }
  if (args[0] === '--') return { kind: 'cli', words: args.slice(1) }
  const isForWindow = (arg: string, at: number): boolean =>
    args[at - 1] === '--data' ? !arg.startsWith('--') : isLink(arg) || isWindowOption(arg) || isChromiumSwitch(arg)
  if (args.every(isForWindow) && args.at(-1) !== '--data') return { kind: 'window' }
  return { kind: 'cli', words: args.slice(args.findIndex((arg) => !isChromiumSwitch(arg))) }
}
