/** A real etcd fills its quota: Readiness and the command line say when, and the chart shows the range. */
import { EtcdTestCluster, etcdInstalled } from '../integration/support/etcd-cluster'
import { expect, screenshotPath, test } from './support'
import { command } from './support/command'
import { accessibilityOf, goTo, openCluster } from './support/story'

test('a database that fills is forecast with a range', { tag: '@variant' }, async ({ quorate }) => {
  test.skip(!etcdInstalled(), 'There is no etcd on this machine.')
  const { page } = quorate
  const etcd = await EtcdTestCluster.start({ members: 1, quotaBytes: 32 * 1024 * 1024 })
  const body = JSON.stringify({ key: btoa('key'), value: Buffer.alloc(64 * 1024).toString('base64') })
  const put = () => fetch(`http://${etcd.endpoints[0]}/v3/kv/put`, { method: 'POST', body }).catch(() => null)
  const writer = setInterval(() => void put(), 250)
  try {
    await command(quorate, 'cluster', 'attach', `etcd://${etcd.endpoints[0]}`, 'orders')
    await openCluster(page, 'orders')
    await goTo(page, 'Readiness')
    const line = page
      .getByRole('region', { name: 'Findings' })
      .getByRole('button', { name: /storage quota in about .* \(between/ })
    await line.press('Enter', { timeout: 60_000 })
    await expect(line).toHaveAttribute('aria-expanded', 'true')
    await expect(page.getByText('Earliest', { exact: true })).toBeVisible()
    await page.screenshot({ path: screenshotPath('outlook-readiness') })
    expect((await accessibilityOf(page)).violations).toEqual([])
    expect(JSON.parse(await command(quorate, 'outlook', 'orders', '--json'))).toMatchObject({
      outlook: [{ cluster: 'orders', kind: 'quota', state: 'expected', limit: 32 * 1024 * 1024 }],
    })

    await goTo(page, 'All metrics')
    await expect(page.getByRole('row', { name: /^Database/ })).toContainText(/quota; full in .* to /)
    await page.screenshot({ path: screenshotPath('outlook-health') })
  } finally {
    clearInterval(writer)
    await etcd.close()
  }
})
