/** What can be said of the security policy by reading the sources. The rest is shown by test/e2e/security.spec.ts. */
import { describe, expect, it } from 'vitest'
import { DESKTOP_CHANNELS } from '#contract/desktop-api'
import { desktopContract } from '#contract/desktop'
import { read, under } from './project'

const sources = under('src', /\.(ts|vue|html)$/).filter(({ name }) => !name.endsWith('.test.ts'))
const naming = (pattern: RegExp): string[] =>
  sources.filter(({ name }) => pattern.test(read(name))).map(({ name }) => name)

describe('the doors of the main process', () => {
  it('are opened in one file', () => {
    expect(naming(/\bipcMain\b/)).toEqual(['src/main/desktop/ipc.ts'])
    expect(naming(/\bipcRenderer\b/)).toEqual(['src/preload/index.ts'])
    expect(naming(/sendSync|ipcRenderer\.(sendTo|sendToHost)/)).toEqual([])
  })

  it('are these and no others', () => {
    expect(Object.values(DESKTOP_CHANNELS).sort()).toEqual([
      'desktop.choosePath',
      'desktop.connect',
      'desktop.openLink',
      'desktop.openPage',
      'desktop.openRecording',
      'desktop.openTextFile',
      'desktop.port',
      'desktop.readLog',
      'desktop.saveFile',
      'desktop.showCluster',
      'desktop.startAtLogin',
    ])
    expect(Object.keys(desktopContract).sort()).toEqual([
      'desktop.choosePath',
      'desktop.openRecording',
      'desktop.openTextFile',
      'desktop.readLog',
      'desktop.saveFile',
      'desktop.startAtLogin',
    ])
  })

  it('lead outside in one file', () => {
    expect(naming(/\bshell\b.*from 'electron'/)).toEqual(['src/main/desktop/open-external.ts'])
    expect(naming(/openPath|showItemInFolder/)).toEqual([])
  })

  it('are given to the page by a script that can be read at a glance', () => {
    expect(read('src/preload/index.ts').split('\n').length).toBeLessThan(60)
  })
})

describe('pages', () => {
  it('come from the own scheme', () => expect(naming(/\.loadFile\(|['"`]file:\/\//)).toEqual([]))

  it('keep every wall', () => {
    expect(
      naming(
        /sandbox:\s*false|contextIsolation:\s*false|nodeIntegration\w*:\s*true|webSecurity:\s*false|webviewTag:\s*true|bypassCSP|allowServiceWorkers/,
      ),
    ).toEqual([])
    expect(naming(/appendSwitch\(['"]no-sandbox/)).toEqual([])
  })

  it('never take text for markup', () =>
    expect(naming(/v-html|\binnerHTML\b|\bouterHTML\b|insertAdjacentHTML|document\.write\b/)).toEqual([]))

  it('register one scheme, once', () =>
    expect(naming(/registerSchemesAsPrivileged/)).toEqual(['src/main/desktop/scheme.ts']))
})

describe('other hosts', () => {
  it('are connected to by ssh2 in one file, which checks their keys', () =>
    expect(naming(/\bClient\b[^]*from 'ssh2'[^]*new Client\(|ssh2\.Client/)).toEqual([
      'src/main/ssh/transport/ssh2.ts',
    ]))

  it('get one fixed command', () =>
    expect(read('src/main/ssh/transport/ssh2.ts').match(/client\.(exec|shell)\([^,]*/g)).toEqual([
      'client.exec(SHELL_COMMAND',
    ]))

  it('are asked for no privilege, and for nothing that starts by itself', () => {
    const onHosts = (pattern: RegExp): string[] => naming(pattern).filter((name) => /\/hosts?\//.test(name))
    expect(onHosts(/\b(doas|setuid|crontab|authorized_keys|systemctl\W+enable)\b/)).toEqual([])
    // With the user's approval, detection reads a member's unit, and proposes its host commands.
    expect(onHosts(/\b(sudo|systemctl)\b/).filter((name) => !name.includes('/hosts/detection/'))).toEqual([])
  })
})
