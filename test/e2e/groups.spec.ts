/** A cluster of 4,180 queues, of which one member has lost two. */
import { test, expect } from '@playwright/test'
import { screenshotPath } from './support'
import { inMadeUpConsole } from './support/made-up'
import { accessibilityOf, inBothThemes, sentence } from './support/story'

test('the worst of thousands of queues stand first, and any other is found, opened and followed into the past @variant', async () => {
  test.setTimeout(180_000)
  const errors = await inMadeUpConsole('?fake=queues#/clusters/events/topology', async (page) => {
    await expect(sentence(page)).toContainText('Writes go on. 2 of 4,180 queues cannot lose another member.')
    await page.getByRole('link', { name: 'Replication' }).click()
    await page.getByRole('link', { name: /^Queues\s*4,180$/ }).click()
    const [grid, drawer] = [page.getByRole('grid'), page.getByRole('complementary', { name: /\.\d+$/ })]
    const names = grid.getByRole('rowheader')
    await expect(names.nth(2)).toHaveText('mail.5')
    expect(await names.count()).toBeLessThan(40)
    await expect(page.getByRole('list', { name: 'Members' }).getByRole('listitem')).toContainText([
      '2 queues need it: do not restart',
      '2 queues need it',
      'switch over first',
    ])

    await names.first().click()
    await expect(drawer).toContainText('does not report this group')
    await inBothThemes(page, 'groups')
    expect((await accessibilityOf(page)).violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html ?? ''}`)).toEqual(
      [],
    )
    await grid.press('End')
    await expect(names.last()).toHaveText('webhooks.418')

    await page.keyboard.press('/')
    await page.keyboard.type('payments.41')
    await expect(names).toHaveCount(10)
    for (const key of ['Enter', 'ArrowDown', 'Enter']) await page.keyboard.press(key)
    await expect(drawer).toHaveAccessibleName('payments.410')
    await drawer.getByRole('link', { name: 'Consensus' }).click()
    await expect(page.getByRole('combobox', { name: 'Selected group' }).locator('option:checked')).toHaveText(
      'payments.410',
    )
    await expect(page.locator('main [aria-busy="true"]')).toHaveCount(0)
    await page.screenshot({ path: screenshotPath('groups-consensus') })

    await page.getByRole('button', { name: 'Find another' }).click()
    for (let step = 0; step < 6; step += 1) await page.keyboard.press('Shift+ArrowLeft')
    await expect(sentence(page)).toContainText('n2 is refusing connections')
    await expect(grid.getByRole('row').nth(5).getByRole('img', { name: 'n2: not reported' })).toBeVisible()
    await page.screenshot({ path: screenshotPath('groups-past') })
  })
  expect(errors).toEqual([])
})
