import { computed, type ComputedRef } from 'vue'
import { applyPatch, diff } from '../../../../core/base'

/** A computed value of plain data whose parts stay the same objects while their content does, so that only what changed is rendered again. */
export const useSteady = <Value>(make: () => Value): ComputedRef<Value> => computed((before) => {
  const patch = diff(before, make())
  return (patch === undefined ? before : applyPatch(before, patch)) as Value
})
