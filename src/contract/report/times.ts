/** Times in reports, in the local time zone. */

export const formatDateTime = (atMs: number): string =>
  new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace('T', ' ')

export const zoneAt = (atMs: number): string =>
  `UTC${new Date(atMs)
    .toTimeString()
    .slice(12, 17)
    .replace(/(\d\d)$/, ':$1')}`
