/** A probe in the Lab: cancelled once, then run to its verdict. */
import { expect, test } from './support'
import { accessibilityOf, goToLab, inBothThemes, startLocalCluster } from './support/story'

const SLOW = { timeout: 90_000 }

test('a probe that is cancelled undoes its faults; the next one draws its verdict', async ({ quorate: { page } }) => {
  test.setTimeout(240_000)
  await startLocalCluster(page)
  await goToLab(page, 'Consistency test')
  await page.getByRole('combobox', { name: 'Guarantee' }).selectOption({ label: 'causal' })
  await page.getByRole('combobox', { name: 'Duration' }).selectOption({ label: '300 s' })
  await page.getByRole('button', { name: 'Start the test' }).press('Enter')
  await expect(page.getByRole('list', { name: 'Faults' })).toContainText(/isolate n\d/, SLOW)
  await expect(page.getByRole('progressbar', { name: 'Clients are reading and writing' })).toBeVisible()
  // The same button cancels, so the focus stays.
  await page.keyboard.press('Enter')
  await expect(page.getByRole('region', { name: 'Inconclusive: causal' })).toContainText(
    'The test was cancelled. All the test’s faults have been cleared.',
    SLOW,
  )

  await page.getByRole('combobox', { name: 'Duration' }).selectOption({ label: '10 s' })
  await page.getByRole('button', { name: 'Run again' }).click()
  const verdict = page.getByRole('region', { name: 'Guarantee held: causal' })
  await expect(verdict).toContainText(/All [\d,]+ responses satisfy the guarantee/, SLOW)
  await expect(verdict.getByRole('group')).toContainText(/put k\d+ = /)
  await expect(page.getByRole('region', { name: 'Reproduce' })).toContainText(
    '--model kv --consistency causal-convergence',
  )
  // The button is changing its colours.
  await page
    .getByRole('button', { name: 'Run again' })
    .evaluate((button) => Promise.allSettled(button.getAnimations().map(({ finished }) => finished)).then(() => null))
  expect((await accessibilityOf(page)).violations).toEqual([])
  await inBothThemes(page, 'probe-kept')
})
