/**
 * The pictures of the README, taken of real clusters: `npm run e2e -- readme`, then copy them as
 * docs/internals/testing.md says.
 */
import type { Page } from '@playwright/test'
import { expect, screenshotPath, test } from './support'
import {
  allAgree,
  AT_RISK,
  goTo,
  goToLearn,
  leaderOf,
  QUORATE,
  sentence,
  startLoad,
  startLocalCluster,
} from './support/story'

async function completedOn(page: Page): Promise<number> {
  const text = await page
    .locator('dl')
    .getByText('Completed', { exact: true })
    .locator('xpath=following-sibling::dd')
    .innerText()
  return Number(text.replace(/\D/g, ''))
}

async function pictureOf(page: Page, name: string): Promise<void> {
  await page.mouse.move(0, 0)
  await page.screenshot({ path: screenshotPath(`readme-${name}`) })
}

// The pictures are taken in a browser, which would else ask for it on the Incidents page.
test.beforeEach(({ quorate }) => quorate.page.context().grantPermissions(['notifications']))

test('a cluster under load that lost its leader once, in pictures', { tag: '@pictures' }, async ({ quorate }) => {
  test.setTimeout(300_000)
  const { page } = quorate
  const picture = (name: string): Promise<void> => pictureOf(page, name)
  await startLocalCluster(page)
  await expect(sentence(page)).toHaveText(QUORATE)
  await goTo(page, 'Lab')
  await startLoad(page)
  const completedNow = (): Promise<number> => completedOn(page)
  await expect.poll(completedNow, { timeout: 60_000 }).toBeGreaterThan(3_000)
  const leader = await leaderOf(page)
  const actions = page.getByRole('group', { name: `Actions for ${leader}` })
  await actions.getByRole('button', { name: 'Kill' }).click()
  await expect(sentence(page)).toHaveText(AT_RISK)
  await page.locator('main').evaluate((main) => main.scrollTo({ top: 0 }))
  await goTo(page, 'Incidents')
  await expect(page.getByText(new RegExp(`^${leader} is not responding`)).first()).toBeVisible()
  await picture('alerts')
  await goTo(page, 'Consensus')
  await expect
    .poll(async () => (await page.locator('main').innerText()).includes('No election in this time range'))
    .toBe(false)
  await picture('consensus')
  await goTo(page, 'Lab')
  const before = await completedNow()
  await expect.poll(completedNow, { timeout: 60_000 }).toBeGreaterThan(before + 1_500)
  await picture('lab')
  await actions.getByRole('button', { name: 'Start', exact: true }).click()
  await expect(sentence(page)).toHaveText(QUORATE)
  await expect.poll(completedNow, { timeout: 60_000 }).toBeGreaterThan(before + 4_000)
  await goTo(page, 'Replication')
  await expect(page.locator('canvas').first()).toBeVisible()
  await picture('replication')
  await goTo(page, 'Health')
  await expect(page.locator('canvas')).toHaveCount(6)
  await picture('health')
  await goTo(page, 'Topology')
  await page.getByRole('button', { name: 'Messages', exact: true }).click()
  await expect(page.getByRole('region', { name: 'No open incidents' })).toBeVisible()
  await expect(page.locator('.vitals canvas')).toHaveCount(6)
  await picture('topology')
  await goToLearn(page, 'Simulator')
  await page.getByRole('button', { name: 'Play', exact: true }).click()
  await expect(page.locator('output[aria-label="Time"]')).toHaveText(/^0:0[4-9]/, { timeout: 60_000 })
  await page.getByRole('button', { name: 'Pause', exact: true }).last().click()
  // At a moment at which messages are under way.
  await expect(async () => {
    await page.getByRole('region', { name: 'Run' }).getByRole('button', { name: 'Next event' }).click()
    expect(await page.locator('.messages .message').count()).toBeGreaterThan(3)
  }).toPass({ timeout: 60_000 })
  await picture('simulator')
})

test('a PBFT cluster with a liar in it, in a picture', { tag: '@pictures' }, async ({ quorate }) => {
  test.setTimeout(180_000)
  const { page } = quorate
  await startLocalCluster(page)
  await page.evaluate(() => {
    location.hash = '#/welcome'
  })
  await page.getByRole('radio', { name: 'PBFT' }).click()
  await page.getByRole('button', { name: 'Start a local 4-node cluster' }).click()
  await expect(sentence(page)).toHaveText(allAgree(4), { timeout: 60_000 })
  await goTo(page, 'Lab')
  await startLoad(page)
  await page.getByLabel(`Behaviour of ${await leaderOf(page)}`).selectOption({ label: 'Equivocates' })
  await expect(sentence(page)).toHaveText(/^Writes go on\. .* n\d has broken the protocol/, { timeout: 60_000 })
  await expect.poll(() => completedOn(page), { timeout: 60_000 }).toBeGreaterThan(300)
  await pictureOf(page, 'pbft')
  await page.getByRole('link', { name: 'Overview', exact: true }).click()
  await expect(page.getByRole('region', { name: 'Latest incidents' })).toContainText('Lab')
  await pictureOf(page, 'overview')
})
