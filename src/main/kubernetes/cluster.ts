/** One context's cluster: its client, and the caches that all its users share. */
import { ok } from '#core/base'
import type { MemberLocation } from '#core/observation'
import { ApiClient } from './client'
import type { Attempt } from './failure'
import { Informer } from './informer'
import type { Login } from './login'
import { Namespace } from './namespace'
import { nodeSchema, podSchema, type KubernetesNode, type Pod } from './objects'

/** Members name their peers, and so decide which namespaces are looked into. */
const NAMESPACES_MAX = 4_096

export class Cluster {
  readonly client: ApiClient
  readonly nodes: Informer<KubernetesNode>
  readonly #allPods: Informer<Pod>
  readonly #namespaces = new Map<string, Namespace>()
  #ping: Promise<Attempt<unknown>> | null = null

  constructor(login: Login) {
    this.client = new ApiClient(login)
    this.nodes = new Informer(this.client, 'nodes', null, nodeSchema)
    this.#allPods = new Informer(this.client, 'pods', null, podSchema)
  }

  namespace(name: string): Namespace {
    const found = this.#namespaces.get(name) ?? new Namespace(this.client, name)
    this.#namespaces.delete(name)
    this.#namespaces.set(name, found)
    for (const [oldest] of this.#namespaces)
      if (this.#namespaces.size <= NAMESPACES_MAX || !this.#namespaces.delete(oldest)) break
    return found
  }

  /** Lists the pods of a namespace, or of all if it is null. Their nodes are then known too, if they may be read. */
  async listPods(namespace: string | null): Promise<Attempt<readonly Pod[]>> {
    const pods = namespace === null ? this.#allPods : this.namespace(namespace).pods
    await Promise.all([pods.failure === null ? pods.start() : pods.relist(), this.nodes.start()])
    return pods.failure === null ? ok(pods.all()) : { ok: false, error: pods.failure }
  }

  /** Without the right to list nodes, only the host is known. */
  locationOf({ node }: Pod): MemberLocation {
    return node === '' ? {} : { host: node, ...this.nodes.get('', node)?.location }
  }

  /** Succeeds if the API server responds and accepts the credentials. Concurrent calls share one request. */
  ping(timeoutMs: number): Promise<Attempt<unknown>> {
    return (this.#ping ??= this.client
      .send({ path: '/version', privilege: 'get /version', timeoutMs })
      .finally(() => (this.#ping = null)))
  }
}
