import { describe, expect, it } from 'vitest'
import { epochVariable } from '../../ui'
import { epochNumber, formatEpoch, parseEpochNumber } from './epoch'

const ballot = (round: number, node: number) => ({ value: BigInt(round * 1024 + node), label: `${round}.n${node}` })

describe('an epoch', () => {
  it('is written as its protocol writes it', () =>
    expect([formatEpoch({ value: 7n }), formatEpoch(ballot(7, 2))]).toEqual(['7', '7.n2']))
  it('changes its hue with the round of a ballot, whoever owns it', () => {
    expect(epochVariable(epochNumber(ballot(7, 2)))).toBe(epochVariable(7n))
    expect(epochVariable(epochNumber(ballot(7, 2)))).not.toBe(epochVariable(epochNumber(ballot(8, 2))))
  })
  it('is known from its text', () =>
    expect([
      parseEpochNumber('7'),
      parseEpochNumber('7.n2'),
      parseEpochNumber('none'),
      parseEpochNumber('7 entries'),
    ]).toEqual([7n, 7n, null, null]))
})
