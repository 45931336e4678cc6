import { expect, test } from 'vitest'
import type { AlertState } from '#contract/health'
import { ok } from '#core/base'
import { Acknowledgements } from './acknowledgements'

const OPEN = { id: 'here', clusterId: 'c', issueKey: 'node-failed:n1', acknowledged: null } as AlertState
const ACKNOWLEDGED = { ...OPEN, acknowledged: { atMs: 1, note: 'On it', by: 'ann' } }

function acknowledgedElsewhere(): Acknowledgements {
  let entries: never[] = []
  const list = {
    isNew: false,
    get: () => entries,
    set: (next: never[]) => ((entries = next), ok(null)),
    onChange: () => () => {},
  }
  const shared = new Acknowledgements({ openList: () => list, nameOf: () => 'cache' }, () => undefined)
  shared.add({ ...ACKNOWLEDGED, id: 'elsewhere' })
  return shared
}

test('an acknowledgement covers the same issue on another server, once, until its alert ends', () => {
  const shared = acknowledgedElsewhere()
  expect([shared.applyTo(() => OPEN), shared.applyTo(() => ACKNOWLEDGED)]).toEqual([[ACKNOWLEDGED], []])
  shared.prune('c', new Map(), [ACKNOWLEDGED], 0)
  expect(shared.applyTo(() => OPEN)).toEqual([])
})

test('it waits a minute for an alert that this server does not have yet', () => {
  const shared = acknowledgedElsewhere()
  const counts = [0, 59_000, 60_000].map(
    (atMs) => (shared.prune('c', new Map(), [], atMs), shared.applyTo(() => OPEN).length),
  )
  expect(counts).toEqual([1, 1, 0])
})
