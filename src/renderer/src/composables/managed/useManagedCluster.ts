/** State and actions of a managed cluster, for pages. A failed action shows a toast and returns false. */
import { computed, shallowRef } from 'vue'
import { t, type Failure, type Result } from '#core/base'
import type { Behaviour } from '#contract/agent'
import { CHANGE_CALL, type CancellableOperation } from '#contract/managed-change'
import { type NodeProcessState, type Fault, type ActiveFault, type ManagedClusterState } from '#contract/managed'
import { PROTOCOLS, type ProtocolOptions } from '#managed'
import { labelIn, tr } from '../../ui/i18n'
import { useClusters } from '../clusters/clusters'
import { useConsole } from '../connection/console'
import { useStream } from '../connection/useStream'
import { useTime } from '../time/time'
import { useToasts } from '../toasts/toasts'
import { cutLinks, type NodeAction } from './actions'
import { useAccess } from '../system/access'

const sandboxFailedLabels = (name: string) => ({
  kill: t`Could not kill ${name}`,
  stop: t`Could not stop ${name}`,
  start: t`Could not start ${name}`,
  restart: t`Could not restart ${name}`,
  pause: t`Could not pause ${name}`,
  resume: t`Could not resume ${name}`,
})

const NO_FAULTS: readonly ActiveFault[] = []

export type ManagedClusterHandle = ReturnType<typeof useManagedCluster>

export function useManagedCluster(clusterId: string) {
  const access = useAccess()
  const client = useConsole()
  const toasts = useToasts()
  const clusters = useClusters()
  const time = useTime()
  /** Null until first received, and for clusters that are not managed. */
  const state = shallowRef<ManagedClusterState | null>(null)
  const failure = shallowRef<Failure | null>(null)
  /** Actions in progress, each identified by a node id, a fault id or the name of the call. */
  const busy = shallowRef<ReadonlySet<string>>(new Set())
  const isManaged = computed(() => clusters.byId(clusterId)?.isManaged === true)
  const canAct = computed(
    () => isManaged.value && time.isLive && state.value !== null && access.can('operate', clusterId),
  )

  useStream(
    'sandbox.watch',
    { clusterId },
    (next) => (state.value = next),
    (error) => (failure.value = error),
  )

  async function runAction(busyKey: string, title: string, call: () => Promise<Result<unknown>>): Promise<boolean> {
    busy.value = new Set([...busy.value, busyKey])
    const result = await call()
    busy.value = new Set([...busy.value].filter((one) => one !== busyKey))
    if (result.ok) toasts.withdraw(`${clusterId} ${busyKey}`)
    else toasts.fail(title, result.error, `${clusterId} ${busyKey}`)
    return result.ok
  }
  /** Faults apply to the live cluster; they are neither shown nor changed while viewing history. */
  const faults = computed(() => (time.isLive ? (state.value?.faults ?? NO_FAULTS) : NO_FAULTS))
  return {
    isManaged,
    state,
    failure,
    busy,
    canAct,
    faults,
    /** Directed links that are cut, as "from>to". */
    cut: computed(() => cutLinks(faults.value)),
    processes: computed(
      (): ReadonlyMap<string, NodeProcessState> =>
        new Map(time.isLive ? state.value?.nodes.map((node) => [node.nodeId, node.state]) : []),
    ),
    toleratesByzantine: computed(() => state.value !== null && PROTOCOLS[state.value.protocol].toleratesByzantine),
    node: (nodeId: string, action: NodeAction) =>
      runAction(nodeId, labelIn(sandboxFailedLabels(nodeId), action), () =>
        client.call('sandbox.node', { clusterId, nodeId, action }),
      ),
    addFault: (fault: Fault) =>
      runAction('addFault', tr`Could not inject the fault`, () =>
        client.call('sandbox.addFault', { clusterId, fault }),
      ),
    removeFault: (faultId: string) =>
      runAction(faultId, tr`Could not clear the fault`, () =>
        client.call('sandbox.removeFault', { clusterId, faultId }),
      ),
    lie: (nodeId: string, behaviour: Behaviour) =>
      runAction(`lie:${nodeId}`, tr`Could not change the behaviour of ${nodeId}`, () =>
        client.call('sandbox.lie', { clusterId, nodeId, behaviour }),
      ),
    trust: (nodeId: string) =>
      runAction(`trust:${nodeId}`, tr`Could not restore trust in ${nodeId}`, () =>
        client.call('sandbox.trust', { clusterId, nodeId }),
      ),
    cancel: (kind: CancellableOperation) =>
      runAction('cancel', tr`Could not cancel the change`, () => client.call('sandbox.cancel', { clusterId, kind })),
    healAll: () =>
      runAction('healAll', tr`Could not heal all faults`, () => client.call('sandbox.healAll', { clusterId })),
    // These calls show no toast; the caller reports the result.
    planOptions: (options: ProtocolOptions) => client.call('sandbox.planOptions', { clusterId, options }),
    setOptions: (options: ProtocolOptions) => client.call('sandbox.setOptions', { clusterId, options }, CHANGE_CALL),
  }
}
