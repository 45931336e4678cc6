/** A real Prometheus scrapes real members before Quorate attaches them. */
import { describe, expect, it, onTestFinished } from 'vitest'
import type { Target } from '#contract/engines'
import type { Metric } from '#contract/history'
import { PatroniCluster, patroniInstalled } from '../../integration/engines/support/patroni'
import { LOGIN, prometheusInstalled, startPrometheus } from '../../integration/engines/support/prometheus'
import { hasRabbitMq, NODES, RabbitMq } from '../../integration/engines/support/rabbitmq'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { watch } from '../../integration/engines/support/watched'
import { value } from '../../integration/support/console'
import { EtcdTestCluster, etcdInstalled } from '../../integration/support/etcd-cluster'
import { mayHaveHosts, startHosts } from '../../integration/support/ssh-hosts'

/**
 * Returns who has a line of the metric, each with its last value. `scraped` is the metric that Prometheus has to have
 * of all members first.
 */
async function borrowed(
  target: Target,
  endpoints: readonly string[],
  scraped: string,
  metric: Metric,
  host = '127.0.0.1',
) {
  const prometheus = await startPrometheus(
    `scrape_configs:\n  - job_name: members\n    static_configs:\n      - targets: ${JSON.stringify(endpoints)}\n`,
  )
  onTestFinished(() => prometheus.close())
  await expect
    .poll(() => prometheus.query(`count(count_over_time(${scraped}[5m]) >= 3)`), { timeout: PATIENCE_MS })
    .toEqual([endpoints.length])
  const { client, clusterId, untilSeen } = await watch(target)
  const { moment } = await untilSeen(
    'all members',
    ({
      derivation: {
        topology: { nodes },
      },
    }) => nodes.length === endpoints.length && nodes.every(({ reachability }) => reachability === 'ok'),
  )
  const named = {
    clusterId,
    secret: LOGIN.password,
    source: {
      url: prometheus.url.replace('127.0.0.1', host),
      selector: 'job="members"',
      isThroughHost: target.via !== undefined,
      user: LOGIN.user,
      ca: '',
    },
  }
  const check = async () =>
    value(await client.call('prometheus.check', named)).map(
      ({ metrics, isAmbiguous }) => metrics.includes(metric) && !isAmbiguous,
    )
  await expect.poll(check).toEqual(endpoints.map(() => true))
  value(await client.call('prometheus.set', named))
  const { series, failure } = value(
    await client.call('prometheus.series', {
      clusterId,
      metrics: [metric],
      nodeIds: null,
      fromMs: Date.now() - 900_000,
      toMs: Date.now(),
      pointsMax: 1_000,
    }),
  )
  expect(failure).toBeNull()
  return Object.fromEntries(
    series.map(({ key, last }) => [
      [key.nodeId, key.peerId].flatMap((id) => moment.expected.find((each) => each.id === id)?.name ?? []).join(' to '),
      last.at(-1) ?? Number.NaN,
    ]),
  )
}

describe.skipIf(!prometheusInstalled())('charts reach back', () => {
  it.skipIf(!patroniInstalled())('with the lag of the standbys of Patroni', async () => {
    const cluster = await PatroniCluster.start()
    onTestFinished(() => cluster.close())
    const [leader, [held = '', other = '']] = [await cluster.leader(), await cluster.standbys()]
    // Patroni would resume a replay that was paused.
    process.kill(
      Number(await cluster.sql(held, "select pid from pg_stat_activity where backend_type = 'startup'")),
      'SIGSTOP',
    )
    await cluster.sql(leader, 'set synchronous_commit = local; create table rows as select generate_series(1, 50000)')
    const lag = await borrowed(
      cluster.target(),
      [leader, held, other].map((name) => cluster.endpointOf(name)),
      'patroni_xlog_location',
      'lag-bytes',
    )
    expect(Object.fromEntries(Object.entries(lag).map(([pair, bytes]) => [pair, bytes > 1e6]))).toEqual({
      [`${leader} to ${held}`]: true,
      [`${leader} to ${other}`]: false,
    })
  })

  it.skipIf(!hasRabbitMq())('with the memory of the nodes of RabbitMQ', async () => {
    const cluster = await RabbitMq.start()
    onTestFinished(() => cluster.close())
    const memory = await borrowed(
      cluster.target(),
      NODES.map((node) => cluster.metricsEndpointOf(node)),
      'rabbitmq_process_open_fds',
      'memory-bytes',
    )
    expect(Object.keys(memory).sort()).toEqual(NODES)
    expect(Math.min(...Object.values(memory))).toBeGreaterThan(1e7)
  })

  it.skipIf(!etcdInstalled() || !mayHaveHosts())(
    'through an SSH host, under a name that only the host knows',
    async () => {
      const etcd = await EtcdTestCluster.start({ isCalm: true })
      onTestFinished(() => etcd.close())
      const hosts = startHosts(1, 0)
      hosts.name('host1', ['prometheus.test'])
      const files = await borrowed(
        { endpoints: etcd.endpoints, tls: null, auth: null, via: 'host1', sshConfig: hosts.config },
        etcd.endpoints,
        'etcd_server_id',
        'open-files',
        'prometheus.test',
      )
      expect(Object.keys(files).sort()).toEqual(['n1', 'n2', 'n3'])
    },
  )
})
