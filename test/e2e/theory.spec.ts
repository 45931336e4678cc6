/** The page Theory as a student and a teacher use it. */
import { readFileSync } from 'node:fs'
import type { Page } from '@playwright/test'
import { expect, test } from './support'
import { accessibilityOf, chooseLanguage, goToLearn } from './support/story'

const verdict = (page: Page) => page.getByRole('region', { name: /^(Verdict|结论)$/ })
const title = (page: Page) => page.getByRole('heading', { level: 1 })
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
async function paste(page: Page, link: string): Promise<void> {
  await page
    .getByRole('navigation')
    .getByRole('link', { name: /^(Learn|学习)$/ })
    .click()
  await page.getByRole('searchbox').fill(link)
}

test('a student guesses, takes an assumption away, forks, and runs it on real processes @variant', async ({
  quorate: { page, complaints },
}) => {
  await goToLearn(page, 'Theory')
  await page.getByRole('searchbox').fill('read-your')
  await page.getByRole('link', { name: 'Read your writes' }).focus()
  await page.keyboard.press('r')
  await expect(page.getByRole('listitem').filter({ hasText: 'Read your writes' })).toContainText(
    /holds\s*breaks as expected/,
  )
  await page.keyboard.press('Enter')
  await button(page, 'It asks a leader').click()
  await expect(verdict(page)).toContainText(/It holds.*You guessed “It asks a leader”/)

  await page.getByRole('switch', { name: 'Ann sends the token' }).click()
  await expect(verdict(page)).toContainText('It breaks without the assumption “Ann sends the token of her session”')
  await expect(verdict(page)).toContainText('✗ get x')
  expect((await accessibilityOf(page)).violations).toEqual([])
  const saving = page.waitForEvent('download')
  await button(page, 'Save as a file').click()
  const file = await (await saving).path()
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({
    scenario: 'read-your-writes',
    settings: { session: false },
  })

  await button(page, 'To the start').click()
  await expect(page.locator('main output')).toContainText('0:00.000')
  await button(page, 'Next event').click()
  await expect(page.locator('main output')).not.toContainText('0:00.000')
  await button(page, 'Fork').click()
  await button(page, 'Fork from here').click()
  await expect(page.getByText(/^Forked: .* n1 crashes/)).toBeVisible()

  await page.getByRole('link', { name: 'Theory' }).last().click()
  const choosing = page.waitForEvent('filechooser')
  await button(page, 'Open a file').click()
  await (await choosing).setFiles(file)
  await expect(verdict(page)).toContainText('It breaks without')
  await button(page, 'On real processes').click()
  await expect(page.getByRole('timer')).toContainText(/about \d+ s left/)
  await expect(verdict(page)).toContainText('It breaks without', { timeout: 80_000 })
  expect(complaints).toEqual([])
})

test(
  'a student forks a run with shards, and undoes the fork',
  { tag: '@variant' },
  async ({ quorate: { page, complaints } }) => {
    await paste(page, 'quorate://theory/two-phase-commit?seed=2&downMs=3000')
    await expect(verdict(page)).toContainText('It holds')
    await button(page, 'To the start').click()
    await expect(page.locator('main output')).toContainText('0:00.000')
    await button(page, 'Fork').click()
    await expect(button(page, 'Fork from here')).toBeDisabled()
    await button(page, 'Next event').click()
    await button(page, 'Fork from here').click()
    await expect(page.getByText(/^Forked: .* The leader crashes \(group \d\)/)).toBeVisible()
    await expect(page.getByText(/^n\d of group \d crashes\.$/)).toBeVisible()
    await button(page, 'Undo the fork').click()
    await expect(page.getByText(/^Forked/)).toBeHidden()
    expect(complaints).toEqual([])
  },
)

test('bad links say so, a search is cancelled, and a chapter is presented, in Chinese and in the dark', async ({
  quorate: { page, complaints },
}) => {
  await page.emulateMedia({ colorScheme: 'dark' })
  await chooseLanguage(page, 'zh-CN')
  await paste(page, 'quorate://theory/<img src=x>')
  await expect(page.getByText('此版本没有“<img src=x>”这个场景')).toBeVisible()
  await paste(page, 'quorate://theory/cap?v=9&cutMs=1e9&__proto__=1&half=breaks')
  await expect(page.getByText(/这些设置来自更新的版本.*已改为 6000.*__proto__/)).toBeVisible()
  await expect(verdict(page)).toContainText('成立')
  await expect(page.getByText(/已搜索 \d+ 次/)).toBeVisible()
  // A search that has ended before the press is begun again.
  await expect(async () => {
    await page
      .getByRole('main')
      .getByRole('button', { name: /^(取消|搜索)$/ })
      .click()
    await expect(page.getByText('已取消。')).toBeVisible({ timeout: 1_000 })
  }).toPass()
  expect((await accessibilityOf(page)).violations).toEqual([])

  await page.keyboard.press('Control+Shift+P')
  await page.getByRole('combobox').fill('read-your-writes')
  await page.getByRole('option', { name: /读己之写/ }).click()
  await expect(title(page)).toHaveText('14. 读己之写')
  await expect(page.getByRole('dialog')).toBeHidden()
  await page.keyboard.press('f')
  await expect.poll(() => page.evaluate(() => document.fullscreenElement !== null)).toBe(true)
  await expect(verdict(page)).toBeHidden()
  for (let slide = 0; slide < 5; slide++) await page.keyboard.press('ArrowRight')
  await expect(verdict(page)).toContainText('去掉假设')
  for (let slide = 0; slide < 6; slide++) await page.keyboard.press('ArrowLeft')
  await expect(title(page)).toContainText('13. ')
  await page.keyboard.press('Escape')
  await expect(button(page, '复制链接')).toBeVisible()
  expect(complaints).toEqual([])
})
