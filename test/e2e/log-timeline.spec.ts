/** Log files give a timeline and a report, also without a failure. */
import type { Page } from '@playwright/test'
import { expect, openQuorate, test } from './support'
import { dropFile } from './support/story'

const LOG = `2026-03-01 12:00:00.000 UTC [7] LOG:  database system is ready to accept connections
2026-03-01 12:05:00.000 UTC [9] ERROR:  duplicate key value violates unique constraint "<b>orders</b>"
2026-03-01 12:10:00.000 UTC [7] LOG:  received fast shutdown request
2026-03-01 12:10:01.000 UTC [7] LOG:  database system is shut down
2026-03-01 12:10:02.000 UTC [8] LOG:  starting PostgreSQL 17.2
2026-03-01 12:10:03.000 UTC [8] LOG:  database system is ready to accept connections`

async function copyReport(page: Page): Promise<void> {
  await page.evaluate(() => {
    navigator.clipboard.writeText = async (text) => void (document.body.dataset['copied'] = text)
  })
  await page.getByRole('button', { name: /^Report/ }).press('Enter')
  await page.getByRole('menuitem', { name: 'Copy the report' }).press('Enter')
}

test('a clean restart has a timeline, a table of its states and a report', async ({ transport }) => {
  const quorate = await openQuorate({ transport, firstCluster: false })
  const { page } = quorate
  try {
    await dropFile(page, 'pg1.log', Buffer.from(LOG))
    await expect(page.locator('[data-event=stopped]')).toContainText('database system is shut down')
    await expect(page.getByRole('table', { name: 'Other errors and warnings' })).toContainText('duplicate key')

    await page.getByRole('button', { name: 'States as a table' }).press('Enter')
    await expect(page.getByRole('table', { name: /state of each member/ })).toContainText('Not running')

    await copyReport(page)
    await expect(page.locator('body')).toHaveAttribute('data-copied', /\| pg1 \| Shut down \|[^]*duplicate key/)
  } finally {
    await quorate.close()
  }
})

const FULL_DISK = `2026-03-01 12:00:00.000 UTC [7] LOG:  database system is ready to accept connections
2026-03-01 12:05:00.000 UTC [9] ERROR:  could not extend file "base/5/16384": No space left on device
2026-03-01 12:05:01.000 UTC [10] ERROR:  cache lookup failed for type 17`

test('the report explains an incident only with the lines of its chain', async ({ transport }) => {
  const quorate = await openQuorate({ transport, firstCluster: false })
  const { page } = quorate
  try {
    await dropFile(page, 'pg1.log', Buffer.from(FULL_DISK))
    await copyReport(page)
    const body = page.locator('body')
    await expect(body).toHaveAttribute('data-copied', /^# Diagnosis of PostgreSQL logs\n[^]*cache lookup/)
    const why = (await body.getAttribute('data-copied'))?.split(/^#+ /m).find((each) => each.startsWith('Why it'))
    expect(why).toContain('No space left')
    expect(why).not.toContain('cache lookup')
  } finally {
    await quorate.close()
  }
})
