/** An entry point is added in the topology, and its failure shows in the header. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { MONITOR, PostgresCluster, program } from '../integration/engines/support/postgres'
import { installed } from '../integration/engines/support/servers'
import { expect, test } from './support'
import { command } from './support/command'
import { photograph } from './support/inspection'
import { openCluster } from './support/story'

test('a pooler is added, drawn, and missed when it dies', { tag: '@variant' }, async ({ quorate }) => {
  test.skip(!installed('postgresql pgbouncer', program('postgres'), 'pgbouncer'))
  const { page, dataDirectory } = quorate
  const db = await PostgresCluster.start({ isSynchronous: false })
  try {
    const [address, password] = [await db.startPooler(), path.join(dataDirectory, 'password')]
    writeFileSync(password, MONITOR.password, { mode: 0o600 })
    const login = ['--user', MONITOR.user, '--password-file', password]
    await command(quorate, 'cluster', 'attach', `postgres://${db.target().endpoints.join()}`, 'ledger', ...login)
    await openCluster(page, 'ledger')
    await page.getByRole('button', { name: 'Add entry point' }).click()
    await page.getByRole('dialog').getByLabel('Address').fill(address)
    await photograph(page, 'entry-point-form')
    await page.keyboard.press('Enter')
    const card = page.locator(`[data-entry="${address}"]`)
    await expect(card).toContainText('It reaches')
    await photograph(page, 'entry-point')

    await db.servers.kill('pooler')
    await expect(card).toContainText('New connections fail')
    await expect(page.getByText(`Writes through ${address} fail`).first()).toBeVisible()
    await photograph(page, 'entry-point-fails')
  } finally {
    await db.close()
  }
})
