import { expect, onTestFinished, test } from 'vitest'
import { present } from '#core/base'
import { Kubernetes } from '#main/kubernetes'
import { MockApiServer, podOf } from '#main/kubernetes/mock.fixture'
import { CAUSES } from '../../engines/drivers/postgres/causes'
import { serveRecording } from '../../engines/drivers/postgres/cloudnativepg/recorded.fixture'
import { LOGS } from '../../engines/drivers/postgres/logs'
import { entriesOf } from '../logs/entries'
import { readPod } from '../../hosts/places/pod-log'
import { explainFailure } from './failure'
import type { Member } from './finding'
import { recognise } from './lines'

const IDS = { clusterId: 'c', nodeId: 'pg-1' }
const RANGE = { sinceMs: 0, untilMs: Infinity, grep: '', limit: 1_000 }

/** Returns a function that explains why pg-1 went down with the last line from Kubernetes. */
async function watch(api: MockApiServer) {
  const kubernetes = new Kubernetes({ mayRun: () => Promise.resolve(false) })
  onTestFinished(() => [kubernetes, api].forEach((each) => each.close()))
  const tunnels = kubernetes.tunnels('k8s://test/db', api.kubeconfig())
  await tunnels.connectHost()
  const { cluster } = present(tunnels.scope, 'it is connected')
  await cluster.listPods('db')
  return async () => {
    const pod = { ...present(tunnels.podAt({ host: 'pg-1', port: 5432 }), 'it is listed'), client: cluster.client }
    const logs = await readPod(
      pod,
      { sinceMs: 0, untilMs: null, words: [], bytesMax: 2 ** 20 },
      0,
      cluster.client.signal,
    )
    const origin = { ...IDS, program: 'postgres', format: LOGS }
    const entries = await Promise.all(logs.map((log) => entriesOf(log, origin, { ...IDS, ...RANGE })))
    const lines = entries
      .flat()
      .map((each) => recognise(each, CAUSES))
      .sort((one, other) => one.atMs - other.atMs)
    const atMs = lines.findLast(({ program }) => program === 'runtime')?.atMs ?? 0
    const downtime = { upAtMs: atMs, downAtMs: atMs + 2_000, refusedAtMs: atMs + 2_000, untilMs: atMs, isOver: false }
    const member: Partial<Member> = {
      ...IDS,
      lines,
      downtime,
      table: CAUSES,
      hostStates: [],
      unread: [],
      logSpan: null,
    }
    return explainFailure(member as Member, { sinceMs: atMs, earliestMs: 0 }).map(({ key }) => key)
  }
}

test('a recorded deletion, which an idle session holds up', async () => {
  const api = await MockApiServer.start()
  serveRecording(api, 'held shutdown')
  expect(await (await watch(api))()).toEqual(['deleted', 'shutdown-held'])
})

const [NOW, EARLIER] = ['2026-01-01T00:00:09Z', '2026-01-01T00:00:08Z']
const disrupted = (reason: string) => ({
  conditions: [{ type: 'DisruptionTarget', status: 'True', reason, lastTransitionTime: NOW }],
})
const terminated = { exitCode: 137, reason: 'OOMKilled', finishedAt: EARLIER }

test.each([
  ['deleted', {}],
  ['evicted', disrupted('TerminationByKubelet')],
  ['evicted.drained', disrupted('EvictionByEvictionAPI')],
  ['out-of-memory', { containerStatuses: [{ name: 'main', state: { terminated } }] }],
])('%s is known after the pod has been replaced', async (key, status) => {
  const [api, pod] = [await MockApiServer.start(), podOf('pg-1')]
  api.put('pods', pod)
  const explain = await watch(api)
  expect(await explain()).toEqual([])
  api.put('pods', { ...pod, metadata: { ...pod.metadata, deletionTimestamp: NOW }, status }, 'DELETED')
  api.put('pods', podOf('pg-1'))
  await expect.poll(explain, { timeout: 10_000 }).toEqual([key])
})
