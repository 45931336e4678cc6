/** Knows the callers by their tokens, and records their calls. */
import type { ClustersModule } from '../clusters/module'
import type { Module } from '../module'
import type { PlatformModule } from '../platform/module'
import { accessHandlers } from '.'
import { AuditLog } from './audit'
import { Tokens } from './tokens'
import { bindingsSchema, Limits, type PresentCluster } from './tokens/limits'
import { tokenResource } from './tokens/resource'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
}

/** The console of a single command has no configuration file, and only remembers the declared clusters. */
function presentClusters({ registry }: ClustersModule): PresentCluster[] {
  const unlisted = registry.known().declared.filter(({ id, record }) => record !== undefined && !registry.get(id))
  return [...registry.list(), ...unlisted.map(({ id, name }) => ({ id, name, isDeclared: true as const }))]
}

export class AccessModule implements Module {
  readonly audit: AuditLog
  readonly tokens: Tokens
  readonly #clusters: ClustersModule

  constructor(modules: Needs) {
    const { options, directory, document, notices, resources } = modules.platform
    const { registry } = modules.clusters
    const { nowMs } = options
    this.#clusters = modules.clusters
    this.audit = new AuditLog({
      directory,
      nowMs,
      nameOf: (clusterId) => registry.get(clusterId)?.name ?? null,
      onFailure: (reason) =>
        reason === null
          ? notices.withdraw('audit-failed')
          : notices.raise('audit-failed', 'warning', 'notice.audit-failed', { reason }, false),
    })
    const tokens = resources.of(tokenResource)
    const expiry = modules.platform.clock.expiry(() => tokens.all().flatMap(({ expiresAtMs }) => expiresAtMs ?? []))
    const bindings = document('token-clusters.json', bindingsSchema, [])
    this.tokens = new Tokens(tokens, new Limits(tokens, bindings, () => presentClusters(modules.clusters)), expiry)
    resources.control(tokenResource, this.tokens.controller)
  }

  load(): Promise<void> {
    this.tokens.clustersChanged()
    this.#clusters.lists.subscribe(() => this.tokens.clustersChanged())
    return Promise.resolve()
  }

  handlers() {
    return { ...accessHandlers(this.#clusters.describe), ...this.tokens.handlers, ...this.audit.handlers }
  }

  stop(): void {
    this.tokens.close()
  }

  close(): void {
    this.audit.close()
  }
}
