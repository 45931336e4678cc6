/** Each real engine is found among the processes of this machine, and its port says who it is. */
import { execFileSync } from 'node:child_process'
import { expect, onTestFinished, test } from 'vitest'
import type { Target } from '#contract/engines'
import { present } from '#core/base'
import { detectEngine } from '#console/engines/attach/detect-engine'
import { findCandidates, parseScanOutput, hostScanScript } from '#console/engines/attach/host-scan'
import { engineOf, ENGINES } from '#console/engines/driver-table'
import { hasMariadb, MariadbCluster } from '../../integration/engines/support/mariadb'
import { hasNats, Nats } from '../../integration/engines/support/nats'
import { PatroniCluster, patroniInstalled } from '../../integration/engines/support/patroni'
import { hasRabbitMq, RabbitMq } from '../../integration/engines/support/rabbitmq'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { ZooKeeperCluster, zooKeeperInstalled } from '../../integration/engines/support/zookeeper'
import { until } from '../../integration/support/until'

const CLUSTERS: readonly (readonly [
  name: string,
  isInstalled: () => boolean,
  { start(): Promise<{ target(): Target; close(): Promise<void> }> },
])[] = [
  ['MariaDB', hasMariadb, MariadbCluster],
  ['NATS', hasNats, Nats],
  ['Patroni', patroniInstalled, PatroniCluster],
  ['RabbitMQ', hasRabbitMq, RabbitMq],
  ['ZooKeeper', zooKeeperInstalled, ZooKeeperCluster],
]

for (const [name, isInstalled, Cluster] of CLUSTERS) {
  test.skipIf(!isInstalled())(name, { timeout: 2 * PATIENCE_MS }, async () => {
    const cluster = await Cluster.start()
    onTestFinished(() => cluster.close())
    const [endpoint = ''] = cluster.target().endpoints
    const engine = present(engineOf(cluster.target()), 'it is in the table')
    expect(
      await until(
        'the port to answer',
        PATIENCE_MS,
        async () => (await detectEngine(endpoint, { tls: null, tunnel: null }, ENGINES)).engine,
      ),
    ).toBe(engine)

    const { traces } = present(await engine.loadDiscovery?.(), 'each engine leaves traces').DISCOVERY
    const leads = findCandidates(
      engine,
      traces,
      parseScanOutput(execFileSync('sh', ['-c', hostScanScript([traces], 'mark')], { encoding: 'utf8' })),
    )
    expect(
      leads
        .filter(({ hasProcess }) => hasProcess)
        .flatMap(({ places }) => places.map(({ host, port }) => `${host}:${port}`)),
    ).toContain(endpoint)
  })
}
