/** A switchover of a real Redis with Sentinel, from the read-only cluster to the audit log. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { RedisSentinel } from '../integration/engines/support/redis-sentinel'
import { ADMIN_PASSWORD, MONITOR, redisInstalled } from '../integration/engines/support/redis-servers'
import { expect, test } from './support'
import { command } from './support/command'
import { accessibilityOf, goTo, inBothThemes, openCluster, operate } from './support/story'

test('a switchover is planned, allowed, applied and audited', async ({ quorate }) => {
  test.skip(!redisInstalled())
  const { page, dataDirectory } = quorate
  const redis = await RedisSentinel.start()
  try {
    const password = path.join(dataDirectory, 'password')
    writeFileSync(password, MONITOR.password, { mode: 0o600 })
    const login = ['--user', MONITOR.user, '--password-file', password]
    await command(quorate, 'cluster', 'attach', `redis://${redis.sentinels.join()}`, 'shop', ...login)
    await openCluster(page, 'shop')
    await goTo(page, 'Settings')
    await page.getByRole('button', { name: 'Edit: Operator login' }).press('Enter')
    await page.getByLabel('User').fill('default')
    await page.getByLabel('Password').fill(ADMIN_PASSWORD)
    await page.keyboard.press('Enter')
    await expect(page.getByRole('dialog')).toBeHidden()

    const candidate = redis.data[2] ?? ''
    await page.getByRole('button', { name: 'Operate' }).press('Enter')
    await page.getByRole('menuitem', { name: 'Switch over' }).press('Enter')
    const dialog = page.getByRole('dialog', { name: 'Switch over · shop' })
    const apply = dialog.getByRole('button', { name: 'Apply' })
    await dialog.getByLabel('Hand over to').selectOption({ label: `${candidate} · Replica` })
    await expect(dialog).toContainText('This cluster is read-only.')
    await expect(apply).toBeDisabled()
    await dialog.getByRole('button', { name: 'Allow operations' }).press('Enter')
    await dialog.getByLabel('Reason').fill('kernel update')
    // The sentinels take a moment to learn about their replicas.
    await expect(async () => {
      await dialog.getByRole('button', { name: 'Plan again' }).click()
      await expect(apply).toBeEnabled({ timeout: 5_000 })
    }).toPass()
    expect((await accessibilityOf(page)).violations).toEqual([])
    await inBothThemes(page, 'operation-plan')

    await apply.press('Enter')
    await expect(dialog).toContainText('Quorate confirmed that every step took effect.', { timeout: 45_000 })
    await expect(dialog).toContainText('Writes were paused for')
    expect(await redis.primary()).toBe(candidate)
    await page.keyboard.press('Escape')

    await operate(page, 'Retire')
    const retirable = page.getByRole('dialog').getByLabel('Member').getByRole('option')
    await expect(retirable).toHaveText([/^Choose/, /Replica$/, /Replica$/])
    await page.keyboard.press('Escape')

    await goTo(page, 'Operations')
    await expect(page.getByRole('row', { name: /Done.*kernel update/ })).toBeVisible()
    await goTo(page, 'Audit log')
    for (const entry of [
      /Change mode.*Operations allowed/,
      /Apply plan.*kernel update/,
      /Operation ended.*Operation: Switch over.*Done/,
    ])
      await expect(page.getByRole('row', { name: entry })).toBeVisible()
    await expect(page.getByRole('main')).not.toContainText(ADMIN_PASSWORD)
    await page.getByRole('button', { name: 'Verify' }).click()
    await expect(page.getByText('The audit log is intact.')).toBeVisible()
    expect(quorate.complaints).toEqual([])
  } finally {
    await redis.close()
  }
})
