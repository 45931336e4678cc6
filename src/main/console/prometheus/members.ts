/** Whose values the rows of an answer are. Pure. */
import type { ExpectedMember } from '../../../core/observation'
import { aliasesOf, type Subject } from './queries'
import type { Row } from './server'

/** The rows of one member. A row that two members could claim is nobody's. */
export function rowsOf(member: ExpectedMember, rows: readonly Row[], { exported, members }: Subject): readonly Row[] {
  const isOf = ({ labels }: Row, each: ExpectedMember): boolean =>
    exported.identity.labels.some((label) => aliasesOf(each).includes(labels[label] ?? ''))
  return rows.filter((row) => isOf(row, member) && !members.some((other) => other !== member && isOf(row, other)))
}

/** By time. Null where two targets speak for the member at once: one of them may be a namesake in another cluster. */
export function valuesOf(rows: readonly Row[]): ReadonlyMap<number, number | null> {
  const [values, speakers] = [new Map<number, number | null>(), new Map<number, string | undefined>()]
  for (const {
    labels: { instance },
    points,
  } of rows) {
    for (const [atMs, value] of points) {
      if (!values.has(atMs)) {
        values.set(atMs, value)
        speakers.set(atMs, instance)
      } else if (speakers.get(atMs) !== instance) values.set(atMs, null)
    }
  }
  return values
}
