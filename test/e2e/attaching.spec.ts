/** A real PostgreSQL is attached from what somebody has at hand, past every mistake on the way. */
import { PatroniCluster, patroniInstalled } from '../integration/engines/support/patroni'
import { PostgresCluster, MONITOR, NAMES, program } from '../integration/engines/support/postgres'
import { installed } from '../integration/engines/support/servers'
import { expect, screenshotPath, test } from './support'
import { startSshHost } from './support/ssh-host'
import { chooseLanguage, goTo, sentence } from './support/story'

let postgres: PostgresCluster
test.skip(!installed('postgresql', program('postgres')))
test.beforeAll(async () => {
  postgres = await PostgresCluster.start()
})
test.afterAll(() => postgres.close())

test('a pasted command loses its password, and each failure says what to do', async ({ quorate: { page } }) => {
  await postgres.sql('p1', `create role report login password 'two words'`)
  await page.getByRole('main').getByRole('button', { name: 'Attach…' }).click()
  const pasted = page.getByLabel('Paste connection details')
  await pasted.fill(postgres.endpoint('p1'))
  await expect(page.getByText('Detected from the port.')).toBeVisible()
  await expect(page.getByLabel('Engine').locator('option:checked')).toHaveText('PostgreSQL')
  await pasted.fill(`redis://${postgres.endpoint('p1')}`)
  await page.getByRole('button', { name: 'Test connection' }).click()
  await page.getByRole('button', { name: 'Retry as PostgreSQL' }).click()
  await expect(page.getByText(/Members found: 1/)).toBeVisible()

  const command = `PGPASSWORD='two words' psql -h 127.0.0.1 \\\n  -p ${postgres.port('p1')} -U report`
  await pasted.fill(command)
  await expect(pasted).toHaveValue(command.replace('two words', '••••••'))
  await page.getByRole('button', { name: 'Test connection' }).click()
  await expect(page.getByRole('code')).toHaveText(/^GRANT pg_monitor/)
  await page.screenshot({ path: screenshotPath('attach-grant') })
  await postgres.sql('p1', await page.getByRole('code').innerText())
  await page.getByLabel('Endpoints').fill(NAMES.map((name) => postgres.endpoint(name)).join(', '))
  await page.getByRole('button', { name: 'Test connection' }).click()
  await expect(page.getByRole('row', { name: /Standby/ })).toHaveCount(2)
  await page.screenshot({ path: screenshotPath('attach-members') })
  await page.getByRole('button', { name: 'Attach', exact: true }).click()
  await expect(sentence(page)).toContainText('p1')

  // Until the user opens a page, the window would follow a fault of the first polls to its incident.
  await goTo(page, 'Health')
  await goTo(page, 'Topology')
  await postgres.breakOne()
  await page.getByRole('button', { name: /^p3/ }).first().click()
  await expect(page.getByRole('button', { name: 'Remove from the list' })).toBeVisible()
  await page.screenshot({ path: screenshotPath('attach-forget') })
  await expect(async () => {
    await page.getByRole('button', { name: 'Remove from the list' }).click({ timeout: 1_000 })
    await expect(page.getByText('p3 was removed from the list').first()).toBeVisible({ timeout: 3_000 })
  }).toPass()
})

test('what runs on a host is offered, and attached through that host @variant', async ({ quorate: { page } }) => {
  const host = await startSshHost('unused')
  try {
    await chooseLanguage(page, 'zh-CN')
    await page.evaluate(() => {
      location.hash = '#/attach'
    })
    await page.getByRole('button', { name: '手动填写详细信息' }).click()
    await page.getByLabel('经由主机').fill('deploy@db1')
    await page.getByLabel(/SSH 配置/).fill(host.config)
    await page.getByRole('button', { name: '发现引擎' }).click()
    await page.getByRole('dialog').getByRole('button', { name: /^信任/ }).click()
    const offer = page.getByRole('button', { name: `接入位于 ${postgres.endpoint('p1')} 的 PostgreSQL` })
    await offer.click({ timeout: 60_000 })
    await expect(page.getByLabel('端点')).toHaveValue(postgres.endpoint('p1'))
    await page.getByLabel('用户名').fill(MONITOR.user)
    await page.getByRole('button', { name: '测试连接' }).click()
    await expect(page.getByText(`${postgres.endpoint('p1')} 要求用户名和密码。`)).toBeVisible()
    await page.screenshot({ path: screenshotPath('attach-host-zh') })
    await page.getByLabel('密码', { exact: true }).fill(MONITOR.password)
    await page.getByRole('button', { name: '接入', exact: true }).click()
    await expect(sentence(page)).toContainText('p1')

    await page.evaluate(() => {
      location.hash = '#/hosts'
    })
    await page.getByRole('button', { name: 'deploy@db1', exact: true }).click()
    await page.getByRole('button', { name: '发现引擎' }).click()
    await expect(offer).toBeVisible({ timeout: 60_000 })
    await page.screenshot({ path: screenshotPath('hosts-what-runs-zh') })
    await offer.click()
    await expect(page.getByLabel('经由主机')).toHaveValue('deploy@db1')
    await expect(page.getByLabel('端点')).toHaveValue(postgres.endpoint('p1'))
  } finally {
    await host.close()
  }
})

test(
  'Patroni is attached with a database login, under the name of its scope',
  { tag: '@variant' },
  async ({ quorate: { page } }) => {
    test.skip(!patroniInstalled())
    const patroni = await PatroniCluster.start()
    try {
      await page.getByRole('main').getByRole('button', { name: 'Attach…' }).click()
      await page.getByLabel('Paste connection details').fill(`patroni://${patroni.endpointOf('p1')}`)
      await page.getByLabel('Database user').fill(MONITOR.user)
      await page.getByLabel('Database password', { exact: true }).fill('wrong')
      await page.getByRole('button', { name: 'Test connection' }).click()
      await expect(page.getByText(`${patroni.databaseOf('p1')} rejected the user name`)).toBeVisible()
      await expect(page.getByRole('row', { name: /Standby/ })).toHaveCount(2)
      await page.screenshot({ path: screenshotPath('attach-database-login') })
      await page.getByLabel('Database password', { exact: true }).fill(MONITOR.password)
      await page.getByRole('button', { name: 'Test connection' }).click()
      await expect(page.getByText('The user and password were accepted.')).toBeVisible()
      await expect(page.getByLabel('Name', { exact: true })).toHaveAttribute('placeholder', 'shop')
      await page.getByRole('button', { name: 'Attach', exact: true }).click()
      await expect(page.getByText('shop is attached').first()).toBeVisible()
      await expect(sentence(page)).toContainText('can lose 2')
    } finally {
      await patroni.close()
    }
  },
)
