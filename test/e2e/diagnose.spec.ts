/** The window is opened after the failure: with log files alone, or with a cluster that is down. */
import { gzipSync } from 'node:zlib'
import { freePorts } from '../integration/support/ports'
import { expect, openQuorate, test } from './support'
import { dropFile } from './support/story'

const LOG = `2026-03-01 12:00:00.000 UTC [7] LOG:  database system is ready to accept connections
2026-03-01 12:10:00.000 UTC [8] PANIC:  could not write to file "pg_wal/xlogtemp.8": No space left on device
2026-03-01 12:10:00.100 UTC [7] LOG:  WAL writer process (PID 8) was terminated by signal 6: Aborted`

test('log files and a dead cluster each lead to an incident', async ({ transport }) => {
  const quorate = await openQuorate({ transport, firstCluster: false })
  const { page } = quorate
  try {
    await dropFile(page, 'pg1.log.gz', gzipSync(LOG))
    await expect(page.locator('[data-field=cause]')).toContainText(/disk|space/)
    await expect(page.getByRole('main')).toContainText('current state is unknown')

    const chooser = page.waitForEvent('filechooser')
    await page.getByRole('button', { name: 'Choose files…' }).press('Enter')
    await (await chooser).setFiles({ name: 'notes.txt', mimeType: 'text/plain', buffer: Buffer.from('Buy milk') })
    await expect(page.getByRole('main')).toContainText('notes.txt does not look like a log')

    await page.evaluate(() => (location.hash = '/attach'))
    await page.getByLabel('Paste connection details').fill(`etcd://127.0.0.1:${(await freePorts(1))[0]}`)
    await page.getByRole('button', { name: 'Attach', exact: true }).click()
    await page.getByRole('button', { name: 'Attach anyway' }).click()
    await expect(page.locator('article').getByRole('button', { name: 'Set up host access' })).toBeVisible({
      timeout: 40_000,
    })
  } finally {
    await quorate.close()
  }
})
