/** Modelled response times of a link over a day, at two polls a second. */
import { seededRandom } from '../base'
import { AdaptiveTimeout } from './response-times'
import { normal } from './statistics'

const POLLS_PER_DAY = 172_800

/** Log-normal times around a median, and pauses that add between `pauseMs` and four times as much. */
export const LINK_MODELS = {
  quiet: { medianMs: 1, spread: 0.3, pausesPerDay: 12, pauseMs: 250 },
  busy: { medianMs: 80, spread: 0.6, pausesPerDay: 1_500, pauseMs: 450 },
} as const

/** Returns how often a member that is up would have been suspected on its first day, and the timeout at its end. */
export function modelledDay(link: keyof typeof LINK_MODELS, seed: number, fixedMs?: number) {
  const { medianMs, spread, pausesPerDay, pauseMs } = LINK_MODELS[link]
  const [random, timeout] = [seededRandom(seed), new AdaptiveTimeout()]
  let falseSuspicions = 0
  for (let poll = 0; poll < POLLS_PER_DAY; poll++) {
    const isPaused = random.next() < pausesPerDay / POLLS_PER_DAY
    const responseMs = medianMs * Math.exp(spread * normal(random)) + (isPaused ? pauseMs * 4 ** random.next() : 0)
    if (responseMs > (fixedMs ?? timeout.timeoutMs)) falseSuspicions += 1
    timeout.add(responseMs)
  }
  return { falseSuspicions, timeoutMs: fixedMs ?? timeout.timeoutMs }
}
