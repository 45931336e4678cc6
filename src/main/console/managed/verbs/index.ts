/** Gives operations their handle on a managed cluster. */
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import { t } from '#core/base'
import type { OperableCluster } from '../../operations/ports'
import { OperationError } from '../../operations/verb'
import type { ManagedClusters } from '../managed-clusters'
import { explain } from './failures'
import { memberVerbs } from './members'
import { changeOptions } from './options'
import { reshard } from './reshard'
import { hasGroupWithoutQuorum, recover, restartTerms } from './recover'
import { restart, upgrade } from './restart'
import { switchover } from './switchover'
import { openLock, type Target } from './target'

const DELETED = { message: t`The cluster was deleted.` }

/** Returns null if the files of the cluster cannot be read. */
export function operableManagedCluster(
  info: ClusterInfo,
  view: () => ClusterView,
  { managed, ...ports }: Pick<Target, 'events' | 'resolveHost'> & { readonly managed: ManagedClusters },
): OperableCluster | null {
  if (!managed.has(info.id)) return null
  const target: Target = {
    cluster: () => {
      const found = managed.cluster(info.id)
      if (found === undefined) throw new OperationError(DELETED)
      return found
    },
    saved: () => managed.saved(info.id),
    ...ports,
  }
  const isSharded = target.cluster().file.shards !== undefined
  return {
    info,
    monitoringUser: null,
    verbs: () =>
      Promise.resolve([
        switchover(target),
        restart(target),
        ...memberVerbs(target),
        changeOptions(target),
        upgrade(target),
        recover(target),
        isSharded ? reshard(target) : restartTerms(target),
      ]),
    view,
    observe: () => target.cluster().refresh().then(view),
    openControl: (_memberId, _logins, mayChange) => openLock(target, mayChange),
    whyBusy: () => {
      const { busyError } = target.cluster().operations
      // A change that waits for a lost group must not block its recovery.
      return busyError === null || hasGroupWithoutQuorum(target.cluster()) ? null : explain(busyError)
    },
  }
}
