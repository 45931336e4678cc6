import { expect, it } from 'vitest'
import { checkMesh } from './checks'
import { runMesh, type MeshRecord } from './traffic'

const SETUP = { rule: 'deny', trusts: 'certificate', renews: 'early', percent: 20 } as const
const brokenChecks = (record: MeshRecord) =>
  checkMesh(record).flatMap(({ check, outcome }) => (outcome === 'broken' ? [check] : []))

it('passes all three checks at any traffic split', () => {
  expect([0, 5, 20, 50].flatMap((percent) => brokenChecks(runMesh({ ...SETUP, percent }, percent + 1)))).toEqual([])
})

it.each([
  [{ rule: 'none' }, 'keeps-out'],
  [{ trusts: 'claim' }, 'keeps-out'],
  [{ renews: 'at-expiry' }, 'serves'],
] as const)('fails only one check with %o', (change, check) => {
  expect(brokenChecks(runMesh({ ...SETUP, ...change }, 1))).toEqual([check])
})

it('finds a share that is three points off', () => {
  expect(brokenChecks({ ...runMesh(SETUP, 1), served: { v1: 770, v2: 230 } })).toEqual(['splits'])
})
