import { readFileSync } from 'node:fs'
import { requestBurst } from '../../integration/engines/support/bursts'
import { CONNECTION_LIMIT, hashiCorpAgreement, stallDisks } from './hashicorp'
import { COUNTED_LIMIT, keepAsking } from './rejected'

hashiCorpAgreement('consul', [
  CONNECTION_LIMIT,
  {
    name: 'a client exceeds the rpc_rate of the leader',
    ...COUNTED_LIMIT,
    mayBeReader: true,
    // The counter must rise in three reads, which are 10 s apart.
    lateNeedsMs: 35_000,
    says: /is rejecting some requests: rpc_rate/,
    async arrange(cluster) {
      const [leader, { servers }] = [await cluster.leader(), cluster]
      const config: object = JSON.parse(readFileSync(servers.pathOf(`${leader}.json`), 'utf8'))
      servers.file(`${leader}.json`, JSON.stringify({ ...config, limits: { rpc_rate: 20, rpc_max_burst: 10 } }))
      await cluster.api(leader, 'agent/reload', {})
      keepAsking(() => requestBurst(50, () => cluster.request(leader, 'kv/burst', 1)))
    },
  },
  {
    name: 'the disk of the leader hangs',
    arrange: async (cluster) => stallDisks(cluster, await cluster.leader()),
    writes: 'refused',
    needsHistoryBecause: 'a read must time out first',
    says: /consistent reads are failing \(timed out\)/,
    alerts: ['consul.raft-blocked'],
  },
])
