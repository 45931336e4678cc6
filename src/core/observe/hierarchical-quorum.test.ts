import { expect, test } from 'vitest'
import { hierarchicalSpare, type VotingGroups } from './hierarchical-quorum'

const subsetsOf = (ids: readonly string[]): string[][] =>
  ids.reduce<string[][]>((subsets, id) => subsets.flatMap((subset) => [subset, [...subset, id]]), [[]])

function isQuorum(groups: VotingGroups, ids: readonly string[]): boolean {
  const balanceOf = (group: VotingGroups[number]): number =>
    Object.entries(group).reduce((balance, [id, weight]) => balance + (ids.includes(id) ? weight : -weight), 0)
  return groups.filter((group) => balanceOf(group) > 0).length > groups.length / 2
}

test.each<[VotingGroups]>([
  [[{ a: 1, b: 1, c: 1 }]],
  [[{ a: 3, b: 1, c: 1, d: 0 }]],
  [
    [
      { a: 2, b: 1, c: 1 },
      { d: 1, e: 1 },
    ],
  ],
  [
    [
      { a: 1, b: 1, c: 1 },
      { d: 1, e: 1, f: 1 },
      { g: 5, h: 1 },
    ],
  ],
])('the margin of %j is what trying every set of members gives', (groups) => {
  const subsets = subsetsOf(groups.flatMap((group) => Object.keys(group)))
  for (const present of subsets) {
    const holds = isQuorum(groups, present)
    const changes = subsets
      .filter((other) => isQuorum(groups, other) !== holds)
      .map((other) => [...other, ...present].filter((id) => other.includes(id) !== present.includes(id)).length)
    expect(hierarchicalSpare(groups, new Set(present)), present.join()).toBe(
      holds ? Math.min(...changes) - 1 : -Math.min(...changes),
    )
  }
})
