import { computed, type ComputedRef } from 'vue'
import { applyPatch, diff } from '#core/base'

/**
 * Computes plain data with structural sharing: unchanged parts retain their identity, so that only changed parts render
 * again.
 */
export const useStable = <Value>(make: () => Value): ComputedRef<Value> =>
  computed((before) => {
    const patch = diff(before, make())
    return (patch === undefined ? before : applyPatch(before, patch)) as Value
  })

/** Returns whether two lists differ in these keys of their items, compared by identity. */
export const differInKeys = <Item>(
  before: readonly Item[],
  after: readonly Item[],
  keys: readonly (keyof Item)[],
): boolean =>
  before !== after &&
  (before.length !== after.length ||
    after.some((item, i) => item !== before[i] && keys.some((key) => item[key] !== before[i]?.[key])))

/** Computes a list that retains its identity while these keys of its items are unchanged. */
export const useStableList = <Item, Key extends keyof Item>(
  list: () => readonly Item[],
  keys: readonly Key[],
): ComputedRef<readonly Pick<Item, Key>[]> =>
  computed<readonly Item[]>((before) => (before && !differInKeys(before, list(), keys) ? before : list()))
