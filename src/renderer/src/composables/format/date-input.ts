/** Formats a time for `DateTimeInput`. `Date.parse` is the inverse. */
export const toDateTimeInput = (atMs: number): string =>
  new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 16)
