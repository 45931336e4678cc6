/** Finding one's way: the first start, the rail, the palette and old addresses. */
import { expect, test } from './support'
import { accessibilityOf, goToLearn } from './support/story'

test.describe('the first start', () => {
  test.use({ firstCluster: true })

  test('shows the ways to begin above the sandbox; the sidebar has names', async ({ quorate }) => {
    const { page } = quorate
    const ways = page.getByRole('list', { name: 'Ways to begin' })
    const rail = () => page.getByRole('navigation', { name: 'Clusters' })
    await expect(page.getByRole('region', { name: 'Local cluster' }).locator('[data-node]')).toHaveCount(3)
    await expect(rail()).toContainText(/Overview.*Incidents.*Hosts.*Local cluster.*Learn.*Guide.*Settings/)
    await expect(rail()).not.toContainText(/Services|Functions/)
    expect((await accessibilityOf(page)).violations).toEqual([])

    await page.getByRole('main').focus()
    // The header's two controls come first.
    for (const key of ['Tab', 'Tab', 'Tab']) await page.keyboard.press(key)
    await expect(ways.getByRole('button', { name: 'Attach…' })).toBeFocused()
    await page.keyboard.press('Enter')
    await expect(page).toHaveURL(/#\/attach$/)
    await page.getByRole('link', { name: 'Required privileges' }).click()
    await expect(page).toHaveURL(/#\/guide\/privileges$/)
    await page.keyboard.press('Control+Shift+P')
    await page.getByRole('combobox').fill('collapse')
    await page.keyboard.press('Enter')
    await expect(rail()).not.toContainText('Local cluster')
    expect(quorate.complaints).toEqual([])
  })
})

test('Learn ranks last in the palette, and its questions are whole', async ({ quorate: { page } }) => {
  await goToLearn(page, 'Theory')
  await page.setViewportSize({ width: 1024, height: 700 })
  const questions = page.locator('.card .question')
  await expect(questions.first()).toBeVisible()
  expect(await questions.evaluateAll((all) => all.filter((each) => each.scrollWidth > each.clientWidth).length)).toBe(0)

  await page.keyboard.press('Control+Shift+P')
  await page.getByRole('combobox').fill('s')
  const groups = page.getByRole('option').locator('.palette-group')
  await expect(groups.last()).toHaveText('Theory')
  expect((await groups.allTextContents()).map((group) => Number(/Learn|Theory/.test(group))).join('')).toMatch(/^0+1+$/)
  await page.getByRole('combobox').fill('simulator')
  await page.keyboard.press('Enter')
  await expect(page).toHaveURL(/#\/simulator$/)
})
