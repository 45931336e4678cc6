/**
 * The membership list, a CRDT. Ids are never reused and a member's stage only advances, so rosters merge in any order
 * without consensus.
 */
import { ByteWriter, type ByteReader } from '#core/base'

/** A `leaving` member accepts no writes, but still replicates its earlier ones. Stages are encoded by index. */
const STAGES = ['member', 'leaving', 'removed'] as const
/** How many member ids a cluster may use over its lifetime. */
export const NAMES_MAX = 256
const NAME = /^[\w.-]{1,64}$/
const ADDRESS = /^[ -~]{0,300}$/

export interface RosterEntry {
  readonly id: string
  readonly address: string
  readonly stage: (typeof STAGES)[number]
}

export type Roster = readonly RosterEntry[]

export const stageOf = (roster: Roster, id: string): RosterEntry['stage'] | undefined =>
  roster.find((entry) => entry.id === id)?.stage
export const isValidEntry = ({ id, address }: RosterEntry): boolean => NAME.test(id) && ADDRESS.test(address)

/** Returns `roster` itself if `other` brings nothing new. */
export function mergeRosters(roster: Roster, other: Roster): Roster {
  return other.reduce<Roster>((merged, entry) => {
    const stage = stageOf(merged, entry.id)
    if (stage === undefined) return merged.length < NAMES_MAX ? [...merged, entry] : merged
    return STAGES.indexOf(entry.stage) > STAGES.indexOf(stage)
      ? merged.map((each) => (each.id === entry.id ? { ...each, stage: entry.stage } : each))
      : merged
  }, roster)
}

/** Caches the encoding: every heartbeat carries the roster, which rarely changes. */
const ENCODED = new WeakMap<Roster, Uint8Array>()

export function rosterBytes(roster: Roster): Uint8Array {
  const known = ENCODED.get(roster)
  if (known) return known
  const out = new ByteWriter()
  const { bytes } = out.list(roster, ({ id, address, stage }) => out.byte(STAGES.indexOf(stage)).text(id).text(address))
  ENCODED.set(roster, bytes)
  return bytes
}

/** The roster last decoded. It is reused if the next one has the same bytes. */
let lastRead: Roster = []

export function readRoster(reader: ByteReader): Roster {
  if (reader.skip(rosterBytes(lastRead))) return lastRead
  const roster = reader.list(() => {
    const stage = STAGES[reader.byte()]
    if (stage === undefined) reader.fail()
    return { id: reader.text(), address: reader.text(), stage: stage ?? 'member' }
  })
  if (roster.length > NAMES_MAX || !roster.every(isValidEntry)) reader.fail()
  if (!reader.failed) lastRead = roster
  return roster
}
