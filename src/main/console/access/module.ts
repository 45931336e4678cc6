/** Decides who may make a call, and records who did. */
import { affectedClusterIds } from '#contract/incidents'
import type { Guard } from '#wire/handlers'
import type { Module, Modules } from '../module'
import { accessHandlers, createGuard, pathsAndHostsOf } from '.'
import { AuditLog } from './audit'
import { Tokens } from './tokens'
import { tokenResource } from './tokens/resource'

export class AccessModule implements Module {
  readonly audit: AuditLog
  readonly tokens: Tokens
  readonly guard: Guard

  constructor(modules: Modules) {
    const { options, directory, notices, resources } = modules.platform
    const { registry, dependencies } = modules.clusters
    const { health, incidents } = modules.alerting
    const { nowMs } = options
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
    this.tokens = new Tokens(tokens, expiry)
    resources.control(tokenResource, this.tokens.controller)
    this.guard = createGuard({
      configFile: options.config?.file,
      cluster: registry.get,
      clusters: () => [...registry.list(), ...registry.detached()],
      nameOf: (clusterId) => (registry.get(clusterId) ?? registry.former(clusterId))?.name,
      dependencyOf: (clusterId) => dependencies.dependencyOf(clusterId),
      clusterOfPlan: (id) =>
        modules.operations.operations.clusterOf(id) ?? modules.operations.approvals.get(id)?.clusterId ?? null,
      clusterOfSilence: (silenceId) => health.silences.list().find(({ id }) => id === silenceId)?.clusterId ?? null,
      clustersOfIncident: (id) => {
        const found = incidents.find(id)
        return found.ok ? affectedClusterIds(found.value) : []
      },
      modeOf: (clusterId) => modules.operations.settings.settings(clusterId).mode,
      inUse: (clusterId) =>
        pathsAndHostsOf(
          modules.engines.engines.targetOf(clusterId),
          modules.managed.clusters.cluster(clusterId)?.state(),
        ),
      redeemApproval: (...args) => modules.operations.approvals.redeem(...args),
      audit: this.audit.record,
    })
  }

  handlers() {
    return { ...accessHandlers, ...this.tokens.handlers, ...this.audit.handlers }
  }

  stop(): void {
    this.tokens.close()
  }

  close(): void {
    this.audit.close()
  }
}
