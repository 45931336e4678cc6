/** One night in the real window: a notification, its card, the moment, the report. It begins in English and ends in Chinese. */
import type { ElectronApplication, Page } from '@playwright/test'
import type { Notification } from 'electron'
import { expect, screenshotPath, test } from './support'
import { accessibilityOf, chooseLanguage, goTo, leaderOf, startLocalCluster } from './support/story'

/** The screen of a test has no notification service: what would be shown there is collected. */
async function notificationsOf(app: ElectronApplication) {
  const shown = await app.evaluateHandle((electron) => {
    const list: Notification[] = []
    electron.Notification.isSupported = () => true
    electron.Notification.prototype.show = function show(this: Notification) { list.push(this) }
    return list
  })
  return { bodies: () => shown.evaluate((list) => list.map(({ body }) => body)), pressLast: () => shown.evaluate((list) => void list.at(-1)?.emit('click')) }
}

async function lookAt(page: Page, name: string): Promise<void> {
  await page.screenshot({ path: screenshotPath(`night-${name}`) })
  expect((await accessibilityOf(page)).violations).toEqual([])
}

test('the leader is killed at night: one notification, one card, the moment and the report', async ({ quorate }) => {
  test.setTimeout(180_000)
  const { page, app } = quorate
  if (app === null) throw new Error('This story needs the real window.')
  const notifications = await notificationsOf(app)
  const copied = () => app.evaluate(({ clipboard }) => clipboard.readText())
  await startLocalCluster(page)
  const leader = await leaderOf(page)
  const killed = `${leader} was killed in the Lab.`
  await goTo(page, 'Lab')
  const lab = new URL(page.url()).hash.replace(/\w+$/, 'lab')
  await page.getByRole('group', { name: `Actions on ${leader}` }).getByRole('button', { name: 'Kill' }).click()

  await expect.poll(notifications.bodies, { timeout: 30_000 }).toEqual([expect.stringContaining(killed)])
  await notifications.pressLast()
  const card = page.getByRole('article', { name: killed })
  await expect(card).toBeFocused()
  await expect(card).toContainText(/n\d took over after .+ in term \d+\./)
  await expect(card).toContainText(`${leader} does not answer`)
  await lookAt(page, 'card-en')
  for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key)
  await expect.poll(copied).toMatch(new RegExp(`^# [\\d:]+ ${killed}\\n\\nn\\d took over[^]+\\*\\*Ended\\*\\*: not yet[^]+## How it went`))
  for (const key of ['Shift+Tab', 'Enter']) await page.keyboard.press(key)
  await expect(page.getByText(/^Viewing /)).toBeVisible()
  const drawnDown = page.locator('.stage:not(.loading)').getByRole('button', { name: new RegExp(`^${leader} `) }).locator('.glyph-down')
  await expect(drawnDown).toBeVisible()
  await page.keyboard.press('End')
  await goTo(page, 'Events')
  await expect(page.getByRole('main').getByRole('button', { name: killed, expanded: true }).first()).toBeVisible()
  await page.screenshot({ path: screenshotPath('night-events-en') })

  await chooseLanguage(page, 'zh-CN')
  await page.evaluate((hash) => { location.hash = hash }, lab)
  await page.getByRole('group', { name: leader }).getByRole('button', { name: '启动', exact: true }).click()
  await expect.poll(notifications.bodies, { timeout: 45_000 }).toEqual([expect.any(String), expect.stringMatching(`结束.*${leader} 在实验室`)])
  await notifications.pressLast()
  const past = page.getByRole('article', { name: `${leader} 在实验室` })
  await expect(past).toBeFocused()
  await past.getByRole('button', { name: '复制报告' }).click()
  await expect.poll(copied).toMatch(/\*\*结束\*\*：\d{4}年[^]+## 经过/)
  await page.screenshot({ path: screenshotPath('night-card-zh-CN') })
  // The member is back, and the drawing shows it as it was.
  await past.getByRole('button', { name: '查看那一刻' }).click()
  await expect(drawnDown).toBeVisible()
  await lookAt(page, 'moment-zh-CN')
  expect(quorate.complaints).toEqual([])
})
