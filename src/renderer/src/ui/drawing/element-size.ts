/** Tracks the on-screen size of an element. */
import { onBeforeUnmount, onMounted, shallowRef, type Ref, type ShallowRef } from 'vue'
import type { Size } from './layout'

/** Used before the first measurement, and where nothing can be measured (tests). */
const FALLBACK_SIZE: Size = { width: 880, height: 520 }

export function useElementSize(element: Readonly<Ref<Element | null>>): ShallowRef<Size> {
  const size = shallowRef<Size>(FALLBACK_SIZE)
  let observer: ResizeObserver | undefined
  const measure = (): void => {
    const box = element.value?.getBoundingClientRect()
    if (!box || box.width < 1 || box.height < 1) return
    const [width, height] = [Math.round(box.width), Math.round(box.height)]
    if (width !== size.value.width || height !== size.value.height) size.value = { width, height }
  }
  onMounted(() => {
    measure()
    if (!element.value || typeof ResizeObserver === 'undefined') return
    observer = new ResizeObserver(measure)
    observer.observe(element.value)
  })
  onBeforeUnmount(() => observer?.disconnect())
  return size
}
