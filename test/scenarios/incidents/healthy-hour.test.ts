import { readFileSync } from 'node:fs'
import { brotliDecompressSync } from 'node:zlib'
import { expect, test, vi } from 'vitest'
import { applyPatch, fromJson, present, type Patch } from '#core/base'
import { knownOr, memberMetricOf, type NodeObservation } from '#core/observation'
import { expectedMembers } from '#core/observe/cluster.fixture'
import { Watching } from './watching'

/** Made by `npm run bench -- healthy-hour`. */
function recorded(): NodeObservation[] {
  const latest = new Map<string, NodeObservation>()
  return brotliDecompressSync(readFileSync(new URL('healthy-hour.ndjson.br', import.meta.url)))
    .toString()
    .split('\n')
    .map((line) => {
      const [nodeId, patch] = fromJson(line) as [string, Patch]
      const said = applyPatch(latest.get(nodeId) ?? null, patch) as NodeObservation
      latest.set(nodeId, said)
      return said
    })
}

test('one hour of a healthy cluster under load gives no incident and no alert', () => {
  const hour = recorded()
  const first = present(hour[0], 'the hour is not empty')
  const watching = new Watching(first.clusterId, expectedMembers(['n1', 'n2', 'n3']), first.atMs)
  for (const said of hour) {
    vi.advanceTimersByTime(Math.max(0, said.atMs - Date.now()))
    watching.live.observe(said)
  }
  expect(Date.now() - first.atMs).toBeGreaterThanOrEqual(3_600_000)
  expect(hour.filter((said) => knownOr(memberMetricOf(said, 'requests-per-second'), 0) > 100).length).toBeGreaterThan(
    3_600,
  )
  expect(watching.incidents()).toEqual([])
  expect(watching.evaluator.health.handlers['health.list']({ clusterId: null, resolvedSinceMs: 0, limit: 10 })).toEqual(
    { ok: true, value: [] },
  )
})
