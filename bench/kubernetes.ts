/**
 * Discovery in a large Kubernetes cluster: a mock API server in a process of its own, with pods of a realistic size.
 * Options: --pods 5000 --nodes 200
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { parseArgs } from 'node:util'
import { findEnginesOnHost } from '#console/engines'
import { Kubernetes } from '#main/kubernetes'
import { MockApiServer, nodeOf, podOf, type MockObject } from '#main/kubernetes/mock.fixture'
import { until } from '#test/integration/support/until'
import { atEnd, judgeParts, TIMEOUT_MS, value, type Figure } from './fleet/stage'

const { values } = parseArgs({
  options: {
    pods: { type: 'string', default: '5000' },
    nodes: { type: 'string', default: '200' },
    serve: { type: 'boolean' },
  },
})
const [PODS, NODES, CLUSTERS, CHANGES] = [Number(values.pods), Number(values.nodes), 50, 100]
const MB = 1e6

/** Field ownership makes up most of a real pod. */
const MANAGED_FIELDS = ['kube-controller-manager', 'kubelet'].map((manager) => ({
  manager,
  operation: 'Update',
  fieldsV1: Object.fromEntries(
    Array.from({ length: 60 }, (_, at) => [`k:{"name":"FIELD_${at}"}`, { '.': {}, 'f:value': {} }]),
  ),
}))

interface Counters {
  readonly kubeconfig: string
  readonly sentBytes: number
  readonly lists: number
  readonly podBytes: number
}

/** Replies to each message with its counters, after it has changed that many pods. */
async function serve(): Promise<void> {
  const mock = await MockApiServer.start()
  const redis = createServer((socket) =>
    socket.on('error', () => undefined).once('data', () => socket.end('+PONG\r\n')),
  )
  await once(redis.listen(0, '127.0.7.1'), 'listening')
  const { port } = redis.address() as AddressInfo
  function podAt(at: number, node = at % NODES): MockObject {
    const [set, isMember] = [Math.floor(at / 3), at < 3 * CLUSTERS]
    const { metadata, ...rest } = podOf(`app${set}-${at % 3}`, {
      namespace: `team-${set % 100}`,
      node: `node-${node}`,
      ip: isMember ? '127.0.7.1' : `127.1.${at >> 8}.${at & 255}`,
      ...(isMember ? { image: 'redis', args: ['--port', String(port)] } : { image: `service${set}`, ports: [8080] }),
    })
    return { ...rest, metadata: { ...metadata, managedFields: MANAGED_FIELDS } }
  }
  for (let at = 0; at < NODES; at += 1) mock.put('nodes', nodeOf(`node-${at}`, `zone-${at % 3}`))
  for (let at = 0; at < PODS; at += 1) mock.put('pods', podAt(at))
  const reply = (changes: number): void => {
    for (let at = 0; at < changes; at += 1) mock.put('pods', podAt(at, NODES - 1))
    // Each scan lists the operators' few resources anew.
    const lists = mock.requests.filter((url) => /\/(pods|nodes)\?limit=/.test(url)).length
    const podBytes = JSON.stringify(podAt(0)).length
    process.send?.({ kubeconfig: mock.kubeconfig(), sentBytes: mock.sentBytes, lists, podBytes } satisfies Counters)
  }
  process.on('message', reply).on('disconnect', () => {
    mock.close()
    redis.close()
  })
  reply(0)
}

async function measure(): Promise<Figure[]> {
  const server = fork(process.argv[1] ?? '', [...process.argv.slice(2), '--serve'])
  atEnd(() => server.disconnect())
  const next = async (): Promise<Counters> => ((await once(server, 'message')) as [Counters])[0]
  const change = (count: number): Promise<Counters> => (server.send(count), next())
  const { kubeconfig, podBytes } = await next()
  const kubernetes = new Kubernetes({ mayRun: () => Promise.resolve(false) })
  atEnd(() => kubernetes.close())
  const scan = async () => value(await findEnginesOnHost(kubernetes.tunnels('k8s://test', kubeconfig)))

  const [startedMs, rssBefore] = [performance.now(), process.memoryUsage.rss()]
  // The kernel's own peak is inherited from the process that started this one.
  let rssPeak = rssBefore
  const sampler = setInterval(() => (rssPeak = Math.max(rssPeak, process.memoryUsage.rss())), 5)
  const cpuBefore = process.cpuUsage()
  const found = await scan()
  const { user, system } = process.cpuUsage(cpuBefore)
  clearInterval(sampler)
  const firstMs = performance.now() - startedMs
  const first = await change(0)
  await change(CHANGES)
  const moved = `node-${NODES - 1}`
  await until('the changes', TIMEOUT_MS, async () => {
    const members = (await scan()).flatMap(({ workload }) => workload?.members ?? [])
    return members.filter(({ node }) => node === moved).length >= CHANGES
  })
  const last = await change(0)
  return [
    { what: 'clusters found and confirmed', value: found.filter(({ answers }) => answers).length, atLeast: CLUSTERS },
    {
      what: 'first picture, ms',
      value: firstMs,
      atMost: 3_000,
      from: { pods: PODS, nodes: NODES, podBytes, cpuMs: (user + system) / 1_000 },
    },
    {
      what: 'added resident memory at the peak, MB',
      value: (rssPeak - rssBefore) / MB,
      atMost: 80,
      from: { beforeMb: rssBefore / MB },
    },
    { what: 'lists of pods or nodes after the first picture', value: last.lists - first.lists, atMost: 0 },
    {
      what: `read for ${CHANGES} changed pods, MB`,
      value: (last.sentBytes - first.sentBytes) / MB,
      atMost: (1.1 * CHANGES * podBytes) / MB,
    },
  ]
}

await (values.serve ? serve() : judgeParts(new Map([['discovery', measure]]), undefined))
