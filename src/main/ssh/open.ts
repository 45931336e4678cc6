import type { Questions } from './connection'
import { resolveHost } from './config'
import { askForCommands } from './consent'
import { Network, type NetworkOptions } from './network'

/** Nobody is there to answer: whatever needs an answer is refused. */
export const NOBODY: Questions = {
  secret: () => Promise.resolve(null),
  newKey: () => Promise.resolve(false),
  mayRun: () => Promise.resolve(false),
  touch: () => undefined,
}

/**
 * Returns what an SSH configuration says of a host. No command of the configuration runs: `Match exec` counts as
 * failed. `program` null: our own reader answers in place of `ssh -G`, which for a long list takes a twentieth of the
 * time.
 */
export const lookUp = (name: string, configFile: string | null, program?: null): ReturnType<typeof resolveHost> =>
  resolveHost(name, { configFile, mayRun: () => Promise.resolve(false), ...(program === null && { program }) })

/** The hosts that an SSH configuration knows. */
export const openNetwork = (options: Omit<NetworkOptions, 'resolve'>): Network =>
  new Network({
    ...options,
    resolve: (name) =>
      resolveHost(name, {
        configFile: options.config,
        mayRun: async () => (await askForCommands([name], options.config, options.questions)).ok,
      }),
  })
