/** The console's own call to a member of etcd, in turn directly and through a host that is two jumps away. */
import { EtcdEndpoint } from '#console/engines/drivers/etcd/endpoint'
import { splitEndpoint } from '#console/engines/connection/transport'
import { NON_INTERACTIVE, openConnectionPool, Tunnels } from '#main/ssh'
import { startEtcd } from '../commit/servers'
import { atEnd, millisecondsOf, percentile, startServers, TIMEOUT_MS, type Figure } from './stage'

const CALLS = 1_000

const timeCall = (endpoint: EtcdEndpoint): Promise<number> =>
  millisecondsOf(async () => {
    const answer = await endpoint.status(null, Date.now() + TIMEOUT_MS)
    if (!answer.ok) throw answer.error
  })

export async function measureEtcd(): Promise<readonly Figure[]> {
  const { folder, config } = startServers(1, 2, '--plain')
  const etcd = await startEtcd(folder)
  if (etcd === undefined) throw new Error('The part "etcd" needs etcd. On Debian: apt-get install etcd-server')
  atEnd(() => etcd.stop())
  const address = await etcd.leaderEndpoint()
  const network = openConnectionPool({ config, questions: NON_INTERACTIVE })
  const tunnel = new Tunnels(network, 'host1').open(splitEndpoint(address))
  const [near, far] = [
    new EtcdEndpoint(address, { tls: null, tunnel: null }),
    new EtcdEndpoint(address, { tls: null, tunnel }),
  ]
  for (const each of [network, tunnel, near, far]) atEnd(() => each.close())
  const [direct, tunnelled]: [number[], number[]] = [[], []]
  for (let calls = 0; calls < CALLS; calls += 1) {
    direct.push(await timeCall(near))
    tunnelled.push(await timeCall(far))
  }
  const from = { directP50Ms: percentile(direct, 0.5), tunnelP50Ms: percentile(tunnelled, 0.5) }
  return [
    {
      what: 'etcd call through 2 jumps, times the direct one',
      value: from.tunnelP50Ms / from.directP50Ms,
      atMost: 3,
      from,
    },
  ]
}
