/** Where a container's Patroni has its configuration and data. Pure. */
import path from 'node:path'
import type { LaunchReader } from '#console/operations/deployment'

export const readLaunch: LaunchReader = ({ script, environment, workingDirectory }) => {
  const file = /\bpatroni(?:\.py)?\s+['"]?([\w./-]+\.(?:ya?ml|json))\b/.exec(script)?.[1]
  const directory = environment.get('PATRONI_POSTGRESQL_DATA_DIR')
  return {
    options: file === undefined ? '' : path.posix.resolve(workingDirectory, file),
    ...(directory && { dataDirectory: path.posix.resolve(workingDirectory, directory) }),
  }
}
