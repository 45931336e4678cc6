/** The writes of 4 groups on 5 nodes beside those of one group on 5 nodes. */
import { value, type Figure } from '../fleet/stage'
import { startCluster, type Cluster, type Settings } from './stage'
import { compareRates, putsOf, type Side } from './writers'

const KEYS = 1_024
const LINK_BYTES_PER_SECOND = 250_000

async function limitLinks({ console, clusterId, nodes }: Cluster, bytesPerSecondMax: number): Promise<void> {
  for (const [at, { nodeId: from }] of nodes.entries()) {
    for (const { nodeId: to } of nodes.slice(at + 1)) {
      value(
        await console.call('sandbox.addFault', {
          clusterId,
          fault: {
            kind: 'link',
            from,
            to,
            bothWays: true,
            cut: false,
            latencyMs: 0,
            jitterMs: 0,
            loss: 0,
            bytesPerSecondMax,
          },
        }),
      )
    }
  }
}

async function compare(settings: Settings, clients: number, bytesPerSecondMax?: number) {
  const side = async (name: string, shards?: number): Promise<Side> => {
    const cluster = await startCluster(settings, shards)
    if (bytesPerSecondMax !== undefined) await limitLinks(cluster, bytesPerSecondMax)
    return { name, send: await putsOf(cluster.connect(), clients, KEYS), pids: cluster.nodes.map(({ pid }) => pid) }
  }
  return compareRates(await side('4 groups', 4), await side('one group'), clients, settings)
}

export const measureLinks = async (settings: Settings): Promise<readonly Figure[]> => [
  {
    what: '64 clients, links of 250 KB/s: writes of 4 groups, times those of one',
    atLeast: 2.5,
    ...(await compare(settings, 64, LINK_BYTES_PER_SECOND)),
  },
]

export const measureUnlimited = async (settings: Settings): Promise<readonly Figure[]> => [
  {
    what: '256 clients, no limit: writes of 4 groups, times those of one',
    atLeast: 0.5,
    ...(await compare(settings, 256)),
  },
]
