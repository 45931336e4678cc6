import type { Page } from '@playwright/test'

/** Goes to a page, and waits until the one before has left. */
export async function visit(page: Page, path: string): Promise<void> {
  if (page.url().endsWith(`#${path}`)) return
  const before = await page.locator('main > *, main .frame > .content > *').last().elementHandle()
  await page.evaluate((hash) => {
    location.hash = hash
  }, `#${path}`)
  await before?.waitForElementState('hidden')
  if (path === '/simulator') await page.locator('main output').first().waitFor()
}
