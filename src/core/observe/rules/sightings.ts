/** What an incident can be about besides a rule: a fault of the Lab, or an alert that was classified more exactly. */
import type { IncidentTraits } from './rule'

export const SIGHTINGS: readonly (IncidentTraits & { readonly code: string })[] = [
  { code: 'killed', shows: ['down'], headline: 'down' },
  { code: 'ended', shows: ['down'], states: 'cause', headline: 'down' },
  { code: 'refused', shows: ['down'], headline: 'down' },
  { code: 'silent', shows: ['down'], headline: 'silent' },
  { code: 'paused', shows: [], headline: 'silent' },
  { code: 'lying', shows: [], headline: 'lying' },
  { code: 'partition', shows: ['network'], headline: 'isolated', isSpecific: true },
  { code: 'link-cut', shows: [], headline: 'link-down' },
  { code: 'link-degraded', shows: [], headline: 'link-degraded' },
  { code: 'stepped-down', shows: ['leadership'], headline: 'stepped-down', isSpecific: true },
  { code: 'disk-full', shows: ['disk', 'quota'], states: 'cause', headline: 'no-space', isSpecific: true },
  { code: 'same-id', shows: [], headline: 'same-id' },
]
