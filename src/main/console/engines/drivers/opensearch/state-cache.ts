/** Nodes that have applied the same cluster state share one read of it. */
import { intercept } from '#console/platform/seam'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { Api } from './api'
import { clusterStateOf, type ClusterState } from './cluster-state'
import { STATE } from './responses'

/** After this, the node that was asked first may hang. */
const SHARED_WAIT_MS = 2_000
const KEPT_MS = 5_000

/** By the UUID of the state, and the indices that are declared read-only. */
const reads = new Map<string, Promise<ClusterState | null>>()

export async function readClusterState(api: Api, uuid: string): Promise<ClusterState> {
  const key = `${uuid} ${api.readOnlyIndices}`
  const running = intercept('shared-read', key, () => reads.get(key))
  const shared = running && (await withTimeoutOr(running, SHARED_WAIT_MS, null))
  if (shared?.uuid === uuid) return shared
  const read = api.get(STATE).then((raw) => clusterStateOf(raw, api.readOnlyIndices))
  const expire = (): void => void setTimeout(() => reads.delete(key), KEPT_MS).unref()
  if (uuid !== '_na_') reads.set(key, read.catch(() => null).finally(expire))
  return read
}
