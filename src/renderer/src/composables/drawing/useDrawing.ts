/**
 * Returns the nodes and links of a cluster's drawing. Labels are recomputed only when their inputs change, and never
 * for the links of a canvas.
 */
import { computed } from 'vue'
import type { ActiveFault } from '#contract/managed'
import { drawingKindOf } from '../../ui/drawing/layout'
import { locale } from '../../ui/i18n'
import { useDerivation } from '../moments/moments'
import { useStable, useStableList } from '../moments/useStable'
import { DRAWN_FIELDS, drawingLinks, drawingNodes, type ProcessStates } from './drawing'

export function useDrawing(
  clusterId: () => string,
  processes = (): ProcessStates => new Map(),
  faults = (): readonly ActiveFault[] => [],
) {
  const derivation = useDerivation(clusterId)
  const members = useStableList(() => derivation.value?.topology.nodes ?? [], DRAWN_FIELDS)
  const wires = useStableList(() => derivation.value?.topology.links ?? [], ['from', 'to', 'state'])
  const kind = computed(() => drawingKindOf(members.value.length, wires.value.length))
  return {
    kind,
    wires,
    nodes: useStable(() => drawingNodes(members.value, processes())),
    links: useStable(() =>
      kind.value === 'svg' && derivation.value ? drawingLinks(derivation.value, faults(), locale.value) : [],
    ),
  }
}
