/** Delayed links of a managed cluster lead to advice, whose plans open. */
import { expect, screenshotPath, test } from './support'
import { command } from './support/command'
import { accessibilityOf, goTo, openCluster } from './support/story'

test('advice on the election timeout opens its plan', { tag: '@variant' }, async ({ quorate }) => {
  test.setTimeout(120_000)
  const { page } = quorate
  await command(quorate, 'cluster', 'up', 'shop', '--shards', '3')
  await command(quorate, 'cluster', 'fault', 'slow', 'n1', 'n2', '--latency', '30ms')
  await openCluster(page, 'shop')
  await goTo(page, 'Readiness')
  const panel = page.getByRole('main')
  await expect(async () => {
    await panel.getByRole('button', { name: 'Check now' }).press('Enter')
    await expect(panel).toContainText('Replayed for 2 minutes', { timeout: 10_000 })
  }).toPass({ timeout: 80_000 })
  await panel.getByRole('switch', { name: 'Rebalance automatically' }).press('Space')
  await expect(panel).toContainText('Automatic rebalancing is on')
  await panel.scrollIntoViewIfNeeded()
  await page.screenshot({ path: screenshotPath('tuning') })
  expect((await accessibilityOf(page)).violations).toEqual([])

  await panel.getByRole('button', { name: 'Plan change' }).first().press('Enter')
  await expect(page.getByRole('alertdialog').getByRole('button', { name: 'Change the options' })).toBeEnabled()
  await page.screenshot({ path: screenshotPath('tuning-plan') })
})
