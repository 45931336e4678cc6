/** The sessions of a cluster's members, as `quorate sessions --json` and the HTTP API return them. */
import type { ClusterView } from '#contract/clusters'
import type { MemberSessions } from '#contract/sessions'
import { fail, filterByName, ok, type Result } from '#core/base'
import { formatInEnglish } from '#console/engines/messages'

export type SessionsOfMember = { readonly nodeId: string; readonly name: string } & (
  | ({ readonly error: null } & MemberSessions)
  /** `issues`: what polls say of it. Theirs is the only connection to a member that admits no more. */
  | { readonly error: string; readonly issues: readonly string[] }
)

/** Without `member`, it reads those that hold data. One that cannot be read does not fail the others. */
export async function sessionsOfMembers(
  { moment: { expected }, derivation: { topology, issues } }: ClusterView,
  member: string | undefined,
  read: (nodeId: string) => Promise<Result<MemberSessions>>,
): Promise<Result<SessionsOfMember[]>> {
  const withoutData = topology.nodes.flatMap(({ id, role }) => (role === 'watcher' || role === 'witness' ? id : []))
  const chosen =
    member === undefined
      ? expected.filter(({ id }) => !withoutData.includes(id))
      : filterByName(expected, member, ({ id, name, endpoint }) => [id, name, endpoint])
  if (member !== undefined && chosen.length === 0)
    return fail(
      'invalid-input',
      `There is no member ${member}.`,
      `Name one of: ${expected.map(({ name }) => name).join(', ')}.`,
    )
  const members: SessionsOfMember[] = []
  const replies = await Promise.all(chosen.map(async ({ id, name }) => ({ nodeId: id, name, result: await read(id) })))
  for (const { result, ...named } of replies) {
    if (!result.ok && !['unavailable', 'not-supported'].includes(result.error.code)) return result
    const own = issues.flatMap(({ nodeId, sentence }) => (nodeId === named.nodeId ? formatInEnglish(sentence) : []))
    members.push(
      result.ok ? { ...named, error: null, ...result.value } : { ...named, error: result.error.message, issues: own },
    )
  }
  return ok(members)
}
