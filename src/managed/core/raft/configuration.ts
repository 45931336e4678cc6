/**
 * A Raft configuration: the members and their kinds. It is a log entry that takes effect as soon as it is appended
 * (Raft, section 6; thesis, section 4.1), and is rolled back if that entry is truncated.
 *
 * A _witness_ votes and acknowledges entries, but stores no command data. A `ReportedMember` is the
 * protocol-independent form of a member.
 */
import { JointQuorum, MajorityQuorum, type Quorum } from '#core/quorum'
import type { MemberKind } from '../machine'
import type { ReportedMember } from '#core/observation'

export interface Member {
  readonly id: string
  readonly name: string
  readonly address: string
  readonly kind: MemberKind
  /** A learner to be promoted to voter automatically once it has caught up. */
  readonly promote: boolean
}

export interface Configuration {
  /** Sorted by id. In a joint configuration, this is C_new. */
  readonly members: readonly Member[]
  /** All of C_old in a joint configuration; otherwise null. */
  readonly outgoing: readonly Member[] | null
  /** Imposed by a single node after quorum loss (see force-members.ts). */
  readonly isForced: boolean
}

/** True for voters and witnesses, which both count towards quorums. */
export const votes = (member: Member): boolean => member.kind !== 'learner'

export const votersOf = (members: readonly Member[]): string[] => members.filter(votes).map((member) => member.id)

export function toConfiguration(members: readonly ReportedMember[]): Configuration {
  const kind = (reported: ReportedMember): MemberKind =>
    reported.witness === true ? 'witness' : reported.voter ? 'voter' : 'learner'
  return {
    members: sorted(
      members.map((reported) => ({
        id: reported.id,
        name: reported.name,
        address: reported.address,
        kind: kind(reported),
        promote: false,
      })),
    ),
    outgoing: null,
    isForced: false,
  }
}

export const sorted = (members: readonly Member[]): Member[] =>
  [...members].sort((one, other) => (one.id < other.id ? -1 : one.id > other.id ? 1 : 0))

export function toReportedMembers(configuration: Configuration): ReportedMember[] {
  return allMembers(configuration).map((member) => ({
    id: member.id,
    name: member.name,
    address: member.address,
    voter: votes(member),
    ...(member.kind === 'witness' ? { witness: true } : {}),
  }))
}

/** The union of C_old and C_new. For a member of both, C_new's record wins unless it votes only in C_old. */
export function allMembers({ members, outgoing }: Configuration): readonly Member[] {
  if (outgoing === null) return members
  const byId = new Map(outgoing.map((member) => [member.id, member]))
  for (const member of members) if (votes(member) || !votes(byId.get(member.id) ?? member)) byId.set(member.id, member)
  return sorted([...byId.values()])
}

/** Looks up a member, with the same precedence as `allMembers`. */
export function memberOf(configuration: Configuration, id: string): Member | undefined {
  const incoming = configuration.members.find((member) => member.id === id)
  const outgoing = configuration.outgoing?.find((member) => member.id === id)
  return incoming !== undefined && (votes(incoming) || outgoing === undefined || !votes(outgoing))
    ? incoming
    : (outgoing ?? incoming)
}

export function quorumOf({ members, outgoing }: Configuration): Quorum {
  const incoming = new MajorityQuorum(votersOf(members))
  return outgoing === null ? incoming : new JointQuorum(incoming, new MajorityQuorum(votersOf(outgoing)))
}

/**
 * True if every quorum includes a member that stores data: there is a voter, and witnesses are not a majority.
 * Otherwise an entry could commit whose data is on no disk.
 */
export function everyQuorumHasData(members: readonly Member[]): boolean {
  const voters = members.filter(votes).length
  const witnesses = members.filter((member) => member.kind === 'witness').length
  return voters > 0 && witnesses <= Math.floor(voters / 2)
}
