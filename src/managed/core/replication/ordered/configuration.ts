/**
 * The configuration of a primary-backup or chain group, and its encoding. The configuration group, a separate Raft
 * group in the role of Vertical Paxos's master, stores it and changes it by compare-and-swap.
 */
import { ByteWriter, readWhole } from '#core/base'
import type { ReportedMember } from '#core/observation'

/** How many members with data a group may have. */
export const ROSTER_MAX = 16

export interface MemberIncarnation {
  readonly id: string
  /** A random number chosen at process start. So a restarted member needs a new epoch. */
  readonly incarnation: number
}

export interface Configuration {
  /**
   * Incremented by each change. Epoch 0 is never active: it lists the initial members before the configuration group
   * has stored anything.
   */
  readonly epoch: number
  /** The in-sync members, which have every committed entry, in order. The first is the primary or head. */
  readonly members: readonly MemberIncarnation[]
  /** All members that the operator has configured. Those not in `members` catch up and join automatically. */
  readonly roster: readonly { readonly id: string; readonly address: string }[]
  /** An index that was committed before this epoch. A member with a shorter log has lost data. */
  readonly committed: number
}

/** Builds epoch 0 from the voters. Witnesses store no data, and belong only to the configuration group. */
export function initialConfiguration(reportedMembers: readonly ReportedMember[]): Configuration {
  const founders = reportedMembers.filter(({ voter, witness }) => voter && witness !== true)
  return {
    epoch: 0,
    members: founders.map(({ id }) => ({ id, incarnation: 0 })),
    roster: founders.map(({ id, address }) => ({ id, address })),
    committed: 0,
  }
}

/** Lists the in-sync members in order, as voters, followed by the rest of the roster. */
export function reportedMembersOf({ members, roster }: Configuration): readonly ReportedMember[] {
  const order = [...new Set([...members, ...roster].map(({ id }) => id))]
  return order.map((id, position) => ({
    id,
    name: id,
    address: roster.find((each) => each.id === id)?.address ?? '',
    voter: position < members.length,
  }))
}

export function encodeConfiguration({ epoch, members, roster, committed }: Configuration): Uint8Array {
  const writer = new ByteWriter()
  return writer
    .varint(epoch)
    .list(members, ({ id, incarnation }) => writer.text(id).varint(incarnation))
    .list(roster, ({ id, address }) => writer.text(id).text(address))
    .varint(committed).bytes
}

/** Returns null for an invalid configuration. */
export const decodeConfiguration = (bytes: Uint8Array): Configuration | null =>
  readWhole(bytes, (reader) => {
    const epoch = reader.varint()
    const members = reader.list(() => ({ id: reader.text(), incarnation: reader.varint() }))
    const roster = reader.list(() => ({ id: reader.text(), address: reader.text() }))
    const remaining = new Set(roster.map(({ id }) => id))
    const isValid =
      members.length > 0 &&
      roster.length <= ROSTER_MAX &&
      remaining.size === roster.length &&
      members.every(({ id }) => remaining.delete(id))
    return isValid ? { epoch, members, roster, committed: reader.varint() } : null
  })
