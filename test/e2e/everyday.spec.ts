/** An operator's everyday tasks, in the real window alone, on a Patroni stack and a Sentinel behind a jump host. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import type { Locator, Page } from '@playwright/test'
import pg from 'pg'
import { MONITOR as DATABASE_LOGIN, PatroniCluster, patroniInstalled } from '../integration/engines/support/patroni'
import { RedisSentinel } from '../integration/engines/support/redis-sentinel'
import { MONITOR, redisInstalled } from '../integration/engines/support/redis-servers'
import { freePorts } from '../integration/support/ports'
import { startProxyReaper } from '../integration/support/proxy-reaper'
import { expect, test } from './support'
import { openClusterId, openPage, photograph, resize, textFaultsOf, WIDTHS } from './support/inspection'
import { startSshHost, type SshHost } from './support/ssh-host'
import {
  applyPlan,
  chooseLanguage,
  goTo,
  goToSection,
  openCluster,
  operate,
  search,
  sentence,
  WRITABLE,
} from './support/story'

const PATIENT = { timeout: 60_000 }
const JUMP_HOST = 'deploy@db1'
/** Of the clusters, and the ids of a Sentinel's groups. */
const NAMES = ['shop', 'cache', 'dcs', 'data', 'sentinels']
/** The pages that differ most by engine. */
const ENGINE_PAGES = ['topology', 'replication']

const press = (within: Page | Locator, name: string): Promise<void> =>
  within.getByRole('button', { name, exact: true }).click()
const primaryField = (page: Page): Locator => page.locator('header [data-field=leader]')

async function inspect(page: Page, name: string): Promise<void> {
  expect.soft(await textFaultsOf(page, NAMES), name).toEqual([])
  await photograph(page, `everyday-${name}`)
}

async function open(page: Page, cluster: string): Promise<void> {
  await openCluster(page, cluster)
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(cluster)
}

async function attachAll(page: Page, host: SshHost, patroni: PatroniCluster, redis: RedisSentinel): Promise<void> {
  const attach = async (name: string, address: string, fields: Record<string, string> = {}): Promise<void> => {
    await press(page.getByRole('navigation', { name: 'Clusters' }), 'Add a cluster')
    await page.getByRole('menuitem', { name: 'Attach a cluster' }).click()
    await page.getByLabel('Paste connection details').fill(address)
    await expect(page.getByLabel('Endpoints')).toHaveValue(/127\.0\.0\.1/)
    const all = { 'Through host': JUMP_HOST, 'Custom SSH configuration': host.config, ...fields, Name: name }
    for (const [label, value] of Object.entries(all)) await page.getByLabel(label, { exact: true }).fill(value)
    await press(page, 'Attach')
  }
  await attach('cache', `redis://${redis.sentinels.join()}`, { User: MONITOR.user, Password: 'wrong' })
  await press(page, 'Trust this key and connect')
  await expect(page.getByRole('main')).toContainText(/Authentication failed|rejected the user name/)
  await inspect(page, 'attach-refused')
  await page.getByLabel('Password', { exact: true }).fill(MONITOR.password)
  await press(page, 'Attach')
  await expect(primaryField(page)).toContainText(await redis.primary(), PATIENT)

  await attach('dcs', `etcd://${patroni.store.endpoints.join()}`)
  await expect(sentence(page)).toHaveText(WRITABLE, PATIENT)
  await attach('shop', `patroni://${patroni.endpointOf('p2')}`, {
    'Database user': DATABASE_LOGIN.user,
    'Database password': DATABASE_LOGIN.password,
  })
  await expect(sentence(page)).toContainText('2 standbys are following', PATIENT)
  await press(page, 'Include in fault tolerance')
  await expect(page.locator('header [data-field=tolerates]')).toContainText('0 failures')
}

