/**
 * One night in the real window: a notification, its card, the moment, the report. It begins in English and ends in
 * Chinese.
 */
import type { ElectronApplication, Locator, Page } from '@playwright/test'
import type { Notification } from 'electron'
import { expect, screenshotPath, test } from './support'
import { accessibilityOf, chooseLanguage, goTo, leaderOf, sentence, startLocalCluster, termOf } from './support/story'

/**
 * The screen of a test has no notification service: what would be shown there is collected. A busy machine has
 * disturbances of its own, which are left out.
 */
async function notificationsOf(app: ElectronApplication) {
  const shown = await app.evaluateHandle((electron) => {
    const list: Notification[] = []
    electron.Notification.isSupported = () => true
    electron.Notification.prototype.show = function show(this: Notification) {
      if (/Lab|实验室/.test(this.body)) list.push(this)
    }
    return list
  })
  return {
    bodies: () => shown.evaluate((list) => list.map(({ body }) => body)),
    pressLast: () => shown.evaluate((list) => void list.at(-1)?.emit('click')),
  }
}

async function lookAt(page: Page, name: string): Promise<void> {
  await page.screenshot({ path: screenshotPath(`night-${name}`) })
  expect((await accessibilityOf(page)).violations).toEqual([])
}

/** The silence is ended again, so that the end of the incident is told. */
async function acknowledgeAndSilence(page: Page, card: Locator): Promise<void> {
  for (const [name, text, shown] of [
    ['Acknowledge', 'on it', /acknowledged [\d:]+ by .+on it/],
    ['Silence…', 'repair', /silenced until/],
  ] as const) {
    await card.getByRole('button', { name }).press('Enter')
    await page.locator('input:focus').fill(text)
    await page.keyboard.press('Enter')
    await expect(card).toContainText(shown)
    await expect(card).toBeFocused()
  }
  await page.screenshot({ path: screenshotPath('night-silenced-en') })
  await page.getByRole('button', { name: 'End: repair' }).click()
  await expect(card.getByRole('img', { name: 'Warning' })).toBeVisible()
}

test('the leader is killed at night: one notification, one card, the moment and the report', async ({ quorate }) => {
  test.setTimeout(180_000)
  const { page, app } = quorate
  if (app === null) throw new Error('This story needs the real window.')
  const notifications = await notificationsOf(app)
  const copied = () => app.evaluate(({ clipboard }) => clipboard.readText())
  await startLocalCluster(page)
  await goTo(page, 'Lab')
  // Read last: drawing a page may cost a busy machine an election.
  await expect(page.getByRole('region', { name: 'Diagram' })).toBeVisible()
  const leader = await leaderOf(page)
  const term = await termOf(page)
  const killed = `${leader} was killed in the Lab`
  const lab = new URL(page.url()).hash.replace(/\w+$/, 'lab')
  for (const key of ['k', 'Enter'])
    await page.getByRole('region', { name: 'Diagram' }).locator(`[data-node="${leader}"]`).press(key)
  await expect(sentence(page)).toHaveText(
    new RegExp(`^(Writes go on|Idle)\\. .* ${leader} is down.*losing one more stops writes\\.$`),
  )
  await expect.poll(() => termOf(page)).toBeGreaterThan(term)
  await expect(page.getByRole('list', { name: 'Fault impact' })).toContainText(
    new RegExp(`${leader}.* killed.*Without a leader for [\\d.]+ m?s\\.`),
  )

  await expect.poll(notifications.bodies, { timeout: 30_000 }).toEqual([expect.stringContaining(killed)])
  await notifications.pressLast()
  const card = page.getByRole('article').filter({ hasText: killed })
  await expect(card).toBeFocused()
  await expect(card).toContainText(/n\d took over after .+ in term \d+\./)
  await expect(card).toContainText(`${leader} is not responding`)
  await lookAt(page, 'card-en')
  await card.getByRole('button', { name: 'Report…' }).press('Tab')
  await expect(card.getByRole('button', { name: 'Save recording…' })).toBeFocused()
  // An outage's figure is a stop too, unless it is its own only bound.
  for (const next of [
    ...(await card.getByTitle('Show the bounds').all()),
    card.getByRole('button', { name: 'Open the Lab' }),
  ]) {
    await page.keyboard.press('Tab')
    await expect(next).toBeFocused()
  }
  await card.getByRole('button', { name: 'Report…' }).press('Enter')
  await page.getByRole('menuitem', { name: 'Copy the report' }).press('Enter')
  await expect
    .poll(copied)
    .toMatch(new RegExp(`^# [\\d:]+ [^]+\\*\\*Ended\\*\\*: ongoing[^]+${killed}\\. n\\d took over[^]+## Timeline`))
  await card.getByRole('button', { name: 'Go to this time' }).press('Enter')
  await expect(page.getByText(/^Viewing /)).toBeVisible()
  const drawnDown = page
    .locator('.stage:not(.loading)')
    .getByRole('button', { name: new RegExp(`^${leader} `) })
    .filter({ has: page.locator('.down') })
  await expect(drawnDown).toBeVisible()
  await page.keyboard.press('End')
  await goTo(page, 'Alerts and events')
  await expect(page.getByRole('main').getByRole('button', { name: leader, expanded: true }).first()).toBeVisible()
  await page.screenshot({ path: screenshotPath('night-events-en') })
  await page
    .getByRole('listitem')
    .filter({ hasText: `${leader} is not responding` })
    .getByRole('link', { name: 'Open the incident' })
    .first()
    .click()
  await acknowledgeAndSilence(page, card)

  await chooseLanguage(page, 'zh-CN')
  await page.evaluate((hash) => {
    location.hash = hash
  }, lab)
  await page.getByRole('group', { name: leader }).getByRole('button', { name: '启动', exact: true }).click()
  await expect
    .poll(notifications.bodies, { timeout: 45_000 })
    .toEqual([expect.any(String), expect.stringMatching(`结束.*${leader} 在实验室`)])
  await notifications.pressLast()
  const past = page.getByRole('article').filter({ hasText: `${leader} 在实验室` })
  await expect(past).toBeFocused()
  await past.getByRole('button', { name: '报告…' }).click()
  await page.getByRole('menuitem', { name: '复制报告' }).click()
  const title = (await past.getAttribute('aria-label')) ?? ''
  await expect.poll(copied).toMatch(/\*\*结束\*\*：\d{4}年[^]+## 时间线/)
  await page.screenshot({ path: screenshotPath('night-card-zh-CN') })
  // The member is back, and the drawing shows it as it was.
  await past.getByRole('button', { name: '跳转到该时刻' }).click()
  await expect(drawnDown).toBeVisible()
  await lookAt(page, 'moment-zh-CN')
  await page.keyboard.press('End')
  await expect(past).toBeHidden()
  await page.locator('.time-bar').getByRole('button', { name: title }).press('Enter')
  await expect(past).toBeVisible()
  expect(quorate.complaints).toEqual([])
})
