/**
 * What the preload script gives to the page, as `window[DESKTOP_API]`: a frozen object with exactly these functions.
 * Absent where the page was opened in a browser. Separate from desktop.ts so that the preload script carries no
 * schemas.
 */
import type { Result } from '../core/base'

/** The name under which the preload script exposes the desktop to the page. */
export const DESKTOP_API = 'quorateDesktop'

/** Data of the window message that brings a MessagePort to the console service. */
export const PORT_MESSAGE = 'quorate:console-port'

export interface DesktopApi {
  /** process.platform of the machine: 'darwin' shows Command instead of Ctrl. */
  readonly platform: string
  /** Asks where to, and writes. A null path: the person cancelled. */
  saveFile(suggestedName: string, content: string | Uint8Array): Promise<Result<{ readonly path: string | null }>>
  /** A text file chosen by the person; null: cancelled. */
  openTextFile(title: string): Promise<Result<{ readonly name: string; readonly text: string } | null>>
  /**
   * Asks for a connection to the console service. As soon as the service runs, a message event with data PORT_MESSAGE
   * and one MessagePort arrives at the window (check `event.source === window`); ClientMessage and ServerMessage travel
   * over it. When that port closes the service has ended and is started again: ask again for a new one.
   */
  connect(): void
  /**
   * Called when the person clicked a notification of a cluster, or of one of its incidents. A later listener replaces
   * an earlier one.
   */
  onShowCluster(listener: (clusterId: string, incidentId: string | null) => void): void
  /**
   * Called with a `quorate:` link that the system handed to the app. Anybody may have written it. A later listener
   * replaces an earlier one.
   */
  onOpenLink(listener: (link: string) => void): void
}

/** Channels between the preload script and the main process; there are no others. */
export const DESKTOP_CHANNELS = {
  saveFile: 'desktop.saveFile',
  openTextFile: 'desktop.openTextFile',
  connect: 'desktop.connect',
  /** From the main process, with one port. */
  port: 'desktop.port',
  /** From the main process, with a cluster's id, and an incident's id or null. */
  showCluster: 'desktop.showCluster',
  /** From the main process, with a `quorate:` link. */
  openLink: 'desktop.openLink',
} as const
