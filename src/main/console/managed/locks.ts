/** Cluster locks. Several consoles may manage one cluster; its hosts decide which one may change it. */
import { t, type Text } from '#core/base'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { hostsOf } from './cluster-file'
import { MANAGED_LIMITS } from './limits'
import type { ClusterContext } from './dependencies'
import { sleep } from '../platform/time/wait'

/**
 * Acquires or releases a lock on all hosts. Returns false if at least half refuse. A host that times out does not count
 * as refusing.
 */
async function setLock({ file, options }: ClusterContext, name: string, isHeld: boolean): Promise<boolean> {
  const grants = await Promise.all(
    hostsOf(file, options.hostOf).map((host) =>
      withTimeoutOr(host.setLock(name, isHeld), MANAGED_LIMITS.claimTimeoutMs, true),
    ),
  )
  return grants.filter((isGranted) => !isGranted).length * 2 < grants.length
}

/**
 * Acquires the operation lock, or releases it if `isHeld` is false. Returns why the cluster cannot be changed now, or
 * null.
 */
export async function setOperationLock(cluster: ClusterContext, isHeld: boolean): Promise<Text | null> {
  if (!isHeld) await cluster.options.awaitPublished()
  const isGranted = await setLock(cluster, cluster.file.clusterId, isHeld)
  if (!isHeld || (isGranted && !(await cluster.options.syncFromManifests()))) return null
  void setOperationLock(cluster, false)
  return isGranted
    ? t`Another console has changed this cluster in the meantime.`
    : t`Another console is changing this cluster.`
}

/**
 * Serializes start, stop and removal of a cluster across consoles: a concurrent start would recreate what a removal has
 * just deleted. This is separate from the operation lock, because operations take minutes and must not block adoption.
 * The wait for a hung console times out.
 */
export async function withLifecycleLock<Value>(cluster: ClusterContext, work: () => Promise<Value>): Promise<Value> {
  const name = `${cluster.file.clusterId}/life`
  const endMs = performance.now() + MANAGED_LIMITS.turnTimeoutMs
  while (!(await setLock(cluster, name, true)) && performance.now() < endMs) {
    // Each console may have locked half of the hosts.
    await setLock(cluster, name, false)
    await sleep(Math.random() * MANAGED_LIMITS.turnRetryMaxMs)
  }
  try {
    return await work()
  } finally {
    await cluster.options.awaitPublished()
    await setLock(cluster, name, false)
  }
}
