/** An observed cluster whose connections are all judged by what its members have shown of TLS. */
import type { Target } from '#contract/engines'
import type { TlsTrust } from '../connection/tls-trust'
import type { ConnectionConfig, Engine } from '../engine'
import { ObservedCluster, type ObservedClusterOptions } from './observed-cluster'

const withTrust = (engine: Engine, trust: TlsTrust): Engine => ({
  ...engine,
  async driver() {
    const driver = await engine.driver()
    return { ...driver, connect: (endpoint, access) => driver.connect(endpoint, { ...access, trust }) }
  },
})

export class TrustingCluster extends ObservedCluster {
  readonly #trust: TlsTrust

  constructor(trust: TlsTrust, options: ObservedClusterOptions) {
    super({
      ...options,
      engine: withTrust(options.engine, trust),
      onObservation(observation) {
        // A manager's database has an address of its own.
        const tls = trust.reportOn([observation.source.endpoint, observation.clientAddress ?? ''])
        options.onObservation?.({ ...observation, ...tls })
      },
    })
    this.#trust = trust
  }

  override get access(): ObservedCluster['access'] {
    return { ...super.access, trust: this.#trust }
  }

  /** The connection is refused while the member's certificate is not trusted. */
  override connectionConfigFor(endpoint: string, auth?: Target['auth']): ConnectionConfig | null {
    const config = super.connectionConfigFor(endpoint, auth)
    return config && { ...config, trust: this.#trust, needsTrust: true }
  }

  /** The next server at the member's address is trusted at first use. */
  override forget(nodeId: string): string | null {
    const endpoints = this.expected.flatMap(({ id, endpoint }) => (id === nodeId ? endpoint : []))
    const lister = super.forget(nodeId)
    if (lister === null) this.#trust.forget(endpoints)
    return lister
  }
}
