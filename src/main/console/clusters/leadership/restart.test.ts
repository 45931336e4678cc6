import { expect, onTestFinished, test, vi } from 'vitest'
import { failoversIn, lossBetween } from '#core/leadership'
import type { GroupObservation, NodeObservation, Position } from '#core/observation'
import { expectedMembers, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { createTempHistory } from '../history/recorded.fixture'
import { Leadership } from '.'

const bytes = (value: number): Position => ({ unit: 'bytes', lineage: 'a', value: BigInt(value) })

function server(id: string, sourceId: string, offset: number, more: Partial<GroupObservation> = {}): NodeObservation {
  const report = responding(id, { rule: 'primary', role: id === sourceId ? 'primary' : 'replica', leader: sourceId })
  const end = bytes(offset)
  const log = { firstAvailable: end, last: end, persisted: end, committed: end, applied: end }
  const fence = { unknown: 'not-reported' } as const
  return { ...report, groups: report.groups.map((group) => ({ ...group, fence, log, ...more })) }
}

function openConsole(place: ReturnType<typeof createTempHistory>) {
  const history = place.open()
  const leadership = new Leadership({ history, mayWrite: true, startedAtMs: NOW })
  function poll(second: number, ...reports: NodeObservation[]): void {
    const atMs = NOW + second * 1_000
    const observations = reports.map((each) => ({ ...each, atMs }))
    leadership.observe({ ...momentOf(observations, expectedMembers(['n1', 'n2']), atMs), clusterId: 'c1' })
  }
  return { history, poll, terms: () => leadership.of('c1').terms }
}

function createPlace() {
  const place = createTempHistory()
  onTestFinished(() => place.dispose())
  return place
}

test('the terms survive a restart, and measure a failover that follows it', () => {
  const place = createPlace()
  const first = openConsole(place)
  first.poll(0, server('n1', 'n1', 100), server('n2', 'n1', 100))
  first.poll(1, server('n1', 'n1', 500), server('n2', 'n1', 100))
  first.poll(2, unreachable('n1', 'refused'), server('n2', 'n1', 100))
  first.history.close()

  const next = openConsole(place)
  expect(next.terms()).toEqual(first.terms())
  next.poll(9, unreachable('n1', 'refused'), server('n2', 'n2', 100, { forkedAt: bytes(100) }))
  expect(failoversIn(next.terms()).map(({ former, next: term }) => lossBetween(former, term))).toMatchObject([
    { verdict: 'lost', count: 400, beforeMs: 1_000 },
  ])
})

test('a healthy poll writes nothing', () => {
  const { history, poll } = openConsole(createPlace())
  poll(0, server('n1', 'n1', 100), server('n2', 'n1', 100))
  const documents = vi.spyOn(history, 'documents')
  for (const second of [1, 2, 3]) poll(second, server('n1', 'n1', 200 * second), server('n2', 'n1', 150 * second))
  expect(documents).not.toHaveBeenCalled()
})
