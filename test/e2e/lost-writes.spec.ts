/** A real Patroni: a standby stops replaying, then a failover loses writes, and the former primary rejoins. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { MONITOR, PatroniCluster, patroniInstalled } from '../integration/engines/support/patroni'
import { expect, test } from './support'
import { command } from './support/command'
import { accessibilityOf, goTo, inBothThemes, openCluster, openIncident, sentence } from './support/story'

const PATIENT = { timeout: 70_000 }

test(
  'all pages agree on a stalled standby, and lost writes stay until they are acknowledged',
  { tag: '@variant' },
  async ({ quorate }) => {
    test.skip(!patroniInstalled())
    test.setTimeout(4 * PATIENT.timeout)
    const { page, dataDirectory } = quorate
    const cluster = await PatroniCluster.start()
    try {
      const [leader, [standby = '']] = [await cluster.leader(), await cluster.standbys()]
      const write = () => cluster.sql(leader, 'insert into written select from generate_series(1, 100)')
      const password = path.join(dataDirectory, 'password')
      writeFileSync(password, MONITOR.password, { mode: 0o600 })
      await command(
        quorate,
        'cluster',
        'attach',
        `patroni://${cluster.endpointOf(leader)}`,
        'orders',
        '--db-user',
        MONITOR.user,
        '--db-password-file',
        password,
      )
      await openCluster(page, 'orders')
      await expect(sentence(page)).toContainText('can lose 2.', PATIENT)

      const replay = Number(
        await cluster.sql(standby, `select pid from pg_stat_activity where backend_type = 'startup'`),
      )
      expect(replay).toBeGreaterThan(1)
      process.kill(replay, 'SIGSTOP')
      await write()
      await expect(page.getByText(/^(Commits seen|Nothing appears to block writes)/)).toBeVisible()
      await expect(sentence(page)).toContainText(`${standby} cannot take over`, PATIENT)
      for (const tab of ['Topology', 'Role history', 'Replication'] as const) {
        await goTo(page, tab)
        await expect(page.getByText('Not applying').first()).toBeVisible()
        await inBothThemes(page, `stalled-${tab.toLowerCase()}`)
      }
      process.kill(replay, 'SIGCONT')
      await expect(sentence(page)).toContainText('can lose 2.')

      const senders = await cluster.sql(leader, 'select pid from pg_stat_replication')
      for (const pid of senders.match(/\d+/g) ?? []) process.kill(Number(pid), 'SIGSTOP')
      await write()
      await expect(page.getByRole('row', { name: new RegExp(`^${standby}`) }).first()).toContainText('KiB')
      await cluster.servers.kill(leader)
      const title = new RegExp(`Failover (from ${leader} )?to p\\d: .+ lost, (\\d+ s down|down for .+ \\d+ s)`)
      const card = await openIncident(page, title, PATIENT.timeout)
      await expect(card.getByRole('region', { name: 'Lost writes' })).toContainText(/At least.*were not read/)
      await expect(card.getByRole('region', { name: 'What to do' }).getByRole('button')).toHaveText([
        /^Set up host access/,
        /^Retire /,
      ])
      await inBothThemes(page, 'lost-incident')

      cluster.servers.restart(leader)
      const losses = page.getByRole('region', { name: 'Unacknowledged incidents' })
      await expect(card).toContainText(/Still to repair\s*Nothing/, PATIENT)
      await expect(card).toContainText('not acknowledged')
      // The newest incident is still that of the failover.
      expect((await command(quorate, 'incidents', 'orders')).split('\n')[1]).toMatch(
        /unacknowledged.*Failover (from|to)/,
      )
      await page.evaluate(() => {
        location.hash = '#/'
      })
      await expect(page.getByRole('heading', { name: 'Overview' })).toBeVisible()
      await expect(losses).toContainText(title)
      expect((await accessibilityOf(page)).violations).toEqual([])
      await inBothThemes(page, 'lost-overview')
      await losses.getByRole('button', { name: 'Acknowledge' }).press('Enter')
      await expect(losses).toHaveCount(0)
      expect(quorate.complaints).toEqual([])
    } finally {
      await cluster.close()
    }
  },
)

test(
  'the overview starts with a failover from the time in which Quorate was closed',
  { tag: '@variant' },
  async ({ quorate }) => {
    test.skip(!patroniInstalled())
    test.setTimeout(3 * PATIENT.timeout)
    const cluster = await PatroniCluster.start()
    try {
      const leader = await cluster.leader()
      const standbys = await cluster.standbys()
      await command(quorate, 'cluster', 'attach', `patroni://${cluster.endpointOf(leader)}`, 'orders')
      await openCluster(quorate.page, 'orders')
      await expect(sentence(quorate.page)).toContainText('can lose 2.', PATIENT)
      const page = await quorate.restart(async () => {
        await cluster.servers.kill(leader)
        await expect
          .poll(() => Promise.all(standbys.map((each) => cluster.sql(each, 'select pg_is_in_recovery()'))), PATIENT)
          .toContain('f')
      })
      await page.evaluate(() => {
        location.hash = '#/'
      })
      const missed = page.getByRole('region', { name: 'While Quorate was closed' })
      await expect(missed).toContainText(new RegExp(`Failover (from ${leader} )?to `), PATIENT)
      await expect(page.getByTitle(/^Not observed from/).last()).toBeVisible(PATIENT)
      await inBothThemes(page, 'closed-overview')
      await missed.getByRole('button', { name: 'Dismiss' }).click()
      await expect(missed).toHaveCount(0)
    } finally {
      await cluster.close()
    }
  },
)
