/** Turns the state of clusters into alerts and incidents, and notifies people of them. */
import { ok } from '../../../core/base'
import type { Config } from '../../config'
import type { ClusterUpdate } from '../clusters/live'
import { canFire } from '../engines'
import type { Module, Modules } from '../module'
import { badgeOf, BadgePublisher } from './badge'
import type { Health, Receivers } from './health'
import type { Incidents } from './incidents'

export class AlertingModule implements Module {
  readonly health: Health
  readonly incidents: Incidents
  readonly receivers: Receivers
  readonly badge: BadgePublisher
  readonly #modules: Modules

  constructor(modules: Modules) {
    const { options } = modules.platform
    const { registry, live, recorder } = modules.clusters
    this.#modules = modules
    this.health = recorder.health
    this.incidents = recorder.incidents
    this.receivers = recorder.receivers
    this.badge = new BadgePublisher(
      () =>
        badgeOf(
          [...this.health.open(), ...modules.sites.sites.alerts()],
          [
            ...registry.list().flatMap(({ id, paused }) => (paused ? [] : [live.lastPublished(id)])),
            ...modules.sites.sites.statuses(),
          ],
        ),
      (badge) => options.onBadge?.(badge),
    )
    this.health.onChange(() => this.badge.refresh())
  }

  handlers() {
    const { engines } = this.#modules.engines
    const applicableRules: Health['handlers']['health.rules'] = (scope) => {
      const [rules, { clusterId }] = [this.health.handlers['health.rules'](scope), scope]
      return rules.ok && clusterId !== undefined
        ? ok(rules.value.filter(({ code }) => canFire(code, engines.attached(clusterId))))
        : rules
    }
    return { ...this.receivers.handlers, 'health.rules': applicableRules }
  }

  configure(config: Config): void {
    this.receivers.declare(config, config.ha ? this.#modules.platform.ha : null)
  }

  start(): void {
    const { activeRecorder, registry } = this.#modules.clusters
    activeRecorder?.retainOnly(registry.list().map(({ id }) => id))
  }

  onUpdate({ changed, derivation }: ClusterUpdate): void {
    if (changed) this.badge.onDerivation(derivation)
  }
}
