/** Keeps a record's durations when the console's clock is set. Pure. */
import type { IncidentRecord } from './incident-record'

/** The names of a record's times. Its other numbers are durations and counts. */
const TIME = /^(at|since|until|from|to|after|before)Ms$|(At|Since)Ms$/

function shift(value: unknown, byMs: number, isParameters = false): unknown {
  if (Array.isArray(value)) return value.map((each) => shift(each, byMs))
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).map(([key, each]) => {
    // In a message, only these are times.
    const isTime = typeof each === 'number' && (isParameters ? /[aA]tMs$/ : TIME).test(key)
    return [key, isTime ? each + byMs : shift(each, byMs, key === 'parameters')]
  })
  return Object.fromEntries(entries)
}

export const shiftTimes = (record: IncidentRecord, byMs: number): IncidentRecord =>
  Object.assign(record, shift(record, byMs))
