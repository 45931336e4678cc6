/**
 * A scenario runs for one protocol, size or seed in CI, and for all of them in `npm run nightly -- variants`, which
 * sets VARIANTS=all.
 */
export const ALL_VARIANTS = process.env['VARIANTS'] === 'all'

/** Returns the first case, and at night the others too. */
export const variants = <const Cases extends readonly unknown[]>(...cases: Cases): Cases[number][] =>
  cases.slice(0, ALL_VARIANTS ? undefined : 1)
