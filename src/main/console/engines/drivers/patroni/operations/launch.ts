/** Where a container's Patroni has its configuration and data. Pure. */
import path from 'node:path'
import type { LaunchReader } from '#console/operations/deployment'

const WRITTEN_DIRECTORY = /\bdata_dir"?: *['"]?([^\s'",}\\]+)/g

export const readLaunch: LaunchReader = ({ script, environment, workingDirectory }) => {
  const file = /\bpatroni(?:\.py)?\s+['"]?([\w./-]+\.(?:ya?ml|json))\b/.exec(script)?.[1]
  // A start script may write the configuration.
  const [written, another] = new Set(Array.from(script.matchAll(WRITTEN_DIRECTORY), ([, value]) => value))
  const isPlain = another === undefined && /^\/[\w./-]+$/.test(written ?? '')
  const directory = environment.get('PATRONI_POSTGRESQL_DATA_DIR') ?? (isPlain ? written : undefined)
  return {
    options: file === undefined ? '' : path.posix.resolve(workingDirectory, file),
    ...(directory && { dataDirectory: path.posix.resolve(workingDirectory, directory) }),
  }
}
