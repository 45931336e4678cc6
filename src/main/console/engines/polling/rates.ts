/** Turns the counters of one member into rates per second. */

/** The minimum interval over which a rate is measured, so that one late poll causes no spike. */
const SPAN_MS_MIN = 1_000

/**
 * Returns a function that takes the counters of each poll and returns their rates. A counter has no rate until it has
 * been read twice, nor right after a reset. Create one per session.
 */
export function createRates<Name extends string>(): (
  counters: Partial<Record<Name, number>>,
  atMs?: number,
) => Partial<Record<Name, number>> {
  let last: { readonly counters: Partial<Record<Name, number>>; readonly atMs: number } | null = null
  let rates: Partial<Record<Name, number>> = {}
  return (counters, atMs = performance.now()) => {
    if (last !== null && atMs - last.atMs < SPAN_MS_MIN) return rates
    rates = {}
    for (const name of Object.keys(counters) as Name[]) {
      const perSecond =
        (1_000 * ((counters[name] ?? NaN) - (last?.counters[name] ?? NaN))) / (atMs - (last?.atMs ?? NaN))
      // Three significant digits keep the history small.
      if (perSecond >= 0 && Number.isFinite(perSecond)) rates[name] = Number(perSecond.toPrecision(3))
    }
    last = { counters, atMs }
    return rates
  }
}
