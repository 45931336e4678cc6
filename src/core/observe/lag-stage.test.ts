import { expect, test } from 'vitest'
import { unknown, type NodeObservation, type Position } from '../observation'
import { lagStageOf } from './lag-stage'

type Positions = Readonly<Record<string, number>>

const NONE = unknown('not-reported')
const positions = (values: Positions): Record<string, Position> =>
  Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, { unit: 'bytes', lineage: 'a', value: BigInt(value) }]),
  )

function member(nodeId: string, own: Positions, stages?: Positions): NodeObservation {
  const log = { last: NONE, committed: NONE, applied: NONE, ...positions(own) }
  const peers = stages ? [{ id: 'p2', stages: positions(stages) }] : []
  const groups = [{ groupId: 'log', leaderId: 'p1', log, peers }]
  return { nodeId, reachability: 'ok', groups } as unknown as NodeObservation
}

const END = { last: 100, committed: 100, applied: 100 }

test.each([
  ['sent', { sent: 70, written: 0, flushed: 0, applied: 0 }],
  ['written', { sent: 100, written: 0, flushed: 0, applied: 0 }],
  ['flushed', { sent: 100, written: 90, flushed: 10, applied: 0 }],
  ['applied', { sent: 90, written: 90, flushed: 90, applied: 0 }],
  [undefined, { sent: 66, written: 66, flushed: 33, applied: 0 }],
  [undefined, { sent: 100, written: 100, flushed: 100, applied: 100 }],
])('by the source’s positions, the stage is %s', (stage, stages) => {
  expect(lagStageOf([member('p1', END, stages)], 'p2')?.stage).toBe(stage)
})

test.each<[string | undefined, Positions]>([
  ['sent', { last: 10, applied: 0 }],
  ['applied', { last: 90, applied: 0 }],
  ['applied', { committed: 90, applied: 0 }],
  [undefined, { committed: 0, applied: 0 }],
  [undefined, { applied: 0 }],
])('by the replica’s own positions, the stage is %s', (stage, own) => {
  expect(lagStageOf([member('p1', END), member('p2', own)], 'p2')?.stage).toBe(stage)
})
