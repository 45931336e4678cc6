/**
 * Membership changes in a cluster with a configuration group, whose voters mirror the members. The data group changes
 * first, because a departing member needs the configuration group to hand over. Both halves are idempotent, so an
 * interrupted change can be resumed.
 */
import { fail, ok, t, textOf, type Result } from '#core/base'
import type { Control, MemberChange } from '#managed/core/machine'
import type { GroupControl } from '#contract/agent'
import type { ClusterFileMember } from './cluster-file'
import { withRetries, type ControlCode } from './control-requests'

type ControlResult = Result<null, ControlCode>

export interface TwoGroupContext {
  readonly nodes: readonly Pick<ClusterFileMember, 'nodeId' | 'member'>[]
  readonly isResponding: (nodeId: string) => boolean
  readonly send: (request: GroupControl) => Promise<ControlResult>
}

export async function changeBothGroups(
  control: Extract<Control, { kind: 'change-members' }>,
  { nodes, isResponding, send }: TwoGroupContext,
): Promise<ControlResult> {
  const remaining = nodes.filter(
    ({ nodeId }) => !control.changes.some(({ kind, id }) => kind === 'remove' && id === nodeId),
  )
  if (remaining.filter(({ nodeId }) => isResponding(nodeId)).length * 2 <= remaining.length) {
    return fail(
      'group-refused',
      t`Too few members would be left to agree on the membership.`,
      t`Bring members back first. Nothing was changed.`,
    )
  }
  const isWitness = (id: string): boolean => nodes.some(({ nodeId, member }) => nodeId === id && member === 'witness')
  for (const change of control.changes.filter(({ id }) => !isWitness(id))) {
    const changed = await withRetries(() => send({ control: { ...control, mode: 'auto', changes: [asVoter(change)] } }))
    if (!isDone(changed)) return changed
  }
  const changes = control.changes.map((change) => (isWitness(change.id) ? asVoter(change) : change))
  const followed = await withRetries(() => send({ group: 'configuration', control: { ...control, changes } }))
  return followed.ok || isDone(followed)
    ? ok(null)
    : fail(
        'unknown-outcome',
        t`The configuration group has not applied the change: ${textOf(followed.error, 'message')}`,
        t`Bring members back, then request the change again.`,
      )
}

const asVoter = (change: MemberChange): MemberChange =>
  change.kind === 'set' ? { ...change, member: 'voter', promote: false } : change

/** A member unknown to the group has already left it. */
const isDone = (result: ControlResult): boolean => result.ok || result.error.code === 'no-such-member'
