import { describe, expect, it } from 'vitest'
import { ProposalTokens } from './proposal-tokens'

describe('the tokens of proposals', () => {
  it('match their indexes when other entries are interleaved', () => {
    const tokens = new ProposalTokens()
    const lost: number[] = []
    tokens.appended(5, 2, [11, 12], 2)
    // 7 is a membership change, and 8 was forwarded by a follower.
    tokens.appended(9, 2, [13], 1)
    expect([5, 6, 7, 8, 9, 10].map((index) => tokens.take(index, 2, lost))).toEqual([11, 12, 0, 0, 13, 0])
    expect([lost, tokens.isEmpty]).toEqual([[], true])
  })

  it('are lost if an entry of another term replaces theirs, and gaps are skipped', () => {
    const tokens = new ProposalTokens()
    const lost: number[] = []
    tokens.appended(5, 2, [11], 1)
    tokens.appended(7, 2, [12], 1)
    expect([5, 6, 7].map((index) => tokens.take(index, 3, lost))).toEqual([0, 0, 0])
    expect(lost).toEqual([11, 12])
    tokens.appended(8, 3, [13], 1)
    tokens.appended(10, 3, [14], 1)
    expect(tokens.takeAll()).toEqual([13, 14])
  })

  it('of forwarded proposals are matched by index and term, and lost if a snapshot covers them', () => {
    const tokens = new ProposalTokens()
    const lost: number[] = []
    tokens.placed({ token: 21, sentAtTick: 0, index: 4, term: 1 })
    tokens.placed({ token: 22, sentAtTick: 0, index: 4, term: 2 })
    tokens.placed({ token: 23, sentAtTick: 0, index: 6, term: 2 })
    expect([tokens.take(4, 2, lost), lost]).toEqual([22, [21]])
    expect(tokens.skipTo(6)).toEqual([23])
  })

  it('of forwarded proposals are lost on a leader change, because their indexes may never commit', () => {
    const tokens = new ProposalTokens()
    for (const [token, index, term] of [
      [21, 4, 1],
      [22, 4, 2],
      [23, 6, 1],
    ] as const)
      tokens.placed({ token, sentAtTick: 0, index, term })
    expect(tokens.leaderChanged(1)).toEqual([])
    expect(tokens.leaderChanged(2)).toEqual([21, 23])
    expect([tokens.take(4, 2, []), tokens.skipTo(9)]).toEqual([22, []])
  })
})
