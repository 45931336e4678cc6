/** The app on a Linux desktop: its menu, the tray, start at login, the keyring and the login shell. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { promisify } from 'node:util'
import type { ElectronApplication } from '@playwright/test'
import { startRedis } from '../integration/engines/support/lone-redis'
import { Servers } from '../integration/engines/support/servers'
import { expect, launchDesktop, processTree, test } from './support'
import { startDesktopSession, type DesktopSession } from './support/desktop-session'
import { root } from './support/places'

test.skip(process.platform !== 'linux', 'Needs a Linux desktop.')
const PATIENT = { timeout: 60_000 }

/** Answers the next dialogs with these buttons, and shows later ones. Returns a reader of their texts. */
async function answerDialogs(app: ElectronApplication, ...answers: string[]): Promise<() => Promise<string[]>> {
  const asked = await app.evaluateHandle(({ dialog }, labels) => {
    const [texts, show] = [[] as string[], dialog.showMessageBox.bind(dialog)]
    const showMessageBox = (...args: Parameters<typeof show>) => {
      const { message, detail, buttons } = args.at(-1)!
      const label = labels[texts.push(`${message}\n${detail}`) - 1]
      return label === undefined ? show(...args) : Promise.resolve({ response: buttons?.indexOf(label) })
    }
    Object.assign(dialog, { showMessageBox })
    return texts
  }, answers)
  return () => asked.jsonValue()
}

const closeWindow = (app: ElectronApplication) =>
  app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close())
const windowCount = (app: ElectronApplication) =>
  app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows().length)
const labelOf = (app: ElectronApplication, id: string) =>
  app.evaluate(({ Menu }, item) => Menu.getApplicationMenu()?.getMenuItemById(item)?.label, id)

async function choose(app: ElectronApplication, id: string): Promise<void> {
  await expect.poll(() => labelOf(app, id)).toBeDefined()
  await app.evaluate(({ Menu }, item) => void Menu.getApplicationMenu()?.getMenuItemById(item)?.click(), id)
}

test('without a tray closing asks, the menu opens the window again, and a signal waits for no dialog', async () => {
  const { app } = await launchDesktop({ environment: { DBUS_SESSION_BUS_ADDRESS: 'disabled:' } })
  const asked = await answerDialogs(app, 'Cancel', 'Keep Monitoring')
  await closeWindow(app)
  await expect.poll(asked).toEqual([expect.stringContaining('no system tray')])
  expect(await windowCount(app)).toBe(1)
  await closeWindow(app)
  await expect.poll(() => windowCount(app)).toBe(0)

  const [page] = await Promise.all([app.waitForEvent('window'), choose(app, 'attach')])
  await expect(page).toHaveURL(/attach/, PATIENT)
  for (const id of ['incidents', 'hosts', 'services', 'functions', 'guide', 'troubleshooting', 'settings']) {
    await choose(app, id)
    await expect(page).toHaveURL(new RegExp(id))
  }
  await page.keyboard.press('Control+K')
  await page.getByRole('dialog').getByRole('combobox').fill('简体中文')
  await page.getByRole('option', { name: '简体中文' }).first().click()
  await expect.poll(() => labelOf(app, 'quit')).toBe('退出 Quorate')

  await closeWindow(app)
  await expect.poll(async () => (await asked())[2]).toContain('没有托盘')
  const child = app.process()
  child.kill('SIGTERM')
  expect((await once(child, 'exit'))[0]).toBe(0)
})

test.describe('in a session @variant', () => {
  test.slow()
  let session: DesktopSession
  test.beforeEach(async () => void (session = await startDesktopSession()))
  test.afterEach(() => session.close())
  const data = (): string => path.join(session.home, 'my $data')
  const quorate = async (words: string, input = ''): Promise<string> => {
    const argv = words.split(' ').flatMap((word) => (word === 'DATA' ? ['--data', data()] : word.replace('+', ' ')))
    const running = promisify(execFile)(process.execPath, [path.join(root, 'out/main/cli.js'), ...argv])
    running.child.stdin?.end(input)
    return (await running).stdout
  }

  test('the tray shows the worst state, Quit says what stops, and the next login opens no window', async () => {
    const tray = await session.startTray()
    const { app } = await launchDesktop({ firstCluster: true, dataDirectory: data(), environment: session.environment })
    const asked = await answerDialogs(app, 'Keep Monitoring', 'Cancel', 'Quit Quorate')
    await expect.poll(tray.toolTip, PATIENT).toContain('Healthy: Local cluster')
    await closeWindow(app)
    await expect.poll(() => windowCount(app)).toBe(0)
    await quorate('cluster fault kill Local+cluster n1 DATA')
    await expect.poll(tray.toolTip, PATIENT).toContain('At risk: Local cluster')

    const [page] = await Promise.all([app.waitForEvent('window'), tray.click()])
    await choose(app, 'settings')
    await page.getByLabel('Start at login').click()
    const entry = path.join(session.home, 'autostart/quorate.desktop')
    await expect.poll(() => existsSync(entry)).toBe(true)
    await closeWindow(app)
    await expect.poll(() => windowCount(app)).toBe(0)
    await quorate('alerts receivers add --name pager DATA -- cat')
    await choose(app, 'quit')
    await expect
      .poll(asked)
      .toEqual([
        expect.stringContaining('in the tray'),
        expect.stringMatching(/^Quit.*alerts for Local cluster.*Alerts to pager.*members of Local cluster/s),
      ])
    await Promise.all([once(app.process(), 'exit'), choose(app, 'quit')])

    session.start('gio', 'launch', entry)
    await expect.poll(tray.toolTip, PATIENT).toContain('Local cluster')
    const pid = await tray.pid()
    const commands = processTree(pid).map(({ command }) => command)
    process.kill(pid)
    expect(commands.join()).not.toContain('--type=renderer')
    await expect.poll(() => processTree(pid).length).toBeLessThan(2)
  })

  // Playwright would turn the keyring off.
  test("a password survives a restart in gnome-keyring, and a receiver is found on the login shell's PATH", async () => {
    const [servers, password] = [new Servers('keyring'), 'correct-horse']
    const endpoint = await startRedis(servers, 'redis', (port) => ['--port', port, '--requirepass', password])
    writeFileSync(path.join(session.home, '.profile'), 'export PATH="$HOME:$PATH" SSH_AUTH_SOCK=/from/profile')
    writeFileSync(path.join(session.home, 'page-me'), '#!/bin/sh\necho $SSH_AUTH_SOCK >"$HOME/paged"', { mode: 0o755 })
    await session.startKeyring()
    const tray = await session.startTray()
    const switches = ['--start-in-tray', '--no-sandbox-cluster', '--no-sandbox', `--data=${data()}`]
    const start = () => session.start('env', 'SHELL=/bin/sh', process.env['ELECTRON_EXEC_PATH']!, root, ...switches)
    const first = start()
    await expect.poll(tray.toolTip, PATIENT).toContain('No cluster')
    await quorate(`cluster attach redis://${endpoint} cache --password-file - DATA`, password)
    await quorate('alerts receivers add --name pager DATA -- page-me')
    await quorate('alerts receivers test pager DATA')
    expect(readFileSync(path.join(session.home, 'paged'), 'utf8')).toBe('/from/profile\n')
    first.kill()
    await once(first, 'exit')
    expect(readFileSync(path.join(data(), 'clusters.json'), 'utf8')).not.toContain(password)

    start()
    await expect.poll(tray.toolTip, PATIENT).toContain('Healthy: cache')
    await servers.close()
  })
})
