/** Knows the callers by their tokens, and records their calls. */
import type { ClustersModule } from '../clusters/module'
import type { Module } from '../module'
import type { PlatformModule } from '../platform/module'
import { accessHandlers } from '.'
import { AuditLog } from './audit'
import { Tokens } from './tokens'
import { tokenResource } from './tokens/resource'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
}

export class AccessModule implements Module {
  readonly audit: AuditLog
  readonly tokens: Tokens

  constructor(modules: Needs) {
    const { options, directory, notices, resources } = modules.platform
    const { registry } = modules.clusters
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
