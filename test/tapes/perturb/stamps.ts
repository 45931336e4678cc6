/** Rewrites the times in a log line. Tapes are recorded in UTC. Pure. */
import { UNIT_MS } from '#core/base'

const ISO = /\d{4}-\d\d-\d\d([T ]) ?\d\d?:\d\d:\d\d([.,]\d+)?( GMT| UTC|Z|\+00:00)?/g
const REDIS = /\d\d [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d\.\d{3}/

export interface Zone {
  readonly hours: number
  /** As PostgreSQL prints it. */
  readonly name: string
}

const UTC: Zone = { hours: 0, name: 'GMT' }

function labelOf(recorded: string, { hours, name }: Zone): string {
  if (recorded === '' || hours === 0) return recorded
  if (recorded.startsWith(' ')) return ` ${name}`
  return `${hours < 0 ? '-' : '+'}${String(Math.abs(hours)).padStart(2, '0')}:00`
}

/** Moves each time in the line, and prints it in this zone. */
export function moveTimes(text: string, byMs: number, zone = UTC): string {
  const moved = (recorded: string): Date => new Date(Date.parse(recorded) + byMs + zone.hours * UNIT_MS.h)
  return text
    .replace(REDIS, (recorded) => {
      const date = moved(`${recorded} UTC`)
      return `${date.toUTCString().slice(5, 25)}${date.toISOString().slice(19, 23)}`
    })
    .replace(ISO, (recorded, separator: string, fraction = '', label = '') => {
      const time = recorded.slice(11, recorded.length - label.length).trim()
      const iso = moved(`${recorded.slice(0, 10)}T${time.replace(/^\d:/, '0$&').replace(',', '.')}Z`).toISOString()
      const digits = fraction && fraction.slice(0, 1) + iso.slice(20, 23) + fraction.slice(4)
      return iso.slice(0, 10) + separator + iso.slice(11, 19) + digits + labelOf(label, zone)
    })
}
