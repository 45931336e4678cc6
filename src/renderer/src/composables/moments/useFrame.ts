import { onScopeDispose } from 'vue'

/**
 * Returns a function that has `work` run before the next frame, once however often it is called. A hidden page has no
 * frames: there it runs at once.
 */
export function useFrame(work: () => void): () => void {
  let frame: number | null = null
  onScopeDispose(() => frame !== null && cancelAnimationFrame(frame))
  return () => {
    if (document.hidden) return work()
    frame ??= requestAnimationFrame(() => {
      frame = null
      work()
    })
  }
}
