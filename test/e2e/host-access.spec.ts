/** Host access is set up for a whole cluster in the window. */
import { EtcdTestCluster, etcdInstalled } from '../integration/support/etcd-cluster'
import { expect, test } from './support'
import { command } from './support/command'
import { startSshHost } from './support/ssh-host'
import { accessibilityOf, inBothThemes } from './support/story'

test('the user approves the hosts, and then what was detected', { tag: '@variant' }, async ({ quorate }) => {
  test.skip(!etcdInstalled() || process.platform !== 'linux', 'Detection needs etcd, and the /proc of Linux.')
  const { page } = quorate
  const [etcd, host] = await Promise.all([EtcdTestCluster.start(), startSshHost('')])
  try {
    await command(quorate, 'cluster', 'attach', `etcd://${etcd.endpoints.join()}`, 'orders')
    await page.getByRole('link', { name: 'Hosts' }).click()
    await page.getByRole('button', { name: 'Add host…' }).click()
    await page.getByRole('button', { name: 'Set up host access…' }).click()
    const dialog = page.getByRole('dialog', { name: 'Host access for orders' })
    await dialog.getByText('More settings').click()
    await dialog.getByLabel('SSH configuration file').fill(host.config)
    for (const endpoint of etcd.endpoints) await dialog.getByLabel(endpoint).fill('deploy@db1')
    await dialog.getByRole('button', { name: 'Connect and detect' }).click()
    await page.getByRole('button', { name: 'Trust this key and connect' }).click()
    await expect(dialog.getByText('Data directory')).toHaveCount(3, { timeout: 30_000 })
    await inBothThemes(page, 'host-access-detected')
    await dialog.getByRole('button', { name: 'Approve and save' }).click()

    await expect(page.getByRole('row', { name: /^deploy@db1/ })).toContainText(/orders.*(\d+ %.*){3}/, {
      timeout: 30_000,
    })
    await page.getByRole('button', { name: 'deploy@db1', exact: true }).click()
    await expect(page.getByRole('slider', { name: 'Data and log volumes' })).toBeVisible()
    await inBothThemes(page, 'host-access-details')
    expect((await accessibilityOf(page)).violations).toEqual([])
  } finally {
    await Promise.all([etcd.close(), host.close()])
  }
})
