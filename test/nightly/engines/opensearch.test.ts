import { expect, onTestFinished, test } from 'vitest'
import { hasOpenSearch } from '#test/integration/engines/support/opensearch'
import { PATIENCE_MS, Servers } from '#test/integration/engines/support/servers'
import { watch } from '#test/integration/engines/support/watched'
import { value } from '#test/integration/support/console'
import { freePorts } from '#test/integration/support/ports'
import { until } from '#test/integration/support/until'
import { serveOpenSearch, USER } from '#test/recipes/opensearch'

test.runIf(hasOpenSearch())(
  'the default replica on a single node is a finding of readiness, and no fault',
  async () => {
    const servers = new Servers('opensearch', USER)
    onTestFinished(() => servers.close())
    const [http, transport] = await freePorts(2)
    const watermarks = ['low', 'high', 'flood_stage'].map(
      (each) => `cluster.routing.allocation.disk.watermark.${each}=1mb`,
    )
    const settings = ['network.host=127.0.0.1', `http.port=${http}`, `transport.port=${transport}`, ...watermarks]
    await serveOpenSearch(
      servers.place('n1'),
      servers.folder('n1'),
      [...settings, `discovery.seed_hosts=127.0.0.1:${transport}`],
      ['n1'],
    )
    const create = (): Promise<Response> => fetch(`http://127.0.0.1:${http}/orders`, { method: 'PUT' })
    await until('an index', PATIENCE_MS, () =>
      create().then(
        ({ ok }) => ok,
        () => false,
      ),
    )

    const watched = await watch({ engine: 'opensearch', endpoints: [`127.0.0.1:${http}`], tls: null, auth: null })
    await watched.untilSeen(
      'no issue',
      ({ derivation: { writes, issues } }) => writes === 'accepted' && issues.length === 0,
    )
    const { findings } = value(
      await watched.client.call('readiness.get', { clusterId: watched.clusterId, isFresh: true }),
    )
    const finding = findings.find(({ code }) => code.endsWith('surplus-replicas'))
    expect(JSON.stringify(finding)).toMatch(/orders.*number_of_replicas\W+0/)
  },
)
