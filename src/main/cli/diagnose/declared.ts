/** Takes a cluster's connection and hosts from a configuration file. Its canary, routes and receivers stay unused. */
import { isSameName } from '#core/base'
import { declaredClusters } from '#console/cluster-spec'
import type { DeclaredCluster } from '#console/cluster-spec/schema'
import { invalidConfig, loadConfig } from '../../config'
import { abort, must } from '../outcome'

export async function readDeclared(
  file: string,
  name: string,
  environment: NodeJS.ProcessEnv,
): Promise<DeclaredCluster> {
  // The secrets of receivers and of other clusters may be out of this user's reach.
  const loaded = await loadConfig(file, environment, () => true)
  if (!loaded.ok) return must(invalidConfig(file, loaded.mistakes))
  const clusters = declaredClusters(loaded.value)
  const index = clusters.findIndex((each) => isSameName(each.name, name))
  const missing = loaded.value.unavailable?.find(({ path }) => path.slice(0, -1).join() === `clusters,${index}`)
  if (missing)
    abort(
      'usage',
      `${file}: ${missing.reason}`,
      'Run the command as the same user as the server, and with the same environment.',
    )
  const names = clusters.map((each) => each.name).join(', ')
  return (
    clusters[index] ??
    abort('not-found', `${file} declares no cluster of that name.`, `The file declares: ${names || 'none'}.`)
  )
}
