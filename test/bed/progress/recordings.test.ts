/**
 * Replays recordings of real engines. `RECORD=1 npm run nightly -- faults` renews them, and `RECORDINGS=GLOB` replays
 * others.
 */
import { globSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import { disagreementsOf } from './oracle'
import { KEPT, loadRecording } from './recording'
import { replay, timelineOf } from './replay'

const files = globSync(process.env['RECORDINGS'] ?? '*.json.br', { cwd: KEPT })

test.for(files)('the summary agrees with the writer of %s', (file) => {
  const recording = loadRecording(path.resolve(KEPT, file))
  const wrong = disagreementsOf(recording)
  expect(wrong, wrong.length > 0 ? timelineOf(recording) : '').toEqual([])
})

test('the oracle finds a miss, a false stop and a false alarm', () => {
  const quiet = loadRecording(path.join(KEPT, 'etcd.harmless.json.br'))
  const stopped = loadRecording(path.join(KEPT, 'etcd.slow-disks.json.br'))
  expect(disagreementsOf({ ...quiet, name: stopped.name, triesFromMs: 0 })).toContain(
    'idle: accepted, although no write succeeds',
  )
  const acknowledgedAtMs = replay(stopped).flatMap(({ atMs }) => [atMs, atMs + 500])
  expect(disagreementsOf({ ...stopped, acknowledgedAtMs })).toContain('hung-disks: refused, although writes succeed')
  expect(disagreementsOf({ ...stopped, name: quiet.name })).toContain('hung-disks: writes are refused')
})
