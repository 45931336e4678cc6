/** The steps that stories share, told through what a person sees. */
import AxeBuilder from '@axe-core/playwright'
import type { Locator, Page } from '@playwright/test'
import { expect } from './fixtures'
import { screenshotPath } from './places'

export type ClusterPage =
  | 'Topology'
  | 'Shards'
  | 'Transactions'
  | 'Groups'
  | 'Health'
  | 'Sessions'
  | 'Logs'
  | 'Parameters'
  | 'All metrics'
  | 'Consensus'
  | 'Replication'
  | 'Conflicts'
  | 'Incidents'
  | 'Alerts and events'
  | 'Lab'
  | 'Operations'
  | 'Audit log'
  | 'Readiness'
  | 'Role history'
  | 'Settings'
  | 'Members'

/** The state of the open cluster, in words. */
export const sentence = (page: Page): Locator => page.locator('header p[role="status"] > span').last()

/** An engine whose commits are counted is idle between writes. */
const TAKES_WRITES = '^(Writes go on|Idle)\\. '
export const WRITABLE = new RegExp(TAKES_WRITES)

/** What it says while every voter takes part. A busy machine may add that a disk is slow. */
export const allAgree = (voters: number, fence = '\\w+'): RegExp =>
  new RegExp(
    `${TAKES_WRITES}n\\d (is the leader|has been leader since \\S+) \\(${fence} \\S+\\)\\. .*${voters} of ${voters} voters agree; can lose \\d\\.`,
  )
export const QUORATE = allAgree(3)
export const AT_RISK = /^(Writes go on|Idle)\. .*; (losing one more stops writes|can lose \d more)\./
export const WRITES_STOPPED = /^Writes have stopped/

/**
 * Runs every rule of axe in the page itself, which has no frames. Only violations are described: describing what passed
 * takes most of the time.
 */
export async function accessibilityOf(page: Page) {
  // Text that is still fading in has too little contrast.
  await page.evaluate(async () => {
    await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))
    for (const each of document.getAnimations())
      if (each.effect?.getComputedTiming().endTime !== Infinity) each.finish()
  })
  return new AxeBuilder({ page })
    .setLegacyMode()
    .options({ resultTypes: ['violations'] })
    .analyze()
}

/**
 * These pictures are for people to look at. `npm test` goes without them; either way the story goes on in the dark
 * theme.
 */
export async function inBothThemes(page: Page, name: string): Promise<void> {
  if (process.env['QUORATE_E2E_PICTURES'] === 'none') return page.emulateMedia({ colorScheme: 'dark' })
  for (const scheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme: scheme })
    await page.screenshot({ path: screenshotPath(`${name}-${scheme}`), animations: 'disabled' })
  }
}

export type Language = 'en' | 'zh-CN'
const LANGUAGE_NAMES: Readonly<Record<Language, string>> = { en: 'English', 'zh-CN': '简体中文' }
const THEME_PLACES = { system: 0, light: 1, dark: 2 } as const

/** The page before may have controls at the same places: the heading says that this one is there. */
async function openSettings(page: Page): Promise<void> {
  // A page that is still on its way may win over the first wish.
  await expect(async () => {
    await page.evaluate(() => {
      location.hash = '#/settings'
    })
    await page.getByRole('heading', { level: 1, name: /^(Settings|设置)$/ }).waitFor({ timeout: 2_000 })
  }).toPass({ timeout: 20_000 })
}

/** The controls are found by their place on the page, since the language may be any. */
export async function chooseLanguage(page: Page, language: Language): Promise<void> {
  await openSettings(page)
  await page.getByRole('main').getByRole('combobox').first().selectOption({ label: LANGUAGE_NAMES[language] })
  await expect(page.locator('html')).toHaveAttribute('lang', language)
}

export async function chooseTheme(page: Page, theme: keyof typeof THEME_PLACES): Promise<void> {
  await openSettings(page)
  await page.getByRole('main').getByRole('radio').nth(THEME_PLACES[theme]).click()
  if (theme !== 'system') await expect(page.locator('html')).toHaveAttribute('data-theme', theme)
}

/** From the first screen. */
export const openCreateForm = (page: Page): Promise<void> => page.getByRole('button', { name: 'Create…' }).click()

/** From the first screen, or with the form as it was filled in. */
export async function startLocalCluster(page: Page): Promise<void> {
  if (!page.url().endsWith('#/create')) await openCreateForm(page)
  await page.getByRole('button', { name: 'Start a local 3-node cluster' }).click()
  await expect(sentence(page)).toHaveText(QUORATE, { timeout: 30_000 })
}

export async function goToLab(page: Page, part: 'Cockpit' | 'Links' | 'Consistency test'): Promise<void> {
  await goTo(page, 'Lab')
  await page.getByRole('radio', { name: part }).click()
}

/** Opens the dialog of a verb from the cluster's Operate menu. */
export async function operate(page: Page, title: string): Promise<void> {
  await page.getByRole('button', { name: 'Operate', exact: true }).click()
  await page.getByRole('menuitem', { name: `${title}…` }).click()
}

