/** `--server URL`: lets the commands that have a data directory work on a `quorate serve` instead. */
import { Option, type Command } from 'commander'
import { fail, ok, type Result } from '#core/base'
import { worksRemotely } from './define-command'
import { localOnly, useServer, type Server } from './running-console'
/** They refer to this machine's SSH set-up. */
const LOCAL_OPTIONS = ['--ssh-config', '--accept-new', '--allow-commands', '--node-file']

export const SERVER_HELP = `
To use a remote \`quorate serve\`, add --server URL or set QUORATE_SERVER.
The token is in QUORATE_TOKEN, or in --token-file FILE (QUORATE_TOKEN_FILE).
--server-ca FILE (QUORATE_SERVER_CA) names a private certificate authority.`

interface Flags {
  readonly data?: string
  readonly server?: string
  readonly tokenFile?: string
  readonly serverCa?: string
}

const pathOf = (command: Command): string[] => (command.parent ? [...pathOf(command.parent), command.name()] : [])
/** A visible `--token-file` is the command's own. Without a server, it holds the token of an attached cluster. */
const hasOwnTokenFile = (command: Command): boolean =>
  command.options.some(({ long, hidden }) => long === '--token-file' && !hidden)

/** A local command accepts `--server` too, in order to explain that it cannot use it. */
export function acceptServer(command: Command): void {
  if (!command.options.some(({ long }) => long === '--data')) return
  const server = new Option(
    '--server <url>',
    'connect to this server instead, authenticating with QUORATE_TOKEN; see `quorate help --all`',
  )
  command.addOption(server.hideHelp(!worksRemotely(command)))
  if (!worksRemotely(command)) return
  if (!hasOwnTokenFile(command)) command.addOption(new Option('--token-file <file>').hideHelp())
  command.addOption(new Option('--server-ca <file>').hideHelp())
}

/** Moves these options from before the command to behind it, where they are parsed. */
export function withServerLast(argv: readonly string[]): readonly string[] {
  let count = 0
  for (let match; (match = /^--(?:server|server-ca|token-file)(=|$)/.exec(argv[count] ?? ''));)
    count += match[1] === '=' ? 1 : 2
  const rest = argv.slice(count)
  return rest.toSpliced(rest.includes('--') ? rest.indexOf('--') : rest.length, 0, ...argv.slice(0, count))
}

interface Context {
  readonly environment: NodeJS.ProcessEnv
  readonly version: string
}

function serverOf(command: Command, { environment, version }: Context): Result<Server | null> {
  const flags = command.optsWithGlobals<Flags>()
  const variable = (name: string): string | undefined => (environment[name] === '' ? undefined : environment[name])
  const hasData = command.getOptionValueSourceWithGlobals('data') === 'cli'
  if (hasData && flags.server !== undefined && worksRemotely(command))
    return fail('usage', '--server and --data refer to two different consoles.', 'Specify only one of them.')
  const ignoresVariable = hasData || flags.data === undefined || command.name() === 'serve'
  const url = flags.server ?? (ignoresVariable ? undefined : variable('QUORATE_SERVER'))
  if (url === undefined)
    return !worksRemotely(command) ||
      (flags.serverCa ?? (hasOwnTokenFile(command) ? undefined : flags.tokenFile)) === undefined
      ? ok(null)
      : fail('usage', '--token-file and --server-ca need a server.', 'Add --server URL.')
  if (!worksRemotely(command)) return { ok: false, error: localOnly(`\`quorate ${pathOf(command).join(' ')}\``) }
  const local = command.options.find(
    (option) => LOCAL_OPTIONS.includes(option.long ?? '') && option.attributeName() in flags,
  )
  if (local !== undefined) return { ok: false, error: localOnly(`--${local.name()}`) }
  // A required --token-file holds a token for somebody else, which must not be used to sign in.
  const isForOthers = command.options.some(({ long, mandatory }) => long === '--token-file' && mandatory)
  const givenFile = isForOthers ? undefined : flags.tokenFile
  const token = givenFile === undefined ? variable('QUORATE_TOKEN') : undefined
  const tokenFile = token === undefined ? (givenFile ?? variable('QUORATE_TOKEN_FILE')) : undefined
  return ok({ url, token, tokenFile, caFile: flags.serverCa ?? variable('QUORATE_SERVER_CA'), version })
}

function givenFlags(command: Command): string[] {
  const { data = '', server, tokenFile, serverCa } = command.optsWithGlobals<Flags>()
  if (command.getOptionValueSourceWithGlobals('data') === 'cli') return ['--data', data]
  // The address of a page may carry a login or a token.
  const address = server?.replace(/(?<=\/\/)[^/]*@|[?#].*/g, '')
  return Object.entries({ '--server': address, '--token-file': tokenFile, '--server-ca': serverCa }).flatMap(
    ([flag, value]) => (typeof value === 'string' ? [flag, value] : []),
  )
}

/** Selects the server for the command that is about to run. An option overrides its variable, and so does `--data`. */
export function selectServer(command: Command, context: Context): Result<Server | null> {
  const server = serverOf(command, context)
  useServer(server.ok ? server.value : null, givenFlags(command))
  return server
}
