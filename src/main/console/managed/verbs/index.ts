/** Gives operations their handle on a managed cluster. */
import type { ClusterInfo, ClusterView } from '../../../../contract/clusters'
import type { OperableCluster } from '../../operations/ports'
import { OperationError, text } from '../../operations/verb'
import { memberHandlers, type ManagedHandlersOptions } from '../handlers'
import { explain } from './failures'
import { memberVerbs } from './members'
import { hasGroupWithoutQuorum, recover, restartTerms } from './recover'
import { restart, upgrade } from './restart'
import { switchover } from './switchover'
import { RunLock, type Target } from './target'

const DELETED = { message: text('The cluster was deleted.', '集群已被删除。') }

/** Returns null if the files of the cluster cannot be read. */
export function operableManagedCluster(
  info: ClusterInfo,
  view: () => ClusterView,
  options: ManagedHandlersOptions,
): OperableCluster | null {
  if (!options.managed.has(info.id)) return null
  const target: Target = {
    cluster: () => {
      const found = options.managed.cluster(info.id)
      if (found === undefined) throw new OperationError(DELETED)
      return found
    },
    handlers: memberHandlers(options),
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
        upgrade(target),
        recover(target),
        ...(isSharded ? [] : [restartTerms(target)]),
      ]),
    view,
    observe: () => target.cluster().refresh().then(view),
    openControl: () => new RunLock(target),
    whyBusy: () => {
      const { busyError } = target.cluster().operations
      // A change that waits for a lost group must not block its recovery.
      return busyError === null || hasGroupWithoutQuorum(target.cluster()) ? null : explain(busyError)
    },
  }
}
