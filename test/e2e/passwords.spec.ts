/** The password of a real Redis outlasts a changed address and restarts, and is asked for if its key is lost. */
import { writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import path from 'node:path'
import { RedisSentinel } from '../integration/engines/support/redis-sentinel'
import {
  ADMIN_PASSWORD,
  freeNames,
  MONITOR,
  redisInstalled,
  RedisServers,
} from '../integration/engines/support/redis-servers'
import { expect, test } from './support'
import { command } from './support/command'
import { chooseLanguage, goTo, inBothThemes, openCluster, operate, sentence, WRITABLE } from './support/story'

const keyFile = (): string => path.join(process.env['XDG_DATA_HOME'] ?? '', 'quorate-key', 'secret.key')
const loseKey = (): Promise<void> => rm(keyFile())

test(
  'a password is kept, asked for after the loss of its key, and read from a file',
  { tag: '@variant' },
  async ({ quorate }) => {
    test.skip(!redisInstalled())
    test.setTimeout(180_000)
    let { page } = quorate
    const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click()
    const redis = await RedisSentinel.start()
    try {
      await press('Add a cluster')
      await page.getByRole('menuitem', { name: 'Attach a cluster' }).click()
      await page
        .getByLabel('Paste connection details')
        .fill(`redis://${MONITOR.user}:${MONITOR.password}@${redis.sentinels[0]}`)
      await page.getByLabel('Name', { exact: true }).fill('cache')
      await press('Attach')
      await goTo(page, 'Settings')
      await press('Edit connection')
      await page.getByLabel('Address', { exact: true }).fill(`redis://${redis.sentinels.join()}`)
      await press('Save')
      await inBothThemes(page, 'connection')
      await press('Keep them and save')
      await expect(page.getByRole('region', { name: 'Monitoring' })).toContainText(
        `${redis.sentinels[2]} · ${MONITOR.user} · password stored`,
      )

      page = await quorate.restart(loseKey)
      await expect(page.getByText(keyFile())).toBeVisible()
      await press('Enter passwords')
      await page.getByLabel('cache: Password').fill(MONITOR.password)
      await inBothThemes(page, 'passwords')
      await press('Test and save')
      await openCluster(page, 'cache')
      await expect(sentence(page)).toHaveText(WRITABLE)

      const file = path.join(quorate.dataDirectory, 'password')
      writeFileSync(file, MONITOR.password, { mode: 0o600 })
      await quorate.app?.evaluate(
        ({ dialog }, chosen) =>
          void Object.assign(dialog, {
            showOpenDialog: () => Promise.resolve({ canceled: false, filePaths: [chosen] }),
            showMessageBox: (...all: { detail: string }[]) =>
              Promise.resolve({ response: Number(/^address redis:.*passwordFile \//s.test(all.at(-1)?.detail ?? '')) }),
          }),
        file,
      )
      await goTo(page, 'Settings')
      await press('Edit connection')
      await press('File…')
      await expect(page.getByText(`Read from the file ${file}`)).toBeVisible()
      await press('Save')
      await expect(page.getByRole('dialog')).toBeHidden()
      page = await quorate.restart()
      await openCluster(page, 'cache')
      await expect(sentence(page)).toHaveText(WRITABLE)
      expect(quorate.complaints).toEqual([])
    } finally {
      await redis.close()
    }
  },
)

test(
  'a plan asks for all lost passwords, and a passphrase then keeps them',
  { tag: '@variant' },
  async ({ quorate }) => {
    test.skip(!redisInstalled())
    test.setTimeout(180_000)
    const redis = new RedisServers()
    try {
      const names = await freeNames(2)
      await redis.replicate(names)
      const file = path.join(quorate.dataDirectory, 'password')
      writeFileSync(file, ADMIN_PASSWORD, { mode: 0o600 })
      const login = ['--user', 'default', '--password-file', file]
      await command(quorate, 'cluster', 'attach', `redis://${names.join()}`, 'cache', ...login)
      await command(quorate, 'cluster', 'operator', 'cache', ...login)
      await command(quorate, 'cluster', 'canary', 'cache', 'on', ...login)
      await command(quorate, 'cluster', 'mode', 'cache', 'operate')

      let page = await quorate.restart(loseKey)
      const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click()
      await press('Enter passwords')
      await expect(page.getByLabel(/^cache: .*Password/)).toHaveCount(3)
      await page.getByLabel('cache: Password').fill(ADMIN_PASSWORD)
      await press('Test and save')
      await expect(page.getByRole('dialog')).toBeHidden()
      await openCluster(page, 'cache')
      await operate(page, 'Switch over')
      await press('Enter a login…')
      for (const label of ['Login for operations', 'Canary writes']) await page.getByLabel(label).fill(ADMIN_PASSWORD)
      await inBothThemes(page, 'passwords-in-plan')
      await press('Test and save')
      await expect(page.getByRole('dialog', { name: 'Enter passwords' })).toBeHidden()
      await expect(page.getByText('is unavailable')).toHaveCount(0)
      await page.keyboard.press('Escape')

      await page.getByRole('link', { name: 'Settings' }).first().click()
      await page.getByText(keyFile(), { exact: true }).scrollIntoViewIfNeeded()
      await inBothThemes(page, 'key-file')
      await press('Set a passphrase')
      for (const label of ['Passphrase', 'Repeat the passphrase'])
        await page.getByLabel(label, { exact: true }).fill('open sesame')
      await press('Save')
      await expect(page.getByRole('dialog')).toBeHidden()
      await chooseLanguage(page, 'zh-CN')
      page = await quorate.restart()
      // The prompt opens by itself. Once it is closed, its banner stays in front of those of the symptoms.
      await expect(page.getByRole('dialog', { name: '解锁' })).toBeVisible()
      await page.keyboard.press('Escape')
      await expect(page.locator('.bands .band').first()).toContainText('解锁')
      await inBothThemes(page, 'locked')
      await press('解锁')
      await page.getByLabel('口令', { exact: true }).fill('open barley')
      await press('解锁')
      await expect(page.getByRole('dialog')).toContainText('口令错误')
      await inBothThemes(page, 'passphrase')
      await page.getByLabel('口令', { exact: true }).fill('open sesame')
      await press('解锁')
      await expect(page.getByRole('dialog')).toBeHidden()
      await chooseLanguage(page, 'en')
      await openCluster(page, 'cache')
      await expect(sentence(page)).toContainText(/^(Writes go on|Idle).*(test write|canary)/i)
      await expect(page.getByRole('button', { name: 'Enter passwords' })).toHaveCount(0)
      writeFileSync(file, 'another one')
      await command(quorate, 'unlock', '--new', '--passphrase-file', file)
      expect(quorate.complaints).toEqual([])
    } finally {
      await redis.close()
    }
  },
)
