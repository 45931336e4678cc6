/**
 * The page's single timer, so that all time-dependent content renders in one frame. It runs only while it has
 * subscribers.
 */
import { onScopeDispose, readonly, shallowRef, watch, type Ref } from 'vue'

/** A hidden page renders nothing, but its title must still update eventually. */
const TICK_MS = { visible: 1_000, hidden: 60_000 } as const
const nowMs = shallowRef(Date.now())
let subscribers = 0
let timer: ReturnType<typeof setInterval> | undefined

function start(): void {
  clearInterval(timer)
  nowMs.value = Date.now()
  timer = setInterval(() => (nowMs.value = Date.now()), document.hidden ? TICK_MS.hidden : TICK_MS.visible)
}

export function useNow(): Readonly<Ref<number>> {
  subscribers += 1
  if (subscribers === 1) {
    document.addEventListener('visibilitychange', start)
    start()
  }
  onScopeDispose(() => {
    subscribers -= 1
    if (subscribers > 0) return
    document.removeEventListener('visibilitychange', start)
    clearInterval(timer)
  })
  return readonly(nowMs)
}

/** Runs `work` about every `intervalMs`, on a clock tick. */
export function useInterval(intervalMs: number, work: () => void): void {
  const now = useNow()
  watch(
    () => Math.floor(now.value / intervalMs),
    () => work(),
  )
}
