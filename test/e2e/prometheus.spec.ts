/** What the window does with Prometheus. A stand-in plays it here; the real one is in test/integration/engines. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { connectToConsole } from '#console/command-socket'
import { EtcdTestCluster, etcdInstalled } from '../integration/support/etcd-cluster'
import { expect, screenshotPath, test } from './support'
import { goToSection, goTo } from './support/story'

test('charts reach back with a Prometheus and say so, and the settings tell of a port in use @variant', async ({
  quorate: { page, dataDirectory, complaints },
}) => {
  test.skip(
    !etcdInstalled(),
    'There is no etcd on this machine. Install it with: apt-get install etcd-server etcd-client openssl',
  )
  const etcd = await EtcdTestCluster.start({ members: 1 })
  const prometheus = createServer(({ url = '' }, response) => {
    const asked = new URL(url, 'http://any').searchParams
    const [start = 0, end = 0, step = 1] = ['start', 'end', 'step'].map((name) => Number(asked.get(name)))
    const values = Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, i) => [
      start + i * step,
      String(5 + Math.sin(i / 9)),
    ])
    response.end(
      JSON.stringify({
        status: 'success',
        data: {
          result: [
            {
              metric: { server_id: /server_id=~"(\w+)/.exec(asked.get('query') ?? '')?.[1], instance: 'db1:2379' },
              values,
            },
          ],
        },
      }),
    )
  }).listen(0, '127.0.0.1')
  try {
    await once(prometheus, 'listening')
    const { port } = prometheus.address() as AddressInfo
    const client = await connectToConsole(dataDirectory)
    await client?.call('engines.attach', {
      name: 'orders',
      target: { endpoints: etcd.endpoints, tls: null, auth: null },
    })
    client?.close()
    await page
      .getByRole('link', { name: /orders/ })
      .first()
      .click()
    await goTo(page, 'Settings')
    await page.getByRole('button', { name: 'History from Prometheus…' }).click()
    await page.getByLabel('Prometheus URL').fill(`http://127.0.0.1:${port}`)
    await page.getByRole('button', { name: 'Check', exact: true }).click()
    await expect(page.getByText(/Found in Prometheus as db1:2379/)).toBeVisible()
    await page.screenshot({ path: screenshotPath('prometheus-check') })
    await page.getByRole('button', { name: 'Save' }).click()
    await goTo(page, 'All metrics')
    await page.getByLabel('Time range').selectOption({ label: '7 d' })
    await expect(page.locator('[data-label="Memory"][data-borrowed]')).toBeVisible()
    await expect(page.getByText(`Shaded: data from Prometheus at 127.0.0.1:${port}`)).toBeVisible()
    await page.screenshot({ path: screenshotPath('prometheus-charts') })

    await goToSection(page, 'Settings', 'System')
    await expect(page.getByText(`targets: ['${new URL(page.url()).host}']`)).toBeVisible()
    await page.getByRole('switch', { name: 'Open a port for metrics' }).click()
    await page.getByLabel('Port', { exact: true }).fill(String(port))
    await page.keyboard.press('Enter')
    await expect(page.getByRole('main').getByText(`Port ${port} is in use`).last()).toBeVisible()
    await page.getByRole('button', { name: 'Rotate the token' }).scrollIntoViewIfNeeded()
    await page.screenshot({ path: screenshotPath('prometheus-settings') })
    expect(complaints).toEqual([])
  } finally {
    prometheus.close().closeAllConnections()
    await etcd.close()
  }
})
