/** Whether an error or a statement is about something that has changed. It needs no pattern for a fault. Pure. */
import type { IncidentChange } from '#contract/incidents'

const FILLERS = /^(default|enable|max|min|.{0,2})$/
/** Of a setting's words. An error rarely spells its name: `statement_timeout` is "statement timeout". */
const SHARE_MIN = 0.75
/** A shorter word alone, such as `save`, could be ordinary English. */
const LONE_LENGTH_MIN = 7

function namesSetting(text: string, setting: string): boolean {
  const words = setting.split(/[^a-z]+/).filter((word) => !FILLERS.test(word))
  const shared = words.filter((word) => text.includes(word))
  return shared.length >= SHARE_MIN * words.length && shared.join('').length >= LONE_LENGTH_MIN
}

/** An object is listed as in `table shop.public.orders`, and named by its last part. */
const namesObject = (text: string, object: string): boolean =>
  text.split(/[^\p{L}\p{N}_$]+/u).includes(object.replace(/^.*[ .]/, ''))

export function isNamedIn(text: string, { kind, metric }: Pick<IncidentChange, 'kind' | 'metric'>): boolean {
  const [said, subject] = [text.toLowerCase(), metric.slice(metric.indexOf('.') + 1).toLowerCase()]
  if (kind === 'parameter-changed') return namesSetting(said, subject)
  return (kind === 'schema-changed' || kind === 'access-changed') && subject !== '' && namesObject(said, subject)
}
