/** A managed cluster in an `OperatedConsole`, and its store for a writer. */
import { present } from '#core/base'
import { connectToConsole } from '#console/command-socket'
import { operateOnce } from '#managed/runtime/client'
import type { ConsoleClient } from '#wire/client'
import { CLUSTER, OperatedConsole } from '../engines/support/operations'
import type { Store } from '../engines/support/operations-writer'
import { clientOn, leaderOf, stateOf, untilState, value } from './console'

const REQUEST_TIMEOUT_MS = 10_000

/** `flags` are those of `cluster up`. */
export async function operatedManagedCluster(...flags: readonly string[]) {
  const quorate = await OperatedConsole.start({})
  await quorate.succeed('cluster', 'up', CLUSTER, ...flags)
  /** Connects for each use, because a test may restart the console. */
  const withConsole = async <Value>(work: (client: ConsoleClient, clusterId: string) => Promise<Value>) => {
    const client = present(await connectToConsole(quorate.dataDirectory), 'the console runs')
    try {
      return await work(client, present(value(await client.call('clusters.list', {}))[0], 'it was created').id)
    } finally {
      client.close()
    }
  }
  const store: Store = {
    connect: async () => {
      const client = await withConsole(clientOn)
      const { cluster } = client
      return {
        write: async (key) => {
          const put = { kind: 'put', key, value: Buffer.from(key) } as const
          const outcome = await operateOnce(cluster, put, cluster.nowMs() + REQUEST_TIMEOUT_MS)
          if (outcome.kind !== 'answered' || outcome.reply.kind !== 'done') throw new Error(JSON.stringify(outcome))
        },
        close: () => client.close(),
      }
    },
    readAll: async () => {
      const client = await withConsole(clientOn)
      const keys: string[] = []
      for (let more = true; more;) {
        const page = value(await client.list(keys.at(-1) ?? '', 1_000, REQUEST_TIMEOUT_MS))
        keys.push(...page.pairs.map(({ key }) => key))
        more = page.more
      }
      return keys
    },
  }
  const untilQuorate = () => withConsole((client, clusterId) => untilState(client, clusterId, 'quorate'))
  await untilQuorate()
  return {
    quorate,
    store,
    withConsole,
    untilQuorate,
    findLeader: async () => leaderOf(await untilQuorate()),
    nodes: async () => (await withConsole(stateOf)).nodes,
    act: (nodeId: string, action: 'kill' | 'start' | 'pause' | 'resume') =>
      withConsole((client, clusterId) => client.call('sandbox.node', { clusterId, nodeId, action })),
  }
}
