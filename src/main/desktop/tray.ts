/** The icon in the system's tray, which shows the worst state of all clusters. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { Menu, nativeImage, Tray, type MenuItemConstructorOptions } from 'electron'
import type { Badge } from '#contract/host'
import { ICON_PIXELS, iconBitmap } from './tray-icon'

const BUS_TIMEOUT_MS = 2_000
const [WATCHER, PATH, PROPERTY] = [
  'org.kde.StatusNotifierWatcher',
  '/StatusNotifierWatcher',
  'IsStatusNotifierHostRegistered',
]
const GET = 'org.freedesktop.DBus.Properties.Get'
/** The same question, for whichever tool is installed. */
const QUERIES = {
  gdbus: ['call', '--session', '-d', WATCHER, '-o', PATH, '-m', GET, WATCHER, PROPERTY],
  'dbus-send': ['--print-reply', `--dest=${WATCHER}`, PATH, GET, `string:${WATCHER}`, `string:${PROPERTY}`],
}

/** On Linux, Electron creates an icon even if nothing shows it, as on plain GNOME. So the session bus is asked. */
async function hasTray(): Promise<boolean> {
  if (process.platform !== 'linux') return true
  // Without an address, the tools would start a bus.
  if (!/^(unix|tcp):/.test(process.env['DBUS_SESSION_BUS_ADDRESS'] ?? '')) return false
  for (const [tool, args] of Object.entries(QUERIES)) {
    try {
      return (await promisify(execFile)(tool, args, { timeout: BUS_TIMEOUT_MS })).stdout.includes('true')
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') break
    }
  }
  return false
}

interface TrayContent {
  readonly state: Badge['worst']
  readonly summary: string
  readonly menu: readonly MenuItemConstructorOptions[]
}

export class StatusTray {
  readonly #content: () => TrayContent
  readonly #onClick: () => void
  #tray: Tray | null = null

  constructor(content: () => TrayContent, onClick: () => void) {
    this.#content = content
    this.#onClick = onClick
  }

  /** Shows the icon. Returns false if the desktop has no tray at the moment. */
  async show(): Promise<boolean> {
    if (!(await hasTray())) return false
    // On macOS a click opens the menu.
    this.#tray ??= new Tray(iconOf('unknown')).on('click', () => process.platform === 'darwin' || this.#onClick())
    this.refresh()
    return true
  }

  refresh(): void {
    if (this.#tray === null) return
    const { state, summary, menu } = this.#content()
    this.#tray.setImage(iconOf(state))
    this.#tray.setToolTip(`Quorate\n${summary}`)
    this.#tray.setContextMenu(Menu.buildFromTemplate([{ label: summary, enabled: false }, ...menu]))
  }
}

const iconOf = (state: Badge['worst']): Electron.NativeImage =>
  nativeImage.createFromBitmap(iconBitmap(state), {
    width: ICON_PIXELS,
    height: ICON_PIXELS,
    scaleFactor: process.platform === 'darwin' ? 2 : 1,
  })
