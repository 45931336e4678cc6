/** Who belongs to a group, as the configuration group holds it. */
import { ByteWriter, readWhole } from '#core/base'
import type { ReportedMember } from '#core/observation'

/** How many members with data a group may have. */
export const ROSTER_MAX = 16

export interface Seat {
  readonly id: string
  /** The number that the member drew when it started. After a restart it has another one, and so needs a new epoch. */
  readonly life: number
}

export interface Configuration {
  /**
   * Rises by one with each change. Nobody works in epoch 0: it names the founders, and the configuration group holds
   * nothing yet.
   */
  readonly epoch: number
  /** The members that hold all that is committed, in order. The first takes writes. */
  readonly members: readonly Seat[]
  /** Everybody whom the operator wants. Those that are not in `members` join by themselves. */
  readonly roster: readonly { readonly id: string; readonly address: string }[]
  /** An index that was committed before this epoch. A member with a shorter log has lost data. */
  readonly committed: number
}

export function foundingConfiguration(claims: readonly ReportedMember[]): Configuration {
  const founders = claims.filter(({ voter, witness }) => voter && witness !== true)
  return {
    epoch: 0,
    members: founders.map(({ id }) => ({ id, life: 0 })),
    roster: founders.map(({ id, address }) => ({ id, address })),
    committed: 0,
  }
}

/** Lists the members in their order as voters, then those that are left out. */
export function claimsOf({ members, roster }: Configuration): readonly ReportedMember[] {
  const order = [...new Set([...members, ...roster].map(({ id }) => id))]
  return order.map((id, place) => ({
    id,
    name: id,
    address: roster.find((each) => each.id === id)?.address ?? '',
    voter: place < members.length,
  }))
}

export function encodeConfiguration({ epoch, members, roster, committed }: Configuration): Uint8Array {
  const writer = new ByteWriter()
  return writer
    .varint(epoch)
    .list(members, ({ id, life }) => writer.text(id).varint(life))
    .list(roster, ({ id, address }) => writer.text(id).text(address))
    .varint(committed).bytes
}

/** Returns null for a configuration that no group can have. */
export const decodeConfiguration = (bytes: Uint8Array): Configuration | null =>
  readWhole(bytes, (reader) => {
    const epoch = reader.varint()
    const members = reader.list(() => ({ id: reader.text(), life: reader.varint() }))
    const roster = reader.list(() => ({ id: reader.text(), address: reader.text() }))
    const unseated = new Set(roster.map(({ id }) => id))
    const isSound =
      members.length > 0 &&
      roster.length <= ROSTER_MAX &&
      unseated.size === roster.length &&
      members.every(({ id }) => unseated.delete(id))
    return isSound ? { epoch, members, roster, committed: reader.varint() } : null
  })
