/** A cluster on a host that was never seen: its key is compared, its password mistyped once, and nothing is left there in the end. */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import type { Page } from '@playwright/test'
import { expect, test } from './support'
import { startSshHost, type SshHost } from './support/ssh-host'
import { goTo, inBothThemes, sentence } from './support/story'

const PASSWORD = 'correct horse'
const OTHER_KEY = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'A'.repeat(43)}`
let host: SshHost
test.beforeEach(async () => { host = await startSshHost(PASSWORD) })
test.afterEach(() => host.close())

/** Members on a host would go on without the test. */
async function removeCluster(page: Page): Promise<void> {
  await page.getByRole('toolbar', { name: 'The cluster' }).getByRole('button', { name: 'Delete…' }).click()
  const confirming = page.getByRole('alertdialog')
  await confirming.getByRole('textbox').fill('Cluster')
  await confirming.getByRole('button', { name: 'Delete', exact: true }).click()
  await expect(confirming).toBeHidden({ timeout: 30_000 })
  await expect.poll(() => existsSync(path.join(host.home, '.quorate')), { timeout: 30_000 }).toBe(false)
}

test('a cluster is created on a host over SSH, and removed again', async ({ quorate }) => {
  test.setTimeout(240_000)
  const { page, transport } = quorate
  await page.getByRole('radio', { name: 'Other hosts' }).click()
  await page.getByText('Another SSH configuration').click()
  await page.getByRole('textbox', { name: 'Path of the file' }).fill(host.config)
  await page.getByRole('group', { name: 'From your SSH configuration' }).getByRole('button', { name: 'db1' }).click()
  await expect(page.getByText('Losing db1 stops writes: it runs 3 of 3 voters.')).toBeVisible()
  await inBothThemes(page, `hosts-form-${transport}`)
  await page.getByRole('button', { name: 'Start a 3-node cluster there' }).click()

  const dialog = page.getByRole('dialog')
  await expect(dialog.getByRole('heading', { name: 'Is this really db1?' })).toBeVisible()
  await expect(dialog.getByRole('button', { name: 'Do not connect' })).toBeFocused()
  const given = dialog.getByLabel('The fingerprint you were given')
  const trust = dialog.getByRole('button', { name: 'Trust this key and connect' })
  await given.fill(`SHA256:${'x'.repeat(43)}`)
  await expect(trust).toBeDisabled()
  await given.fill((await dialog.locator('.fingerprint').getAttribute('aria-label')) ?? '')
  await expect(dialog.getByText('The same, all 43 characters.')).toBeVisible()
  await inBothThemes(page, `hosts-new-key-${transport}`)
  await trust.click()

  const password = dialog.getByLabel('Password', { exact: true })
  await expect(password).toBeFocused()
  await password.fill('wrong horse')
  await password.press('Enter')
  await expect(dialog.getByText('The host did not accept this password.')).toBeVisible()
  await inBothThemes(page, `hosts-password-${transport}`)
  await password.fill(PASSWORD)
  await password.press('Enter')

  await expect(sentence(page)).toContainText('Quorate', { timeout: 60_000 })
  await goTo(page, 'Lab')
  await expect(page.getByRole('row', { name: /^n1/ })).toContainText(/db1:\d+/)
  await inBothThemes(page, `hosts-lab-${transport}`)
  expect(existsSync(path.join(host.home, '.quorate'))).toBe(true)

  await page.getByRole('navigation', { name: 'Clusters' }).getByRole('link', { name: 'Hosts' }).click()
  const row = page.getByRole('row', { name: /^db1/ })
  await expect(row).toContainText(/Connected.*Cluster.*n1, n2, n3.*\d %.*\d %/)
  await host.away(true)
  await row.getByRole('button', { name: 'Why?' }).click({ timeout: 30_000 })
  await expect(page.getByText('check the port, and that the SSH server runs')).toBeVisible()
  await inBothThemes(page, `hosts-page-${transport}`)
  const knownHosts = path.join(path.dirname(host.config), 'known_hosts')
  const known = readFileSync(knownHosts, 'utf8')
  writeFileSync(knownHosts, known.replace(/ .*/, ` ${OTHER_KEY}`))
  await host.away(false)
  await page.getByRole('button', { name: 'Try again' }).click()
  await expect(page.getByText('db1 shows another key than before').first()).toContainText(`${knownHosts}, line 1`)
  await expect(page.getByRole('button', { name: /trust/i })).toHaveCount(0)
  writeFileSync(knownHosts, known)
  await page.getByRole('button', { name: 'Try again' }).click()
  await expect(row).toContainText('Connected', { timeout: 30_000 })
  await expect(page.getByText('(not post-quantum), cipher')).toBeVisible()
  await page.goBack()

  await removeCluster(page)
})

test('a host behind a command is asked about once, and reached by the system\'s ssh', async ({ quorate }) => {
  test.setTimeout(240_000)
  const { page, transport } = quorate
  const [, port = ''] = /Port (\d+)/.exec(readFileSync(host.config, 'utf8')) ?? []
  const command = `"${process.execPath}" -e "const s = require('net').connect(${port}, '127.0.0.1'); process.stdin.pipe(s).pipe(process.stdout)"`
  appendFileSync(host.config, `  ProxyCommand ${command}\n`)
  await page.getByRole('radio', { name: 'Other hosts' }).click()
  await page.getByText('Another SSH configuration').click()
  await page.getByRole('textbox', { name: 'Path of the file' }).fill(host.config)
  await page.getByRole('group', { name: 'From your SSH configuration' }).getByRole('button', { name: 'db1' }).click()
  await page.getByRole('button', { name: 'Start a 3-node cluster there' }).click()

  const dialog = page.getByRole('dialog')
  await expect(dialog.getByText(command)).toBeVisible()
  await expect(dialog.getByRole('button', { name: 'Do not run' })).toBeFocused()
  await inBothThemes(page, `hosts-commands-${transport}`)
  await dialog.getByRole('button', { name: 'Run, from now on' }).click()
  await dialog.getByRole('button', { name: 'Trust this key and connect' }).click()
  const password = dialog.getByLabel('Password', { exact: true })
  await password.fill('wrong horse')
  await password.press('Enter')
  await expect(dialog.getByText('The host did not accept this password.')).toBeVisible()
  await password.fill(PASSWORD)
  await password.press('Enter')
  await expect(sentence(page)).toContainText('Quorate', { timeout: 60_000 })
  await goTo(page, 'Lab')
  await removeCluster(page)
})
