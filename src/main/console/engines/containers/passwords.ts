/**
 * The passwords in containers' environments and commands. A source is `CONTAINER/VARIABLE` or `CONTAINER/--flag`. It is
 * no secret, so a console without a secret store can read the password again after a restart.
 */
import type { Target } from '#contract/engines'
import type { Container, Project } from '#main/docker'
import { shellQuote } from '#main/ssh'
import { ContainerPlace } from '../../hosts/places/container'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import type { ImageLogin } from '../attach/discovery'
import type { PlaintextSecrets } from '../attach/stored-record'
import type { EnginesPorts } from '../ports'

const READ_TIMEOUT_MS = 5_000
const PASSWORD_CHARACTERS_MAX = 4_096

export interface FoundLogin {
  readonly user: string
  readonly source: string
}

/** The flag may be part of a script, which quotes its value or takes it from a variable. */
function flagValue({ command, environment }: Container, flag: string): string | undefined {
  if (command.includes(flag)) return command[command.indexOf(flag) + 1]
  const [, after = ''] = command.join(' ').split(`${flag} `)
  const [, literal, quoted, plain] = /^\s*(?:'([^']*)'|"([^"]*)"|([^\s;]+))/.exec(after) ?? []
  return literal ?? (quoted ?? plain)?.replace(/\$\{?(\w+)\}?/g, (_all, name: string) => environment.get(name) ?? '')
}

const valueOf = (container: Container, key: string): string | undefined =>
  key.startsWith('-') ? flagValue(container, key) : container.environment.get(key)

export const userIn = (container: Container, { userVariables = [], user }: ImageLogin): string =>
  userVariables.map((name) => container.environment.get(name)).find(Boolean) ?? user

export const loginsIn = (container: Container, logins: readonly ImageLogin[] = []): FoundLogin[] =>
  logins.flatMap((login) =>
    login.passwords
      .flatMap((key) => [key, `${key}_FILE`])
      .filter((key) => valueOf(container, key))
      .map((key) => ({ user: userIn(container, login), source: `${container.name}/${key}` })),
  )

/** Call it only with the user's consent. Null if the password is not there, or its file cannot be read now. */
export async function readPassword(project: Project, source: string): Promise<string | null> {
  const [name = '', key = ''] = source.split('/')
  await project.current()
  const container = project.named(name)
  const value = container && valueOf(container, key)
  if (!value || !key.endsWith('_FILE')) return value?.slice(0, PASSWORD_CHARACTERS_MAX) || null
  const script = `cat ${shellQuote(value)}`
  const place = new ContainerPlace(project, name)
  const read = await place.read(script, AbortSignal.timeout(READ_TIMEOUT_MS), PASSWORD_CHARACTERS_MAX)
  return read.ok && read.value.exitCode === 0 ? read.value.output.replace(/\n+$/, '') : null
}

/** Fills in the passwords that came from containers and were not stored. */
export async function withContainerPasswords(
  { daemons }: Pick<EnginesPorts, 'daemons'>,
  target: Target,
  stored: PlaintextSecrets | null,
): Promise<PlaintextSecrets | null> {
  const { compose } = target
  if (!compose?.passwords || (stored === null && !compose.passwords.password)) return stored
  const { project } = daemons.tunnels(target, compose)
  const secrets = { password: null, secondPassword: null, dbPassword: null, key: null, ...stored }
  for (const name of ['password', 'secondPassword', 'dbPassword'] as const) {
    const source = compose.passwords[name]
    if (source) secrets[name] ??= await withTimeoutOr(readPassword(project, source), READ_TIMEOUT_MS, null)
    if (source && secrets[name] === null) return stored
  }
  return secrets
}
