/** A real Redis server as the pod of a mock API server: from a kubeconfig to two attached clusters. */
import { copyFileSync } from 'node:fs'
import { MockOperator } from '#console/engines/drivers/postgres/cloudnativepg/mock.fixture'
import { MockApiServer, nodeOf, podOf } from '#main/kubernetes/mock.fixture'
import { installed, Servers } from '../integration/engines/support/servers'
import { freePorts } from '../integration/support/ports'
import { expect, screenshotPath, test } from './support'
import { sentence, WRITABLE } from './support/story'

test.skip(!installed('redis-server', 'redis-server'))

let mock: MockApiServer
let servers: Servers
test.beforeAll(async () => {
  ;[mock, servers] = [await MockApiServer.start(), new Servers('pods')]
  // The page lists the contexts of the default kubeconfig, which must not be this machine's.
  process.env['KUBECONFIG'] = `${mock.directory}/default`
  const args = ['--port', String((await freePorts(1))[0]), '--bind', '127.0.0.1']
  servers.start('cache-0', ['redis-server', ...args])
  mock.put('nodes', nodeOf('node-1', 'eu-1a'))
  mock.put('pods', podOf('cache-0', { ip: '127.0.0.1', image: 'redis', args }))
  for (const name of ['kv-0', 'kv-1']) mock.put('pods', podOf(name, { image: 'etcd', ports: [2379] }))
  const spec = { holderIdentity: 'cp-1', leaseDurationSeconds: 600, renewTime: new Date().toISOString() }
  mock.put('leases', { metadata: { namespace: 'kube-system', name: 'kube-scheduler' }, spec })
})
test.afterAll(async () => {
  delete process.env['KUBECONFIG']
  mock.close()
  await servers.close()
})

test('a context is attached after consent to its plug-in, and a cluster in its pods with one click', async ({
  quorate: { page },
}) => {
  const issue = `console.log(JSON.stringify({ status: { token: '${mock.token}' } }))`
  const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: process.execPath, args: ['-e', issue] }
  const kubeconfig = mock.kubeconfig({ user: { exec } })
  async function enterContext(): Promise<void> {
    await page.evaluate(() => void (location.hash = '#/attach'))
    await page.getByLabel('Paste connection details').fill('k8s://test')
    await page.getByLabel('Kubeconfig').fill(kubeconfig)
  }
  // The page resets its address as it starts.
  await expect(page.getByRole('button', { name: 'Start the sandbox' })).toBeVisible()
  await enterContext()
  await page.getByRole('button', { name: 'Discover engines' }).click()
  await expect(page.getByRole('dialog')).toContainText('your kubeconfig runs this program')
  await page.screenshot({ path: screenshotPath('kubernetes-consent') })
  await page.getByRole('button', { name: 'Always run' }).click()
  await expect(page.getByText('cache-0 · node-1 · eu-1a')).toBeVisible()
  await page.screenshot({ path: screenshotPath('kubernetes-found') })
  await page.getByRole('button', { name: 'Attach Redis at db/cache' }).click()
  await expect(sentence(page)).toHaveText(WRITABLE)
  await page.screenshot({ path: screenshotPath('kubernetes-pod') })

  await enterContext()
  await page.getByRole('button', { name: 'Attach', exact: true }).click()
  await expect(sentence(page)).toContainText('Leases: kube-scheduler → cp-1')
  await page
    .getByRole('button', { name: new RegExp(`^${mock.endpoint}`) })
    .first()
    .click()
  await page.screenshot({ path: screenshotPath('kubernetes-control-plane') })
})

test('a cluster of CloudNativePG is three clicks from the first screen', async ({ quorate: { page } }) => {
  const { api } = await MockOperator.start()
  try {
    copyFileSync(api.kubeconfig(), `${mock.directory}/default`)
    await page.getByRole('main').getByRole('button', { name: 'Attach…' }).click()
    await page.getByRole('button', { name: 'test', exact: true }).click()
    await expect(page.getByText('pg-1 · node-pg-1')).toBeVisible()
    await page.screenshot({ path: screenshotPath('cloudnativepg-found') })
    await page.getByRole('button', { name: 'Attach PostgreSQL at db/pg' }).click()
    await expect(sentence(page)).toHaveText(WRITABLE)
    await page.screenshot({ path: screenshotPath('cloudnativepg') })
  } finally {
    api.close()
  }
})
