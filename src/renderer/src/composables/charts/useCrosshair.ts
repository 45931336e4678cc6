/** Crosshair shared by all charts of a page, so that they all show the inspected moment. */
import { inject, provide, shallowRef, type InjectionKey, type ShallowRef } from 'vue'

/** The inspected moment, in ms of the console clock; null if no chart is inspected. */
export type Crosshair = ShallowRef<number | null>
const CROSSHAIR: InjectionKey<Crosshair> = Symbol('crosshair')

export function provideCrosshair(): Crosshair {
  const crosshair: Crosshair = shallowRef(null)
  provide(CROSSHAIR, crosshair)
  return crosshair
}

export function useCrosshair(): Crosshair {
  return inject(CROSSHAIR, () => shallowRef<number | null>(null), true)
}
