/** The setup in the window, on a real Redis: what amounts to root is a choice, and lost logins can be reset. */
import { readFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import path from 'node:path'
import { startRedis } from '../integration/engines/support/lone-redis'
import { ADMIN_PASSWORD, redisInstalled } from '../integration/engines/support/redis-servers'
import { Servers } from '../integration/engines/support/servers'
import { expect, test } from './support'
import { command } from './support/command'
import { inBothThemes, sentence, WRITABLE } from './support/story'

test('an administrator resets the logins whose passwords are lost', { tag: '@variant' }, async ({ quorate }) => {
  test.skip(!redisInstalled())
  const servers = new Servers('setup')
  try {
    const users = servers.file('users.acl', `user default on >${ADMIN_PASSWORD} ~* &* +@all\n`)
    const endpoint = await startRedis(servers, 'r1', (port) => ['--port', port, '--aclfile', users])
    const flags = [
      '--operations',
      '--skip-hosts',
      '--yes',
      '--admin-password-file',
      servers.file('admin', ADMIN_PASSWORD),
    ]
    await command(quorate, 'cluster', 'setup', `redis://${endpoint}`, 'cache', ...flags)

    const page = await quorate.restart(() =>
      rm(path.join(process.env['XDG_DATA_HOME'] ?? '', 'quorate-key', 'secret.key')),
    )
    const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click()
    await press('Enter passwords')
    await page.getByLabel(/^cache: .+ · Password/).fill('mistyped')
    await press('Test and save')
    await expect(page.getByRole('dialog').getByRole('status')).toContainText('quorate-operator')
    await inBothThemes(page, 'setup-lost')
    await press('Repeat the setup of cache…')
    await expect(page.getByText('This resets the password of quorate,')).toBeVisible()
    await page.getByLabel('Administrator’s password').fill(ADMIN_PASSWORD)
    await press('Run the plan and log in')
    await expect(page.getByText('This resets the password of quorate-operator,')).toBeVisible()
    await page.getByRole('checkbox', { name: 'Grant what amounts to root' }).click()
    await inBothThemes(page, 'setup-reset')
    await press('Approve and run the plan')
    await press('Open cache')
    await expect(sentence(page)).toHaveText(WRITABLE)
    expect(readFileSync(users, 'utf8')).toContain('+config|set')
  } finally {
    await servers.close()
  }
})
