/** Opens the window's pages and inspects what they show. */
import type { Page } from '@playwright/test'
import type { App } from 'vue'
import type { Router } from 'vue-router'
import { expect } from './fixtures'
import { screenshotPath } from './places'
import { accessibilityOf } from './story'
import { findLayoutFaults, findUntranslated } from './text-faults'

export const WIDTHS = [1024, 1600] as const
const HEIGHT = 900

/** Names of languages, products and protocols. */
const PROPER_NAMES =
  `English, 简体中文, Quorate, Patroni, etcd, Redis Cluster, Redis, Valkey, Sentinel, Galera, Consul, Nomad, Vault,
  Kafka, Docker Swarm, Kubernetes, Prometheus, Electron, Chromium, Raft, Paxos, Zab, Webhook`.split(/,\s+/)

const routerOf = (page: Page) =>
  page
    .locator('[data-v-app]')
    .evaluateHandle((root): Router => (Reflect.get(root, '__vue_app__') as App).config.globalProperties.$router)

/** Asks the running router, so that a new page is inspected without being listed here. */
export async function pagesOf(page: Page): Promise<{ name: string; isOfCluster: boolean }[]> {
  return (await routerOf(page)).evaluate((router) =>
    router
      .getRoutes()
      // `credentials` is the attach page, for a cluster of another site.
      .filter(({ name, redirect }) => name && !redirect && name !== 'credentials')
      .map(({ name, path }) => ({ name: String(name), isOfCluster: path.includes(':clusterId') })),
  )
}

export async function openPage(page: Page, name: string, clusterId?: string, incidentId?: string): Promise<void> {
  const opened = await (
    await routerOf(page)
  ).evaluate((router, to) => router.push(to).then(() => router.currentRoute.value.name), {
    name,
    params: { ...(clusterId && { clusterId }), ...(['incident', 'incident-account'].includes(name) && { incidentId }) },
  })
  expect(opened).toBe(name)
  await expect(page.locator('main')).not.toBeEmpty()
  await expect.soft(page.locator('main').locator('[aria-busy="true"], .loading, .failure > h1'), name).toHaveCount(0)
}

export const openClusterId = (page: Page): string => /#\/clusters\/([^/]+)/.exec(page.url())?.[1] ?? ''

export async function resize(page: Page, width: number): Promise<void> {
  await page.setViewportSize({ width, height: HEIGHT })
  // Drawings measure themselves in one frame, and follow in the next.
  await page.evaluate(async () => {
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame)
  })
}

/** Of the open dialog, or else of the whole window. `names` are those that the test gave. */
export async function textFaultsOf(page: Page, names: readonly string[] = []): Promise<string[]> {
  const root = page.locator('body, [role="dialog"]').last()
  return [
    ...(await root.evaluate(findLayoutFaults)),
    ...(await root.evaluate(findUntranslated, [...names, ...PROPER_NAMES])),
  ]
}

export async function accessibilityFaultsOf(page: Page): Promise<string[]> {
  const { violations } = await accessibilityOf(page)
  return violations.flatMap(({ id, nodes }) =>
    nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`),
  )
}

export async function photograph(page: Page, name: string): Promise<void> {
  if (process.env['QUORATE_E2E_PICTURES'] !== 'none') await page.screenshot({ path: screenshotPath(name) })
}
