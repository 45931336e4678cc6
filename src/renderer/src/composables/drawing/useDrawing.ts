/**
 * Returns the nodes and links of a cluster's drawing. Labels are recomputed only when their inputs change, and never
 * for the links of a canvas.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ActiveFault } from '#contract/managed'
import { drawingKindOf } from '../../ui/drawing/layout'
import { useDerivation } from '../moments/moments'
import { useStable, useStableList } from '../moments/useStable'
import { DRAWN_FIELDS, drawingLinks, drawingNodes, type ProcessStates } from './drawing'

export function useDrawing(
  clusterId: () => string,
  processes = (): ProcessStates => new Map(),
  faults = (): readonly ActiveFault[] => [],
) {
  const { t, locale } = useI18n()
  const derivation = useDerivation(clusterId)
  const members = useStableList(() => derivation.value?.topology.nodes ?? [], DRAWN_FIELDS)
  const wires = useStableList(() => derivation.value?.topology.links ?? [], ['from', 'to', 'state'])
  const kind = computed(() => drawingKindOf(members.value.length, wires.value.length))
  return {
    kind,
    wires,
    nodes: useStable(() => drawingNodes(members.value, processes(), t)),
    links: useStable(() =>
      kind.value === 'svg' && derivation.value ? drawingLinks(derivation.value, faults(), t, locale.value) : [],
    ),
  }
}
