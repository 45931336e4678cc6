/** The built worker, beside a history that is being written. */
import path from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { DEFAULT_THRESHOLDS } from '#core/observe'
import { ReadWorker } from '#console/clusters/history/reading/read-worker'
import { READS } from '#console/clusters/history/reading/reads'
import { ALL_EVENTS } from '#console/clusters/history/recorded.fixture'
import { PAST_OUTLOOK } from '#console/foresight/outlook/past'
import { PAST_ANSWER } from '#console/clusters/resolver/past-answer'
import { Standbys } from '../scenarios/incidents/standbys'
import { built } from './support/built'

test('every read gives on the worker what it gives on the main thread, also of what was not flushed yet', async () => {
  const cluster = new Standbys()
  cluster.restart(0, () => void (cluster.programs = path.dirname(built.cliEntry)))
  cluster.pass(20).pass(11, { down: { n1: 'refused' }, primary: null })
  cluster.pass(5, { primary: 'n3', timeline: 2n })
  const { read } = cluster.recorder
  const now = { clusterId: 'c1', atMs: Date.now(), thresholds: DEFAULT_THRESHOLDS }
  const span = { clusterId: 'c1', fromMs: now.atMs - 60_000, toMs: now.atMs }
  const report = { incidentId: cluster.incidents()[0].id, language: 'zh-CN' } as const
  const memory = { hasElections: false, incumbent: undefined }
  const readAll = () =>
    Promise.all([
      read(READS.moment, now),
      read(READS.view, { ...now, groupId: null }),
      read(READS.groups, { ...now, query: { text: '', only: null, order: 'name', offset: 0, limit: 5, held: [] } }),
      read(READS.series, { ...span, metrics: ['rtt-ms'], nodeIds: null, pointsMax: 100 }),
      read(READS.recording, { ...span, changesMax: 500 }),
      read(READS.events, { filter: { ...ALL_EVENTS, text: 'n1' }, beforeId: null, limit: 10 }),
      read(PAST_OUTLOOK, { ...now, metrics: [], hosts: [] }),
      read(PAST_ANSWER, { ...now, query: { clusterId: 'c1', role: 'primary' }, isManaged: true, memory }),
      cluster.reports['incidents.report'](report, { caller: { access: 'read', clusters: null } } as never),
    ])
  const onWorker = vi.spyOn(ReadWorker.prototype, 'read')
  onTestFinished(() => onWorker.mockRestore())
  const results = await readAll()
  expect(onWorker.mock.settledResults).toMatchObject(results.map(() => ({ value: { ok: true } })))
  onWorker.mockResolvedValue(null)
  expect(results).toEqual(await readAll())
})
