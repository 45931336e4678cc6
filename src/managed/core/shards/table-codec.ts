/**
 * The encoding of the shard table, its changes and their results. Decoding never throws.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. It also holds the latest plan (an operator's
 * change) and its slot moves. table-changes.ts explains each change. Data groups are numbered from 1, so 0 encodes "no
 * group".
 */
import { ByteWriter, fail, ok, readWhole, t, type ByteReader, type Result } from '#core/base'
import type { Move, MoveFailure, ShardEntry, ShardTable, TablePlan } from '#core/observation'
import { CODES, readChoice, readRanges, readSerial } from './codes'
import { NAME_CHARACTERS_MAX, NODES_MAX, type ShardNode } from './placement'
import { SLOTS, slotsIn } from '#core/observation/slots'
import { TABLE_REFUSALS, type TableChange, type TableRefusal } from './table-changes'

/** Encoded by index: only append. */
const COMMITS: readonly ShardTable['commit'][] = ['two-phase', 'three-phase']
const PLANS: readonly TablePlan['kind'][] = ['create', 'add', 'remove', 'move', 'balance', 'undo']
const STATES: readonly Move['state'][] = ['waiting', 'moving', 'ending', 'done', 'taking-back', 'taken-back']
const FAILURES: readonly (MoveFailure | null)[] = [null, 'cancelled', 'no-space', 'too-fast', 'differs', 'group-lost']
const CHANGES: readonly TableChange['kind'][] = [
  'add',
  'balance',
  'undo',
  'remove',
  'move',
  'cancel',
  'continue',
  'place',
  'members',
  'move-state',
  'drop',
  'assign',
  'give-up',
  'ahead',
  'reclaim',
  'skip-ids',
]

/** A query of the configuration group. `decodeTable` reads its reply. */
export const TABLE_QUERY = Uint8Array.of(CODES.table)

const writeNames = (writer: ByteWriter, names: readonly string[]): ByteWriter =>
  writer.list(names, (name) => writer.text(name))

function readNames(reader: ByteReader): readonly string[] {
  const names = reader.list(() => reader.text())
  if (names.length > NODES_MAX || names.some((name) => name.length > NAME_CHARACTERS_MAX)) reader.fail()
  return names
}

export function writeTable(
  writer: ByteWriter,
  { version, commit, nextGroupId, nextMoveId, groups, plan, moves }: ShardTable,
): ByteWriter {
  writer
    .varint(version)
    .byte(COMMITS.indexOf(commit))
    .varint(nextGroupId)
    .varint(nextMoveId)
    .list(groups, (group) => {
      writer.varint(group.id).text(group.slots).varint(group.version)
      for (const names of [group.founders, group.members, group.wanted]) writeNames(writer, names)
      writer.text(group.preferredLeader).byte(Number(group.isLeaving))
    })
  writer
    .varint(plan.id)
    .byte(PLANS.indexOf(plan.kind))
    .varint(plan.added ?? 0)
    .varint(plan.removed ?? 0)
  return writer.list(moves, (move) =>
    writer
      .varint(move.id)
      .text(move.slots)
      .varint(move.from)
      .varint(move.to)
      .byte(STATES.indexOf(move.state))
      .byte(FAILURES.indexOf(move.failure)),
  )
}

const readGroup = (reader: ByteReader): ShardEntry => ({
  id: reader.varint(),
  slots: readRanges(reader),
  version: reader.varint(),
  founders: readNames(reader),
  members: readNames(reader),
  wanted: readNames(reader),
  preferredLeader: reader.text(),
  isLeaving: reader.flag(),
})

const readMove = (reader: ByteReader): Move => ({
  id: reader.varint(),
  slots: readRanges(reader),
  from: reader.varint(),
  to: reader.varint(),
  state: readChoice(reader, STATES),
  failure: readChoice(reader, FAILURES),
})

/** Fails the reader unless each slot has exactly one owner. */
export function readTable(reader: ByteReader): ShardTable {
  const table: ShardTable = {
    version: reader.varint(),
    commit: readChoice(reader, COMMITS),
    nextGroupId: reader.varint(),
    nextMoveId: reader.varint(),
    groups: reader.list(readGroup),
    plan: {
      id: reader.varint(),
      kind: readChoice(reader, PLANS),
      added: reader.varint() || null,
      removed: reader.varint() || null,
    },
    moves: reader.list(readMove),
  }
  const slots = table.groups.length > SLOTS ? [] : table.groups.flatMap((group) => slotsIn(group.slots))
  if (slots.length !== SLOTS || new Set(slots).size !== SLOTS) reader.fail()
  return table
}

export const encodeTable = (table: ShardTable): Uint8Array => writeTable(new ByteWriter(), table).bytes
export const decodeTable = (bytes: Uint8Array): ShardTable | null => readWhole(bytes, readTable)

