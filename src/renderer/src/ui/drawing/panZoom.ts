/** Pan and zoom of a drawing, by wheel, drag or keyboard. */
import { computed, ref } from 'vue'
import type { Point } from './layout'

export const ZOOM_MIN = 0.1
export const ZOOM_MAX = 6
const WHEEL_STEP = 1.0015
const DRAG_THRESHOLD_PX = 4

export function usePanZoom() {
  const scale = ref(1)
  const offset = ref<Point>({ x: 0, y: 0 })
  /** Whether a drag is in progress. */
  const dragging = ref(false)

  function zoomBy(factor: number, origin: Point): void {
    const next = Math.min(ZOOM_MAX, Math.max(ZOOM_MIN, scale.value * factor))
    const appliedFactor = next / scale.value
    offset.value = {
      x: origin.x - (origin.x - offset.value.x) * appliedFactor,
      y: origin.y - (origin.y - offset.value.y) * appliedFactor,
    }
    scale.value = next
  }
  function panBy(dx: number, dy: number): void {
    offset.value = { x: offset.value.x + dx, y: offset.value.y + dy }
  }
  /** Fits `width` by `height` into the viewport, centred. */
  function fit(width: number, height: number, viewport: { readonly width: number; readonly height: number }): void {
    scale.value = Math.max(ZOOM_MIN, Math.min(1.2, viewport.width / width, viewport.height / height))
    offset.value = { x: (viewport.width - width * scale.value) / 2, y: (viewport.height - height * scale.value) / 2 }
  }
  /** Converts element coordinates to drawing coordinates. */
  const toDrawing = (point: Point): Point => ({
    x: (point.x - offset.value.x) / scale.value,
    y: (point.y - offset.value.y) / scale.value,
  })

  function onWheel(event: WheelEvent): void {
    event.preventDefault()
    const box = (event.currentTarget as Element).getBoundingClientRect()
    zoomBy(WHEEL_STEP ** -event.deltaY, { x: event.clientX - box.left, y: event.clientY - box.top })
  }
  function onPointerDown(event: PointerEvent): void {
    if (event.button !== 0) return
    let [x, y] = [event.clientX, event.clientY]
    const [startX, startY] = [x, y]
    const move = (next: PointerEvent): void => {
      if (!dragging.value && Math.hypot(next.clientX - startX, next.clientY - startY) < DRAG_THRESHOLD_PX) return
      dragging.value = true
      panBy(next.clientX - x, next.clientY - y)
      ;[x, y] = [next.clientX, next.clientY]
    }
    const end = (): void => {
      window.removeEventListener('pointermove', move)
      window.removeEventListener('pointerup', end)
      window.removeEventListener('pointercancel', end)
      // Reset later, so that the click that ends a drag still sees `dragging`.
      window.setTimeout(() => (dragging.value = false), 0)
    }
    window.addEventListener('pointermove', move)
    window.addEventListener('pointerup', end)
    window.addEventListener('pointercancel', end)
  }
  const transform = computed(() => `translate(${offset.value.x} ${offset.value.y}) scale(${scale.value})`)
  return { scale, offset, transform, dragging, zoomBy, panBy, fit, toDrawing, onWheel, onPointerDown }
}
