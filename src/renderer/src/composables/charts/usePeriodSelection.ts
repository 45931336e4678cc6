/** The period that is selected on all charts of a page. The charts of a page that provides none select nothing. */
import { computed, inject, provide, shallowRef, type InjectionKey, type Ref } from 'vue'
import type { TimeRange } from './range'

function createSelection(period: Ref<TimeRange | null>, stepMs: number) {
  /** What the pointer or the keys have covered so far. The page learns of it only once it is committed. */
  const draft = shallowRef<TimeRange | null>(null)
  return {
    shown: computed(() => draft.value ?? period.value),
    extend(anchorMs: number, atMs: number): void {
      const fromMs = stepMs * Math.floor(Math.min(anchorMs, atMs) / stepMs)
      draft.value = { fromMs, toMs: Math.max(fromMs + stepMs, stepMs * Math.ceil(Math.max(anchorMs, atMs) / stepMs)) }
    },
    commit(): void {
      if (draft.value) period.value = draft.value
      draft.value = null
    },
    /** Gives up the draft, or else the period. */
    clear(): void {
      if (draft.value) draft.value = null
      else period.value = null
    },
  }
}

export type PeriodSelection = ReturnType<typeof createSelection>
const SELECTION: InjectionKey<PeriodSelection> = Symbol('period selection')

/** A selection grows outwards to multiples of `stepMs`. */
export function providePeriodSelection(period: Ref<TimeRange | null>, stepMs = 1): void {
  provide(SELECTION, createSelection(period, stepMs))
}

export const usePeriodSelection = (): PeriodSelection | null => inject(SELECTION, null)
