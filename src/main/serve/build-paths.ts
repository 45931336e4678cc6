/** Locates the build outputs, relative to wherever this code was bundled. */
import { existsSync } from 'node:fs'
import path from 'node:path'

export interface BuildPaths {
  readonly agentEntry: string
  readonly rendererDirectory: string
}

const LEVELS_MAX = 4

/**
 * Searches upwards from the bundle (`out/main/` or `out/main/chunks/`) for `main/agent.js`. Returns null outside a
 * build.
 */
export function findBuildPaths(from: string = import.meta.dirname): BuildPaths | null {
  let directory = from
  for (let level = 0; level < LEVELS_MAX; level += 1) {
    const agentEntry = path.join(directory, 'agent.js')
    if (path.basename(directory) === 'main' && existsSync(agentEntry))
      return { agentEntry, rendererDirectory: path.join(directory, '..', 'renderer') }
    directory = path.dirname(directory)
  }
  return null
}
