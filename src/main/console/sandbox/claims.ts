/** Several consoles may have one cluster. Its hosts decide which console may change it. */
import { orAfter } from '../time/or-after'
import type { Cluster } from './cluster'
import { hostsOf } from './cluster-file'
import { SANDBOX_LIMITS } from './limits'

/** Returns false if half of the hosts refuse. A host that does not answer in time has no say. */
async function claim({ file, options }: Cluster, name: string, isHeld: boolean): Promise<boolean> {
  const claims = await Promise.all(hostsOf(file, options.hostOf).map((host) => orAfter(host.claim(name, isHeld), SANDBOX_LIMITS.claimTimeoutMs, true)))
  return claims.filter((isOurs) => !isOurs).length * 2 < claims.length
}

/** Returns why the cluster cannot be changed now, or null. With `isHeld` false the claim ends. */
export async function claimChange(cluster: Cluster, isHeld: boolean): Promise<string | null> {
  if (!isHeld) await cluster.options.published()
  const isOurs = await claim(cluster, cluster.file.clusterId, isHeld)
  if (!isHeld || (isOurs && !(await cluster.options.follow()))) return null
  void claimChange(cluster, false)
  return isOurs ? 'Another console has changed this cluster meanwhile.' : 'Another console is changing this cluster.'
}
