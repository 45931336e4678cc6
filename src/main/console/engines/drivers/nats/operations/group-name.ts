/** Maps the ID of a Raft group back to its account, stream and consumer. Pure. */
import { GLOBAL_ACCOUNT, META } from '../raft-groups'

export interface GroupName {
  readonly id: string
  /** Null for the meta group. */
  readonly account: string | null
  /** The request that makes its leader step down. */
  readonly subject: string
}

/** An account's name may hold any character, and the other names are single tokens of a subject. */
const GROUP_ID = /^(?:(.+)\/)?([^\s\p{Cc}.*>/]+)(?: > ([^\s\p{Cc}.*>]+))?$/u

/** Returns null if a name cannot be part of a subject. */
export function parseGroupId(id: string): GroupName | null {
  if (id === META) return { id, account: null, subject: '$JS.API.META.LEADER.STEPDOWN' }
  const [, account = GLOBAL_ACCOUNT, stream, consumer] = GROUP_ID.exec(id) ?? []
  if (stream === undefined) return null
  const subject =
    consumer === undefined
      ? `$JS.API.STREAM.LEADER.STEPDOWN.${stream}`
      : `$JS.API.CONSUMER.LEADER.STEPDOWN.${stream}.${consumer}`
  return { id, account, subject }
}

/** Returns the groups that `given` names: the one with this ID, or else those with this name in any account. */
export const matchGroups = (ids: readonly string[], given: string): string[] =>
  ids.includes(given) ? [given] : ids.filter((id) => id.endsWith(`/${given}`))
