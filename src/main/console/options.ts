/** Options that the embedding process passes to the console service. */
import type { Text, HostPort } from '#core/base'
import type { Appearance, Badge } from '#contract/host'
import type { KeyFiles, Log, SecretStore } from '#contract/ports'
import type { Config } from '#main/config'
import type { ForkAgent } from './fork'

/**
 * How much a console does. Each mode does less than the one before it.
 * - `full`: everything, until it is stopped.
 * - `command`: runs for one command. It resumes only clusters on remote hosts, and opens no metrics port.
 * - `read-only`: also starts no member and records nothing: no history, events, alerts or incidents.
 * - `history`: opens only the history and settings. No cluster is polled, and no alert fires, resolves or is sent.
 */
export type ConsoleMode = 'full' | 'command' | 'read-only' | 'history'

export const runsForCommand = (mode: ConsoleMode = 'full'): boolean => mode !== 'full'
export const isReadOnly = (mode: ConsoleMode = 'full'): boolean => mode === 'read-only' || mode === 'history'

export interface Notification {
  readonly title: string
  readonly body: string
  readonly clusterId: string | null
  /** The incident that a click on the notification opens. */
  readonly incidentId?: string
  readonly critical: boolean
}

export interface ConsoleOptions {
  /** Holds all stored data. Created if missing. */
  readonly dataDirectory: string
  readonly version: string
  /** The system language, for notifications. Defaults to English. */
  readonly locale?: string
  readonly transport: 'desktop' | 'loopback'
  /** Starts an agent on this machine. */
  readonly forkAgent: ForkAgent
  /** The build folder, with the programs that are uploaded to remote hosts. */
  readonly programs: string
  /** The system's store. */
  readonly secrets: SecretStore
  /** For the secrets that the system's store does not take. */
  readonly keyFiles?: KeyFiles
  /** Path of the native SQLite module, or null for the default. */
  readonly nativeBinding: string | null
  /** Whether to create and start a local three-node cluster in a new data directory. */
  readonly firstCluster: boolean
  /** The configuration file at the start. */
  readonly config?: Config
  /** The listeners for DNS and HTTP checks that flags set. */
  readonly discovery?: { readonly dns?: HostPort; readonly checks?: HostPort }
  /** Default: `full`. */
  readonly mode?: ConsoleMode
  /**
   * The command has no change to save, so an older data directory is not migrated and stays as it is. Requires the mode
   * `read-only` or `history`. `strictly`: a current directory is neither locked nor repaired either.
   */
  readonly onlyReads?: boolean | 'strictly'
  /** Observes clusters on remote hosts without starting members that are down. */
  readonly startsNoMember?: boolean
  /**
   * Prompts the user, outside any page, to allow a command as an alert receiver or a function, or a member's commands
   * on `host`. Without it, only the CLI can add them.
   */
  readonly mayRun?: (line: Text, host?: string, purpose?: 'function' | 'secret' | 'containers') => Promise<boolean>
  readonly log: Log
  /** Console clock, in milliseconds since the Unix epoch. */
  readonly nowMs: () => number
  readonly notify: (notification: Notification) => void
  readonly onBadge?: (badge: Badge) => void
  readonly onAppearance?: (appearance: Appearance) => void
}
