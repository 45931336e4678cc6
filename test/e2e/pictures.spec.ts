/** Pictures of every page, to be looked at: `npm run pictures`. `PAGES=topology,alerts` takes only those. */
import type { Page } from '@playwright/test'
import { expect, screenshotPath, test } from './support'
import { command } from './support/command'
import {
  accessibilityOf,
  chooseLanguage,
  goTo,
  leaderOf,
  openCluster,
  openIncident,
  sentence,
  startLoad,
  startLocalCluster,
  stopCluster,
  type Language,
} from './support/story'
import { visit } from './support/visit'

const SIZES = [
  { width: 1440, height: 900 },
  { width: 1024, height: 700 },
  { width: 1920, height: 1080 },
] as const
const STATES = ['healthy', 'disturbed', 'stopped'] as const
const LOOKS = [
  ['en', 'light'],
  ['zh-CN', 'dark'],
  ['en', 'dark'],
  ['zh-CN', 'light'],
] as const satisfies readonly (readonly [Language, string])[]
/** Pages that look the same in every state: each state takes them in one of the sizes. */
const STATELESS = ['create', 'attach', 'adopt', 'hosts', 'settings', 'simulator', 'incidents/silences']
const CLUSTER_PAGES = [
  'topology',
  'health',
  'health/metrics',
  'consensus',
  'replication',
  'incidents',
  'incidents?show=events',
  'readiness',
  'lab',
  'settings/members',
]
const nameOf = (path: string): string => path.split(/[/=]/).at(-1) || 'overview'
const wanted = process.env['PAGES']?.split(',')

async function picture(page: Page, name: string): Promise<void> {
  await expect(page.locator('main [aria-busy="true"]')).toHaveCount(0)
  await page.mouse.move(0, 0)
  await page.screenshot({ path: screenshotPath(name), animations: 'disabled' })
}

/** Each state in each size, while languages and themes take turns. */
async function picturesOf(page: Page, base: string, state: (typeof STATES)[number]): Promise<void> {
  const turn = STATES.indexOf(state)
  for (const [at, size] of SIZES.entries()) {
    const [language, colorScheme] = LOOKS[(2 * turn + at) % LOOKS.length] ?? LOOKS[0]
    const look = `${state}-${size.width}-${colorScheme}-${language}`
    const hasAll = at === turn
    await chooseLanguage(page, language)
    await page.setViewportSize(size)
    await page.emulateMedia({ colorScheme })
    for (const path of [
      '/',
      ...CLUSTER_PAGES.map((name) => `${base}/${name}`),
      ...(hasAll ? STATELESS.map((name) => `/${name}`) : []),
    ]) {
      const name = nameOf(path)
      if (wanted?.includes(name) === false) continue
      await visit(page, path)
      await picture(page, `${name}-${look}`)
    }
  }
  await chooseLanguage(page, 'en')
  await openCluster(page, 'Local cluster')
  await goTo(page, 'Lab')
}

test('every page: healthy, disturbed and stopped', { tag: '@pictures' }, async ({ quorate: { page, complaints } }) => {
  test.setTimeout(900_000)
  page.setDefaultTimeout(60_000)
  await startLocalCluster(page)
  const base = /#(\/clusters\/[^/]+)/.exec(page.url())?.[1] ?? ''
  await goTo(page, 'Lab')
  await startLoad(page)
  await picturesOf(page, base, 'healthy')

  await page
    .getByRole('group', { name: `Actions for ${await leaderOf(page)}` })
    .getByRole('button', { name: 'Kill' })
    .click()
  await expect(await openIncident(page, 'was killed')).toContainText('firing')
  await picturesOf(page, base, 'disturbed')

  await stopCluster(page)
  await expect(sentence(page)).toHaveText(/^Stopped/, { timeout: 30_000 })
  await picturesOf(page, base, 'stopped')
  expect(complaints).toEqual([])
})

/** Kinds whose pages look different: how each is made, and what disturbs it. */
const KINDS = [
  ['chain', ['--nodes', '5'], ['kill', 'n1']],
  ['primary-backup', ['--witnesses', '2'], ['kill', 'n3']],
  ['quorum', ['--nodes', '5'], ['kill', 'n2']],
  ['multi-primary', [], ['partition', 'n1,n2/n3']],
] as const
const OF_KINDS = ['lab', 'topology', 'health', 'consensus', 'incidents', 'incidents?show=events', 'replication'].filter(
  (name) => wanted?.includes(nameOf(name)) !== false,
)

for (const [kind, flags, fault] of KINDS) {
  test(`the pages of ${kind}: healthy, disturbed and in the past`, { tag: '@pictures' }, async ({ quorate }) => {
    test.setTimeout(300_000)
    const { page } = quorate
    page.setDefaultTimeout(60_000)
    await command(quorate, 'cluster', 'up', 'prices', '--protocol', kind, ...flags)
    await openCluster(page, 'prices')
    await goTo(page, 'Lab')
    await startLoad(page)
    const base = /#(\/clusters\/[^/]+)/.exec(page.url())?.[1] ?? ''
    const takeAll = async (look: string): Promise<void> => {
      for (const name of ['overview', ...OF_KINDS]) {
        await visit(page, name === 'overview' ? '/' : `${base}/${name}`)
        await picture(page, `${kind}-${nameOf(name)}-${look}`)
      }
    }
    await page.setViewportSize(SIZES[0])
    await takeAll('healthy')
    await command(quorate, 'cluster', 'fault', ...fault)
    await expect(sentence(page)).toHaveText(/^(Writes go on|Idle).* is (down|isolated)/, { timeout: 60_000 })
    await takeAll('disturbed')
    expect.soft((await accessibilityOf(page)).violations).toEqual([])

    await chooseLanguage(page, 'zh-CN')
    await page.setViewportSize(SIZES[1])
    await page.emulateMedia({ colorScheme: 'dark' })
    await visit(page, `${base}/replication`)
    const chart = page.getByRole('main').getByRole('slider').last()
    for (const key of ['End', 'PageDown', 'Enter', 'Escape']) await chart.press(key)
    await picture(page, `${kind}-replication-past`)
    if (kind === 'multi-primary') {
      for (const member of ['n1', 'n3'])
        await command(
          quorate,
          'data',
          'put',
          'cart',
          `tea from ${member}`,
          '--member',
          member,
          '--consistency',
          'eventual',
        )
      await command(quorate, 'cluster', 'fault', 'heal')
      await visit(page, `${base}/conflicts`)
      await picture(page, `${kind}-conflicts-past`)
      await page.getByRole('button', { name: '回到实时' }).first().click()
      await page.getByRole('main').getByRole('radio').first().click()
      await picture(page, `${kind}-conflicts`)
    }
    expect(quorate.complaints).toEqual([])
  })
}
