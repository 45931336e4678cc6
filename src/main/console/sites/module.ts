/** Shows the clusters of other consoles in this one. */
import type { AlertingModule } from '../alerting/module'
import type { HostsModule } from '../hosts/module'
import type { Module } from '../module'
import { runsForCommand } from '../options'
import type { PlatformModule } from '../platform/module'
import { siteDialer, Sites, WITHOUT_SITES } from '.'
import { siteController } from './controller'
import { siteResource } from './resource'

interface Needs {
  readonly platform: PlatformModule
  readonly hosts: HostsModule
  readonly alerting: AlertingModule
}

export class SitesModule implements Module {
  readonly sites: Sites
  readonly #modules: Needs

  constructor(modules: Needs) {
    const { options, resources } = modules.platform
    this.#modules = modules
    this.sites = new Sites({
      ...options,
      collection: resources.of(siteResource),
      dial: siteDialer(options.version, modules.hosts.tunnels),
      notify: (...args) => modules.alerting.notifier.notify(...args),
      onStatus: () => modules.alerting.badge.refresh(),
    })
    resources.control(siteResource, siteController(this.sites))
    modules.alerting.hooks.siteAlerts.register(() => this.sites.alerts())
    modules.alerting.hooks.siteStatuses.register(() => this.sites.statuses())
  }

  /** For callers who do not own the sites. `withSites` replaces them for the owner. */
  handlers() {
    return WITHOUT_SITES
  }

  resume(): void {
    if (!runsForCommand(this.#modules.platform.options.mode)) this.sites.start()
  }

  onWake(): void {
    this.sites.wake()
  }

  stop(): void {
    this.sites.close()
  }
}
