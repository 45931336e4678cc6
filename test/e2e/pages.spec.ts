/** Every page, at two widths, in both themes and languages: its text is whole and translated, and it is accessible. */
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
import { chooseLanguage, openCluster, sentence, startLocalCluster } from './support/story'

const LONG_NAME = 'orders-eu-west-production'
const CLUSTERS = { shop: ['--shards', '2'], carts: ['--protocol', 'multi-primary'], [LONG_NAME]: [] }
/** Of the clusters, and the id of the group that holds the shard map. */
const NAMES = [...Object.keys(CLUSTERS), 'configuration']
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

/** Returns the clusters' ids by name. One has lost a member, so that there are incidents, alerts and advice. */
async function createClusters(quorate: Quorate): Promise<Map<string, string>> {
  const { page } = quorate
  const ids = new Map<string, string>()
  for (const [name, flags] of Object.entries(CLUSTERS)) {
    await command(quorate, 'cluster', 'create', name, ...flags)
    await openCluster(page, name)
    await expect(page.getByRole('heading', { level: 1 })).toHaveText(name)
    await expect(sentence(page)).toContainText('Writes go on')
    ids.set(name, openClusterId(page))
  }
  await command(quorate, 'cluster', 'fault', 'kill', LONG_NAME, 'n3')
  await openPage(page, 'incidents', ids.get(LONG_NAME))
  await expect(page.getByRole('article').filter({ hasText: 'n3' }).first()).toBeVisible()
  return ids
}

async function inspectEveryPage(quorate: Quorate, looks: typeof LOOKS): Promise<void> {
  test.setTimeout(900_000)
  const { page } = quorate
  const ids = await createClusters(quorate)
  const pages = await pagesOf(page)
  expect(pages.map(({ name }) => name)).toEqual(expect.arrayContaining(['overview', 'receivers', 'topology']))
  /** Where each was last seen. */
  const faults = new Map<string, string>()
  for (const { language, colorScheme, width, look } of looks) {
    await chooseLanguage(page, language)
    await page.emulateMedia({ colorScheme })
    await page.mouse.move(0, 0)
    for (const { name, isOfCluster } of pages) {
      const place = `page-${look}-${name}`
      await openPage(page, name, isOfCluster ? ids.get(CLUSTER_OF[name] ?? LONG_NAME) : undefined)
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

test('every page is legible, translated and accessible', ({ quorate }) =>
  inspectEveryPage(quorate, LOOKS.filter(isInCi)))

test('every page is so in the remaining combinations', { tag: '@variant' }, ({ quorate }) =>
  inspectEveryPage(
    quorate,
    LOOKS.filter((look) => !isInCi(look)),
  ),
)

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
