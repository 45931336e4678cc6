/** The state that `ManagedClusters` holds for each cluster. */
import path from 'node:path'
import { fail, type Result } from '../../../core/base'
import type { HostCode } from '../hosts'
import { withTimeoutOr } from '../time/with-timeout'
import type { Cluster } from './cluster'
import type { FoundClusters } from './cluster-file'
import type { ManifestStore } from './manifests'
import { MANAGED_LIMITS } from './limits'
import type { LoadGenerator } from '../lab/load-generator'

export interface ClusterEntry {
  readonly cluster: Cluster
  readonly load: LoadGenerator
  /** Its manifests, stored on its hosts for other consoles. */
  readonly copies: ManifestStore
  /** Latest revision known to this console. */
  revision: number
  /** True if another console has removed it from its hosts. */
  isGone: boolean
  /** When the manifests were last checked for changes by other consoles. */
  lookedAtMs: number
  following: Promise<boolean> | null
  /** True if this console has just created or adopted it, so no other console has changed it before its start. */
  isNew: boolean
  /** The latest write of its cluster file. */
  writing: Promise<Result<null, HostCode>>
}

/** Resolves once the changes are visible to other consoles, or after a timeout. */
export const awaitPublished = ({ writing, copies }: ClusterEntry): Promise<void> =>
  withTimeoutOr(
    writing.then(() => copies.flushed()),
    MANAGED_LIMITS.claimTimeoutMs,
    undefined,
  )

export const shuttingDownError = () => fail('start-failed', 'The console is being stopped.')

export type NotManagedCode = 'not-a-sandbox'

/** Returns the error that explains why a cluster has no entry. */
export function notManagedError(
  clusterId: string,
  unreadable: FoundClusters['unreadable'],
): Result<never, NotManagedCode> {
  const found = unreadable.find(({ directory }) => path.basename(directory) === clusterId)
  return found
    ? fail('not-a-sandbox', found.reason, `Use a console that can read ${found.directory}. Nothing there was changed.`)
    : fail('not-a-sandbox', 'This is not a local cluster.')
}
