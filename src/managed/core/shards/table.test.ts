import { describe, expect, it } from 'vitest'
import { seededRandom, type Result } from '#core/base'
import type { ShardTable } from '#core/observation'
import { boundOf, isUnfinished, slotsIn } from '#core/observation/slots'
import {
  changeTable,
  decodeTable,
  decodeTableChange,
  encodeTable,
  encodeTableChange,
  firstTable,
  GROUPS_MAX,
  isPlanRunning,
  ownerOf,
  type ShardNode,
  type TableChange,
} from './index'

const nodesOf = (count: number, zones = ''): ShardNode[] =>
  Array.from({ length: count }, (_, at) => ({ id: `n${at + 1}`, zone: zones[at] ?? null }))
const nodes = nodesOf(5)

function must(result: Result<ShardTable>): ShardTable {
  if (!result.ok) throw new Error(result.error.message)
  expect(decodeTable(encodeTable(result.value))).toEqual(result.value)
  return result.value
}

function changed(table: ShardTable, change: TableChange): ShardTable {
  expect(decodeTableChange(encodeTableChange(change))).toEqual(change)
  return must(changeTable(table, change))
}

const moved = (
  table: ShardTable,
  id: number,
  states = ['moving', 'ending', 'done'] as ShardTable['moves'][number]['state'][],
): ShardTable =>
  states.reduce((next, state) => must(changeTable(next, { kind: 'move-state', id, state, failure: null })), table)

function finished(start: ShardTable, change: TableChange): ShardTable {
  const planned = changed(start, change)
  const table = planned.moves.filter(isUnfinished).reduce((next, { id }) => moved(next, id), planned)
  return table.plan.removed === null ? table : changed(table, { kind: 'drop', group: table.plan.removed })
}

const counts = (table: ShardTable): number[] => table.groups.map(({ slots }) => slotsIn(slots).length)
const movedSlots = (table: ShardTable): number => table.moves.reduce((sum, { slots }) => sum + slotsIn(slots).length, 0)
const spread = (among: readonly ShardNode[], ids: readonly string[]): number => {
  const loads = among.map((node) => ids.filter((id) => id === node.id).length)
  return Math.max(...loads) - Math.min(...loads)
}
const spreads = ({ groups }: ShardTable, among: readonly ShardNode[]): number =>
  Math.max(
    spread(
      among,
      groups.flatMap(({ wanted }) => wanted),
    ),
    spread(
      among,
      groups.map(({ preferredLeader }) => preferredLeader),
    ),
  )
const four = must(firstTable(4, nodes))

describe('the first table', () => {
  it('gives every group some slots within the bound, and spreads replicas and leaders', () => {
    for (let count = 1; count <= GROUPS_MAX; count++) {
      const among = nodesOf(3 + (count % 7))
      const table = must(firstTable(count, among))
      expect(Math.max(...counts(table))).toBeLessThanOrEqual(boundOf(count))
      expect(Math.min(...counts(table))).toBeGreaterThan(0)
      expect(spreads(table, among)).toBeLessThanOrEqual(1)
    }
  })

  it('puts the members of a group into different zones, even if one zone has a single node', () => {
    const among = nodesOf(6, 'aaabbc')
    for (const { wanted } of must(firstTable(6, among)).groups)
      expect(wanted.map((id) => among.find((node) => node.id === id)?.zone).sort()).toEqual(['a', 'b', 'c'])
  })

  it('is refused with the valid range', () => {
    expect([0, 33, 1.5].map((count) => firstTable(count, nodes))).toMatchObject(
      new Array(3).fill({ error: { hint: 'Choose 1 to 32 shards.' } }),
    )
    expect(firstTable(1, nodesOf(2))).toMatchObject({ error: { hint: 'Give it 3 to 128 nodes.' } })
  })
})

