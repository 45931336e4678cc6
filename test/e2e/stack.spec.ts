/**
 * A real Patroni with its PostgreSQL servers and its etcd becomes one cluster in the window, gets a canary, and is
 * failed over.
 */
import type { Page } from '@playwright/test'
import { MONITOR, PatroniCluster, patroniInstalled } from '../integration/engines/support/patroni'
import { PATIENCE_MS } from '../integration/engines/support/servers'
import { expect, test } from './support'
import { accessibilityOf, goTo, inBothThemes, openCluster, openIncident, sentence, WRITABLE } from './support/story'
import { CREATE_CANARY } from '../integration/engines/support/postgres'

const PATIENT = { timeout: PATIENCE_MS }

async function paste(page: Page, address: string): Promise<void> {
  await page.evaluate(() => {
    location.hash = '#/attach'
  })
  await page.getByLabel('Paste connection details').fill(address)
  await expect(page.getByLabel('Endpoints')).toHaveValue(/127\.0\.0\.1/)
}

async function picturesOf(page: Page, when: string): Promise<void> {
  for (const tab of [
    'Health',
    'All metrics',
    'Role history',
    'Replication',
    'Incidents',
    'Alerts and events',
    'Topology',
  ] as const) {
    await goTo(page, tab)
    await expect(page.locator('main [aria-busy="true"]')).toHaveCount(0)
    await inBothThemes(page, `stack-${when}-${tab.toLowerCase()}`)
  }
}

test(
  'a stack is one cluster, with one margin and one incident',
  { tag: '@variant' },
  async ({ quorate: { page, complaints } }) => {
    test.skip(!patroniInstalled())
    test.setTimeout(3 * PATIENCE_MS)
    const cluster = await PatroniCluster.start()
    try {
      const leader = await cluster.leader()
      await paste(page, `etcd://${cluster.store.endpoints.join()}`)
      await page.getByLabel('Name', { exact: true }).fill('dcs')
      await page.getByRole('button', { name: 'Attach', exact: true }).click()
      await expect(sentence(page)).toHaveText(WRITABLE)

      await paste(page, `patroni://${cluster.endpointOf('p2')}`)
      await page.getByLabel('Database user').fill(MONITOR.user)
      await page.getByLabel('Database password', { exact: true }).fill(MONITOR.password)
      await page.getByRole('button', { name: 'Test connection' }).click()
      await expect(page.getByText(/Members found: 3/)).toBeVisible()
      await inBothThemes(page, 'stack-attach')
      await page.getByRole('button', { name: 'Attach', exact: true }).click()
      await expect(page.getByRole('heading', { level: 1 })).toHaveText('shop')
      await expect(sentence(page)).toContainText('2 standbys are following; can lose 2.', PATIENT)
      await expect(page.locator('header').getByText(cluster.databaseOf(leader))).toBeVisible()
      await inBothThemes(page, 'stack-suggested')
      await page.getByRole('button', { name: 'Include in fault tolerance' }).click()
      await expect(sentence(page)).toContainText(
        'This cluster depends on dcs. Losing one member of dcs would stop writes.',
      )

      await cluster.sql(leader, CREATE_CANARY.join('\n'))
      await goTo(page, 'Settings')
      await page.getByRole('button', { name: 'Canary…' }).click()
      const dialog = page.getByRole('dialog')
      await dialog.getByLabel('User').fill(MONITOR.user)
      await dialog.getByLabel('Password').fill(MONITOR.password)
      await page.keyboard.press('Enter')
      await expect(dialog).toContainText('permission denied')
      expect((await accessibilityOf(page)).violations).toEqual([])
      await inBothThemes(page, 'stack-canary')
      await dialog.getByLabel('User').fill('quorate_canary')
      await dialog.getByLabel('Password').fill('change-me-too')
      await page.keyboard.press('Enter')
      await expect(sentence(page)).toContainText(/A test write was confirmed .* ago and took \d/)
      await goTo(page, 'All metrics')
      await expect(page.getByRole('rowheader', { name: /^Transactions/ })).toBeVisible()
      await picturesOf(page, 'healthy')

      await cluster.servers.kill(leader)
      await expect(sentence(page)).toHaveText(
        new RegExp(`^(Writes go on|Idle)\\. (?!${leader}).* A test write was confirmed`),
        PATIENT,
      )
      await expect(page.locator('header').getByText(cluster.databaseOf(await cluster.leader()))).toBeVisible()
      await expect(await openIncident(page, 'Failover')).toContainText(/missing|lost/, PATIENT)
      await picturesOf(page, 'failed-over')

      await cluster.store.kill('n1')
      await expect(sentence(page)).toHaveText(
        /^Writes have stopped.* dcs, which this cluster depends on, is not accepting writes\./,
        PATIENT,
      )
      await inBothThemes(page, 'stack-store-down')
      await openCluster(page, 'dcs')
      await expect(page.getByRole('article')).toHaveCount(1, PATIENT)
      await page.getByRole('link', { name: 'Open the incident' }).click()
      await expect(page.getByRole('table', { name: 'Affected clusters' }).getByRole('link')).toHaveText(
        ['shop', 'dcs'],
        PATIENT,
      )
      await page.evaluate(() => {
        location.hash = '#/'
      })
      await inBothThemes(page, 'stack-overview')
      expect(complaints).toEqual([])
    } finally {
      await cluster.close()
    }
  },
)
