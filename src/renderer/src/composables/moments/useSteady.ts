import { computed, type ComputedRef } from 'vue'
import { diff } from '../../../../core/base'

/** A computed value that stays the same object while its content does, so that not every answer of a member renders every control. */
export const useSteady = <Value>(make: () => Value): ComputedRef<Value> => computed((before) => {
  const now = make()
  return before !== undefined && diff(before, now) === undefined ? before : now
})
