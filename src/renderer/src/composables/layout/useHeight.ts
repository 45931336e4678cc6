import { shallowRef, watch, type Ref } from 'vue'

/** The height of an element in pixels; that of the window until it is measured. */
export function useHeight(element: Readonly<Ref<HTMLElement | null>>): Readonly<Ref<number>> {
  const heightPx = shallowRef(window.innerHeight)
  watch(element, (target, _before, onCleanup) => {
    if (target === null) return
    const observer = new ResizeObserver(() => requestAnimationFrame(() => (heightPx.value = target.clientHeight)))
    observer.observe(target)
    onCleanup(() => observer.disconnect())
  })
  return heightPx
}
