import { computed, type ComputedRef } from 'vue'
import { applyPatch, diff } from '../../../../core/base'

/**
 * A computed value of plain data whose parts stay the same objects while their content does, so that only what changed
 * is rendered again.
 */
export const useSteady = <Value>(make: () => Value): ComputedRef<Value> =>
  computed((before) => {
    const patch = diff(before, make())
    return (patch === undefined ? before : applyPatch(before, patch)) as Value
  })

/** Whether two lists differ in these keys of their items, which are compared by identity. */
export const differ = <Item>(before: readonly Item[], after: readonly Item[], keys: readonly (keyof Item)[]): boolean =>
  before !== after &&
  (before.length !== after.length ||
    after.some((item, i) => item !== before[i] && keys.some((key) => item[key] !== before[i]?.[key])))

/** A long list that stays the same object while these keys of its items do. */
export const useSteadyIn = <Item, Key extends keyof Item>(
  list: () => readonly Item[],
  keys: readonly Key[],
): ComputedRef<readonly Pick<Item, Key>[]> =>
  computed<readonly Item[]>((before) => (before && !differ(before, list(), keys) ? before : list()))
