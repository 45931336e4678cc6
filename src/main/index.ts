/**
 * The desktop app: what has to happen before Electron is ready, in its order, and the events of its life. In a package,
 * also the way to the command line.
 */
import { chmodSync, mkdirSync } from 'node:fs'
import path from 'node:path'
import { app, dialog } from 'electron'
import { Desktop } from './desktop/app'
import { DEBUG_SWITCHES, readArguments } from './desktop/arguments'
import { openErrorLog } from './desktop/error-log'
import type { ErrorLog } from './desktop/error-log'
import { registerAppScheme } from './desktop/scheme'
import { hardenEverything } from './desktop/security'
import { runInTerminal } from './desktop/terminal'
import { isPackaged, LINK_SCHEME, linkAmong, roleOf } from './installed'

const EXIT_USAGE = 2
const EXIT_REFUSED = 64
const EXIT_NO_DATA_FOLDER = 73
const EXIT_BROKEN = 70

/** The person's own folder, closed to everybody else. Chromium keeps its caches in a folder of their own inside. */
function prepareDataDirectory(wanted: string | null): string {
  const directory = wanted ?? app.getPath('userData')
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 })
    chmodSync(directory, 0o700)
  } catch (error) {
    dialog.showErrorBox(
      'Quorate',
      `The data folder ${directory} cannot be used: ${error instanceof Error ? error.message : String(error)}`,
    )
    app.exit(EXIT_NO_DATA_FOLDER)
  }
  // The lock of the single instance lies in here too: one app for each data folder.
  app.setPath('userData', directory)
  app.setPath('sessionData', path.join(directory, 'chromium'))
  app.setPath('crashDumps', path.join(directory, 'crashes'))
  return directory
}

/** A state that nobody thought of: written down, and the app ends rather than go on with it. */
function endOnBrokenInvariants(log: ErrorLog): void {
  process.on('uncaughtException', (error) => {
    log.write('uncaught exception', error)
    console.error(error)
    app.exit(EXIT_BROKEN)
  })
  process.on('unhandledRejection', (reason) => log.write('unhandled rejection', reason))
}

/** The page loads nothing from a network, so a process for that guards nothing (ADR 26). */
function runNetworkInMain({ commandLine } = app): void {
  commandLine.appendSwitch(
    'enable-features',
    [commandLine.getSwitchValue('enable-features'), 'NetworkServiceInProcess2'].filter(Boolean).join(),
  )
}

function refuse(why: string, exitCode: number): void {
  console.error(why)
  app.exit(exitCode)
}

const hasDisplay = (): boolean =>
  process.platform !== 'linux' ||
  ['DISPLAY', 'WAYLAND_DISPLAY'].some((name) => process.env[name]) ||
  ['ozone-platform', 'display'].some((name) => app.commandLine.hasSwitch(name))

function runDesktop(): void {
  const { dataDirectory: wanted, firstCluster } = readArguments(process.argv.slice(1), process.cwd())
  const dataDirectory = prepareDataDirectory(wanted)
  if (!app.requestSingleInstanceLock()) {
    app.quit()
    return
  }
  const log = openErrorLog(dataDirectory)
  endOnBrokenInvariants(log)
  runNetworkInMain()
  registerAppScheme()
  hardenEverything(log)
  let firstLink = linkAmong(process.argv)
  let openLink = (link: string | null): void => void (firstLink = link)
  // On macOS the link that starts the app comes before `ready`.
  app.on('open-url', (event, url) => {
    event.preventDefault()
    openLink(linkAmong([url]))
  })
  // On Linux and macOS the package names the scheme.
  if (isPackaged && process.platform === 'win32') app.setAsDefaultProtocolClient(LINK_SCHEME)
  // `ready` is held back until this module is evaluated, so it must not be awaited at its top level.
  void app.whenReady().then(() => {
    // A link starts no cluster, not even the first one.
    const desktop = new Desktop({
      out: path.join(import.meta.dirname, '..'),
      dataDirectory,
      firstCluster: firstCluster && firstLink === null,
      log,
    })
    openLink = (link) => (link === null ? desktop.show() : desktop.openLink(link))
    app.on('second-instance', (_event, argv) => openLink(linkAmong(argv)))
    app.on('activate', () => desktop.show())
    app.on('before-quit', (event) => desktop.beforeQuit(event))
    app.on('window-all-closed', () => {
      if (process.platform !== 'darwin') app.quit()
    })
    desktop.start()
    if (firstLink !== null) desktop.openLink(firstLink)
  })
}

const debugSwitch = isPackaged ? DEBUG_SWITCHES.find((name) => app.commandLine.hasSwitch(name)) : undefined
const role = roleOf(isPackaged ? process.argv.slice(1) : [])
if (debugSwitch !== undefined)
  refuse(`Quorate does not start with --${debugSwitch}: it would let other programs control it.`, EXIT_REFUSED)
else if (role.kind !== 'window') await runInTerminal(path.join(import.meta.dirname, `${role.kind}.js`), role.words)
else if (hasDisplay()) runDesktop()
else
  refuse(
    '✗ There is no display for the window.\n  What to do: run `quorate serve` for a browser, or see `quorate --help`.',
    EXIT_USAGE,
  )
