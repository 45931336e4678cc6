/** What the console service needs from whoever runs it. */
import type { Log, SecretStore } from '../../contract/ports'
import type { ForkAgent } from './hosts'

export interface Notification {
  readonly title: string
  readonly body: string
  readonly clusterId: string | null
  /** A press on the notification opens the card of this incident. */
  readonly incidentId?: string
  readonly critical: boolean
}

export interface Badge {
  /** Clusters that need you and have an alert that rings. */
  readonly firing: number
  readonly worst: 'quorate' | 'at-risk' | 'no-quorum' | 'unknown'
}

export interface ConsoleOptions {
  /** Everything is kept in here; made if it is not there. */
  readonly dataDirectory: string
  readonly version: string
  /** The language of the system, for notifications. English if left out. */
  readonly locale?: string
  readonly transport: 'desktop' | 'loopback'
  /** How agents are started on this machine. */
  readonly forkAgent: ForkAgent
  /** The folder of the build, with the programs that other hosts get. */
  readonly programs: string
  readonly secrets: SecretStore
  /** Where the database's native part lies, if not at its usual place. */
  readonly nativeBinding: string | null
  /** On a fresh data directory a local cluster of three nodes is created and started. */
  readonly firstCluster: boolean
  /** Clusters of this machine that ran are not started again, only those on other hosts taken up. */
  readonly onlyHosts?: boolean
  /** Clusters on other hosts are observed as they are: members that are down stay down. */
  readonly startsNoMember?: boolean
  /** Like `startsNoMember`, and what is observed is not recorded: no history, event, alert or incident comes of it. */
  readonly onlyLooks?: boolean
  /**
   * Opens what was recorded and set, and nothing else: no cluster is started or asked, no alert begins, ends or is
   * sent.
   */
  readonly onlyRecords?: boolean
  /**
   * Asks a person, outside of any page, whether a command may get alerts. Without it only the command line adds one.
   */
  readonly mayRun?: (line: string) => Promise<boolean>
  readonly log: Log
  /** Console clock, milliseconds since 1970. */
  readonly nowMs: () => number
  readonly notify: (notification: Notification) => void
  readonly onBadge?: (badge: Badge) => void
  readonly onTheme?: (theme: 'system' | 'light' | 'dark') => void
}
