/**
 * A cluster on a host that was never seen: its key is compared, its password mistyped once, and nothing is left there
 * in the end.
 */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import type { Page } from '@playwright/test'
import { expect, test } from './support'
import { createWithOlderRelease, startSshHost, type SshHost } from './support/ssh-host'
import { applyPlan, goTo, inBothThemes, openCreateForm, operate, sentence } from './support/story'

const PASSWORD = 'correct horse'
const OTHER_KEY = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'A'.repeat(43)}`
/** Below the ports that Quorate and the system choose, and another one for each run. */
const PORT = 10_400 + 3 * (process.pid % 500)
const ON_ONE_HOST =
  /^(Writes go on|Idle)\. n\d (is the|has been) leader .*3 of 3 voters agree\. Can lose 1 member, but losing host db1 stops writes\./
let host: SshHost
test.beforeEach(async () => {
  host = await startSshHost(PASSWORD)
})
test.afterEach(() => host.close())

/** Members on a host would go on without the test. */
async function removeCluster(page: Page): Promise<void> {
  await goTo(page, 'Settings')
  await page.getByRole('button', { name: 'Delete the cluster' }).click()
  const confirming = page.getByRole('alertdialog')
  await confirming.getByRole('textbox').fill('Cluster')
  await confirming.getByRole('button', { name: 'Delete cluster and data' }).click()
  await expect(confirming).toBeHidden({ timeout: 30_000 })
  await expect.poll(() => existsSync(path.join(host.home, '.quorate')), { timeout: 30_000 }).toBe(false)
}

test('a cluster is created on a host over SSH, and removed again', async ({ quorate }) => {
  test.setTimeout(240_000)
  const { page, transport } = quorate
  await openCreateForm(page)
  await page.getByRole('radio', { name: 'Remote hosts' }).click()
  await page.getByText('Custom SSH configuration').click()
  await page.getByRole('textbox', { name: 'File path' }).fill(host.config)
  await page.getByRole('group', { name: 'From your SSH configuration' }).getByRole('button', { name: 'db1' }).click()
  await expect(page.getByText('Losing db1 would stop writes: it runs 3 of 3 voters.')).toBeVisible()
  await page.getByLabel('Port on each host').fill(String(host.port))
  await inBothThemes(page, `hosts-form-${transport}`)
  await page.getByRole('button', { name: 'Start a 3-node cluster on these hosts' }).click()

  const dialog = page.getByRole('dialog')
  await expect(dialog.getByRole('heading', { name: 'Is this really db1?' })).toBeVisible()
  await expect(dialog.getByRole('button', { name: 'Do not connect' })).toBeFocused()
  const given = dialog.getByLabel('Expected fingerprint')
  const trust = dialog.getByRole('button', { name: 'Trust this key and connect' })
  await given.fill(`SHA256:${'x'.repeat(43)}`)
  await expect(trust).toBeDisabled()
  await given.fill((await dialog.locator('.fingerprint').getAttribute('aria-label')) ?? '')
  await expect(dialog.getByText('All 43 characters match.')).toBeVisible()
  await inBothThemes(page, `hosts-new-key-${transport}`)
  await trust.click()

  const password = dialog.getByLabel('Password', { exact: true })
  await expect(password).toBeFocused()
  await password.fill('wrong horse')
  await password.press('Enter')
  await expect(dialog.getByText('The host rejected this password.')).toBeVisible()
  await inBothThemes(page, `hosts-password-${transport}`)
  await password.fill(PASSWORD)
  await password.press('Enter')

  await expect(page.getByText(`Port ${host.port} on db1 is in use by process ${process.pid}`)).toBeVisible({
    timeout: 30_000,
  })
  await page.getByLabel('Port on each host').fill(String(PORT))
  await page.getByRole('button', { name: 'Start a 3-node cluster on these hosts' }).click()
  await expect(sentence(page)).toHaveText(ON_ONE_HOST, { timeout: 60_000 })
  await goTo(page, 'Members')
  await expect(page.getByRole('row', { name: /^n3/ })).toContainText(`db1:${PORT + 2}`)
  await operate(page, 'Add a member')
  const adding = page.getByRole('dialog', { name: /^Add a member/ })
  await adding.getByLabel('SSH host').fill('db2')
  await page.keyboard.press('Enter')
  await expect(adding).toContainText('Adds n4 on db2 as a voter.')
  await adding.getByRole('button', { name: 'Apply' }).click()
  await page
    .getByRole('dialog', { name: 'Is this really db2?' })
    .getByRole('button', { name: 'Do not connect' })
    .click()
  await expect(adding).toContainText('The host key of db2 is unknown')
  await inBothThemes(page, `hosts-lab-${transport}`)
  await page.keyboard.press('Escape')
  expect(existsSync(path.join(host.home, '.quorate'))).toBe(true)

  await page.getByRole('navigation', { name: 'Clusters' }).getByRole('link', { name: 'Hosts' }).click()
  // The table of failure domains has a row of that name too.
  const row = page.getByRole('row', { name: /^db1/ }).filter({ hasNot: page.getByRole('checkbox') })
  await expect(row).toContainText(/Healthy.*Cluster.*n1.*n2.*n3.*\d %.*\d %/)
  await host.away(true)
  await row.getByRole('button', { name: 'Why?' }).click({ timeout: 30_000 })
  await expect(page.getByText('check the port, and make sure that the SSH server is running')).toBeVisible()
  await inBothThemes(page, `hosts-page-${transport}`)
  const known = readFileSync(host.knownHosts, 'utf8')
  writeFileSync(host.knownHosts, known.replace(/ .*/, ` ${OTHER_KEY}`))
  await host.away(false)
  await page.getByRole('button', { name: 'Try again' }).click()
  await expect(page.getByRole('main').getByRole('definition')).toHaveText([
    /^ssh-rsa SHA256:/,
    /^ssh-ed25519 SHA256:/,
    `${host.knownHosts}, line 1`,
  ])
  await expect(page.getByRole('button', { name: /trust|connect/i })).toHaveCount(0)
  await inBothThemes(page, `hosts-changed-key-${transport}`)
  writeFileSync(host.knownHosts, known)
  // The console also tries again by itself, and the button goes once it has connected.
  await expect(async () => {
    const again = page.getByRole('button', { name: 'Try again' })
    if (await again.isVisible()) await again.click({ timeout: 5_000 })
    await expect(row).toContainText('Healthy', { timeout: 5_000 })
  }).toPass({ timeout: 45_000 })
  await page.getByText('SSH connection', { exact: true }).click()
  await expect(page.getByText('(not post-quantum), cipher')).toBeVisible()
  await expect(page.getByRole('slider', { name: 'Utilization' })).toHaveAttribute('aria-valuetext', /Memory\D+\d+ %/)
  await inBothThemes(page, `hosts-history-${transport}`)
  await page.goBack()

  await removeCluster(page)
})

test("a host behind a command is asked about once, and reached by the system's ssh; its cluster is taken up and upgraded @variant", async ({
  quorate,
}) => {
  test.setTimeout(240_000)
  const { page, transport } = quorate
  await createWithOlderRelease(host, 'Cluster')
  const command = `"${process.execPath}" -e "const s = require('net').connect(${host.port}, '127.0.0.1'); process.stdin.pipe(s).pipe(process.stdout)"`
  appendFileSync(host.config, `  ProxyCommand ${command}\n`)
  await openCreateForm(page)
  await page.getByRole('link', { name: 'Adopt a cluster' }).click()
  await page.getByRole('textbox', { name: 'Host', exact: true }).fill('db1')
  await page.getByLabel('Custom SSH configuration').fill(host.config)
  await inBothThemes(page, `hosts-adopt-${transport}`)
  await page.getByRole('button', { name: 'Adopt', exact: true }).click()

  const dialog = page.getByRole('dialog')
  await expect(dialog.getByText(command)).toBeVisible()
  await expect(dialog.getByRole('button', { name: 'Do not run' })).toBeFocused()
  await inBothThemes(page, `hosts-commands-${transport}`)
  await dialog.getByRole('button', { name: 'Always run' }).click()
  await dialog.getByRole('button', { name: 'Trust this key and connect' }).click()
  const password = dialog.getByLabel('Password', { exact: true })
  await password.fill('wrong horse')
  await password.press('Enter')
  await expect(dialog.getByText('The host rejected this password.')).toBeVisible()
  await password.fill(PASSWORD)
  await password.press('Enter')
  await expect(sentence(page)).toHaveText(ON_ONE_HOST, { timeout: 60_000 })
  await goTo(page, 'Lab')
  await expect(page.getByText('An older version of Quorate started n1, n2, n3.')).toBeVisible()
  await inBothThemes(page, `hosts-upgrade-${transport}`)
  await page.getByRole('button', { name: 'Upgrade…' }).click()
  await applyPlan(page)
  await expect(page.getByText('An older version of Quorate started')).toBeHidden()
  await removeCluster(page)
})
