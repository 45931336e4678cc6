import { expect, it } from 'vitest'
import { judgeMesh } from './checks'
import { runMesh, type MeshRecord } from './traffic'

const SETUP = { rule: 'deny', trusts: 'certificate', renews: 'early', percent: 20 } as const
const brokenChecks = (record: MeshRecord) =>
  judgeMesh(record).flatMap(({ check, outcome }) => (outcome === 'broken' ? [check] : []))

it('keeps all three promises, at any share', () => {
  expect([0, 5, 20, 50].flatMap((percent) => brokenChecks(runMesh({ ...SETUP, percent }, percent + 1)))).toEqual([])
})

it.each([
  [{ rule: 'none' }, 'keeps-out'],
  [{ trusts: 'claim' }, 'keeps-out'],
  [{ renews: 'at-expiry' }, 'serves'],
] as const)('breaks only one promise with %o', (change, check) => {
  expect(brokenChecks(runMesh({ ...SETUP, ...change }, 1))).toEqual([check])
})

it('finds a share that is three points off', () => {
  expect(brokenChecks({ ...runMesh(SETUP, 1), served: { v1: 770, v2: 230 } })).toEqual(['splits'])
})
