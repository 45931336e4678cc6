/** What can be asked of the members of a local cluster, and what would follow. Pure. */
import type { MemberKind, Operation, ProtocolName } from '../../../../core/machine'
import { quorumSizeOf } from '../../../../core/observe'
import { PROTOCOLS, supported } from '../../../../core/protocols'
import type { TopologyNode } from '../../../../core/observe/types'

export type Asking =
  /** Left out: a voter. */
  | { readonly kind: 'add'; readonly member?: MemberKind }
  | { readonly kind: 'recover' }
  | { readonly kind: 'remove' | 'promote' | 'replace' | 'refill'; readonly nodeId: string }
  /** null: to the most up-to-date voter. */
  | { readonly kind: 'transfer'; readonly nodeId: string | null }

const ACTIONS = ['lead', 'promote', 'replace', 'refill', 'remove'] as const
export type MemberAction = (typeof ACTIONS)[number]
export const isMemberAction = (text: string): text is MemberAction => ACTIONS.some((action) => action === text)

type Member = Pick<TopologyNode, 'id' | 'name' | 'voter' | 'role' | 'reachability'>

const answers = (member: Member): boolean => member.reachability === 'ok'

export const supports = (protocol: ProtocolName | null, operation: Operation): boolean =>
  protocol !== null && supported(protocol, operation).ok
export const canChangeMembers = (protocol: ProtocolName | null): boolean => supports(protocol, 'change-members')

/** There is somebody who can hand the lead on. Without one the group has to elect first. */
export const isLed = (members: readonly Member[]): boolean =>
  members.some((member) => member.role === 'leader' && answers(member))

/** What can be asked about one member, the gentle first. A sharded cluster chooses its voters itself. */
export function memberActionsFor(
  member: Member,
  members: readonly Member[],
  protocol: ProtocolName | null,
  isSharded = false,
): readonly MemberAction[] {
  // Where the members are fixed, a damaged one comes back under its own name.
  if (!canChangeMembers(protocol)) return protocol !== null && member.reachability === 'damaged' ? ['refill'] : []
  const canLead =
    isLed(members) && member.voter && member.role !== 'leader' && member.role !== 'witness' && answers(member)
  const lead: readonly MemberAction[] = canLead ? ['lead'] : []
  const promote: readonly MemberAction[] =
    member.voter || isSharded || !PROTOCOLS[protocol ?? 'raft'].members.includes('learner') ? [] : ['promote']
  const anew = member.reachability === 'damaged' ? 'refill' : 'replace'
  return [...lead, ...promote, anew, ...(members.length > 1 ? (['remove'] as const) : [])]
}

export const askingOf = (action: MemberAction, nodeId: string): Asking => ({
  kind: action === 'lead' ? 'transfer' : action,
  nodeId,
})

export interface Standing {
  readonly voters: number
  readonly answering: number
  /** How many more may fail before writes stop; negative where they have stopped. */
  readonly canLose: number
}

export interface Consequence {
  readonly now: Standing
  readonly after: Standing
  /** Voters that stay and do not answer now. */
  readonly silent: readonly string[]
}

function standingOf(voters: readonly Member[], more = 0): Standing {
  const count = voters.length + more
  const answering = voters.filter(answers).length + more
  return { voters: count, answering, canLose: answering - quorumSizeOf('majority', count) }
}

/** Failures tolerated before and after; null where the voters stay the same. */
export function consequenceOf(asking: Asking, members: readonly Member[]): Consequence | null {
  const voters = members.filter((member) => member.voter)
  const named = 'nodeId' in asking ? asking.nodeId : null
  const staying = voters.filter((member) => member.id !== named)
  const silent = (list: readonly Member[]): readonly string[] =>
    list.filter((member) => !answers(member)).map(({ name }) => name)
  switch (asking.kind) {
    case 'add':
      return asking.member === 'learner'
        ? null
        : { now: standingOf(voters), after: standingOf(voters, 1), silent: silent(voters) }
    case 'promote': {
      const promoted = members.filter((member) => member.voter || member.id === named)
      return { now: standingOf(voters), after: standingOf(promoted), silent: silent(promoted) }
    }
    case 'remove':
      return staying.length === voters.length
        ? null
        : { now: standingOf(voters), after: standingOf(staying), silent: silent(staying) }
    // The new one answers: it has caught up before it takes the place.
    case 'refill':
    case 'replace':
      return staying.length === voters.length
        ? null
        : { now: standingOf(voters), after: standingOf(staying, 1), silent: silent(staying) }
    case 'recover':
      return { now: standingOf(voters), after: standingOf(voters.filter(answers)), silent: silent(voters) }
    case 'transfer':
      return null
  }
}

/** The same with a configuration group: all members vote there, and one with data has to be left. */
export function consequenceWithWitnesses(
  asking: Asking,
  members: readonly Member[],
  witnesses: readonly string[],
): Consequence | null {
  const voters = members.map((member) => ({ ...member, voter: true }))
  const votes = consequenceOf(asking, voters)
  if (votes === null) return null
  const withData = voters.filter(({ id }) => !witnesses.includes(id))
  const now = withData.filter(answers).length
  const after =
    (asking.kind === 'add' && asking.member === 'witness' ? null : consequenceOf(asking, withData))?.after.answering ??
    now
  const limited = (standing: Standing, copies: number): Standing => ({
    ...standing,
    canLose: Math.min(standing.canLose, copies - 1),
  })
  return { ...votes, now: limited(votes.now, now), after: limited(votes.after, after) }
}

/** The same where each member takes writes alone: one has to be left. */
export function consequenceWithoutLeader(asking: Asking, members: readonly Member[]): Consequence | null {
  const counted = consequenceOf(asking, members)
  const alone = (standing: Standing): Standing => ({ ...standing, canLose: standing.answering - 1 })
  return counted && { ...counted, now: alone(counted.now), after: alone(counted.after) }
}
