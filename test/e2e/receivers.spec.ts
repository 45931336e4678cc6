import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, test } from './support'
import { goToSection, inBothThemes } from './support/story'

test('a chat receiver is added, refused with a hint, and delivers once it is repaired', async ({
  quorate: { page },
}) => {
  let status = 404
  const teams: unknown[] = []
  const slack = createServer(({ headers }, response) => {
    teams.push(headers['x-team'])
    response.writeHead(status).end()
  })
  await once(slack.listen(0, '127.0.0.1').unref(), 'listening')
  await goToSection(page, 'Incidents', 'Receivers')
  await page.getByRole('button', { name: 'Add receiver' }).click()
  const form = page.getByRole('dialog')
  const panel = page.getByRole('region', { name: 'Alert receivers' })
  await form.getByRole('radio', { name: 'Service' }).click()
  await form.getByRole('combobox', { name: 'Service' }).selectOption({ label: 'Slack' })
  await form.getByLabel('URL').fill(`http://127.0.0.1:${(slack.address() as AddressInfo).port}/s3cret`)
  await form.getByLabel('Severity').selectOption({ label: 'Critical only' })
  await form.getByText('More options').press('Enter')
  await form.getByLabel('HTTP headers').fill('X-Team: storage')
  await form.getByLabel('Name').fill('chat')
  await page.keyboard.press('Enter')
  await panel.getByRole('button', { name: 'Test: chat' }).click()
  await expect(panel.getByRole('listitem')).toContainText(
    /refused the message with status 404\. Check the URL.*Slack.*Critical only/,
  )
  await expect(panel).not.toContainText('s3cret')
  await inBothThemes(page, 'receivers')
  status = 200
  await panel.getByRole('button', { name: 'Test: chat' }).click()
  await expect(panel.getByText(/^delivered/)).toBeVisible()
  expect(teams).toEqual(['storage', 'storage'])
  await panel.getByRole('button', { name: 'Remove: chat' }).click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Remove' }).click()
  await expect(panel.getByRole('listitem')).toHaveCount(0)
  await goToSection(page, 'Settings', 'System')
  const doctor = page.getByRole('region', { name: 'Installation check' })
  await doctor.getByRole('button', { name: 'Check now' }).press('Enter')
  await expect(doctor).toContainText(/No receiver is enabled.*Add a receiver/)
  await doctor.getByText(/^Checks passed/).press('Enter')
  await expect(doctor.getByText(/history\.db is intact/)).toBeVisible()
  await inBothThemes(page, 'doctor')
  slack.close()
})
