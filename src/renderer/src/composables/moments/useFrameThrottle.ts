import { onScopeDispose } from 'vue'

/**
 * Returns a function that schedules `work` once before the next frame, however often it is called. A hidden page has no
 * frames, so there it runs immediately.
 */
export function useFrameThrottle(work: () => void): () => void {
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
