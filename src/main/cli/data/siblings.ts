/** What `get` shows of a key in a cluster where every member takes writes. */
import { memberOf } from '../../../core/clock'
import type { Reply, Version } from '../../../core/statemachine'
import { columns } from '../table'
import { onOneLine, valueFields, valueText, type Answer } from './answer'

const fieldsOf = ({ value, dot, atMs, by }: Version): object => ({
  ...(value === null ? { value } : valueFields(value)),
  deleted: value === null,
  member: memberOf(dot.writer),
  client: by,
  atMs,
})

/** `toJSON` gives null for a time that no date can hold. */
const rowOf = ({ value, dot, atMs }: Version): readonly string[] =>
  [
    memberOf(dot.writer),
    (new Date(atMs).toJSON() as string | null) ?? 'unknown',
    value === null ? '(deleted)' : valueText(value),
  ].map(onOneLine)

/** A single value is printed bare, as of any other cluster. */
export function versionsAnswer(key: string, { versions, context, more }: Extract<Reply, { kind: 'versions' }>): Answer {
  const fields = { key, siblings: versions.map(fieldsOf), context, more }
  const [first] = versions
  if (first === undefined) return { outcome: 'not-found', text: `${key} holds nothing.`, fields }
  if (versions.length === 1 && first.value !== null && !more)
    return { outcome: 'done', text: valueText(first.value), fields: { ...fields, ...valueFields(first.value) } }
  return {
    outcome: 'done',
    fields: { ...fields, value: null },
    text: [
      `${onOneLine(key)} has ${more ? 'more than ' : ''}${String(versions.length)} siblings: none of these writes has replaced another.`,
      columns([['MEMBER', 'WRITTEN', 'VALUE'], ...versions.map(rowOf)]),
      `context: ${onOneLine(context)}`,
    ].join('\n'),
    remark: `To merge them: quorate data put KEY VALUE --context ${onOneLine(context)}`,
  }
}
