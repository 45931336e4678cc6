/** What a host says about one member at one moment. Null is unknown. */

export interface Volume {
  /** The mount point. */
  readonly mount: string
  readonly usedBytes: number
  /** Without what is reserved for root. */
  readonly totalBytes: number
  /** Null if the file system has no fixed number. */
  readonly inodes: { readonly used: number; readonly total: number } | null
}

export interface MemberHostState {
  /** `stopped`: by a signal. `absent`: nothing listens on its port, and the process that did has ended. */
  readonly process: 'running' | 'stopped' | 'absent' | 'unknown'
  /** Its processes when it was last seen running since the host's boot, the main one first. */
  readonly pids: readonly number[]
  readonly volumes: readonly (Volume & { readonly holds: readonly ('data' | 'logs')[] })[]
  readonly memory: { readonly usedBytes: number; readonly totalBytes: number } | null
  /** By the console's clock. */
  readonly bootedAtMs: number | null
  readonly clockAheadMs: number | null
  /** Of the host's time zone, east of UTC. */
  readonly utcOffsetMinutes: number | null
  /** From systemd: ActiveState, SubState, Result, ExecMainCode, ExecMainStatus, ExecMainPID and NRestarts. */
  readonly unit: Readonly<Record<string, string>> | null
  /** Only while its container runs: since when, by the daemon's clock, and the names of the processes in it. */
  readonly container?: { readonly startedAtMs: number; readonly programs: readonly string[] }
  /** None of them is the server. `guard` is the test that its command lacks before it waits for a copy of the data. */
  readonly withoutServer?: { readonly guard?: string }
}
