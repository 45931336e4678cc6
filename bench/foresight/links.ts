/** False suspicions in modelled days, each from a cold start, beside the fixed timeout that applies at first. */
import { median, TIMEOUT_BOUNDS_MS } from '#core/foresight'
import { modelledDay } from '#core/foresight/links.fixture'

const DAYS = 50

export const measureLinks = (): object[] =>
  (['quiet', 'busy'] as const).map((link) => {
    const days = Array.from({ length: DAYS }, (_, seed) => modelledDay(link, seed))
    const counts = days.map(({ falseSuspicions }) => falseSuspicions)
    return {
      link,
      falseSuspicionsPerDay: counts.reduce((sum, count) => sum + count, 0) / DAYS,
      daysWithMoreThanOne: counts.filter((count) => count > 1).length,
      medianTimeoutMs: median(days.map(({ timeoutMs }) => timeoutMs)),
      withFixedTimeout: modelledDay(link, 0, TIMEOUT_BOUNDS_MS.initial).falseSuspicions,
    }
  })
