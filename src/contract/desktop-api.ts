/**
 * The API that the preload script exposes as `window[DESKTOP_API]`: a frozen object with exactly these functions.
 * Absent in a browser. Separate from desktop.ts so that the preload script bundles no schemas.
 */
import type { Result } from '#core/base'

/** The name under which the preload script exposes the desktop to the page. */
export const DESKTOP_API = 'quorateDesktop'

/** The data of the window message that delivers a MessagePort to the console service. */
export const PORT_MESSAGE = 'quorate:console-port'

/** Sent by the File menu in place of a page's path. */
export const OPEN_RECORDING = 'open-recording'

export interface DesktopApi {
  /** process.platform of the machine: 'darwin' shows Command instead of Ctrl. */
  readonly platform: string
  /** Prompts for a path and writes the file. The path is null if the user cancelled. */
  saveFile(suggestedName: string, content: string | Uint8Array): Promise<Result<{ readonly path: string | null }>>
  /** Prompts for a text file and reads it. Null if the user cancelled. */
  openTextFile(title: string): Promise<Result<{ readonly name: string; readonly text: string } | null>>
  /** Prompts for a recording, and reads it as base64. Null if the user cancelled. */
  openRecording(): Promise<Result<{ readonly name: string; readonly content: string } | null>>
  /** Prompts for the path of a file, without reading or writing it. Null if the user cancelled. */
  choosePath(title: string, mode: 'open' | 'save'): Promise<Result<string | null>>
  /** Returns the latest entries of the error log, newest first. */
  readLog(): Promise<Result<string>>
  /** Returns whether the app starts at login, after setting that if `isOn` is given. Null if it cannot be set. */
  startAtLogin(isOn?: boolean): Promise<Result<boolean | null>>
  /**
   * Requests a connection to the console service. Once the service runs, the window receives a message event with data
   * PORT_MESSAGE and one MessagePort (check `event.source === window`), which carries ClientMessage and ServerMessage.
   * If that port closes, the service has exited and is restarting: request a new one.
   */
  connect(): void
  /**
   * Called when the user clicks a notification about a cluster or one of its incidents. A new listener replaces the
   * previous one.
   */
  onShowCluster(listener: (clusterId: string, incidentId: string | null) => void): void
  /**
   * Called with a `quorate:` link that the system passed to the app. The link is untrusted. A new listener replaces the
   * previous one.
   */
  onOpenLink(listener: (link: string) => void): void
  /** Called with the path of a page that the user chose in a menu. A new listener replaces the previous one. */
  onOpenPage(listener: (path: string) => void): void
}

/** All IPC channels between the preload script and the main process. */
export const DESKTOP_CHANNELS = {
  saveFile: 'desktop.saveFile',
  openTextFile: 'desktop.openTextFile',
  openRecording: 'desktop.openRecording',
  choosePath: 'desktop.choosePath',
  readLog: 'desktop.readLog',
  startAtLogin: 'desktop.startAtLogin',
  connect: 'desktop.connect',
  /** From the main process, with one port. */
  port: 'desktop.port',
  /** From the main process, with a cluster's id, and an incident's id or null. */
  showCluster: 'desktop.showCluster',
  /** From the main process, with a `quorate:` link. */
  openLink: 'desktop.openLink',
  /** From the main process, with a page's path. */
  openPage: 'desktop.openPage',
} as const
