/** Judges an incident and builds its card only when its record has changed. */
import type { Incident } from '#contract/incidents'
import { describeUnobservedTime, toIncidentCard } from './card'
import type { IncidentRecord } from './incident-record'
import { INCIDENT_LIMITS } from './limits'

export interface CachedCard {
  /** Frozen, so that all viewers share one encoding. */
  readonly incident: Incident
  /** The record, serialized without what advances with time alone. A new value is worth saving. */
  readonly state: string
  /** The rounded duration on the card. */
  readonly unobservedMs: number
}

const cards = new WeakMap<IncidentRecord, CachedCard>()

/** No card shows the omitted times. */
function withoutClocks(record: IncidentRecord): unknown {
  const {
    causeAtMs: _causeAtMs,
    graveAtMs: _graveAtMs,
    calmAtMs: _calmAtMs,
    workedAtMs: _workedAtMs,
    blindness,
    ...others
  } = record
  const checkpoint = blindness && Math.floor(blindness.forMs / INCIDENT_LIMITS.unsavedMs)
  return [others, blindness?.isWhole, blindness?.members, checkpoint]
}

/** Returns the same object while the card would be the same. */
export function cachedCardOf(record: IncidentRecord): CachedCard {
  const state = JSON.stringify(withoutClocks(record))
  const unobservedMs = Number(describeUnobservedTime(record)?.parameters['forMs'] ?? 0)
  const known = cards.get(record)
  if (known?.state === state && known.unobservedMs === unobservedMs) return known
  const card = { incident: Object.freeze(toIncidentCard(record)), state, unobservedMs }
  cards.set(record, card)
  return card
}

export const cardOf = (record: IncidentRecord): Incident => cachedCardOf(record).incident