async function addAndEditReceiver(page: Page, origin: string): Promise<void> {
  const dialog = page.getByRole('dialog')
  const url = dialog.getByLabel('URL', { exact: true })
  await goToSection(page, 'Incidents', 'Receivers')
  await press(page, 'Add receiver')
  await dialog.getByRole('radio', { name: 'Webhook' }).click()
  await dialog.getByText(/More options/i).click()
  await dialog.getByLabel('Name', { exact: true }).fill('pager')
  for (const path of ['added', 'edited']) {
    if (path === 'edited') await press(page, 'Edit: pager')
    await url.fill('not a URL')
    await url.press('Enter')
    await expect(dialog).toContainText('This is not a webhook URL.')
    await inspect(page, `receiver-not-${path}`)
    await url.fill(`${origin}/${path}`)
    await url.press('Enter')
    await expect(dialog).toBeHidden()
  }
  await press(page, 'Test: pager')
  await expect(page.getByRole('main').getByText(/^delivered/)).toBeVisible()
  await inspect(page, 'receivers')
}

async function switchOver(page: Page, patroni: PatroniCluster): Promise<void> {
  const [candidate = ''] = await patroni.standbys()
  const dialog = page.getByRole('dialog')
  await open(page, 'shop')
  await operate(page, 'Switch over')
  await dialog.getByLabel('Hand over to').selectOption({ label: `${candidate} · Standby` })
  await press(dialog, 'Allow operations')
  await dialog.getByLabel('Reason').fill('kernel update')
  await expect(dialog.getByRole('button', { name: 'Apply' })).toBeEnabled()
  await inspect(page, 'switchover')
  await applyPlan(page)
  expect(await patroni.leader()).toBe(candidate)
  await expect(primaryField(page)).toContainText(candidate)
}

async function addRoute(page: Page, host: SshHost, patroni: PatroniCluster, port: number): Promise<void> {
  const dialog = page.getByRole('dialog')
  const listen = dialog.getByLabel('Listens on')
  await search(page, 'Services')
  await press(page, 'Add a route')
  await dialog.getByLabel('Cluster or service').selectOption('shop')
  await listen.fill('70000')
  await listen.press('Enter')
  await expect(dialog).toContainText('Enter a port, or an IP address with a port.')
  await inspect(page, 'route-refused')
  await dialog.getByLabel('SSH host').fill(JUMP_HOST)
  await dialog.getByLabel('Custom SSH configuration', { exact: true }).fill(host.config)
  await dialog.getByLabel(/^Name/).fill('db')
  await listen.fill(String(port))
  await listen.press('Enter')
  await expect(page.getByTestId('routes')).toContainText(/primary of shop.*Serving/, PATIENT)
  await inspect(page, 'routes')

  const client = new pg.Client({ host: '127.0.0.1', port, user: 'postgres' })
  await client.connect()
  const { rows } = await client
    .query(`select '127.0.0.1:' || inet_server_port() as address`)
    .finally(() => client.end())
  expect(rows).toEqual([{ address: patroni.databaseOf(await patroni.leader()) }])
}

async function changePassword(page: Page, redis: RedisSentinel): Promise<void> {
  await open(page, 'cache')
  for (const name of [...redis.data, ...redis.sentinels]) {
    await redis.cli(name, 'acl', 'setuser', MONITOR.user, 'resetpass', '>rotated-sesame')
    await redis.cli(name, 'client', 'kill', 'user', MONITOR.user)
  }
  await expect(page.locator('main header').first()).toContainText('Unknown', PATIENT)
  await inspect(page, 'password-outdated')
  await expect(page.getByRole('main')).not.toContainText(/Consensus|voter/)
  await goTo(page, 'Settings')
  await page.getByRole('button', { name: 'Edit connection' }).last().click()
  const dialog = page.getByRole('dialog')
  const password = dialog.getByLabel('Password', { exact: true }).first()
  await password.fill('mistyped')
  await press(dialog, 'Save')
  await expect(dialog).toContainText('rejected the user name or password')
  await inspect(page, 'password-refused')
  await password.fill('rotated-sesame')
  await press(dialog, 'Save')
  await expect(dialog).toBeHidden()
  await expect(page.locator('main header').first()).toContainText('Healthy', PATIENT)
}

