/** From the incident of a failover that lost writes to a whole PostgreSQL cluster. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { serviceFlags, startHostCommands } from '../integration/engines/support/host-commands'
import { PostgresCluster, program } from '../integration/engines/support/postgres'
import { installed } from '../integration/engines/support/servers'
import { expect, test } from './support'
import { command } from './support/command'
import { startSshHost } from './support/ssh-host'
import { accessibilityOf, goTo, inBothThemes, openCluster } from './support/story'

test('a former primary is rejoined from its incident', { tag: '@variant' }, async ({ quorate }) => {
  test.skip(!installed('postgresql', program('postgres')), 'PostgreSQL is not installed.')
  test.slow()
  const { page, dataDirectory } = quorate
  const db = await PostgresCluster.start({ isSynchronous: false, standbys: 1 })
  const hosts = await startHostCommands(db.servers, 'SIGINT')
  // The user of these tests may have no login shell, which sshd needs.
  const ssh = await startSshHost('')
  try {
    const sshConfig = path.join(ssh.home, 'config')
    writeFileSync(sshConfig, `StrictHostKeyChecking accept-new\nInclude ${ssh.config}\n`)
    const service = { ...hosts.serviceOf('p1'), host: 'deploy@db1', sshConfig }
    const password = path.join(dataDirectory, 'password')
    writeFileSync(password, 'trusted', { mode: 0o600 })
    const address = `postgres://${db.target().endpoints.join()}`
    await command(quorate, 'cluster', 'attach', address, 'shop', '--user', 'postgres', '--password-file', password)
    await command(quorate, 'cluster', 'mode', 'shop', 'operate')
    await command(quorate, 'cluster', 'service', 'shop', 'p1', ...serviceFlags(service))
    await openCluster(page, 'shop')
    await db.set('p2', { primary_slot_name: 'missing' })
    await db.untilTrue('p1', `count(*) = 0 from pg_stat_replication where state = 'streaming'`)
    await db.sql('p1', ...['a', 'b', 'c'].map((note) => `insert into notes values ('${note}')`))
    await db.servers.kill('p1')
    await goTo(page, 'Incidents')
    await expect(page.getByRole('button', { name: 'Start · p1' }).first()).toBeVisible({ timeout: 30_000 })
    await db.sql('p2', 'select pg_promote()')
    await expect(page.getByRole('main')).toContainText('3 lost transactions', { timeout: 30_000 })
    await inBothThemes(page, 'rejoin-incident')

    await page.getByRole('button', { name: 'Rejoin · p1' }).first().press('Enter')
    const dialog = page.getByRole('dialog', { name: 'Rejoin · shop' })
    await expect(dialog).toContainText('rewound in place')
    await expect(dialog).toContainText('The password of postgres is sent to deploy@db1')
    await inBothThemes(page, 'rejoin-plan')
    await dialog.getByLabel('Copy rate limit').fill('2M')
    await dialog.getByLabel('Rebuild from the leader').press('Space')
    await expect(dialog).toContainText('rebuilt from p2')
    await dialog.getByRole('button', { name: 'Apply' }).click()
    await expect(dialog).toContainText(/Copied [\d.]+ MiB of about/, { timeout: 30_000 })
    await inBothThemes(page, 'rejoin-copy')
    await expect(dialog).toContainText('The effect of every step was observed.', { timeout: 90_000 })
    await expect(dialog).toContainText('Saved 3 transactions')
    expect((await accessibilityOf(page)).violations).toEqual([])
    expect(quorate.complaints).toEqual([])
  } finally {
    await Promise.all([db.close(), hosts.close(), ssh.close()])
  }
})
