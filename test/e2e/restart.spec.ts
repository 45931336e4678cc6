/** With every default, a restart loses nothing. Told in the window and in a browser. */
import { writeFileSync } from 'node:fs'
import { MONITOR, PostgresCluster, program } from '../integration/engines/support/postgres'
import { installed } from '../integration/engines/support/servers'
import { expect, test } from './support'
import { openCluster, sentence } from './support/story'

const ADMIN_PASSWORD = 'admin-sesame'
const HBA = 'local all all trust\nhost replication all 127.0.0.0/8 trust\nhost all all 127.0.0.0/8 scram-sha-256\n'

test('a cluster that was set up with generated logins is healthy after a restart', async ({ quorate }) => {
  test.skip(!installed('postgresql', program('postgres')))
  const cluster = await PostgresCluster.start({ standbys: 1, isSynchronous: false })
  try {
    await cluster.sql('p1', `drop owned by ${MONITOR.user}`, `drop role ${MONITOR.user}`)
    await cluster.sql('p1', `alter role postgres password '${ADMIN_PASSWORD}'`)
    for (const member of cluster.names) {
      writeFileSync((await cluster.sql(member, 'show hba_file')).trim(), HBA)
      await cluster.sql(member, 'select pg_reload_conf()')
    }
    let { page } = quorate
    const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click()
    await press('Add a cluster')
    await page.getByRole('menuitem', { name: 'Attach a cluster' }).click()
    await page.getByLabel('Paste connection details').fill(`postgres://${cluster.target().endpoints.join()}`)
    await press('Set up')
    await expect(page.getByRole('radio', { name: 'Create one' })).toBeChecked()
    await page.getByLabel('Administrator’s password').fill(ADMIN_PASSWORD)
    await press('Run the plan and log in')
    await expect(page.getByText('Monitoring p1 and p2.')).toBeVisible({ timeout: 30_000 })

    page = await quorate.restart()
    await openCluster(page, 'p1')
    await expect(sentence(page)).toContainText('p1 is the leader')
    await expect(page.getByRole('link', { name: /^p1.*Healthy/ })).toBeVisible()
    await expect(page.getByRole('button', { name: 'Enter passwords' })).toHaveCount(0)
    expect(quorate.complaints).toEqual([])
  } finally {
    await cluster.close()
  }
})
