/** Log files without a failure still give a timeline, and a report. */
import { expect, openQuorate, test } from './support'
import { dropFile } from './support/story'

const LOG = `2026-03-01 12:00:00.000 UTC [7] LOG:  database system is ready to accept connections
2026-03-01 12:05:00.000 UTC [9] ERROR:  duplicate key value violates unique constraint "<b>orders</b>"
2026-03-01 12:10:00.000 UTC [7] LOG:  received fast shutdown request
2026-03-01 12:10:01.000 UTC [7] LOG:  database system is shut down
2026-03-01 12:10:02.000 UTC [8] LOG:  starting PostgreSQL 17.2
2026-03-01 12:10:03.000 UTC [8] LOG:  database system is ready to accept connections`

test('a clean restart has a timeline, a table of its states and a report', async ({ transport }) => {
  const quorate = await openQuorate({ transport, firstCluster: false })
  const { page } = quorate
  try {
    await dropFile(page, 'pg1.log', Buffer.from(LOG))
    await expect(page.locator('[data-event=stopped]')).toContainText('database system is shut down')
    await expect(page.getByRole('table', { name: 'Other errors and warnings' })).toContainText('duplicate key')

    await page.getByRole('button', { name: 'States as a table' }).press('Enter')
    await expect(page.getByRole('table', { name: /state of each member/ })).toContainText('Not running')

    await page.evaluate(() => {
      navigator.clipboard.writeText = async (text) => void (document.body.dataset['copied'] = text)
    })
    await page.getByRole('button', { name: /^Report/ }).press('Enter')
    await page.getByRole('menuitem', { name: 'Copy the report' }).press('Enter')
    await expect(page.locator('body')).toHaveAttribute('data-copied', /\| pg1 \| Shut down \|[^]*duplicate key/)
  } finally {
    await quorate.close()
  }
})
