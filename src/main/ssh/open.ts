import type { Prompter } from './connection'
import { resolveHost } from './config'
import { authorizeCommands } from './consent'
import { SshConnectionPool, type SshConnectionPoolOptions } from './connection-pool'

/** The prompter for non-interactive use: it declines every prompt. */
export const NON_INTERACTIVE: Prompter = {
  secret: () => Promise.resolve(null),
  newKey: () => Promise.resolve(false),
  mayRun: () => Promise.resolve(false),
  touch: () => undefined,
}

/**
 * Resolves a host from an SSH configuration without running any of its commands: `Match exec` counts as failed. If
 * `program` is null, the built-in parser replaces `ssh -G`, which is twenty times faster for a long list.
 */
export const resolveWithoutCommands = (
  name: string,
  configFile: string | null,
  program?: null,
): ReturnType<typeof resolveHost> =>
  resolveHost(name, { configFile, mayRun: () => Promise.resolve(false), ...(program === null && { program }) })

/** Creates a connection pool for the hosts of an SSH configuration. */
export const openConnectionPool = (options: Omit<SshConnectionPoolOptions, 'resolve'>): SshConnectionPool =>
  new SshConnectionPool({
    ...options,
    resolve: (name) =>
      resolveHost(name, {
        configFile: options.config,
        mayRun: async () => (await authorizeCommands([name], options.config, options.questions)).ok,
      }),
  })
