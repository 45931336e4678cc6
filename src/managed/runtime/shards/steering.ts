/**
 * Chooses a data group leader's next step towards the members and the leader in the shard table: add a learner, remove
 * a member, or transfer leadership.
 *
 * `wanted` is the membership that the table prescribes; `members` is the group's actual one.
 */
import type { Control, MemberChange } from '../../core/machine'
import type { GroupObservation, ReportedMember, ShardEntry } from '#core/observation'
import type { MemberLimits } from './limits'

export interface LeaderView {
  readonly nodeId: string
  readonly members: readonly ReportedMember[]
  /** Returns true if the leadership may go to this member now. */
  readonly isInSync: (memberId: string) => boolean
  /** False while transfers to the preferred leader are on hold. */
  readonly mayTransfer: boolean
  readonly addressOf: (memberId: string) => string
}

const change = (one: MemberChange): Control => ({ kind: 'change-members', mode: 'single', changes: [one] })

/** Returns null if no step is needed or possible yet. A voter is removed only after all wanted members are voters. */
export function nextStep(
  { wanted, preferredLeader }: ShardEntry,
  { nodeId, members, isInSync, mayTransfer, addressOf }: LeaderView,
): Control | null {
  const isVoter = (id: string): boolean => members.some((member) => member.id === id && member.voter)
  const missing = wanted.find((id) => !members.some((member) => member.id === id))
  if (missing !== undefined)
    return change({ kind: 'set', id: missing, address: addressOf(missing), member: 'learner', promote: true })
  const areAllWantedVoters = wanted.every(isVoter)
  const surplus = members.find(
    ({ id, voter }) => id !== nodeId && !wanted.includes(id) && (areAllWantedVoters || !voter),
  )
  if (surplus !== undefined) return change({ kind: 'remove', id: surplus.id })
  const mustLeave = areAllWantedVoters && !wanted.includes(nodeId)
  const successors = mustLeave
    ? [preferredLeader, ...wanted]
    : mayTransfer && preferredLeader !== nodeId
      ? [preferredLeader]
      : []
  const to = successors.find((id) => isVoter(id) && isInSync(id))
  return to === undefined ? null : { kind: 'transfer-leadership', to }
}

/** Tracks how long each follower has been in sync with this leader. */
export class InSyncTracker {
  readonly #limits: MemberLimits
  readonly #silentMsMax: number
  #sinceMs = new Map<string, number>()

  constructor(limits: MemberLimits, silentMsMax: number) {
    this.#limits = limits
    this.#silentMsMax = silentMsMax
  }

  update(peers: GroupObservation['peers'], nowMs: number): void {
    const inSync = peers.filter(
      ({ flow, lag: { entries, silentForMs } }) =>
        flow === 'replicate' &&
        typeof entries === 'bigint' &&
        entries <= this.#limits.inSyncLagMax &&
        typeof silentForMs === 'number' &&
        silentForMs <= this.#silentMsMax,
    )
    this.#sinceMs = new Map(inSync.map(({ id }) => [id, this.#sinceMs.get(id) ?? nowMs]))
  }

  /** True if the follower has been in sync for long enough to become leader. */
  has(memberId: string, nowMs: number): boolean {
    return nowMs - (this.#sinceMs.get(memberId) ?? Infinity) >= this.#limits.inSyncForMs
  }
}
