/** A site that ends with the test. */
import { onTestFinished } from 'vitest'
import type { Role } from '#contract/access'
import type { SiteState } from '#contract/sites'
import type { ConsoleClient } from '#wire/client'
import { startConsole, value } from './console'
import { temporaryFolder } from './folders'
import { serveSite } from './site'
import { until } from './until'

export const TIMEOUT_MS = 60_000

export async function startSite() {
  const site = await startConsole()
  const served = await serveSite(site.service, temporaryFolder())
  onTestFinished(() => served.close())
  const tokenOf = async (role: Role, clusters: string[] | null = null): Promise<string> =>
    value(await site.client.call('tokens.create', { name: role, role, clusters, expiresAtMs: null })).token
  return { ...site, ...served, tokenOf }
}

export const untilSite = (client: ConsoleClient, state: SiteState) =>
  until(`the site to be ${state}`, TIMEOUT_MS, async () =>
    value(await client.call('sites.list', {})).find((each) => each.state === state),
  )
