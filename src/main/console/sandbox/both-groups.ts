/**
 * Changes of members in a cluster with a configuration group, whose voters follow the members. The data group is
 * changed first: a member that leaves needs the configuration group to hand over. Either half may be asked for again,
 * so an interrupted change can go on.
 */
import { fail, ok, type Result } from '../../../core/base'
import type { Control, MemberChange } from '../../../core/machine'
import type { GroupControl } from '../../../contract/agent'
import type { ClusterFileMember } from './cluster-file'
import { patiently, type ControlCode } from './controls'

type Asked = Result<null, ControlCode>

export interface BothGroups {
  readonly nodes: readonly Pick<ClusterFileMember, 'nodeId' | 'member'>[]
  readonly answers: (nodeId: string) => boolean
  readonly ask: (request: GroupControl) => Promise<Asked>
}

export async function changeBothGroups(
  control: Extract<Control, { kind: 'change-members' }>,
  { nodes, answers, ask }: BothGroups,
): Promise<Asked> {
  const staying = nodes.filter(
    ({ nodeId }) => !control.changes.some(({ kind, id }) => kind === 'remove' && id === nodeId),
  )
  if (staying.filter(({ nodeId }) => answers(nodeId)).length * 2 <= staying.length) {
    return fail(
      'group-refused',
      'Too few members would be left to agree on who belongs.',
      'Bring members back first. Nothing was changed.',
    )
  }
  const isWitness = (id: string): boolean => nodes.some(({ nodeId, member }) => nodeId === id && member === 'witness')
  for (const change of control.changes.filter(({ id }) => !isWitness(id))) {
    const changed = await patiently(() => ask({ control: { ...control, mode: 'auto', changes: [asVoter(change)] } }))
    if (!isDone(changed)) return changed
  }
  const changes = control.changes.map((change) => (isWitness(change.id) ? asVoter(change) : change))
  const followed = await patiently(() => ask({ group: 'configuration', control: { ...control, changes } }))
  return followed.ok || isDone(followed)
    ? ok(null)
    : fail(
        'unknown-outcome',
        `The configuration group has not followed the change: ${followed.error.message}`,
        'Bring members back, then ask for the change again.',
      )
}

const asVoter = (change: MemberChange): MemberChange =>
  change.kind === 'set' ? { ...change, member: 'voter', promote: false } : change

/** A member that a group does not know has left it before. */
const isDone = (asked: Asked): boolean => asked.ok || asked.error.code === 'no-such-member'
