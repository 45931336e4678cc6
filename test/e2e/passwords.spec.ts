/** The password of a real Redis outlasts a changed address, and restarts without a secret store. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { RedisSentinel } from '../integration/engines/support/redis-sentinel'
import { MONITOR, redisInstalled } from '../integration/engines/support/redis-servers'
import { expect, test } from './support'
import { goTo, inBothThemes, openCluster, sentence } from './support/story'

test(
  'a password is kept, asked for after a restart, and read from a file',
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
      await expect(page.getByLabel('Password file')).toBeVisible()
      await press('Attach')
      await goTo(page, 'Settings')
      await press('Edit connection')
      await page.getByLabel('Address').fill(`redis://${redis.sentinels.join()}`)
      await press('Save')
      await inBothThemes(page, 'connection')
      await press('Keep them and save')
      await expect(page.getByRole('region', { name: 'Monitoring' })).toContainText(
        `${redis.sentinels[2]} · ${MONITOR.user} · password held`,
      )

      page = await quorate.restart()
      await press('Enter passwords')
      await page.getByLabel('cache: Password').fill(MONITOR.password)
      await inBothThemes(page, 'passwords')
      await press('Test and save')
      await openCluster(page, 'cache')
      await expect(sentence(page)).toContainText('Writes go on')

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
      await expect(sentence(page)).toContainText('Writes go on')
      expect(quorate.complaints).toEqual([])
    } finally {
      await redis.close()
    }
  },
)
