/** Opens the connection to a site, directly or through an SSH host. */
import type { Duplex } from 'node:stream'
import type { SiteAddress } from '#contract/sites'
import type { Result } from '#core/base'
import type { Tunnels } from '#main/ssh'
import type { Destination } from '#main/ssh/connection'
import type { Dialled } from './link'

export type DialSite = (address: SiteAddress, token: string, signal: AbortSignal) => Promise<Result<Dialled>>

export const siteDialer =
  (version: string, tunnels: (via: string, sshConfig: string | null) => Tunnels): DialSite =>
  async ({ url, ca, via, sshConfig = null }, token, signal) => {
    // Imported lazily: most consoles have no site.
    const { dialServer } = await import('#main/remote')
    if (via === undefined) return dialServer({ url, token, ca, version }, signal)
    const tunnel = async (to: Destination): Promise<Result<Duplex>> => {
      const host = await tunnels(via, sshConfig).connectHost()
      return host.ok ? host.value.dial(to) : host
    }
    return dialServer({ url, token, ca, version, tunnel }, signal)
  }
