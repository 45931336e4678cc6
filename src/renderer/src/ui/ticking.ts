/**
 * The one timer of the page, so that all that follows the clock is drawn in one frame. It runs only while something
 * needs it.
 */
import { onScopeDispose, readonly, shallowRef, watch, type Ref } from 'vue'

/** A hidden page paints nothing, but its title must not stay wrong for ever. */
const TICK_MS = { visible: 1_000, hidden: 60_000 } as const
const nowMs = shallowRef(Date.now())
let users = 0
let timer: ReturnType<typeof setInterval> | undefined

function start(): void {
  clearInterval(timer)
  nowMs.value = Date.now()
  timer = setInterval(() => (nowMs.value = Date.now()), document.hidden ? TICK_MS.hidden : TICK_MS.visible)
}

export function useNow(): Readonly<Ref<number>> {
  users += 1
  if (users === 1) {
    document.addEventListener('visibilitychange', start)
    start()
  }
  onScopeDispose(() => {
    users -= 1
    if (users > 0) return
    document.removeEventListener('visibilitychange', start)
    clearInterval(timer)
  })
  return readonly(nowMs)
}

/** Runs `work` about this often, at a tick of the clock. */
export function useEvery(everyMs: number, work: () => void): void {
  const now = useNow()
  watch(
    () => Math.floor(now.value / everyMs),
    () => work(),
  )
}
