// Current versions of the engines, from conda-forge. Debian's own are in packages.mjs.
import { existsSync } from 'node:fs'
import path from 'node:path'
import { findCommand } from './packages.mjs'
import { cacheDirectory } from './places.mjs'
import { run } from './run.mjs'
import { say, withProgress } from './say.mjs'

const INSTALL_TIMEOUT_MS = 900_000

export const CURRENT_VERSIONS = {
  mongodb: '8.3.7',
  'mysql-server': '9.6.0',
  'kubernetes-server': '1.34.3',
  'kubernetes-client': '1.34.3',
  postgresql: '18.6',
  'redis-server': '8.8.0',
  'valkey-server': '9.1.0',
  'rabbitmq-server': '4.2.5',
  consul: '1.7.3',
  nomad: '1.11.3',
  vault: '2.0.1',
}

/** Debian has no package of these, so test:full installs them too. */
export const CI_ENGINES = ['consul', 'kubernetes-server', 'mongodb', 'mysql-server', 'vault']

/** Tests that run as root start some servers as other users, who cannot enter root's cache. */
const prefixOf = (name) =>
  path.join(
    process.getuid?.() === 0 ? '/opt/quorate-engines' : path.join(cacheDirectory(), 'engines'),
    `${name}-${CURRENT_VERSIONS[name]}`,
  )

/** The folder of a package's programs; null if it is not installed. */
export function currentPrograms(name) {
  const folder = path.join(prefixOf(name), 'bin')
  return existsSync(folder) ? folder : null
}

/** Installs what is missing. Without micromamba it says so, and the tests take Debian's versions. */
export async function ensureCurrentEngines(names = Object.keys(CURRENT_VERSIONS)) {
  const missing = names.filter((name) => currentPrograms(name) === null)
  if (missing.length > 0 && findCommand('micromamba') === undefined)
    return say.note(`micromamba is missing, so the current ${missing.join(', ')} cannot be tested.`)
  for (const name of missing) {
    const spec = `${name}=${CURRENT_VERSIONS[name]}`
    const { code, text } = await withProgress(`Installing ${spec} from conda-forge`, () =>
      run('micromamba', ['create', '-q', '-y', '-p', prefixOf(name), '-c', 'conda-forge', spec], {
        timeoutMs: INSTALL_TIMEOUT_MS,
      }),
    )
    if (code !== 0) say.note(`${spec} was not installed: ${text.trim().split('\n').at(-1)}`)
  }
}
