/** Assigns the series of a Prometheus response to members. Pure. */
import type { ExpectedMember } from '#core/observation'
import { aliasesOf, type QueryScope } from './queries'
import type { Row } from './client'

/** Returns the rows of one member. A row that matches two members is assigned to neither. */
export function rowsForMember(
  member: ExpectedMember,
  rows: readonly Row[],
  { exported, members }: QueryScope,
): readonly Row[] {
  const belongsTo = ({ labels }: Row, each: ExpectedMember): boolean =>
    exported.identity.labels.some((label) => aliasesOf(each).includes(labels[label] ?? ''))
  return rows.filter(
    (row) => belongsTo(row, member) && !members.some((other) => other !== member && belongsTo(row, other)),
  )
}

/**
 * A value is null where two targets match the member at the same time: one may be a member of the same name in another
 * cluster.
 */
export function valuesByTime(rows: readonly Row[]): ReadonlyMap<number, number | null> {
  const [values, instances] = [new Map<number, number | null>(), new Map<number, string | undefined>()]
  for (const {
    labels: { instance },
    points,
  } of rows) {
    for (const [atMs, value] of points) {
      if (!values.has(atMs)) {
        values.set(atMs, value)
        instances.set(atMs, instance)
      } else if (instances.get(atMs) !== instance) values.set(atMs, null)
    }
  }
  return values
}
