/** One key is written on both sides of a partition, and a person merges what comes of it. */
import { expect, screenshotPath, test } from './support'
import { command } from './support/command'
import { accessibilityOf, goTo, openCluster, sentence } from './support/story'

const PATIENT = { timeout: 60_000 }

test('siblings are shown and merged, and one that comes meanwhile is not replaced unseen', async ({ quorate }) => {
  test.setTimeout(240_000)
  const { page } = quorate
  page.setDefaultTimeout(PATIENT.timeout)
  const data = (member: string, ...argv: string[]) =>
    command(quorate, 'data', ...argv, '--member', member, '--consistency', 'eventual', '--timeout', '60')
  await command(quorate, 'cluster', 'up', 'carts', '--protocol', 'multi-primary')
  await openCluster(page, 'carts')
  await goTo(page, 'Conflicts')
  await command(quorate, 'cluster', 'fault', 'partition', 'n1,n2/n3')
  await expect(sentence(page)).toContainText('Each side of the partition is accepting its own writes', PATIENT)
  await data('n1', 'put', 'cart:8841', '2 tea, 1 cup')
  await data('n3', 'put', 'cart:8841', '<b>3 tea</b>')
  await command(quorate, 'cluster', 'fault', 'heal')
  await expect(page.getByRole('region', { name: 'Why no value wins' })).toContainText(
    /2 tea, 1 cup.*n1.*<b>3 tea<\/b>.*n3/,
    PATIENT,
  )

  await page.keyboard.press('e')
  await page.getByRole('textbox', { name: 'Value' }).fill('3 tea, 1 cup')
  await data('n2', 'put', 'cart:8841', '1 cup')
  await expect(page.getByText('A new version arrived')).toBeVisible(PATIENT)
  await expect(page.getByRole('button', { name: 'Merge', exact: true })).toBeDisabled()
  await page.screenshot({ path: screenshotPath('conflicts-open') })
  expect((await accessibilityOf(page)).violations).toEqual([])
  await page.getByRole('button', { name: 'Got it' }).click()
  await page.keyboard.press('ControlOrMeta+Enter')

  await expect(page.getByRole('region', { name: 'What won, and why' })).toContainText(/kept\s*3 tea, 1 cup/, PATIENT)
  await expect(async () => expect((await data('n3', 'get', 'cart:8841')).trim()).toBe('3 tea, 1 cup')).toPass(PATIENT)
  expect(quorate.complaints).toEqual([])
})
