import path from 'node:path'
import { chosenPrograms } from '../integration/engines/support/versions'
import type { Environment, Place } from './place'

export const CURRENT = chosenPrograms('rabbitmq-server')
/** The programs in /usr/sbin and in conda's bin are wrappers that change the user or the folder. */
export const PROGRAMS = CURRENT === null ? '/usr/lib/rabbitmq/bin' : path.join(CURRENT, '../lib/rabbitmq/sbin')
export const STARTED = 'Server startup complete'
/** One scheduler that does not spin. */
export const FRUGAL = '+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none'

interface Node {
  /** Erlang's names of this node, and of the one that starts first. */
  readonly node: string
  readonly seed: string
  readonly file: string
  readonly pluginsFile: string
  readonly dataDir: string
  readonly logDir: string
  readonly settings: readonly string[]
  readonly env: Environment
}

export function serveRabbitMq<Spawned>(place: Place<Spawned>, options: Node): Spawned {
  const { node, seed, file, pluginsFile, dataDir, logDir, settings, env } = options
  place.write(pluginsFile, ['[rabbitmq_management,rabbitmq_prometheus].'])
  place.write(file, [
    'log.console = true',
    'cluster_formation.peer_discovery_backend = classic_config',
    // A new node of 4.x waits for all that it names, and crashes if it names one twice.
    ...[...new Set([seed, node])].map((each, at) => `cluster_formation.classic_config.nodes.${at + 1} = ${each}`),
    ...settings,
  ])
  return place.serve([`${PROGRAMS}/rabbitmq-server`], {
    RABBITMQ_CONF_ENV_FILE: '/dev/null',
    RABBITMQ_CONFIG_FILE: file,
    RABBITMQ_ENABLED_PLUGINS_FILE: pluginsFile,
    RABBITMQ_MNESIA_BASE: dataDir,
    RABBITMQ_LOG_BASE: logDir,
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: FRUGAL,
    ...env,
  })
}

/** Adds the user `quorate`, with the privileges of the guide. `put` calls the management API. */
export async function addMonitor(
  put: (page: string, body: object) => Promise<unknown>,
  password: string,
  vhosts: readonly string[],
): Promise<void> {
  await put('users/quorate', { password, tags: 'monitoring' })
  for (const vhost of vhosts)
    await put(`permissions/${encodeURIComponent(vhost)}/quorate`, { configure: '^$', write: '^$', read: '^$' })
}
