/** Options that the embedding process passes to the console service. */
import type { Log, SecretStore } from '../../contract/ports'
import type { ForkAgent } from './hosts'

export interface Notification {
  readonly title: string
  readonly body: string
  readonly clusterId: string | null
  /** The incident that a click on the notification opens. */
  readonly incidentId?: string
  readonly critical: boolean
}

export interface Badge {
  /** Number of clusters that need attention and have a firing, unsilenced alert. */
  readonly firing: number
  readonly worst: 'quorate' | 'at-risk' | 'no-quorum' | 'unknown'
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
  readonly secrets: SecretStore
  /** Path of the native SQLite module, or null for the default. */
  readonly nativeBinding: string | null
  /** Whether to create and start a local three-node cluster in a new data directory. */
  readonly firstCluster: boolean
  /** Resumes only clusters on remote hosts. Local clusters that were running are not restarted. */
  readonly onlyHosts?: boolean
  /** Observes clusters on remote hosts without starting members that are down. */
  readonly startsNoMember?: boolean
  /** Like `startsNoMember`, and observations are not recorded: they produce no history, events, alerts or incidents. */
  readonly onlyLooks?: boolean
  /** Opens only the history and settings: no cluster is started or polled, and no alert fires, resolves or is sent. */
  readonly onlyRecords?: boolean
  /**
   * Prompts the user, outside any page, to allow a command as an alert receiver. Without it, only the CLI can add one.
   */
  readonly mayRun?: (line: string) => Promise<boolean>
  readonly log: Log
  /** Console clock, in milliseconds since the Unix epoch. */
  readonly nowMs: () => number
  readonly notify: (notification: Notification) => void
  readonly onBadge?: (badge: Badge) => void
  readonly onTheme?: (theme: 'system' | 'light' | 'dark') => void
}
