/** Every page, in each language and each theme: without accessibility violations, and photographed. */
import { expect, screenshotPath, test } from './support'
import {
  accessibilityOf,
  chooseLanguage,
  chooseTheme,
  sentence,
  startLocalCluster,
  type Language,
} from './support/story'
import { visit } from './support/visit'

const CLUSTER_PAGES = [
  'topology',
  'health',
  'consensus',
  'replication',
  'incidents',
  'events',
  'lab',
  'operations',
] as const
/** Colours are those of the theme, names those of the language: no need to look at each pair. */
const LOOKS = [
  ['en', 'light'],
  ['zh-CN', 'dark'],
] as const satisfies readonly (readonly [Language, string])[]

test('no page has an accessibility violation, in any language or theme', async ({ quorate }) => {
  test.setTimeout(600_000)
  const { page, transport } = quorate
  await startLocalCluster(page)
  await expect(sentence(page)).toContainText('3 of 3')
  const base = /#(\/clusters\/[^/]+)/.exec(page.url())?.[1] ?? ''
  const places = [
    '/',
    '/welcome',
    '/attach',
    '/hosts',
    '/settings',
    '/simulator',
    ...CLUSTER_PAGES.map((name) => `${base}/${name}`),
  ]
  const violations = new Set<string>()
  for (const [language, theme] of LOOKS) {
    await chooseTheme(page, theme)
    await chooseLanguage(page, language)
    for (const place of places) {
      await visit(page, place)
      await expect(page.locator('main')).not.toBeEmpty()
      await expect(page.locator('main [aria-busy="true"]')).toHaveCount(0)
      const name = place.split('/').at(-1) || 'overview'
      await page.screenshot({ path: screenshotPath(`${name}-${theme}-${language}-${transport}`) })
      const report = await accessibilityOf(page)
      for (const { id, nodes } of report.violations)
        for (const node of nodes)
          violations.add(`${name}, ${theme}, ${language}: ${id}: ${node.html}: ${node.failureSummary ?? ''}`)
    }
  }
  expect([...violations]).toEqual([])
  expect(quorate.complaints).toEqual([])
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