describe('plans', () => {
  it('a new group gets its fair share, and no other slot moves', () => {
    const table = finished(four, { kind: 'add', after: 0, nodes })
    expect([counts(table)[4], movedSlots(table), spreads(table, nodes)]).toEqual([204, 204, 0])
    expect(table.groups.slice(0, 4).map(({ wanted }) => wanted)).toEqual(four.groups.map(({ wanted }) => wanted))
    expect(finished(table, { kind: 'undo', after: 1, nodes }).groups.map(({ slots }) => slots)).toEqual(
      four.groups.map(({ slots }) => slots),
    )
  })

  it('a removed group gives only its own slots away, and comes back under a new id', () => {
    const table = finished(four, { kind: 'remove', after: 0, group: 2 })
    expect([movedSlots(table), isPlanRunning(table)]).toEqual([counts(four)[1], false])
    expect(finished(table, { kind: 'undo', after: 1, nodes }).groups[3]).toMatchObject({
      id: 5,
      slots: four.groups[1]?.slots,
    })
  })

  it('balance moves just enough slots, uses a new node, and then has nothing to do', () => {
    const more = nodesOf(6)
    const table = finished(finished(four, { kind: 'move', after: 0, slots: '0-1023', to: 1 }), {
      kind: 'balance',
      after: 1,
      nodes: more,
    })
    expect([counts(table), spreads(table, more)]).toEqual([[282, 248, 247, 247], 1])
    expect(changed(table, { kind: 'balance', after: 2, nodes: more })).toMatchObject({
      groups: table.groups,
      moves: [],
    })
  })

  it('the replicas of a node that leaves are placed elsewhere', () => {
    const table = changed(four, { kind: 'place', version: 1, nodes: nodes.slice(1) })
    expect(table.groups.flatMap(({ wanted }) => wanted)).not.toContain('n1')
    expect(spreads(table, nodes.slice(1))).toBe(0)
    expect(
      table.groups.every(
        ({ wanted, preferredLeader }) => new Set(wanted).size === 3 && wanted.includes(preferredLeader),
      ),
    ).toBe(true)
  })

  it('a cancelled removal keeps its group, and can be continued', () => {
    const begun = moved(moved(changed(four, { kind: 'remove', after: 0, group: 2 }), 1), 2, ['moving'])
    const table = moved(changed(begun, { kind: 'cancel', after: 1 }), 2, ['taken-back'])
    expect(table.moves.map(({ state, failure }) => failure ?? state)).toEqual(['done', 'cancelled', 'cancelled'])
    expect(isPlanRunning(table)).toBe(false)
    expect(finished(table, { kind: 'continue', after: 1 }).groups.map(({ id }) => id)).toEqual([1, 3, 4])
  })

  it('a removal that is cancelled after its last move can be continued', () => {
    const begun = changed(four, { kind: 'remove', after: 0, group: 2 })
    const table = changed(
      begun.moves.reduce((next, { id }) => moved(next, id), begun),
      { kind: 'cancel', after: 1 },
    )
    expect(finished(table, { kind: 'continue', after: 1 }).groups.map(({ id }) => id)).toEqual([1, 3, 4])
  })

  it('a group without a survivor leaves its slots to a new one, and its moves end', () => {
    const begun = moved(changed(four, { kind: 'remove', after: 0, group: 2 }), 1, ['moving'])
    const table = changed(begun, { kind: 'give-up', version: begun.version, group: 2, members: ['n1', 'n2'] })
    expect([isPlanRunning(table), table.groups[3]]).toMatchObject([false, { id: 5, slots: four.groups[1]?.slots }])
    const groups = [{ id: 5, wanted: ['n1', 'n2', 'n3'], preferredLeader: 'n3' }]
    expect(changed(table, { kind: 'assign', version: table.version, groups }).groups[3]).toMatchObject({
      ...groups[0],
      members: ['n1', 'n2'],
    })
  })

  it('bad input is refused, and so is a change that comes twice', () => {
    const move = (slots: string, to = 1): TableChange => ({ kind: 'move', after: 0, slots, to })
    const refusal = (change: TableChange, table = four): string => {
      const result = changeTable(table, change)
      return result.ok ? '' : result.error.code
    }
    expect(
      [move('1024'), move(''), move('0-9,9'), move('0', 7), move('0', ownerOf(four, 0))].map((change) =>
        refusal(change),
      ),
    ).toEqual(['bad-slots', 'bad-slots', 'bad-slots', 'no-such-group', 'own-group'])
    expect(refusal({ kind: 'remove', after: 0, group: 1 }, must(firstTable(1, nodes)))).toBe('last-group')
    expect(refusal({ kind: 'add', after: 0, nodes }, must(firstTable(GROUPS_MAX, nodes)))).toBe('bad-group-count')
    expect(refusal({ kind: 'add', after: 1, nodes }, changed(four, move('0-1023')))).toBe('plan-running')
    expect(refusal(move('0-1023'), finished(four, move('0-1023')))).toBe('stale-plan')
  })

  it('corrupted changes never break the table', () => {
    const random = seededRandom(1)
    const seeds: TableChange[] = [
      { kind: 'add', after: 0, nodes },
      { kind: 'move', after: 0, slots: '0-41,300', to: 2 },
      { kind: 'members', group: 1, members: ['n1'] },
    ]
    for (let round = 0; round < 150; round++) {
      const bytes = encodeTableChange(seeds[round % 3] as TableChange)
      bytes[random.integer(0, bytes.length)] = random.integer(0, 64)
      const change = decodeTableChange(bytes)
      const result = change && changeTable(four, change)
      if (result?.ok) must(result)
    }
  })
})
