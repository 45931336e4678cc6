/** `--token-file` for engines whose credential is a token. The console holds a token as a password. */
import { Option } from 'commander'
import { TOKEN_USER, type EngineDescription } from '#contract/engines'
import { fail, ok, type Result } from '#core/base'
import { ENGINES } from '#console/engines'
import { isRemote } from './running-console'

export interface SecretFlags {
  readonly user?: string
  readonly passwordFile?: string
  readonly tokenFile?: string
}

const VARIABLES = ENGINES.flatMap(({ tokenVariable }) => tokenVariable ?? []).join(', ')

export const tokenFileOption = (what = `file containing the cluster's token; default: ${VARIABLES}`): Option =>
  new Option(
    '--token-file <file>',
    `${what}; with --server this file holds the server's token, so use --password-file instead`,
  )

/** With a server, `--token-file` holds the server's token, which must never reach an engine. */
export const engineTokenFile = ({ tokenFile }: SecretFlags): string | undefined => (isRemote() ? undefined : tokenFile)

/** Returns the file with the engine's password or token, if the flags name one. */
export function secretFileOf(
  engine: EngineDescription | null | undefined,
  flags: SecretFlags,
): Result<string | undefined, 'usage'> {
  const tokenFile = engineTokenFile(flags)
  const takesEither = engine?.defaultUser === TOKEN_USER && engine.tokenVariable === undefined
  if (takesEither && tokenFile !== undefined)
    return (flags.user ?? flags.passwordFile) === undefined
      ? ok(tokenFile)
      : fail('usage', 'A token cannot be combined with a user or password.', 'Specify only one of them.')
  if (engine?.tokenVariable === undefined)
    return tokenFile === undefined
      ? ok(flags.passwordFile)
      : engine
        ? fail('usage', `${engine.name} does not accept a token.`, 'Use --user and --password-file.')
        : fail('usage', '--token-file needs a server, or the address of a cluster.', 'Add --server URL.')
  if (flags.user !== undefined)
    return fail(
      'usage',
      `${engine.name} authenticates with a token, not a user.`,
      `Use --token-file or ${engine.tokenVariable}.`,
    )
  return tokenFile !== undefined && flags.passwordFile !== undefined
    ? fail('usage', '--token-file and --password-file both specify the token.', 'Specify only one of them.')
    : ok(tokenFile ?? flags.passwordFile)
}

/** Returns the password or token in the environment. Each engine's token goes to that engine alone. */
export const environmentSecret = (
  engine: EngineDescription | null | undefined,
  environment: NodeJS.ProcessEnv,
): string | undefined =>
  engine?.tokenVariable === undefined ? environment['QUORATE_PASSWORD'] : environment[engine.tokenVariable] || undefined
