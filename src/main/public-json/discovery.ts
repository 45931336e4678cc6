/** The JSON of answers and service instances (docs/reference/discovery.md). */
import type { InstanceStatus } from '#contract/discovery'
import type { Answer, Candidate } from '#core/observe'
import { formatInEnglish } from '#console/engines/messages'

const withText = <Each extends Candidate>(each: Each) => ({ ...each, reason: formatInEnglish(each.reason) })

export const publicAnswer = ({ endpoints, excluded, reason, isStale, via }: Answer) => ({
  addresses: endpoints.map(({ address }) => address),
  isStale,
  reason: formatInEnglish(reason),
  via,
  endpoints: endpoints.map(withText),
  excluded: excluded.map(withText),
})

export const publicInstance = ({ name, address, tags, check, health, error, isDeclared, enabled }: InstanceStatus) => ({
  name,
  address,
  tags,
  check,
  health,
  error,
  isDeclared,
  enabled: enabled ?? true,
})
