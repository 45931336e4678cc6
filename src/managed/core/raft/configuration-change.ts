/**
 * Validates a membership change and computes the next configuration. Leadership and commit state are checked in
 * membership.ts.
 *
 * `outgoing` is C_old in a joint configuration, and otherwise null. `isForced` marks one imposed after quorum loss.
 * `promote` marks a learner that becomes a voter once it has caught up. A _witness_ votes and acknowledges entries, but
 * stores no command data.
 */
import type { ControlOutcome, MemberChange } from '../machine'
import { everyQuorumHasData, sorted, votersOf, type Configuration, type Member } from './configuration'

export type Refusal = Extract<ControlOutcome, { kind: 'refused' }>
export type ChangeMode = 'auto' | 'joint' | 'single'

const refuse = (code: Refusal['code'], message: string): Refusal => ({ kind: 'refused', code, message })

/** Returns the members after applying `changes` in order. */
export function applyChanges(
  members: readonly Member[],
  changes: readonly MemberChange[],
): readonly Member[] | Refusal {
  const byId = new Map(members.map((member) => [member.id, member]))
  for (const change of changes) {
    const before = byId.get(change.id)
    if (change.kind === 'remove') {
      if (before === undefined) return refuse('no-such-member', `${change.id} is no member.`)
      byId.delete(change.id)
      continue
    }
    if (change.id === '') return refuse('not-supported', 'A member has a name of at least one character.')
    if (before !== undefined && (before.kind === 'witness') !== (change.member === 'witness')) {
      return refuse(
        'not-supported',
        `${change.id} cannot change between witness and a member with data: remove it and add a new one.`,
      )
    }
    byId.set(change.id, {
      id: change.id,
      name: before?.name ?? change.id,
      address: change.address,
      kind: change.member,
      promote: change.member === 'learner' && change.promote,
    })
  }
  return sorted([...byId.values()])
}

/** Counts the voters added or removed. */
export function votersChanged(before: readonly Member[], after: readonly Member[]): number {
  const [old, now] = [new Set(votersOf(before)), new Set(votersOf(after))]
  return [...old].filter((id) => !now.has(id)).length + [...now].filter((id) => !old.has(id)).length
}

/**
 * Returns the next configuration. A single step suffices if at most one voter is added or removed, because any two
 * majorities then intersect (thesis, section 4.1). Otherwise it is joint (section 4.3).
 */
export function planChange(
  configuration: Configuration,
  changes: readonly MemberChange[],
  mode: ChangeMode,
): Configuration | Refusal {
  if (configuration.outgoing !== null) return refuse('change-in-flight', 'The group is between two configurations.')
  const members = applyChanges(configuration.members, changes)
  if ('kind' in members) return members
  if (sameMembers(configuration.members, members))
    return refuse('nothing-to-do', 'The members are as asked for already.')
  if (!everyQuorumHasData(members))
    return refuse('would-lose-quorum', 'There would be no quorum in which a member keeps the data.')
  const voters = votersChanged(configuration.members, members)
  if (mode === 'single' && (changes.length !== 1 || voters > 1))
    return refuse('not-supported', 'A single step changes one member.')
  const isJoint = mode === 'joint' || (mode === 'auto' && voters > 1)
  return { members, outgoing: isJoint ? configuration.members : null, isForced: false }
}

/** The transition from C_old,new to C_new. */
export const leaveJoint = ({ members }: Configuration): Configuration => ({ members, outgoing: null, isForced: false })

function sameMembers(one: readonly Member[], other: readonly Member[]): boolean {
  return (
    one.length === other.length &&
    one.every((member, i) => {
      const counterpart = other[i] as Member
      return (
        member.id === counterpart.id &&
        member.address === counterpart.address &&
        member.kind === counterpart.kind &&
        member.promote === counterpart.promote
      )
    })
  )
}
