/** One Redis server: the cheapest real engine, for stories about attaching. */
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { PATIENCE_MS, type Servers } from './servers'

/** Returns its endpoint. `settings` gets the port, and says how to listen there. */
export async function startRedis(
  servers: Servers,
  name: string,
  settings: (port: string) => readonly string[] = (port) => ['--port', port],
): Promise<string> {
  const port = String((await freePorts(1))[0])
  servers.start(name, [
    'redis-server',
    '--bind',
    '127.0.0.1',
    '--save',
    '',
    '--dir',
    servers.folder(name),
    ...settings(port),
  ])
  await until(`${name} to listen`, PATIENCE_MS, () => servers.logOf(name).includes('Ready to accept connections'))
  return `127.0.0.1:${port}`
}
