/** A server's cluster in the window of another console. */
import { connectToConsole } from '#console/command-socket'
import { expect, launchServe, test } from './support'
import {
  accessibilityOf,
  applyPlan,
  goTo,
  inBothThemes,
  leaderOf,
  openCluster,
  operate,
  QUORATE,
  search,
  sentence,
} from './support/story'

test('a site is added by keyboard, operated, and shown as unknown once its server is gone', async ({ quorate }) => {
  const { page } = quorate
  const server = await launchServe({ firstCluster: true })
  try {
    const terminal = await connectToConsole(server.dataDirectory)
    const created = await terminal?.call('tokens.create', {
      name: 'ada',
      role: 'operator',
      clusters: null,
      expiresAtMs: null,
    })
    terminal?.close()
    await search(page, 'connect to a server', 'Sites')
    await page.getByRole('button', { name: 'Add site' }).press('Enter')
    await page.getByLabel('Site name').focus()
    for (const text of ['eu-1', new URL(server.url).origin, created?.ok ? created.value.token : '']) {
      await page.keyboard.insertText(text)
      await page.keyboard.press(text.startsWith('qrt') ? 'Enter' : 'Tab')
    }
    await expect(page.getByRole('listitem').filter({ hasText: 'ada (operator)' })).toContainText('Connected')
    expect((await accessibilityOf(page)).violations).toEqual([])
    await inBothThemes(page, 'sites-settings')

    const [row, overview] = [
      page.getByRole('row', { name: /eu-1\/Local cluster/ }),
      page.getByRole('link', { name: 'Overview' }),
    ]
    await overview.click()
    await expect(row).toContainText(/Writes go on|Idle/, { timeout: 30_000 })
    await openCluster(page, 'eu-1/Local cluster')
    await expect(sentence(page)).toHaveText(QUORATE)
    const leader = await leaderOf(page)
    await operate(page, 'Switch over')
    await applyPlan(page)
    await expect.poll(() => leaderOf(page)).not.toBe(leader)
    await inBothThemes(page, 'sites-topology')
    await goTo(page, 'Alerts and events')
    await expect(page.getByRole('main')).toContainText('Local cluster was created')

    await search(page, 'silences eu-1', 'Silences')
    await page.getByRole('button', { name: 'New silence…' }).click()
    await page.getByLabel('Reason').fill('disk')
    await page.keyboard.press('Enter')
    await page.getByRole('button', { name: /^End.*: disk/ }).click()
    await search(page, 'rules eu-1', 'Alert rules')
    await page.getByRole('combobox', { name: 'Cluster' }).selectOption({ label: 'All clusters of eu-1' })
    // The site's token is an operator's.
    await expect(page.getByRole('switch').first()).toBeDisabled()
    await openCluster(page, 'eu-1/Local cluster')

    await server.close()
    await expect(sentence(page)).toContainText('Unknown. Site eu-1 is unreachable. Last seen')
    await inBothThemes(page, 'sites-unreachable')
    await overview.click()
    await expect(row).toContainText('Site eu-1 is unreachable')
    await expect(row.getByRole('cell').first()).toHaveText('Unknown')
    await inBothThemes(page, 'sites-overview')
    expect(quorate.complaints).toEqual([])
  } finally {
    await server.close()
  }
})
