/**
 * Every page, at two widths, in both themes and languages, and during faults: its text is whole and translated, and it
 * is accessible.
 */
import { program } from '../integration/engines/support/postgres'
import { installed } from '../integration/engines/support/servers'
import { expect, test, type Quorate } from './support'
import { command } from './support/command'
import {
  accessibilityFaultsOf,
  openClusterId,
  openPage,
  pagesOf,
  photograph,
  resize,
  textFaultsOf,
  WIDTHS,
} from './support/inspection'
import { killWithUnsentCommits, queueBehindLock, withLedger } from './support/ledger'
import {
  chooseLanguage,
  goTo,
  leaderOf,
  openCluster,
  openIncident,
  sentence,
  startLocalCluster,
  WRITABLE,
} from './support/story'

const LONG_NAME = 'orders-eu-west-production'
const CLUSTERS = { shop: ['--shards', '2'], carts: ['--protocol', 'multi-primary'], [LONG_NAME]: [] }
/** Of the clusters, and the id of the group that holds the shard map. */
const NAMES = [...Object.keys(CLUSTERS), 'configuration', 'ledger']
/** Pages that only one kind of cluster has. */
const CLUSTER_OF: Readonly<Record<string, string>> = {
  shards: 'shop',
  transactions: 'shop',
  groups: 'shop',
  conflicts: 'carts',
}

const LOOKS = (['en', 'zh-CN'] as const).flatMap((language) =>
  (['light', 'dark'] as const).flatMap((colorScheme) =>
    WIDTHS.map((width) => ({ language, colorScheme, width, look: `${language}-${colorScheme}-${width}` })),
  ),
)
/** The look that gives every detector something to find. */
const isInCi = ({ look }: (typeof LOOKS)[number]): boolean => look === 'zh-CN-dark-1024'

interface Scene {
  readonly name: string
  /** The id of the cluster in which a page is opened. Undefined skips the page. */
  readonly clusterOf: (pageName: string) => string | undefined
  readonly incidentId: string
}

const incidentIdOf = async ({ page }: Quorate, text: string): Promise<string> =>
  (await (await openIncident(page, text)).getAttribute('data-incident')) ?? ''

/** One of them has just lost its leader, so that there are incidents, alerts and advice. */
async function createClusters(quorate: Quorate): Promise<Scene> {
  const { page } = quorate
  const ids = new Map<string, string>()
  for (const [name, flags] of Object.entries(CLUSTERS)) {
    await command(quorate, 'cluster', 'up', name, ...flags)
    await openCluster(page, name)
    await expect(page.getByRole('heading', { level: 1 })).toHaveText(name)
    await expect(sentence(page)).toHaveText(WRITABLE)
    ids.set(name, openClusterId(page))
  }
  const leader = await leaderOf(page)
  await command(quorate, 'cluster', 'fault', 'kill', LONG_NAME, leader)
  return {
    name: 'page',
    clusterOf: (name) => ids.get(CLUSTER_OF[name] ?? LONG_NAME),
    incidentId: await incidentIdOf(quorate, leader),
  }
}

async function inspectEveryPage(quorate: Quorate, scene: Scene, looks: typeof LOOKS): Promise<void> {
  const { page } = quorate
  const pages = await pagesOf(page)
  expect(pages.map(({ name }) => name)).toEqual(expect.arrayContaining(['overview', 'receivers', 'topology']))
  /** Where each was last seen. */
  const faults = new Map<string, string>()
  for (const { language, colorScheme, width, look } of looks) {
    await chooseLanguage(page, language)
    await page.emulateMedia({ colorScheme })
    await page.mouse.move(0, 0)
    for (const { name, isOfCluster } of pages) {
      const place = `${scene.name}-${look}-${name}`
      const clusterId = isOfCluster ? scene.clusterOf(name) : undefined
      if (isOfCluster && clusterId === undefined) continue
      await openPage(page, name, clusterId, scene.incidentId)
      await resize(page, width)
      const found = [...(await textFaultsOf(page, NAMES)), ...(await accessibilityFaultsOf(page))]
      for (const fault of found) faults.set(fault, place)
      await photograph(page, place)
    }
  }
  expect([...faults].map(([fault, place]) => `${place}: ${fault}`)).toEqual([])
  expect(quorate.complaints).toEqual([])
}

