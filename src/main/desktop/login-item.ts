/** Start at login. The system holds the setting, so that a change in its own settings shows here too. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { app } from 'electron'
import { isPackaged, nativeBinding } from '../installed'
import { readRegularTextFileSync } from '../text-file'

const START_IN_TRAY = 'start-in-tray'
const ENTRY_BYTES_MAX = 64 * 1024

const autostartFile = (): string => path.join(app.getPath('appData'), 'autostart', 'quorate.desktop')

const startArguments = (): string[] => [
  ...(isPackaged ? [] : [app.getAppPath()]),
  ...process.argv.filter((each) => /^--(password-store=|no-sandbox(-cluster)?$)/.test(each)),
  `--data=${app.getPath('userData')}`,
  `--${START_IN_TRAY}`,
]

/** Windows joins them into one line. macOS passes none. */
const loginItem = (): { args: string[] } => ({ args: startArguments().map((each) => `"${each}"`) })

/** The Desktop Entry specification escapes twice: for the command line, then for the file. */
const quoteForEntry = (word: string): string =>
  `"${word.replace(/["`$\\]/g, '\\$&')}"`.replace(/[\\%]/g, '$&$&').replaceAll('\n', '\\n')

function desktopEntry(): string {
  const binding = isPackaged ? null : nativeBinding()
  const command = [
    ...(binding === null ? [] : ['env', `QUORATE_SQLITE_BINDING=${binding}`]),
    (isPackaged && process.env['APPIMAGE']) || process.execPath,
    ...startArguments(),
  ]
  return `[Desktop Entry]\nType=Application\nName=Quorate\nIcon=quorate\nExec=${command.map(quoteForEntry).join(' ')}\n`
}

/** Null for a checkout on macOS, where the system would start a bare Electron. */
export function startsAtLogin(): boolean | null {
  if (process.platform === 'darwin' && !isPackaged) return null
  if (process.platform !== 'linux') return app.getLoginItemSettings(loginItem()).openAtLogin
  const entry = readRegularTextFileSync(autostartFile(), { bytesMax: ENTRY_BYTES_MAX })
  return entry.ok && !/^(Hidden=true|X-GNOME-Autostart-enabled=false)/m.test(entry.value)
}

/** Throws on a disk error. */
export function setStartsAtLogin(openAtLogin: boolean): void {
  if (process.platform !== 'linux') return app.setLoginItemSettings({ ...loginItem(), openAtLogin })
  if (!openAtLogin) return rmSync(autostartFile(), { force: true })
  mkdirSync(path.dirname(autostartFile()), { recursive: true })
  writeFileSync(autostartFile(), desktopEntry())
}

export const startsInTray = (): boolean =>
  app.commandLine.hasSwitch(START_IN_TRAY) ||
  (process.platform === 'darwin' && app.getLoginItemSettings().wasOpenedAtLogin)
