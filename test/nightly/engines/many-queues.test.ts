/** `quorate serve` with 10,000 queues on three played nodes, seen through a real WebSocket. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { PATHS } from '#console/engines/drivers/rabbitmq/responses'
import { listener, node, quorumQueue, RB1, RB2, RB3 } from '#console/engines/drivers/rabbitmq/recorded.fixture'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { clientOf, value } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { startServe } from '../../integration/support/serve-process'
import { until } from '../../integration/support/until'

const NODES = [RB1, RB2, RB3]
/** As long as names may be. */
const QUEUES = Array.from({ length: 10_000 }, (_, at) => `<b>${at}</b>`.padEnd(255, '.'))

async function playedNodes() {
  const servers = NODES.map((self) =>
    createServer(({ url }, response) => {
      const gauges = (): string[] =>
        ['term_total', 'log_commit_index'].flatMap((metric) =>
          QUEUES.map((queue) => `rabbitmq_detailed_raft_${metric}{vhost="/",queue="${queue}"} 1`),
        )
      const pages = new Map<string | undefined, () => unknown>([
        [PATHS.overview, () => ({ rabbitmq_version: '3.10.8', node: self, object_totals: { queues: QUEUES.length } })],
        [PATHS.user, () => ({ tags: ['monitoring'] })],
        [PATHS.exchanges, () => ({ total_count: 7 })],
        [PATHS.nodes, () => NODES.map((name) => node(name))],
        [PATHS.queues, () => QUEUES.map((name) => quorumQueue('/', name, RB1, NODES))],
        [
          PATHS.listeners,
          () => ({
            listeners: NODES.flatMap((name, at) =>
              ['http', 'http/prometheus'].map((protocol) => listener(name, protocol, ports[at] ?? 0)),
            ),
          }),
        ],
      ])
      response.end(
        url === PATHS.gauges
          ? [...gauges(), `rabbitmq_identity_info{rabbitmq_node="${self}"} 1`].join('\n')
          : JSON.stringify(pages.get(url)?.() ?? { rabbitmq_version: '3.10.8' }),
      )
    }).listen(0, '127.0.0.1'),
  )
  await Promise.all(servers.map((server) => once(server, 'listening')))
  const ports = servers.map((server) => (server.address() as AddressInfo).port)
  const stop = (at: number): void => void servers[at]?.close().closeAllConnections()
  onTestFinished(() => {
    for (const at of servers.keys()) stop(at)
  })
  return { endpoint: `127.0.0.1:${ports[0] ?? 0}`, stop }
}

test('every answer fits a message, also when all queues ail at once', { timeout: 3 * PATIENCE_MS }, async () => {
  const [{ endpoint, stop }, serve] = await Promise.all([
    playedNodes(),
    startServe(['--data', temporaryFolder(), '--no-sandbox-cluster']),
  ])
  const client = clientOf(serve.url)
  const target = { engine: 'rabbitmq', endpoints: [endpoint], tls: null, auth: { user: 'quorate', password: 'secret' } }
  expect(value(await client.call('engines.probe', { target })).membersFound).toHaveLength(3)
  const { id: clusterId } = value(await client.call('engines.attach', { name: 'Queues', target }))
  const untilAll = (state: string) =>
    until(`all queues to be ${state}`, PATIENCE_MS, async () => {
      const { derivation } = value(await client.call('clusters.view', { clusterId }))
      return derivation.state === state && derivation.totals?.total === QUEUES.length
    })
  await untilAll('quorate')
  stop(2)
  await untilAll('at-risk')
  const { rows } = value(
    await client.call('groups.list', {
      clusterId,
      atMs: null,
      text: '',
      only: null,
      order: 'worst',
      offset: 9_800,
      limit: 200,
      held: [],
    }),
  )
  expect(rows).toHaveLength(200)
  expect(value(await client.call('history.moment', { clusterId, atMs: Date.now() })).observations).toHaveLength(3)
  expect(
    value(await client.call('groups.view', { clusterId, atMs: Date.now(), groupId: null })).derivation.totals?.total,
  ).toBe(QUEUES.length)
})
