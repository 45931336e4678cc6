import { expect, test } from './support'
import { inBothThemes } from './support/story'

test('a function is added only with consent, and its run shows input and output', async ({
  quorate: { page, app },
}) => {
  await app!.evaluate(
    ({ dialog }) =>
      void Object.assign(dialog, {
        showMessageBox: ({ detail }: { detail: string }) =>
          Promise.resolve({ response: Number(detail.startsWith('greet --on http -- echo hello\n')) }),
      }),
  )
  await page.getByRole('link', { name: 'Settings' }).click()
  const panel = page.getByRole('region', { name: 'Functions' })
  await panel.getByRole('radio', { name: 'Add' }).click()
  await panel.getByLabel('Name').fill('greet')
  await panel.getByRole('combobox', { name: 'Trigger' }).selectOption('http')
  await panel.getByLabel('Program or module').fill('echo')
  await page.keyboard.press('Enter')
  await expect(panel.getByRole('status')).toContainText(/quorate function add .* greet --on http -- echo/)
  await panel.getByText('Host, variables and limits').press('Enter')
  await panel.getByRole('button', { name: 'Add function' }).scrollIntoViewIfNeeded()
  await inBothThemes(page, 'function-form')

  await panel.getByLabel('Arguments').fill('hello')
  await panel.getByRole('button', { name: 'Add function' }).press('Enter')
  await panel.getByRole('button', { name: 'Test: greet' }).press('Enter')
  await page.getByRole('button', { name: 'Test', exact: true }).press('Enter')
  await expect(panel.locator('pre')).toHaveText(['hello', /"type": "quorate.http"/])
  await panel.locator('pre').last().scrollIntoViewIfNeeded()
  await inBothThemes(page, 'functions')
  await panel.getByRole('radio', { name: 'Usage' }).click()
  await panel.getByLabel('Price per run').fill('0.25')
  await page.keyboard.press('Enter')
  await expect(panel.getByRole('row', { name: /greet/ })).toContainText('0.25')
  await inBothThemes(page, 'function-usage')
})
