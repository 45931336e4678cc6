import { shallowRef, watch, type Ref } from 'vue'

/** Returns the height of an element in pixels; the window's height until the element is measured. */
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
