/**
 * The leader of a group with data brings its members and its leadership to what the table wants, one step at a time.
 */
import type { Control, MemberChange } from '../../core/machine'
import type { GroupObservation, ReportedMember, ShardEntry } from '#core/observation'
import type { MemberLimits } from './limits'

export interface Situation {
  readonly nodeId: string
  readonly members: readonly ReportedMember[]
  /** Returns true if the leadership may go to this member now. */
  readonly isInStep: (memberId: string) => boolean
  /** False while this leader stays, although another one is preferred. */
  readonly mayHandOver: boolean
  readonly addressOf: (memberId: string) => string
}

const change = (one: MemberChange): Control => ({ kind: 'change-members', mode: 'single', changes: [one] })

/**
 * Returns null if nothing is to be done, or nothing can be done yet. A voter goes only after all that are wanted vote.
 */
export function nextStep(
  { wanted, preferredLeader }: ShardEntry,
  { nodeId, members, isInStep, mayHandOver, addressOf }: Situation,
): Control | null {
  const votes = (id: string): boolean => members.some((member) => member.id === id && member.voter)
  const missing = wanted.find((id) => !members.some((member) => member.id === id))
  if (missing !== undefined)
    return change({ kind: 'set', id: missing, address: addressOf(missing), member: 'learner', promote: true })
  const isReplaced = wanted.every(votes)
  const surplus = members.find(({ id, voter }) => id !== nodeId && !wanted.includes(id) && (isReplaced || !voter))
  if (surplus !== undefined) return change({ kind: 'remove', id: surplus.id })
  const mustGo = isReplaced && !wanted.includes(nodeId)
  const heirs = mustGo
    ? [preferredLeader, ...wanted]
    : mayHandOver && preferredLeader !== nodeId
      ? [preferredLeader]
      : []
  const to = heirs.find((id) => votes(id) && isInStep(id))
  return to === undefined ? null : { kind: 'transfer-leadership', to }
}

/** Knows since when each follower has kept up with this leader. */
export class InStep {
  readonly #limits: MemberLimits
  readonly #silentMsMax: number
  #sinceMs = new Map<string, number>()

  constructor(limits: MemberLimits, silentMsMax: number) {
    this.#limits = limits
    this.#silentMsMax = silentMsMax
  }

  note(peers: GroupObservation['peers'], nowMs: number): void {
    const keeping = peers.filter(
      ({ flow, lag: { entries, silentForMs } }) =>
        flow === 'replicate' &&
        typeof entries === 'bigint' &&
        entries <= this.#limits.inStepEntriesMax &&
        typeof silentForMs === 'number' &&
        silentForMs <= this.#silentMsMax,
    )
    this.#sinceMs = new Map(keeping.map(({ id }) => [id, this.#sinceMs.get(id) ?? nowMs]))
  }

  has(memberId: string, nowMs: number): boolean {
    return nowMs - (this.#sinceMs.get(memberId) ?? Infinity) >= this.#limits.inStepForMs
  }
}
