/** Whether an error or a statement is about something that has changed. It needs no pattern for a fault. Pure. */
import type { IncidentChange } from '#contract/incidents'

const FILLERS = /^(default|enable|max|min|.{0,2})$/
/** Of a setting's words. An error rarely spells its name: `statement_timeout` is "statement timeout". */
const SHARE_MIN = 0.75
/** Less, such as `save`, could be ordinary English. */
const LENGTH_MIN = 7

type Subject = Pick<IncidentChange, 'kind' | 'metric'>

const subjectOf = ({ metric }: Subject): string => metric.slice(metric.indexOf('.') + 1).toLowerCase()

/** Returns the share of a changed setting's words that the text has. */
export function kinshipOf(text: string, change: Subject): number {
  if (change.kind !== 'parameter-changed') return 0
  const words = subjectOf(change)
    .split(/[^a-z]+/)
    .filter((word) => !FILLERS.test(word))
  const shared = words.filter((word) => text.toLowerCase().includes(word))
  return shared.join('').length < LENGTH_MIN ? 0 : shared.length / words.length
}

/** An object is listed as in `table shop.public.orders`, and named by its last part. */
export function isNamedIn(text: string, change: Subject): boolean {
  if (change.kind !== 'schema-changed' && change.kind !== 'access-changed') return kinshipOf(text, change) >= SHARE_MIN
  const words: string[] = text.toLowerCase().match(/[\p{L}\p{N}_$]+/gu) ?? []
  return words.includes(subjectOf(change).replace(/^.*[ .]/, ''))
}
