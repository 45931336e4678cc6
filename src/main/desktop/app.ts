/** The desktop app once Electron is ready. It starts the console service and opens the window. */
import path from 'node:path'
import { app, dialog, nativeTheme, session } from 'electron'
import type { BrowserWindow } from 'electron'
import { nativeBinding } from '../installed'
import { bindDesktop } from './ipc'
import { desktopCalls } from './calls'
import { ConsoleProcess } from './console-process'
import type { ErrorLog } from './error-log'
import { firstPaint } from './first-paint'
import { bringToFront, openWindow, preloadScript, showIn } from './main-window'
import { setMenu } from './menu'
import { notify, type Notice } from './notifications'
import { serveApp } from './scheme'
import { reportStartupTiming } from './startup-timing'
import { WindowStateFile } from './window-state'
import { desktopMessagesFor } from './messages'

export interface DesktopSettings {
  /** The build's `out` folder. */
  readonly out: string
  readonly dataDirectory: string
  readonly firstCluster: boolean
  readonly log: ErrorLog
}

export class Desktop {
  readonly #settings: DesktopSettings
  readonly #state: WindowStateFile
  readonly #console: ConsoleProcess
  readonly #messages = desktopMessagesFor(app.getLocale())
  #window: BrowserWindow | null = null
  #quitting: 'no' | 'stopping' | 'stopped' = 'no'

  constructor(settings: DesktopSettings) {
    this.#settings = settings
    this.#state = new WindowStateFile(settings.dataDirectory)
    nativeTheme.themeSource = this.#state.state.theme
    this.#console = new ConsoleProcess(
      {
        folder: path.join(settings.out, 'main'),
        configuration: {
          kind: 'configure',
          dataDirectory: settings.dataDirectory,
          version: app.getVersion(),
          locale: app.getLocale(),
          nativeBinding: nativeBinding(),
          firstCluster: settings.firstCluster,
        },
      },
      {
        notify: (notice) => this.#notify(notice),
        badge: ({ firing }) => void app.setBadgeCount(firing),
        theme: (theme) => this.#setTheme(theme),
        confirmCommand: (...args) => this.#confirmCommand(...args),
        onFatalExit: (reason) =>
          void this.#promptRestart(this.#messages.consoleGone, reason ?? this.#messages.consoleGoneDetail, () =>
            this.#console.start(),
          ),
      },
      settings.log,
    )
  }

  /** The service starts first, because its way to the first summary is longer than the window's (ADR 26). */
  start(): void {
    this.#console.start()
    serveApp(session.defaultSession, path.join(this.#settings.out, 'renderer'))
    bindDesktop(desktopCalls(this.#settings.log), (contents) => this.#console.connect(contents), this.#settings.log)
    const window = this.#open()
    if (app.commandLine.hasSwitch('report-start')) void reportStartupTiming(window.webContents)
    void firstPaint(window).then(() => setMenu(this.#messages))
  }

  #open(): BrowserWindow {
    const window = openWindow({
      preload: preloadScript(this.#settings.out),
      icon: path.join(this.#settings.out, '..', 'resources', 'icons', '256x256.png'),
      state: this.#state,
      log: this.#settings.log,
      onCrash: (reloaded) => this.#reportCrash(reloaded),
    })
    window.once('closed', () => {
      if (this.#window === window) this.#window = null
    })
    this.#window = window
    return window
  }

  /** Brings the window to the front, opening it if necessary, and shows the given cluster or incident. */
  show(clusterId: string | null = null, incidentId: string | null = null): void {
    const window = this.#window ?? this.#open()
    if (clusterId === null) bringToFront(window)
    else showIn(window, 'showCluster', clusterId, incidentId)
  }

  openLink(link: string): void {
    showIn(this.#window ?? this.#open(), 'openLink', link)
  }

  #setTheme(theme: 'system' | 'light' | 'dark'): void {
    nativeTheme.themeSource = theme
    this.#state.change({ theme })
    this.#state.save()
  }

  #notify(notice: Notice): void {
    notify(
      notice,
      () => this.show(notice.clusterId, notice.incidentId),
      (error) => {
        this.#settings.log.write('notification not shown', error)
        this.#console.reportNotificationFailure(notice)
      },
    )
  }

  #reportCrash(reloaded: boolean): void {
    if (reloaded)
      this.#notify({
        kind: 'notify',
        title: 'Quorate',
        body: this.#messages.pageCrashed,
        clusterId: null,
        critical: false,
      })
    else
      void this.#promptRestart(this.#messages.pageGone, this.#messages.consoleGoneDetail, () =>
        this.#window?.webContents.reload(),
      )
  }

  async #promptRestart(message: string, detail: string, onRestart: () => void): Promise<void> {
    const buttons = [this.#messages.startAgain, this.#messages.quit]
    const { response } = await dialog.showMessageBox({
      type: 'error',
      title: 'Quorate',
      message,
      detail,
      buttons,
      defaultId: 0,
      cancelId: 1,
    })
    if (response === 0) onRestart()
    else app.quit()
  }

  async #confirmCommand(line: string, host?: string, purpose?: 'function'): Promise<boolean> {
    const { mayRun, mayRunDetail, mayRunOnHost, mayRunOnHostDetail, refuse, allow } = this.#messages
    const { response } = await dialog.showMessageBox({
      type: 'warning',
      title: 'Quorate',
      message: purpose === 'function' ? this.#messages.mayAddFunction : host === undefined ? mayRun : mayRunOnHost,
      detail: `${line}\n\n${host === undefined ? mayRunDetail : mayRunOnHostDetail}`,
      buttons: [refuse, allow],
      defaultId: 0,
      cancelId: 0,
    })
    return response === 1
  }

  /** Delays quitting until the service has stopped its clusters or timed out. */
  beforeQuit(event: { preventDefault(): void }): void {
    if (this.#quitting === 'stopped') return
    event.preventDefault()
    if (this.#quitting === 'stopping') return
    this.#quitting = 'stopping'
    void this.#console.stop().finally(() => {
      this.#quitting = 'stopped'
      app.quit()
    })
  }
}
