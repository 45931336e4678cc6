/** Emits one pulse when a new leader is elected, while live; none when the page opens or the past is shown. */
import { shallowRef, watch, type Ref, type ShallowRef } from 'vue'
import type { ClusterDerivation } from '../../../../core/observe/types'
import type { Pulse } from '../../ui/drawing/glyphs'
import { leaderTermOf } from './model'

export function useElectionPulse(
  derivation: Readonly<Ref<ClusterDerivation | null>>,
  isLive: Readonly<Ref<boolean>>,
): ShallowRef<Pulse | null> {
  const pulse = shallowRef<Pulse | null>(null)
  let lastTerm: string | null = null
  watch(
    [derivation, isLive],
    ([next, live]) => {
      const term = next ? leaderTermOf(next) : null
      if (!live) [lastTerm, pulse.value] = [null, null]
      else if (term !== null && term !== lastTerm) {
        if (lastTerm !== null) pulse.value = { nodeId: term.slice(0, term.lastIndexOf('@')), nonce: term }
        lastTerm = term
      }
    },
    { immediate: true },
  )
  return pulse
}
