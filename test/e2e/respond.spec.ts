/** The guide's "Respond to an incident", on a real PostgreSQL whose primary does not start again. */
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { promisify } from 'node:util'
import { MONITOR, PostgresCluster, program } from '../integration/engines/support/postgres'
import { installed } from '../integration/engines/support/servers'
import { expect, test } from './support'
import { command } from './support/command'
import { sharedBrowser } from './support/fixtures'
import { root } from './support/places'
import { startSshHost } from './support/ssh-host'
import {
  accessibilityOf,
  chooseLanguage,
  inBothThemes,
  openCluster,
  openIncident,
  sentence,
  WRITABLE,
} from './support/story'

const PATIENT = { timeout: 30_000 }
const [CAUSE, LINE] = ['p1 could not start because of an invalid setting', 'contains errors']

test('an incident names its cause, and quotes it to operators only', { tag: '@variant' }, async ({ quorate }) => {
  test.skip(!installed('postgresql', program('postgres')))
  test.setTimeout(6 * PATIENT.timeout)
  const { page, dataDirectory } = quorate
  const run = (words: string, ...rest: string[]) => command(quorate, ...words.split(' '), ...rest)
  const [cluster, host] = await Promise.all([PostgresCluster.start(), startSshHost('unused')])
  try {
    const [password, config] = [path.join(dataDirectory, 'password'), path.join(host.home, 'config')]
    writeFileSync(password, MONITOR.password, { mode: 0o600 })
    writeFileSync(config, `User deploy\nStrictHostKeyChecking accept-new\nInclude ${host.config}\n`)
    await run(
      `cluster attach postgres://${cluster.target().endpoints.join()} ledger --user ${MONITOR.user} --password-file`,
      password,
    )
    for (const member of ['p1', 'p2'])
      await run(
        `cluster service ledger ${member} --host db1 --ssh-config`,
        config,
        '--log-file',
        path.join(cluster.servers.directory, `${member}.log`),
      )
    await openCluster(page, 'ledger')
    await expect(sentence(page)).toHaveText(WRITABLE, PATIENT)

    const settings = path.join(await cluster.sql('p1', 'show data_directory'), 'postgresql.auto.conf')
    writeFileSync(settings, "work_mem = 'plenty'\n")
    process.kill(cluster.servers.pidOf('p1') ?? NaN, 'SIGINT')
    const card = await openIncident(page, 'p1')
    await expect(card).toContainText('received fast shutdown request', PATIENT)
    cluster.servers.restart('p1')
    await expect(card).toContainText(CAUSE, PATIENT)
    await expect(card).toContainText(LINE)
    await card.getByText(/^Could not be read/).press('Enter')
    await expect(card.getByText('Host of p3:')).toBeVisible()
    await inBothThemes(page, 'respond-cause')
    await card.getByRole('button', { name: 'Show all evidence' }).press('Enter')
    await expect(card.getByRole('group', { name: 'Saved evidence' })).toContainText('No p1 process was found.')
    expect.soft((await accessibilityOf(page)).violations).toEqual([])
    await card.getByRole('button', { name: 'Acknowledge' }).press('Enter')
    await page.locator('input:focus').press('Enter')
    await expect(card).toContainText('Acknowledged by')

    const [id, { origin }] = [await card.getAttribute('data-incident'), new URL(page.url())]
    for (const role of ['viewer', 'operator']) {
      const [token, file] = [(await run(`token create a-${role} --role ${role}`)).trim(), path.join(host.home, role)]
      const get = (route: string) =>
        fetch(`${origin}/api/v1/incidents/${id}${route}`, { headers: { authorization: `Bearer ${token}` } })
      const show = async (...flags: string[]) =>
        (
          await promisify(execFile)(
            process.execPath,
            [path.join(root, 'out/main/cli.js'), 'incidents', 'show', `${id}`, '--server', origin, ...flags],
            { env: { ...process.env, QUORATE_TOKEN: token } },
          )
        ).stdout
      await show('--markdown', file)
      expect(readFileSync(file, 'utf8')).toMatch(/^# .+\*\*Cluster\*\*: ledger.+## Timeline/s)
      await show('--html', file)
      const other = await (await sharedBrowser()).newPage()
      await other.goto(`${origin}/#token=${token}`)
      await openCluster(other, 'ledger')
      await openIncident(other, 'p1')
      await expect(other.getByRole('main')).toContainText(role === 'viewer' ? 'need the operator role' : LINE)
      const texts = [await other.content(), await (await get('')).text(), await show(), readFileSync(file, 'utf8')]
      expect(texts.map((text) => [text.includes(CAUSE), text.includes(LINE)])).toEqual(
        texts.map(() => [true, role === 'operator']),
      )
      expect((await get('/evidence')).status).toBe(role === 'viewer' ? 403 : 200)
      await other.close()
    }

    await run('cluster set ledger capture=false')
    await cluster.servers.kill('p2')
    await expect(page.getByRole('main')).toContainText('Capture is turned off', PATIENT)
    await expect(page.getByRole('main')).not.toContainText('exited abruptly')
    const url = page.url()
    await chooseLanguage(page, 'zh-CN')
    await page.goto(url)
    await page.setViewportSize({ width: 1_024, height: 1_100 })
    await expect(page.getByRole('main')).toContainText('p1 因配置中的参数无效而无法启动。')
    await inBothThemes(page, 'respond-narrow')
  } finally {
    await Promise.all([cluster.close(), host.close()])
  }
})
