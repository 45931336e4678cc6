/**
 * A picture of both halves of every scenario, to be looked at: `npm run e2e -- theory-pictures`. `SCENARIOS=cap,raft`
 * takes only those, and `--grep "every scenario"` leaves out the cards.
 */
import type { Page } from '@playwright/test'
import { needsProcesses, SCENARIOS } from '#managed/theory'
import { expect, screenshotPath, test } from './support'
import { chooseLanguage } from './support/story'

const wanted = process.env['SCENARIOS']?.split(',')
const picture = (page: Page, name: string) =>
  page.screenshot({ path: screenshotPath(`theory-${name}`), animations: 'disabled' })
const judged = (page: Page) =>
  expect(page.getByRole('region', { name: /^(Verdict|结论)$/ })).toHaveAttribute('aria-busy', 'false', {
    timeout: 120_000,
  })

for (const [half, language, colorScheme, width, height] of [
  ['holds', 'zh-CN', 'dark', 1024, 768],
  ['breaks', 'en', 'light', 1440, 900],
] as const) {
  test(
    `every scenario as it ${half}, ${language}, ${colorScheme}, ${width} px`,
    { tag: '@pictures' },
    async ({ quorate: { page, complaints } }) => {
      test.setTimeout(1_200_000)
      await chooseLanguage(page, language)
      await page.emulateMedia({ colorScheme })
      await page.setViewportSize({ width, height })
      for (const scenario of SCENARIOS.filter((each) => wanted?.includes(each.id) ?? true)) {
        const { id, number } = scenario
        await page.evaluate((hash) => {
          location.hash = hash
        }, `#/theory/${id}?half=${half}`)
        await expect(page.getByRole('heading', { level: 1 })).toHaveText(new RegExp(`^${number}\\. `))
        if (needsProcesses(scenario)) {
          await page.keyboard.press('r')
          await page.locator('main li.done').nth(1).waitFor({ timeout: 60_000 })
          await picture(page, `running-${half}-${id}`)
        }
        await judged(page)
        await picture(page, `${half}-${String(number).padStart(2, '0')}-${id}`)
      }
      await page.evaluate(() => {
        location.hash = '#/theory/cap?seed=1'
      })
      await page.getByRole('heading', { name: /^2\. / }).waitFor()
      await page.keyboard.press('f')
      for (let slide = 0; slide < 5; slide++) await page.keyboard.press('ArrowRight')
      await judged(page)
      await page.setViewportSize({ width: 1024, height: 768 })
      await picture(page, `presenting-${language}`)
      expect(
        await page
          .locator('main :is(.stage, .verdict)')
          .evaluateAll((parts) => parts.map((part) => part.scrollHeight - part.clientHeight)),
        'clipped pixels',
      ).toEqual([0, 0])
      await page.keyboard.press('ArrowRight')
      await page.locator('main .search li').first().waitFor()
      await picture(page, `presenting-search-${language}`)
      expect(complaints).toEqual([])
    },
  )
}

test('all cards are run, and stand', { tag: '@pictures' }, async ({ quorate: { page, complaints } }) => {
  test.setTimeout(1_200_000)
  await chooseLanguage(page, 'zh-CN')
  await page.emulateMedia({ colorScheme: 'dark' })
  await page.setViewportSize({ width: 1440, height: 900 })
  await page.getByRole('link', { name: '学习' }).click()
  await page.getByRole('button', { name: '全部运行' }).click()
  await expect(page.getByRole('button', { name: '停止', exact: true })).toBeVisible()
  await expect(page.getByRole('button', { name: '停止', exact: true })).toBeHidden({ timeout: 1_100_000 })
  await picture(page, 'cards')
  await expect(page.getByText(`${SCENARIOS.length} 条中已验证 ${SCENARIOS.length} 条。`)).toBeVisible()
  expect(complaints).toEqual([])
})
