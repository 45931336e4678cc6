/**
 * Finds the alerts that make an incident worse after it has paged. Each gets a page of its own, since a receiver may
 * have acknowledged the first, and would then wake nobody for an update. Pure.
 */
import { isFiringUnsilenced, type AlertState } from '#contract/health'
import type { TrackedIncident } from '../correlation'
import { misdirects } from '../entry-stops'
import { addUnique } from '../incident-record'
import { INCIDENT_LIMITS } from '../limits'
import { isCause, type Symptom } from '../symptoms'

type Audible = Symptom & { readonly alert: AlertState }

/** The return of a recurring fault is news only once it has lasted this long. */
const RECURRENCE_MS = 30_000

const isCritical = ({ alert }: Audible): boolean => alert.severity === 'critical'
const losesData = ({ alert }: Audible): boolean => alert.losesData ?? alert.code === 'data-lost'
const markOf = ({ alert }: Audible): string => `${alert.id} ${alert.severity}`

/** Whether a symptom tells more than the `known` ones, which have paged and still last. */
function isNews(symptom: Audible, known: readonly Audible[], isAcknowledged: boolean): boolean {
  const { family, nodeIds, cause } = symptom
  if (isCritical(symptom) && (cause === 'two-primaries' || !known.some(isCritical))) return true
  if (known.some((each) => misdirects(each, symptom) || misdirects(symptom, each))) return false
  const isOutage = (each: Audible): boolean => ['quorum-lost', 'no-leader'].includes(each.cause) || !!each.stopsWrites
  if (isOutage(symptom))
    return !known.some((each) => isOutage(each) && (!each.stopsSomeWrites || symptom.stopsSomeWrites))
  if (family === 'member')
    return !known.some((each) => each.family === 'member' && each.nodeIds.some((id) => nodeIds.includes(id)))
  return isCause(symptom) && (isAcknowledged || isCritical(symptom))
}

/** Returns true if the incident has become worse in this step. */
export function notePaging({ record, symptoms }: TrackedIncident, atMs: number): boolean {
  const audible = symptoms.filter(
    (each): each is Audible => each.isPresent && each.alert !== undefined && isFiringUnsilenced(each.alert),
  )
  if (audible.length === 0) return false
  const paging = (record.paging ??= {
    atMs,
    wasLastCritical: audible.some(isCritical),
    hasBeenCritical: audible.some(isCritical),
    seen: audible.map(markOf),
    escalationIds: [],
  })
  const known = audible.filter((each) => paging.seen.includes(markOf(each)))
  const isAcknowledged = known.some(({ alert }) => alert.acknowledged !== null)
  const isRecurrence = ({ alert }: Audible): boolean =>
    record.times > 1 &&
    atMs - alert.sinceMs < RECURRENCE_MS &&
    paging.seen.some((mark) => mark.includes(`/${alert.issueKey}/`))
  const joined = audible.filter((each) => !known.includes(each) && !isRecurrence(each))
  for (const each of joined) addUnique(paging.seen, markOf(each))
  const news = joined.filter((each) => isNews(each, known, isAcknowledged))
  const loss = known.some(losesData) ? undefined : joined.find(losesData)
  const worst = loss ?? news.find(isCritical) ?? news[0]
  if (worst === undefined) return false
  // The alerts of one failure fire within seconds of each other. Data loss always pages separately.
  const isSameWave = !loss && !isAcknowledged && atMs - paging.atMs < INCIDENT_LIMITS.aftermathMs
  if (isSameWave && (paging.wasLastCritical || !isCritical(worst))) return false
  // The first critical alert raises the severity of the incident's own page, which sends that again.
  const raisesPage = isCritical(worst) && !paging.hasBeenCritical && !isAcknowledged
  if (!raisesPage) addUnique(paging.escalationIds, worst.alert.id)
  paging.atMs = atMs
  paging.wasLastCritical = isCritical(worst)
  paging.hasBeenCritical ||= isCritical(worst)
  return !isSameWave
}
