/** In the window, a pooler that is attached as a member is offered as an entry point, and the setup asks for one. */
import { MONITOR, PostgresCluster, program } from '../integration/engines/support/postgres'
import { installed } from '../integration/engines/support/servers'
import { expect, test } from './support'
import { photograph } from './support/inspection'

test('an entry point comes from the setup, or from attaching a pooler', { tag: '@variant' }, async ({ quorate }) => {
  test.skip(!installed('postgresql pgbouncer', program('postgres'), 'pgbouncer'))
  const { page } = quorate
  const db = await PostgresCluster.start({ standbys: 1, isSynchronous: false })
  const button = (name: string) => page.getByRole('button', { name, exact: true })
  async function paste(endpoints: string, name: string): Promise<void> {
    await page.evaluate(() => void (location.hash = '#/attach'))
    await page.getByLabel('Enter a host').fill(`postgres://${MONITOR.user}:${MONITOR.password}@${endpoints}`)
    await page.getByLabel('Name', { exact: true }).fill(name)
  }
  try {
    const [first, second] = [await db.startPooler(), await db.startPooler([], 'second')]
    await paste(db.target().endpoints.join(), 'ledger')
    await button('Set up').click()
    const address = page.getByLabel('Entry point to the primary')
    await address.fill('no-port')
    await expect(button('Approve and finish')).toBeDisabled()
    await address.fill(first)
    await photograph(page, 'setup-entry')
    await address.press('Enter')
    await button('Open ledger').click()
    await expect(page.locator('[data-field=connect]')).toContainText(first)

    await paste(second, 'pooled')
    await button('Attach').click()
    const offer = page.locator(`[data-proxy="${second}"]`)
    await expect(offer).toContainText('ledger')
    await photograph(page, 'proxy-offer')
    await offer.getByRole('button').press('Enter')
    await expect(page.getByRole('dialog').getByLabel('Address')).toHaveValue(second)
    await page.getByRole('dialog').getByLabel('Address').press('Enter')
    await expect(offer).toBeHidden()
  } finally {
    await db.close()
  }
})
