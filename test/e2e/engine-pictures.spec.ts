/**
 * Every page of each real engine, healthy and with one member killed: `npm run e2e -- engine-pictures`.
 */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import type { Page } from '@playwright/test'
import { KINDS } from '../integration/engines/support/all'
import { PATIENCE_MS } from '../integration/engines/support/servers'
import { expect, screenshotPath, temporaryFolder, test } from './support'
import { command } from './support/command'
import { accessibilityOf, openCluster, sentence } from './support/story'
import { visit } from './support/visit'

const PAGES = ['topology', 'groups', 'health', 'consensus', 'replication', 'incidents']

async function picturesOf(page: Page, name: string): Promise<void> {
  const links = await page
    .getByRole('navigation', { name: 'Cluster pages' })
    .getByRole('link')
    .evaluateAll((all) => all.map((each) => (each as HTMLAnchorElement).hash.slice(1)))
  // Groups and the history of roles are views of the Replication tab.
  await visit(page, links.find((each) => each.endsWith('/replication')) ?? '')
  for (const view of (
    await page.getByRole('navigation', { name: 'Views of Replication' }).getByRole('link').all()
  ).slice(1))
    links.push(await view.evaluate((each: HTMLAnchorElement) => each.hash.slice(1)))
  for (const link of links.filter((each) => PAGES.includes(path.basename(each)))) {
    await visit(page, link)
    await expect(page.locator('main [aria-busy="true"]')).toHaveCount(0)
    await page.mouse.move(0, 0)
    await page.screenshot({ path: screenshotPath(`engine-${name}-${path.basename(link)}`), animations: 'disabled' })
    if (/(groups|replication)$/.test(link)) expect.soft((await accessibilityOf(page)).violations, link).toEqual([])
  }
}

for (const { name, isInstalled, start } of KINDS) {
  test(`${name}, healthy and broken`, { tag: '@pictures' }, async ({ quorate }) => {
    test.skip(!isInstalled(), `${name} is not installed.`)
    test.setTimeout(4 * PATIENCE_MS)
    const { page, complaints } = quorate
    await page.context().grantPermissions(['notifications'])
    const cluster = await start()
    try {
      const { engine = '', endpoints, auth } = cluster.target()
      const file = path.join(temporaryFolder('password'), 'password')
      writeFileSync(file, auth?.password ?? '')
      await command(
        quorate,
        'cluster',
        'attach',
        `${engine}://${endpoints.join(',')}`,
        name,
        ...(auth === null ? [] : ['--user', auth.user, '--password-file', file]),
      )
      await openCluster(page, name)
      await expect(sentence(page)).toHaveText(/^(Writes go on|Idle)\..*can lose [1-9](?! more)/, {
        timeout: PATIENCE_MS,
      })
      await picturesOf(page, `${name}-healthy`)

      await cluster.breakOne()
      await expect(sentence(page)).toHaveText(/is refusing connections \(for ([5-9]|\d\d+) s/, { timeout: PATIENCE_MS })
      await page.emulateMedia({ colorScheme: 'dark' })
      await picturesOf(page, `${name}-broken`)
      expect(complaints).toEqual([])
    } finally {
      await cluster.close()
    }
  })
}