const writeNodes = (writer: ByteWriter, nodes: readonly ShardNode[]): ByteWriter =>
  writer.list(nodes, ({ id, zone }) => writer.text(id).text(zone ?? ''))
const readNodes = (reader: ByteReader): readonly ShardNode[] =>
  reader.list(() => ({ id: reader.text(), zone: reader.text() || null }))

/** Returns a command of the configuration group. `decodeChanged` reads its reply. */
export function encodeTableChange(change: TableChange): Uint8Array {
  const writer = new ByteWriter().byte(CODES.table).byte(CHANGES.indexOf(change.kind))
  switch (change.kind) {
    case 'add':
    case 'balance':
    case 'undo':
      return writeNodes(writer.varint(change.after), change.nodes).bytes
    case 'remove':
      return writer.varint(change.after).varint(change.group).bytes
    case 'move':
      return writer.varint(change.after).text(change.slots).varint(change.to).bytes
    case 'cancel':
    case 'continue':
      return writer.varint(change.after).bytes
    case 'place':
      return writeNodes(writer.varint(change.version), change.nodes).bytes
    case 'assign':
      return writer
        .varint(change.version)
        .list(change.groups, (group) => writeNames(writer.varint(group.id), group.wanted).text(group.preferredLeader))
        .bytes
    case 'give-up':
      return writeNames(writer.varint(change.version).varint(change.group), change.members).bytes
    case 'members':
      return writeNames(writer.varint(change.group), change.members).bytes
    case 'move-state':
      return writer.varint(change.id).byte(STATES.indexOf(change.state)).byte(FAILURES.indexOf(change.failure)).bytes
    case 'ahead':
      return writer.varint(change.group).varint(change.groupVersion).text(change.slots).varint(change.lastMoveId).bytes
    case 'reclaim':
      return writer.varint(change.group).varint(change.groupVersion).varint(change.peer).bytes
    case 'skip-ids':
      return writer.bytes
    case 'drop':
      return writer.varint(change.group).bytes
  }
}

export const decodeTableChange = (bytes: Uint8Array): TableChange | null =>
  readWhole(bytes, (reader): TableChange | null => {
    if (reader.byte() !== CODES.table) return null
    const kind = readChoice(reader, CHANGES)
    switch (kind) {
      case 'add':
      case 'balance':
      case 'undo':
        return { kind, after: reader.varint(), nodes: readNodes(reader) }
      case 'remove':
        return { kind, after: reader.varint(), group: reader.varint() }
      case 'move':
        return { kind, after: reader.varint(), slots: reader.text(), to: reader.varint() }
      case 'cancel':
      case 'continue':
        return { kind, after: reader.varint() }
      case 'place':
        return { kind, version: reader.varint(), nodes: readNodes(reader) }
      case 'assign':
        return {
          kind,
          version: reader.varint(),
          groups: reader.list(() => ({
            id: reader.varint(),
            wanted: readNames(reader),
            preferredLeader: reader.text(),
          })),
        }
      case 'give-up':
        return { kind, version: reader.varint(), group: reader.varint(), members: readNames(reader) }
      case 'members':
        return { kind, group: reader.varint(), members: readNames(reader) }
      case 'move-state':
        return { kind, id: reader.varint(), state: readChoice(reader, STATES), failure: readChoice(reader, FAILURES) }
      case 'ahead':
        return {
          kind,
          group: reader.varint(),
          groupVersion: readSerial(reader),
          slots: readRanges(reader),
          lastMoveId: readSerial(reader),
        }
      case 'reclaim':
        return { kind, group: reader.varint(), groupVersion: reader.varint(), peer: reader.varint() }
      case 'skip-ids':
        return { kind }
      case 'drop':
        return { kind, group: reader.varint() }
    }
  })

export const UNREADABLE_CHANGE = fail(
  'malformed',
  t`The change of the table could not be read.`,
  t`Use the same version of Quorate everywhere.`,
)

export function encodeChanged(changed: Result<ShardTable, TableRefusal>): Uint8Array {
  const writer = new ByteWriter().byte(Number(changed.ok))
  if (changed.ok) return writeTable(writer, changed.value).bytes
  return writer
    .byte(TABLE_REFUSALS.indexOf(changed.error.code))
    .text(changed.error.message)
    .text(changed.error.hint ?? '').bytes
}

export const decodeChanged = (bytes: Uint8Array): Result<ShardTable, TableRefusal> =>
  readWhole(bytes, (reader) =>
    reader.flag() ? ok(readTable(reader)) : fail(readChoice(reader, TABLE_REFUSALS), reader.text(), reader.text()),
  ) ?? UNREADABLE_CHANGE
