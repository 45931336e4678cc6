/** A local cluster as pages act on it. Every call that fails says so in a toast and gives false. */
import { computed, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Failure, Result } from '../../../../core/base'
import type { Behaviour } from '../../../../contract/agent'
import type { Cancellable } from '../../../../contract/operations'
import {
  CREATE_TIMEOUT_MS,
  type NodeProcessState,
  type Fault,
  type FaultInForce,
  type SandboxMemberChange,
  type SandboxState,
} from '../../../../contract/sandbox'
import { PROTOCOLS, type ProtocolOptions } from '../../../../core/protocols'
import { useClusters } from '../clusters/clusters'
import { useConsole } from '../connection/console'
import { useStream } from '../connection/useStream'
import { useTime } from '../time/time'
import { useToasts } from '../toasts/toasts'
import { cutLinks, type NodeAction } from './actions'

const NO_FAULTS: readonly FaultInForce[] = []

export type Sandbox = ReturnType<typeof useSandbox>

export function useSandbox(clusterId: string) {
  const { t } = useI18n({ useScope: 'global' })
  const client = useConsole()
  const toasts = useToasts()
  const clusters = useClusters()
  const time = useTime()
  /** Null until the console has told, and for clusters that are not local. */
  const state = shallowRef<SandboxState | null>(null)
  const failure = shallowRef<Failure | null>(null)
  /** What is under way: a node id, a fault id, or the name of the call. */
  const busy = shallowRef<ReadonlySet<string>>(new Set())
  const isSandbox = computed(() => clusters.byId(clusterId)?.isManaged === true)
  const canAct = computed(() => isSandbox.value && time.isLive && state.value !== null)

  useStream(
    'sandbox.watch',
    { clusterId },
    (next) => (state.value = next),
    (error) => (failure.value = error),
  )

  async function act(what: string, title: string, call: () => Promise<Result<unknown>>): Promise<boolean> {
    busy.value = new Set([...busy.value, what])
    const result = await call()
    busy.value = new Set([...busy.value].filter((one) => one !== what))
    if (result.ok) toasts.withdraw(`${clusterId} ${what}`)
    else toasts.fail(title, result.error, `${clusterId} ${what}`)
    return result.ok
  }
  /** Faults act on the present: in the past they are neither shown nor changed. */
  const faults = computed(() => (time.isLive ? (state.value?.faults ?? NO_FAULTS) : NO_FAULTS))
  return {
    isSandbox,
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
    protocol: computed(() => state.value?.protocol ?? null),
    mayLie: computed(() => state.value !== null && PROTOCOLS[state.value.protocol].mayLie),
    node: (nodeId: string, action: NodeAction) =>
      act(nodeId, t(`sandbox.failed.${action}`, { name: nodeId }), () =>
        client.call('sandbox.node', { clusterId, nodeId, action }),
      ),
    addFault: (fault: Fault) =>
      act('addFault', t('sandbox.failed.addFault'), () => client.call('sandbox.addFault', { clusterId, fault })),
    removeFault: (faultId: string) =>
      act(faultId, t('sandbox.failed.removeFault'), () => client.call('sandbox.removeFault', { clusterId, faultId })),
    lie: (nodeId: string, behaviour: Behaviour) =>
      act(`lie:${nodeId}`, t('sandbox.failed.lie', { name: nodeId }), () =>
        client.call('sandbox.lie', { clusterId, nodeId, behaviour }),
      ),
    trust: (nodeId: string) =>
      act(`trust:${nodeId}`, t('sandbox.failed.trust', { name: nodeId }), () =>
        client.call('sandbox.trust', { clusterId, nodeId }),
      ),
    cancel: (kind: Cancellable) =>
      act('cancel', t('operations.cancelFailed'), () => client.call('sandbox.cancel', { clusterId, kind })),
    upgrade: () => act('upgrade', t('lab.life.upgradeFailed'), () => client.call('sandbox.upgrade', { clusterId })),
    healAll: () => act('healAll', t('sandbox.failed.healAll'), () => client.call('sandbox.healAll', { clusterId })),
    start: () => act('life', t('sandbox.failed.startAll'), () => client.call('sandbox.start', { clusterId })),
    stop: () => act('life', t('sandbox.failed.stopAll'), () => client.call('sandbox.stop', { clusterId })),
    // These say nothing by themselves: whoever asked tells how it ended. `name` repeats the name of the cluster.
    changeMembers: (change: SandboxMemberChange) =>
      client.call('sandbox.member', { clusterId, change }, { timeoutMs: CREATE_TIMEOUT_MS }),
    transfer: (to: string | null) => client.call('sandbox.transfer', { clusterId, to }),
    recover: (name: string) => client.call('sandbox.recover', { clusterId, name }),
    losses: (signal: AbortSignal) => client.call('shards.losses', { clusterId }, { signal }),
    planOptions: (options: ProtocolOptions) => client.call('sandbox.planOptions', { clusterId, options }),
    setOptions: (options: ProtocolOptions) => client.call('sandbox.setOptions', { clusterId, options }),
    remove: (name: string) => client.call('sandbox.delete', { clusterId, name }),
  }
}
