/**
 * The context menu of a member or a link, and its actions. It is empty while the past is shown. The members of
 * an attached cluster have only its verbs.
 */
import { computed, shallowRef } from 'vue'
import { useTime } from '../../composables'
import { actionsFor, isDestructive, isNodeAction, type NodeAction } from '../../composables/managed/actions'
import type { ManagedClusterHandle } from '../../composables/managed/useManagedCluster'
import { useVerbMenu } from '../../composables/operations/useVerbs'
import { BEHAVIOURS, type Behaviour } from '#contract/agent'
import { t } from '#core/base'
import { MEMBER_ACTION_LABELS } from '../../composables/labels/managed'
import type { MenuEntry } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'

const BEHAVIOUR_ACTION_LABELS = {
  honest: t`Restore honest behaviour`,
  equivocate: t`Make it equivocate`,
  forge: t`Make it forge messages`,
  silent: t`Make it stay silent`,
}

const BEHAVIOUR_PREFIX = 'lie:'
type MenuTarget = { readonly node: string } | { readonly from: string; readonly to: string } | null
const NO_DEGRADATION = { latencyMs: 0, jitterMs: 0, loss: 0, bytesPerSecondMax: null } as const

/**
 * If the protocol tolerates Byzantine faults, returns an entry for each behaviour other than the member's current one.
 */
function byzantineEntriesFor(managed: ManagedClusterHandle, nodeId: string): readonly MenuEntry[] {
  if (!managed.toleratesByzantine.value) return []
  const lie = managed.faults.value.find(({ fault }) => fault.kind === 'lying' && fault.nodeId === nodeId)?.fault
  const now: Behaviour = lie?.kind === 'lying' ? lie.lie : 'honest'
  return BEHAVIOURS.filter((each) => each !== now).map((each, at) => ({
    id: `${BEHAVIOUR_PREFIX}${each}`,
    text: labelIn(BEHAVIOUR_ACTION_LABELS, each),
    danger: each !== 'honest',
    separatorBefore: at === 0,
  }))
}

export function useTopologyActions(clusterId: string, managed: ManagedClusterHandle, nameOf: (id: string) => string) {
  const menuTarget = shallowRef<MenuTarget>(null)
  const time = useTime()
  const targetNodeId = (): string | null =>
    menuTarget.value && 'node' in menuTarget.value ? menuTarget.value.node : null
  const verbs = useVerbMenu(clusterId, targetNodeId)

  const { cut } = managed
  const heading = computed(() => {
    if (!menuTarget.value) return ''
    return 'node' in menuTarget.value
      ? nameOf(menuTarget.value.node)
      : tr.context('drawing')`${nameOf(menuTarget.value.from)} to ${nameOf(menuTarget.value.to)}`
  })
  const managedEntries = computed<readonly MenuEntry[]>(() => {
    const target = menuTarget.value
    if (!target || !managed.canAct.value) return []
    if ('node' in target) {
      const state = managed.processes.value.get(target.node)
      if (!state) return []
      return [
        ...actionsFor(state).map((action) => ({
          id: action,
          text: labelIn(MEMBER_ACTION_LABELS, action),
          danger: isDestructive(action),
        })),
        ...byzantineEntriesFor(managed, target.node),
        ...verbs.entries.value.map((entry, at) => ({ ...entry, separatorBefore: at === 0 })),
      ]
    }
    const restore: readonly MenuEntry[] = cut.value.has(`${target.from}>${target.to}`)
      ? [{ id: 'restore', text: tr`Restore the link` }]
      : []
    return [
      ...restore,
      { id: 'cutOne', text: tr`Cut ${nameOf(target.from)} to ${nameOf(target.to)}`, danger: true },
      { id: 'cutBoth', text: tr`Cut both directions`, danger: true },
      { id: 'slow', text: tr`Add 200 ms latency`, separatorBefore: true },
      { id: 'lossy', text: tr`Drop 20 % of messages` },
    ]
  })
  const entries = computed<readonly MenuEntry[]>(() =>
    !managed.isManaged.value && time.isLive && targetNodeId() !== null ? verbs.entries.value : managedEntries.value,
  )

  const actOnNode = (nodeId: string, action: NodeAction): void => void managed.node(nodeId, action)
  const cutLink = (from: string, to: string, bothWays: boolean): void =>
    void managed.addFault({ kind: 'link', from, to, bothWays, cut: true, ...NO_DEGRADATION })
  function restoreLink(from: string, to: string): void {
    for (const { id, fault } of managed.faults.value) {
      if (fault.kind !== 'link' || !fault.cut) continue
      const matches =
        (fault.from === from && fault.to === to) || (fault.bothWays && fault.from === to && fault.to === from)
      if (matches) void managed.removeFault(id)
    }
  }
  function choose(id: string): void {
    const target = menuTarget.value
    if (!target) return
    if ('node' in target) {
      if (isNodeAction(id)) actOnNode(target.node, id)
      else if (id.startsWith(BEHAVIOUR_PREFIX))
        void managed.lie(target.node, id.slice(BEHAVIOUR_PREFIX.length) as Behaviour)
      else verbs.choose(id)
      return
    }
    const { from, to } = target
    if (id === 'restore') restoreLink(from, to)
    else if (id === 'cutOne') cutLink(from, to, false)
    else if (id === 'cutBoth') cutLink(from, to, true)
    else if (id === 'slow')
      void managed.addFault({
        kind: 'link',
        from,
        to,
        bothWays: true,
        cut: false,
        ...NO_DEGRADATION,
        latencyMs: 200,
        jitterMs: 20,
      })
    else if (id === 'lossy')
      void managed.addFault({ kind: 'link', from, to, bothWays: true, cut: false, ...NO_DEGRADATION, loss: 0.2 })
  }
  return {
    cut,
    heading,
    entries,
    actOnNode,
    cutLink,
    restoreLink,
    choose,
    targetNode: (node: string) => void (menuTarget.value = { node }),
    targetLink: (from: string, to: string) => void (menuTarget.value = { from, to }),
    clearTarget: () => void (menuTarget.value = null),
  }
}