async function findMember(page: Page, patroni: PatroniCluster): Promise<void> {
  await page.keyboard.press('Control+Shift+P')
  await page.getByRole('dialog').getByRole('combobox').fill(patroni.databaseOf('p3'))
  await expect(page.getByRole('dialog').getByRole('option').first()).toContainText('p3')
  await inspect(page, 'search')
  await page.keyboard.press('Enter')
  await expect(page.getByRole('complementary', { name: 'p3' })).toContainText(patroni.databaseOf('p3'))
  await photograph(page, 'everyday-member')
  await page.keyboard.press('Escape')
}

async function acknowledgeFailover(page: Page, redis: RedisSentinel, delivered: string[]): Promise<void> {
  const former = await redis.primary()
  await page.getByRole('link', { name: 'Overview', exact: true }).click()
  delivered.length = 0
  await redis.breakOne()
  const waiting = page
    .getByRole('region', { name: 'Unacknowledged incidents' })
    .getByRole('listitem')
    .filter({ hasText: /cache.*Failover/ })
  await expect.poll(() => delivered, PATIENT).toContainEqual(expect.stringMatching(`^/edited .*${former}`))
  await expect(waiting).toBeVisible(PATIENT)
  await inspect(page, 'overview')
  await waiting.getByRole('link').first().click()
  const card = page.getByRole('article').filter({ hasText: 'took over' }).first()
  await expect(card).toBeVisible(PATIENT)
  await expect(primaryField(page)).toContainText(await redis.primary())
  await press(card, 'Acknowledge')
  await page.locator('input:focus').fill('INC-17')
  await page.keyboard.press('Enter')
  await expect(card).toContainText(/acknowledged [\d:]+ by .+INC-17/)
}

async function inspectEnginePages(page: Page): Promise<void> {
  const ids = new Map<string, string>()
  for (const cluster of ['shop', 'cache']) {
    await open(page, cluster)
    ids.set(cluster, openClusterId(page))
  }
  for (const [language, width] of [
    ['en', WIDTHS[0]],
    ['zh-CN', WIDTHS[1]],
  ] as const) {
    await chooseLanguage(page, language)
    for (const [cluster, id] of ids)
      for (const name of ENGINE_PAGES) {
        await openPage(page, name, id)
        await resize(page, width)
        await inspect(page, `${language}-${cluster}-${name}`)
      }
  }
}

const cleanups: (() => unknown)[] = []
test.afterAll(() => Promise.all(cleanups.map((cleanUp) => cleanUp())))

function closedAfterwards<T extends { close(): unknown }>(server: T): T {
  cleanups.push(() => server.close())
  return server
}

test('everyday tasks need no command line', { tag: '@variant' }, async ({ quorate: { page, complaints } }) => {
  test.skip(!patroniInstalled() || !redisInstalled())
  test.setTimeout(400_000)
  const [patroni, redis, host] = await Promise.all([
    PatroniCluster.start().then(closedAfterwards),
    RedisSentinel.start().then(closedAfterwards),
    startSshHost('unused').then(closedAfterwards),
  ])
  cleanups.push(startProxyReaper(host.home))
  const [receiverPort = 0, routePort = 0] = await freePorts(2)
  const delivered: string[] = []
  const receiver = createServer((request, response) => {
    void text(request).then((body) => {
      delivered.push(`${request.url} ${body}`)
      response.end()
    })
  })
  await once(closedAfterwards(receiver).listen(receiverPort, '127.0.0.1'), 'listening')
  await page.emulateMedia({ reducedMotion: 'reduce' })

  await test.step('attach', () => attachAll(page, host, patroni, redis))
  await test.step('add and edit a receiver', () => addAndEditReceiver(page, `http://127.0.0.1:${receiverPort}`))
  await test.step('switch over', () => switchOver(page, patroni))
  await test.step('add a route', () => addRoute(page, host, patroni, routePort))
  await test.step('change a password', () => changePassword(page, redis))
  await test.step('find a member by its address', () => findMember(page, patroni))
  await test.step('acknowledge a failover', () => acknowledgeFailover(page, redis, delivered))
  await test.step('read the pages of both engines', () => inspectEnginePages(page))
  expect(complaints).toEqual([])
})
