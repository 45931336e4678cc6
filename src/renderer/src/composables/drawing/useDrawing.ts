/**
 * What a drawing shows of a cluster. Words are made again only when what they tell has changed, and never for the links
 * of a canvas.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { FaultInForce } from '../../../../contract/sandbox'
import { drawingKindOf } from '../../ui/drawing/layout'
import { useDerivation } from '../moments/moments'
import { useSteady, useSteadyIn } from '../moments/useSteady'
import { DRAWN, drawingLinks, drawingNodes, type ProcessStates } from './drawing'

export function useDrawing(
  clusterId: () => string,
  processes = (): ProcessStates => new Map(),
  faults = (): readonly FaultInForce[] => [],
) {
  const { t, locale } = useI18n()
  const derivation = useDerivation(clusterId)
  const members = useSteadyIn(() => derivation.value?.topology.nodes ?? [], DRAWN)
  const wires = useSteadyIn(() => derivation.value?.topology.links ?? [], ['from', 'to', 'state'])
  const kind = computed(() => drawingKindOf(members.value.length, wires.value.length))
  return {
    kind,
    wires,
    nodes: useSteady(() => drawingNodes(members.value, processes(), t)),
    links: useSteady(() =>
      kind.value === 'svg' && derivation.value ? drawingLinks(derivation.value, faults(), t, locale.value) : [],
    ),
  }
}
