/** A Linux desktop session of its own: a home folder and a bus, and on request a tray and a real gnome-keyring. */
import { execFile, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'

export type DesktopSession = Awaited<ReturnType<typeof startDesktopSession>>

export async function startDesktopSession() {
  const home = mkdtempSync(path.join(tmpdir(), 'quorate-home-'))
  const environment = {
    HOME: home,
    XDG_CONFIG_HOME: home,
    XDG_DATA_HOME: home,
    XDG_RUNTIME_DIR: home,
    XDG_CURRENT_DESKTOP: 'GNOME',
    DBUS_SESSION_BUS_ADDRESS: `unix:path=${home}/bus`,
  }
  const env = { ...process.env, ...environment }
  const children: ChildProcess[] = []
  const start = (program: string, ...args: string[]) => {
    const child = spawn(program, args, { env, stdio: ['pipe', 'pipe', 'ignore'] })
    children.push(child)
    return child
  }
  const gdbus = async (verb: string, ...args: string[]): Promise<string> =>
    (await promisify(execFile)('gdbus', [verb, '--session', ...args], { env })).stdout
  // It starts no service by itself.
  writeFileSync(
    `${home}/bus.conf`,
    `<busconfig><listen>${environment.DBUS_SESSION_BUS_ADDRESS}</listen><policy context="default">
      <allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>`,
  )
  await once(start('dbus-daemon', `--config-file=${home}/bus.conf`, '--print-address').stdout, 'data')
  return {
    home,
    environment,
    start,
    async startKeyring(): Promise<void> {
      start('gnome-keyring-daemon', '--foreground', '--unlock', '--components=secrets').stdin.end('login password')
      await gdbus('wait', '--timeout=60', 'org.freedesktop.secrets')
    },
    async startTray() {
      const panel = start('/usr/bin/python3', path.join(import.meta.dirname, 'panel.py'))
      let [name, object] = ['', '']
      createInterface(panel.stdout).on('line', (line) => ([name = '', object = ''] = line.split(' ')))
      await gdbus('wait', '--timeout=60', 'org.kde.StatusNotifierWatcher')
      const call = (...method: string[]): Promise<string> => gdbus('call', '-d', name, '-o', object, '-m', ...method)
      const ownerOf = ['-d', 'org.freedesktop.DBus', '-o', '/', '-m', 'org.freedesktop.DBus.GetConnectionUnixProcessID']
      return {
        toolTip: () =>
          call('org.freedesktop.DBus.Properties.Get', 'org.kde.StatusNotifierItem', 'ToolTip').catch(String),
        pid: async () => Number(/ (\d+)/.exec(await gdbus('call', ...ownerOf, name))?.[1]),
        click: () => call('org.kde.StatusNotifierItem.Activate', 'int32 0', 'int32 0'),
      }
    },
    close(): void {
      for (const child of children.reverse()) child.kill('SIGKILL')
      rmSync(home, { recursive: true, force: true, maxRetries: 10 })
    },
  }
}
