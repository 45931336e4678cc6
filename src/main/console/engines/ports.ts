/** The dependencies of the engines domain. */
import type { Duplex } from 'node:stream'
import type { ClusterInfo } from '../../../contract/clusters'
import type { Target } from '../../../contract/engines'
import type { Log, SecretStore } from '../../../contract/ports'
import type { SshErrorCode as SshCode, SshRouteFailure } from '../../../contract/ssh-connection'
import type { Failure, Result } from '../../../core/base'
import type { ExpectedMember, NodeObservation } from '../../../core/observation'

/** The stored list of clusters of every kind. An engine's record of a cluster is stored with its name. */
export interface ClusterList {
  list(): readonly ClusterInfo[]
  nameTaken(name: string): boolean
  /** Returns null if the cluster has no record or is not listed. */
  recordOf(clusterId: string): unknown
  /** A cluster that is already listed retains its name and position. On failure the stored list is unchanged. */
  add(info: ClusterInfo, record: unknown): Result<null>
  remove(clusterId: string): Result<null>
}

/** An SSH tunnel to a member that only another host can reach. */
export interface Tunnel {
  /** The SSH host name. */
  readonly via: string
  /** The local Unix socket that forwards to the member. */
  readonly file: string
  /** Why the tunnel is failing now; null if no failure is known. */
  readonly failure: TunnelFailure | null
  /** Returns the first hop that does not respond within `ms`; null if the host responds. */
  findBrokenHop(ms: number): Promise<SshRouteFailure | null>
  /** Opens a stream to the member without the Unix socket. */
  dial(): Promise<Result<Duplex, SshCode>>
  close(): void
}
export interface TunnelFailure extends Failure<SshCode> {
  /** The SSH host responds, but the member behind it does not. */
  readonly isBehindHost: boolean
}

/** Runs POSIX shell scripts on a host. */
export interface Shell {
  run(script: string): Promise<Result<{ readonly stream: Duplex }, SshCode>>
}

/** All tunnels through one SSH host. */
export interface Tunnels {
  /** Connects to the host, unless it is already connected. */
  connectHost(): Promise<Result<Shell, SshCode>>
  open(to: { readonly host: string; readonly port: number }): Tunnel
}

/** Returns null if the target's members are connected to directly. */
export const tunnelsTo = (
  { via, sshConfig }: Pick<Target, 'via' | 'sshConfig'>,
  { tunnels }: Pick<EnginesPorts, 'tunnels'>,
): Tunnels | null => (via === undefined ? null : tunnels(via, sshConfig ?? null))

export interface EnginesPorts {
  readonly secrets: SecretStore
  readonly clusters: ClusterList
  /** A null `sshConfig` means the user's own SSH configuration. */
  readonly tunnels: (via: string, sshConfig: string | null) => Tunnels
  /** Console clock, milliseconds since 1970. */
  readonly nowMs: () => number
  readonly log: Log
  /** Called with each member's observation as soon as it arrives. */
  readonly onObservation: (observation: NodeObservation) => void
  /** Called when the expected members change, or one of them reports its id. */
  readonly onExpected: (clusterId: string, expected: readonly ExpectedMember[]) => void
  readonly onAttached: (info: ClusterInfo) => void
  readonly onDetached: (clusterId: string) => void
}