/** Opens the dialog of a member's verb from the diagram. `title` is how the verb begins. */
export async function operateOn(page: Page, member: string, title: string): Promise<void> {
  await goTo(page, 'Topology')
  await page.locator(`[data-node="${member}"]`).click({ button: 'right' })
  await page.getByRole('menuitem', { name: new RegExp(`^${title}`) }).click()
}

/** Applies the plan in the open dialog, waits until its run is done, and closes the dialog. */
export async function applyPlan(page: Page): Promise<void> {
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('button', { name: 'Apply' }).click()
  await expect(dialog).toContainText('Quorate confirmed that every step took effect.', { timeout: 60_000 })
  await page.keyboard.press('Escape')
  await expect(dialog).toBeHidden()
}

/** Stops the open managed cluster, until its header offers to start it. */
export async function stopCluster(page: Page): Promise<void> {
  await goTo(page, 'Settings')
  await page.getByRole('button', { name: 'Stop the cluster' }).click()
  await page.getByRole('alertdialog').getByRole('button', { name: /^Stop/ }).click()
  await expect(startButton(page)).toBeVisible({ timeout: 30_000 })
}

export const startButton = (page: Page): Locator =>
  page.locator('main header').first().getByRole('button', { name: 'Start', exact: true })

export const startLoad = (page: Page): Promise<void> =>
  page.getByRole('button', { name: 'Start the load' }).first().click()

export async function openCluster(page: Page, name: string): Promise<void> {
  await page
    .getByRole('navigation', { name: 'Clusters' })
    .getByRole('link', { name: new RegExp(name) })
    .click()
}

/** The tab of each page that shares one with other pages. */
const TAB_OF: Partial<Record<ClusterPage, string>> = {
  Transactions: 'Shards',
  Sessions: 'Health',
  Logs: 'Health',
  Parameters: 'Health',
  'All metrics': 'Health',
  Groups: 'Replication',
  'Role history': 'Replication',
  Conflicts: 'Replication',
  'Alerts and events': 'Incidents',
  'Audit log': 'Operations',
  Members: 'Settings',
}

export async function goTo(page: Page, name: ClusterPage): Promise<void> {
  const tab = TAB_OF[name] ?? name
  const link = (navigation: string, text: string): Locator =>
    page.getByRole('navigation', { name: navigation }).getByRole('link', { name: new RegExp(`^${text}`) })
  await link('Cluster pages', tab).click()
  if (name === 'Alerts and events') await page.getByRole('radio', { name: 'With alerts and events' }).click()
  else if (tab !== name) await link(`Views of ${tab}`, name).click()
}

/** Waits for an incident of the open cluster whose row has this text, and opens its page. */
export async function openIncident(page: Page, hasText: string | RegExp, timeout = 60_000): Promise<Locator> {
  await goTo(page, 'Incidents')
  await page.locator('li[data-incident]').filter({ hasText }).getByRole('link').first().click({ timeout })
  await page.waitForURL(/\/incidents\/./)
  return page.getByRole('article')
}

/** Opens an entry of the sidebar, and one of its tabs. */
export async function goToSection(page: Page, section: 'Incidents' | 'Settings', tab?: string): Promise<void> {
  await page.getByRole('navigation', { name: 'Clusters' }).getByRole('link', { name: section, exact: true }).click()
  if (tab) await page.getByRole('navigation', { name: section, exact: true }).getByRole('link', { name: tab }).click()
}

/** Opens the first result of a search that has this name. */
export async function search(page: Page, query: string, name = query): Promise<void> {
  await page.getByRole('navigation', { name: 'Clusters' }).getByRole('button', { name: 'Search' }).click()
  await page.getByRole('dialog').getByRole('combobox').fill(query)
  await page
    .getByRole('option', { name: new RegExp(`^${name}`) })
    .first()
    .click()
}

export async function goToLearn(page: Page, name: 'Theory' | 'Simulator'): Promise<void> {
  await page.getByRole('link', { name: 'Learn', exact: true }).click()
  await page.getByRole('navigation', { name: 'Learn' }).getByRole('link', { name }).click()
}

/** As the state sentence names it. An election is waited for. */
export async function leaderOf(page: Page): Promise<string> {
  const leads = /(n\d) (is the (leader|head|primary)|has been leader)/
  return leads.exec(await sentence(page).filter({ hasText: leads }).innerText())?.[1] ?? ''
}

export async function termOf(page: Page): Promise<number> {
  return Number(
    /\(term (\d+)/.exec(
      await sentence(page)
        .filter({ hasText: /\(term \d/ })
        .innerText(),
    )?.[1],
  )
}

export async function dropFile(page: Page, name: string, bytes: Buffer): Promise<void> {
  const dataTransfer = await page.evaluateHandle(
    (file) => {
      const transfer = new DataTransfer()
      transfer.items.add(new File([Uint8Array.from(atob(file.content), (each) => each.charCodeAt(0))], file.name))
      return transfer
    },
    { name, content: bytes.toString('base64') },
  )
  await page.getByRole('main').dispatchEvent('drop', { dataTransfer })
}
