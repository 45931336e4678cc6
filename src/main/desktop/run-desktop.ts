/** Starts the desktop app: the ordered setup that must precede Electron's `ready`, and the lifecycle events. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { app, dialog, Menu } from 'electron'
import type { Failure } from '#core/base'
import { checkFormat } from '#console/platform/data-directory/format'
import { Desktop } from './app'
import { readArguments } from './arguments'
import { openErrorLog } from './error-log'
import type { ErrorLog } from './error-log'
import { loadDesktopMessages } from './messages'
import { registerAppScheme } from './scheme'
import { hardenEverything } from './security'
import { readShellEnvironment, shellToRead } from './shell-environment'
import { isPackaged, LINK_SCHEME, findDeepLink } from '../installed'
import { output } from '../terminal/output'

/** As in scripts/package/configuration.mjs. */
const APP_ID = 'app.quorate.console'
const EXIT_NO_DATA_FOLDER = 73
const EXIT_INTERNAL_ERROR = 70

/** Creates the data directory, accessible to its owner only. Chromium's caches go into a subdirectory. */
function prepareDataDirectory(directory: string): void {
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
  // The single-instance lock is stored here too, so one app runs per data directory.
  setChromiumPaths(directory)
}

function setChromiumPaths(directory: string): void {
  app.setPath('userData', directory)
  app.setPath('sessionData', path.join(directory, 'chromium'))
  app.setPath('crashDumps', path.join(directory, 'crashes'))
}

/** Shows why the data directory is refused, and exits. A dialog needs Chromium, which must not write there. */
async function refuseDataDirectory({ code, message, hint = '' }: Failure): Promise<void> {
  output.err(`${message} ${hint}\n`)
  const scratch = mkdtempSync(path.join(tmpdir(), 'quorate-'))
  setChromiumPaths(scratch)
  await app.whenReady()
  const { newerData, unusableData, quit } = await loadDesktopMessages(app.getLocale())
  await dialog.showMessageBox({
    type: 'error',
    title: 'Quorate',
    message: code === 'newer-format' ? newerData : unusableData,
    detail: `${message}\n\n${hint}`,
    buttons: [quit],
  })
  process.once('exit', () => rmSync(scratch, { recursive: true, force: true }))
  app.exit(EXIT_NO_DATA_FOLDER)
}

/** Logs unexpected errors. An uncaught exception exits the app, so that it does not continue in an undefined state. */
function installCrashHandlers(log: ErrorLog): void {
  process.on('uncaughtException', (error) => {
    log.write('uncaught exception', error)
    output.err(`${error.stack ?? String(error)}\n`)
    app.exit(EXIT_INTERNAL_ERROR)
  })
  process.on('unhandledRejection', (reason) => log.write('unhandled rejection', reason))
}

/**
 * Runs the network service in the main process. The page loads nothing from a network, so a separate process adds no
 * protection (ADR 26).
 */
function runNetworkInMain({ commandLine } = app): void {
  commandLine.appendSwitch(
    'enable-features',
    [commandLine.getSwitchValue('enable-features'), 'NetworkServiceInProcess2'].filter(Boolean).join(),
  )
}

async function loadShellEnvironment(log: ErrorLog): Promise<Record<string, string>> {
  const shell = shellToRead()
  try {
    return shell === null ? {} : await readShellEnvironment(shell)
  } catch (error) {
    log.write("the shell's environment was not read", error)
    return {}
  }
}

/** @param out the build's `out` folder */
export function runDesktop(out: string): void {
  const { dataDirectory: requestedDirectory, firstCluster } = readArguments(process.argv.slice(1), process.cwd())
  const dataDirectory = requestedDirectory ?? app.getPath('userData')
  const format = checkFormat(dataDirectory)
  if (!format.ok) return void refuseDataDirectory(format.error)
  prepareDataDirectory(dataDirectory)
  if (!app.requestSingleInstanceLock()) {
    app.quit()
    return
  }
  const log = openErrorLog(dataDirectory)
  installCrashHandlers(log)
  const shellEnvironment = loadShellEnvironment(log)
  runNetworkInMain()
  // Otherwise Electron builds its default menu, which ours would only replace.
  Menu.setApplicationMenu(null)
  registerAppScheme()
  hardenEverything(log)
  let firstLink = findDeepLink(process.argv)
  let openLink = (link: string | null): void => void (firstLink = link)
  // On macOS the link that launches the app arrives before `ready`.
  app.on('open-url', (event, url) => {
    event.preventDefault()
    openLink(findDeepLink([url]))
  })
  // On Linux and macOS the package registers the scheme.
  if (isPackaged && process.platform === 'win32') app.setAsDefaultProtocolClient(LINK_SCHEME)
  // Windows shows notifications only under the ID of the installer's shortcut.
  if (process.platform === 'win32') app.setAppUserModelId(isPackaged ? APP_ID : process.execPath)
  // `ready` fires only after the entry module is evaluated, so it must not be awaited at the top level.
  void app.whenReady().then(async () => {
    const messages = await loadDesktopMessages(app.getLocale())
    // Opening a link never starts a cluster, not even the sandbox of the first start.
    const desktop = new Desktop({
      out,
      dataDirectory,
      firstCluster: firstCluster && firstLink === null,
      shellEnvironment,
      messages,
      log,
    })
    openLink = (link) => (link === null ? desktop.show() : desktop.openLink(link))
    app.on('second-instance', (_event, argv) => openLink(findDeepLink(argv)))
    app.on('activate', () => desktop.show())
    app.on('before-quit', (event) => desktop.beforeQuit(event))
    // Without a listener, Electron would quit.
    app.on('window-all-closed', () => undefined)
    desktop.start()
    if (firstLink !== null) desktop.openLink(firstLink)
  })
}
