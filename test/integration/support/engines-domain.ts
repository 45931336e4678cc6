/** The engines domain with its list of clusters in memory, for tests. */
import { Kubernetes } from '#main/kubernetes'
import { ok } from '#core/base'
import type { SecretStore } from '#contract/ports'
import type { NodeObservation } from '#core/observation'
import { localCaller } from '#console/access'
import { Engines } from '#console/engines'
import { clusterCollection, createRegistry, type StoredCluster } from '#console/clusters/registry'
import { Collection } from '#console/platform/resources'

export interface TestDomain {
  readonly engines: Engines
  /** What would be on disk. */
  readonly disk: { content: { clusters: StoredCluster[] } }
  readonly observations: NodeObservation[]
  readonly logged: string[]
}

/** What a handler is told of its call. */
export const CONTEXT = { signal: new AbortController().signal, caller: localCaller('window') }

/** Not a cipher: tests look for the clear text of a secret, and must not find it. */
export const TEST_SECRET_STORE: SecretStore = {
  seal: async (text) => Buffer.from(text).toString('base64'),
  unseal: async (sealed) => Buffer.from(sealed, 'base64').toString('utf8'),
}

export function testDomain(
  secrets: SecretStore = TEST_SECRET_STORE,
  disk: TestDomain['disk'] = { content: { clusters: [] } },
  nowMs: () => number = Date.now,
): TestDomain {
  const observations: NodeObservation[] = []
  const logged: string[] = []
  const log = (text: string): void => {
    logged.push(text)
  }
  const document = {
    get: () => disk.content.clusters,
    set: (clusters: StoredCluster[]) => {
      disk.content = { clusters }
      return ok(null)
    },
  }
  const engines = new Engines({
    secrets,
    nowMs,
    log: { info: log, warn: log, error: log },
    clusters: createRegistry(new Collection(clusterCollection, document), () => undefined),
    kubernetes: new Kubernetes({ mayRun: async () => false }),
    daemons: {
      tunnels: () => {
        throw new Error('No test of this domain uses containers.')
      },
    },
    tunnels: () => {
      throw new Error('No test of this domain goes through another host.')
    },
    onObservation: (observation) => observations.push(observation),
    onExpected: () => undefined,
    onAttaching: () => undefined,
    onReconnected: () => undefined,
    hasOtherSecrets: () => false,
    onAttached: () => undefined,
    onDetached: () => undefined,
  })
  return { engines, disk, observations, logged }
}
