import { CONNECTION_LIMIT, hashiCorpAgreement, stallDisks } from './hashicorp'

hashiCorpAgreement('consul', [
  CONNECTION_LIMIT,
  {
    name: 'the disk of the leader hangs',
    arrange: async (cluster) => stallDisks(cluster, await cluster.leader()),
    writes: 'refused',
    needsHistoryBecause: 'a read must time out first',
    says: /consistent reads fail \(timed out\)/,
    alerts: ['consul.raft-blocked'],
  },
])
