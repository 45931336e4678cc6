import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { LOAD_DEFAULTS } from '#contract/load'
import {
  assignmentOf,
  quorumGroup,
  hasEffect,
  faultTexts,
  groupsOf,
  linkFaultOf,
  loadDraftOf,
  loadSettingsOf,
  moved,
  NO_FAULT,
  partitionOf,
  singleGroupAssignment,
} from './model'

const ids = ['n1', 'n2', 'n3', 'n4', 'n5']

describe('partition', () => {
  it('is none while everyone is on one side', () => expect(partitionOf(singleGroupAssignment(ids))).toBeNull())
  it('keeps every member in exactly one group, however they are moved', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.constantFrom(...ids), fc.integer({ min: -2, max: 9 }))), (moves) => {
        const groups = groupsOf(
          moves.reduce((assignment, [id, group]) => moved(assignment, id, group), singleGroupAssignment(ids)),
        )
        expect(groups.flat().sort()).toEqual(ids)
        expect(partitionOf(assignmentOf(groups))?.groups ?? groups).toEqual(groups)
        expect(groups.length).toBeLessThanOrEqual(7)
      }),
    )
  })
  it('names the side that can still decide, if there is one', () => {
    expect(
      quorumGroup(
        [
          ['n1', 'n2'],
          ['n3', 'n4', 'n5'],
        ],
        3,
      ),
    ).toBe(1)
    expect(
      quorumGroup(
        [
          ['n1', 'n2'],
          ['n3', 'n4'],
        ],
        3,
      ),
    ).toBeNull()
    expect(
      quorumGroup(
        [
          ['n1', 'n2', 'n3', 'n4'],
          ['n5', 'n6', 'n7'],
        ],
        5,
      ),
    ).toBeNull()
  })
})

describe('link faults', () => {
  const draft = { ...NO_FAULT, from: 'n1', to: 'n2' }
  it('ask for nothing that changes nothing', () => {
    expect(hasEffect(draft)).toBe(false)
    expect(hasEffect({ ...draft, lossPercent: 1 })).toBe(true)
    expect(hasEffect({ ...draft, to: 'n1', cut: true })).toBe(false)
  })
  it('are what the contract takes', () => {
    expect(linkFaultOf({ ...draft, lossPercent: 12.5, kilobytesPerSecond: 0.2 })).toMatchObject({
      loss: 0.125,
      bytesPerSecondMax: 1000,
    })
    expect(linkFaultOf({ ...draft, cut: true, latencyMs: 50 })).toMatchObject({ cut: true, latencyMs: 0 })
  })
  it('say in words what they do', () => {
    const fault = linkFaultOf({ ...draft, bothWays: false, latencyMs: 80, jitterMs: 10, lossPercent: 5 })
    expect(faultTexts({ id: 'f', sinceMs: 0, fault })).toEqual(['n1 to n2', '+80 ± 10 ms latency', '5 % loss'])
  })
})

describe('load', () => {
  it('goes through its form unchanged', () => expect(loadSettingsOf(loadDraftOf(LOAD_DEFAULTS))).toEqual(LOAD_DEFAULTS))
})
