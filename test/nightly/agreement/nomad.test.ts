import { connectionBurst } from '../../integration/engines/support/bursts'
import { CONNECTION_LIMIT, hashiCorpAgreement } from './hashicorp'
import { COUNTED_LIMIT, keepAsking } from './rejected'

hashiCorpAgreement('nomad', [
  CONNECTION_LIMIT,
  {
    name: 'another address exceeds its connection limit',
    ...COUNTED_LIMIT,
    mayBeReader: true,
    says: /is rejecting some new connections: http_max_conns_per_client/,
    async arrange(cluster) {
      const endpoint = cluster.endpointOf(await cluster.leader())
      keepAsking(() => connectionBurst(110, endpoint))
    },
  },
])
