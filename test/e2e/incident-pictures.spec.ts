/** Pictures of recorded incidents, each with another cause, in a made-up console. No engine runs. */
import type { Page } from '@playwright/test'
import type { FakeConsole, Script } from '#renderer/bridge/fake/serve'
import { replayedIncidents } from '../scenarios/incidents/replayed'
import { HOST_INCIDENT, HOST_SEEN_AT_MS, hostScript } from '../window/host'
import { scriptOf, seenAtMs } from '../window/recorded'
import { expect, screenshotPath, test } from './support'
import { inMadeUpConsole } from './support/made-up'
import { accessibilityOf, chooseLanguage } from './support/story'
import { findLayoutFaults } from './support/text-faults'

const PICTURES_MAX = Number(process.env['INCIDENTS'] ?? 10)

/** The page publishes its console before it connects to it. */
async function serve(page: Page, script: Script): Promise<void> {
  await page.addInitScript((text) => {
    const set = (fake: FakeConsole): void => fake.script(JSON.parse(text))
    Object.defineProperty(window, 'quorateFake', { configurable: true, set })
  }, JSON.stringify(script))
}

test('the incident of a host', { tag: '@pictures' }, async () => {
  test.setTimeout(600_000)
  const errors = await inMadeUpConsole('?fake=empty', async (page) => {
    await page.clock.setSystemTime(HOST_SEEN_AT_MS)
    await serve(page, hostScript())
    const place = `#/clusters/sessions/alerts?incident=${HOST_INCIDENT.id}`
    await page.goto(new URL(`?fake&picture=host${place}`, page.url()).href)
    const bounds = page.getByRole('table').locator('summary').first()
    await bounds.press('Enter')
    await expect(page.getByText('36 s to 48 s')).toBeVisible()
    for (const language of ['en', 'zh-CN'] as const) {
      await chooseLanguage(page, language)
      await page.evaluate((hash) => (location.hash = hash), place)
      await expect(bounds).toBeVisible()
      for (const width of [1_360, 1_024]) {
        await page.setViewportSize({ width, height: 1_100 })
        await page.screenshot({ path: screenshotPath(`incident-host-${language}-${width}`), animations: 'disabled' })
        expect.soft(await page.getByRole('article').evaluate(findLayoutFaults)).toEqual([])
      }
    }
    expect.soft((await accessibilityOf(page)).violations).toEqual([])
    await page.getByRole('table').getByRole('link', { name: 'orders', exact: true }).press('Enter')
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('orders')
    await expect(page.locator('article [data-field=writes]')).toBeVisible()
    await page.screenshot({ path: screenshotPath('incident-host-account'), animations: 'disabled' })
  })
  expect(errors).toEqual([])
})

test('recorded incidents', { tag: '@pictures' }, async () => {
  test.setTimeout(600_000)
  const explained = (await replayedIncidents()).filter(
    ({ incident: { untilMs, judgement } }) => untilMs === null && judgement.cause && judgement.nextStep,
  )
  // Those with lost writes or saved evidence are listed last.
  const byCause = Map.groupBy(explained.toReversed(), ({ incident }) => incident.judgement.cause?.kind)
  const chosen = [...byCause.values()].flatMap((alike) => alike.slice(0, 1)).slice(0, PICTURES_MAX)
  const errors = await inMadeUpConsole('?fake=empty', async (page) => {
    await page.setViewportSize({ width: 1_360, height: 1_200 })
    for (const [at, each] of chosen.entries()) {
      const { id, clusterId } = each.incident
      await page.clock.setSystemTime(seenAtMs(each))
      await page.emulateMedia({ colorScheme: at % 2 === 0 ? 'light' : 'dark' })
      await serve(page, scriptOf(each))
      await page.goto(new URL(`?fake=empty&picture=${at}#/clusters/${clusterId}/incidents/${id}`, page.url()).href)
      const incident = page.getByRole('article')
      await incident.screenshot({ path: screenshotPath(`incident-${at + 1}-${each.name}`), animations: 'disabled' })
      expect.soft(await incident.evaluate(findLayoutFaults), each.name).toEqual([])
    }
  })
  expect(errors).toEqual([])
})
