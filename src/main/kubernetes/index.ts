/** Access to Kubernetes clusters by the contexts of a kubeconfig. Each context has one login and one set of caches. */
import { setMaxListeners } from 'node:events'
import { fail, KUBERNETES_SCHEME, ok, t, type Result } from '#core/base'
import { Cluster } from './cluster'
import { PLUGIN_TIMEOUT_MS, type Consent } from './exec-plugin'
import type { Attempt } from './failure'
import { readKubeconfig, resolveContext, thisMachine, unknownContext, type Machine } from './kubeconfig'
import { Login } from './login'
import { PodTunnels, type Scope } from './tunnels'

export { ApiClient, type ApiRequest, type ApiResponse } from './client'
export { destinationOf, endpointOf } from '../outgoing'
export type { Dial } from './dial'
export { quote, type ApiFailure, type Attempt } from './failure'
export { Informer } from './informer'
export type { Login } from './login'
export { stableHostOf } from './namespace'
export { hasEnded, nodeSchema, type Container, type Pod } from './objects'
export { podFateSchema, type PodFate } from './pod-fate'
export type { PodReference, PodTunnels, Scope } from './tunnels'

const NAMESPACE = /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/

export interface KubernetesOptions {
  readonly mayRun: Consent
  readonly machine?: Machine
  readonly pluginTimeoutMs?: number
}

type AllowedAddress = readonly [address: string, kubeconfig: string | null]

/** In all methods, `kubeconfig` is a list of files as in KUBECONFIG, or null for the default. */
export class Kubernetes {
  readonly #options: KubernetesOptions
  readonly #machine: Machine
  readonly #clusters = new Map<string, Cluster>()
  #allowed: readonly AllowedAddress[] = []
  readonly #closed = new AbortController()

  constructor(options: KubernetesOptions) {
    this.#options = options
    this.#machine = options.machine ?? thisMachine()
    setMaxListeners(0, this.#closed.signal)
  }

  /** Lists the names of the contexts. Contacts no server. */
  async contexts(kubeconfig: string | null): Promise<Result<readonly string[], 'bad-kubeconfig'>> {
    const config = await readKubeconfig(kubeconfig, this.#machine)
    return config.ok ? ok(config.value.contexts) : config
  }

  /** An empty name means the current context. */
  login(context: string, kubeconfig: string | null): Login {
    return this.#cluster(context, kubeconfig).client.login
  }

  /** `via` is `k8s://CONTEXT/NAMESPACE`. */
  tunnels(via: string, kubeconfig: string | null): PodTunnels {
    return new PodTunnels(via, () => this.resolve(via, kubeconfig))
  }

  /**
   * Splits `k8s://CONTEXT/NAMESPACE`, in which both parts are optional. The name of a context may contain slashes, so
   * the kubeconfig decides. Contacts no server.
   */
  async resolve(address: string, kubeconfig: string | null): Promise<Attempt<Scope>> {
    const config = await readKubeconfig(kubeconfig, this.#machine)
    if (!config.ok) return config
    const { contexts, current } = config.value
    const rest = address.slice(KUBERNETES_SCHEME.length).replace(/\/$/, '')
    const [, name = rest, namespace = null] = (contexts.includes(rest) ? null : /^(.*)\/([^/]+)$/.exec(rest)) ?? []
    if (!contexts.includes(name || current)) return unknownContext(name || current, config.value)
    if (namespace !== null && !NAMESPACE.test(namespace))
      return fail(
        'bad-name',
        t`${namespace} is not a valid namespace name.`,
        t`Use the form ${KUBERNETES_SCHEME}CONTEXT/NAMESPACE.`,
      )
    const context = await resolveContext(config.value, name)
    if (!context.ok) return context
    if (!NAMESPACE.test(namespace ?? context.value.namespace))
      return fail(
        'bad-kubeconfig',
        t`The namespace of context ${context.value.name} is invalid.`,
        t`Correct the namespace.`,
      )
    return ok({
      cluster: this.#cluster(context.value.name, kubeconfig),
      context: context.value.name,
      namespace,
      defaultNamespace: namespace ?? context.value.namespace,
    })
  }

  /** Sets the addresses whose exec plug-ins run without a prompt, because the configuration file allows that. */
  declareAllowed(addresses: readonly AllowedAddress[]): void {
    this.#allowed = addresses
  }

  close(): void {
    this.#closed.abort()
    for (const { client } of this.#clusters.values()) client.close()
  }

  #cluster(context: string, kubeconfig: string | null): Cluster {
    const { pluginTimeoutMs: timeoutMs = PLUGIN_TIMEOUT_MS } = this.#options
    const mayRun: Consent = async (prompt) => {
      for (const [address] of this.#allowed.filter(([, files]) => files === kubeconfig)) {
        const scope = await this.resolve(address, kubeconfig)
        if (scope.ok && `${KUBERNETES_SCHEME}${scope.value.context}` === prompt.host) return true
      }
      return this.#options.mayRun(prompt)
    }
    const [key, { signal }] = [JSON.stringify([context, kubeconfig]), this.#closed]
    const options = { mayRun, timeoutMs, signal, environment: this.#machine.environment }
    const cluster = this.#clusters.get(key) ?? new Cluster(new Login(context, kubeconfig, this.#machine, options))
    this.#clusters.set(key, cluster)
    if (signal.aborted) cluster.client.close()
    return cluster
  }
}
