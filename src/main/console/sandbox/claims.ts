/** Several consoles may have one cluster. Its hosts decide which console may change it. */
import { orAfter } from '../time/or-after'
import { hostsOf } from './cluster-file'
import { SANDBOX_LIMITS } from './limits'
import type { OwnedCluster } from './owner'

/** Returns false if half of the hosts refuse. A host that does not answer in time has no say. */
async function claim({ file, options }: OwnedCluster, name: string, isHeld: boolean): Promise<boolean> {
  const claims = await Promise.all(
    hostsOf(file, options.hostOf).map((host) => orAfter(host.claim(name, isHeld), SANDBOX_LIMITS.claimTimeoutMs, true)),
  )
  return claims.filter((isOurs) => !isOurs).length * 2 < claims.length
}

/** Returns why the cluster cannot be changed now, or null. With `isHeld` false the claim ends. */
export async function claimChange(cluster: OwnedCluster, isHeld: boolean): Promise<string | null> {
  if (!isHeld) await cluster.options.published()
  const isOurs = await claim(cluster, cluster.file.clusterId, isHeld)
  if (!isHeld || (isOurs && !(await cluster.options.follow()))) return null
  void claimChange(cluster, false)
  return isOurs ? 'Another console has changed this cluster meanwhile.' : 'Another console is changing this cluster.'
}

/**
 * Starts, stops or removes a cluster after another console has finished doing so: a start would put back what a removal
 * has just deleted. This is not the claim of operations, which take minutes and must not keep a console from taking the
 * cluster up. A console that hangs is not waited for for ever.
 */
export async function inTurn<Value>(cluster: OwnedCluster, work: () => Promise<Value>): Promise<Value> {
  const name = `${cluster.file.clusterId}/life`
  const endMs = performance.now() + SANDBOX_LIMITS.turnTimeoutMs
  while (!(await claim(cluster, name, true)) && performance.now() < endMs) {
    // Each console may have got half of the hosts.
    await claim(cluster, name, false)
    await new Promise((resolve) => setTimeout(resolve, Math.random() * SANDBOX_LIMITS.turnRetryMaxMs))
  }
  try {
    return await work()
  } finally {
    await cluster.options.published()
    await claim(cluster, name, false)
  }
}