test('the inspection finds planted faults', async ({ quorate: { page } }) => {
  await chooseLanguage(page, 'zh-CN')
  await page.getByRole('main').evaluate((main) => {
    const planted = {
      太宽的文字: 'width: 2em; overflow: hidden; white-space: nowrap; text-overflow: ellipsis',
      太高的文字: 'height: 8px; overflow: hidden',
      下层: 'height: 0',
      上层: '',
      Save: '',
      '失败：connection was refused': '',
      'shell.tabs.missing': '',
      太浅的文字: 'color: #ddd; background: #fff',
    }
    const box = document.createElement('div')
    for (const [textContent, style] of Object.entries(planted))
      box.appendChild(Object.assign(document.createElement('p'), { textContent, className: 'planted' })).style.cssText =
        style
    main.replaceChildren(box)
  })
  expect(await textFaultsOf(page)).toEqual([
    'clipped: "太宽的文字" (.planted)',
    'clipped: "太高的文字" (.planted)',
    'overlapping: "下层" (.planted) and "上层" (.planted)',
    'untranslated: "Save" (.planted)',
    'untranslated: "失败：connection was refused" (.planted)',
    'untranslated: "shell.tabs.missing" (.planted)',
  ])
  expect(await accessibilityFaultsOf(page)).toContainEqual(expect.stringMatching(/^color-contrast: .*太浅的文字/))
})

test.describe('every page', () => {
  test.describe.configure({ timeout: 900_000 })

  test('is legible, translated and accessible', async ({ quorate }) =>
    inspectEveryPage(quorate, await createClusters(quorate), LOOKS.filter(isInCi)))

  test('is so in the remaining combinations', { tag: '@variant' }, async ({ quorate }) =>
    inspectEveryPage(
      quorate,
      await createClusters(quorate),
      LOOKS.filter((look) => !isInCi(look)),
    ),
  )
})

test.describe('every page of a real PostgreSQL is so', { tag: '@variant' }, () => {
  test.describe.configure({ timeout: 900_000 })
  test.skip(() => !installed('postgresql', program('postgres')))
  const looks = LOOKS.filter((each) => isInCi(each) || each.look === 'en-light-1600')

  function inspect(quorate: Quorate, name: string, incidentId: string): Promise<void> {
    const clusterId = openClusterId(quorate.page)
    const clusterOf = (page: string) =>
      page in CLUSTER_OF || ['lab', 'members'].includes(page) ? undefined : clusterId
    return inspectEveryPage(quorate, { name, clusterOf, incidentId }, looks)
  }

  test('during a failover', ({ quorate }) =>
    withLedger(quorate, 'p1', async (db) => {
      await killWithUnsentCommits(db)
      await openIncident(quorate.page, 'p1')
      await db.sql('p2', 'select pg_promote()')
      await goTo(quorate.page, 'Topology')
      await expect(quorate.page.locator('.stage .pointer')).toBeVisible()
      await inspect(quorate, 'failover', await incidentIdOf(quorate, '3 transactions lost'))
    }))

  test('during a lock queue', ({ quorate }) =>
    withLedger(quorate, 'p1', async (db) => {
      await queueBehindLock(db)
      await inspect(quorate, 'lock', await incidentIdOf(quorate, 'daily-report'))
    }))

  test('during a maintenance', ({ quorate }) =>
    withLedger(quorate, 'p2', async () => {
      const { page } = quorate
      // db1 is this machine, which may run other servers.
      await command(quorate, 'maintenance', 'start', 'db1', '--stop', '--wait', '--yes', '--waive', 'servers-attached')
      await goTo(page, 'Topology')
      await expect(page.locator('.member.stopped')).toContainText(/was Standby.*In maintenance/)
      await expect(page.getByRole('button', { name: 'End maintenance of db1' })).toBeVisible()
      await expect(page.getByRole('article')).toHaveCount(0)
      await inspect(quorate, 'maintenance', 'none')
    }))
})

test('the keyboard reaches the commands, a cluster, its pages, and the keys', async ({ quorate }) => {
  const { page } = quorate
  await startLocalCluster(page)
  await page.keyboard.press('Control+Shift+P')
  await page.getByRole('dialog').getByRole('combobox').fill('consensus')
  await page.keyboard.press('Enter')
  await expect(page).toHaveURL(/\/consensus$/)
  await page.keyboard.press('Control+1')
  await expect(page).toHaveURL(/\/clusters\//)
  await page.keyboard.press('?')
  await expect(page.getByRole('dialog')).toContainText('Keyboard shortcuts')
  await page.keyboard.press('Escape')
  await expect(page.getByRole('dialog')).toBeHidden()
})
