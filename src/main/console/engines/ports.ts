/** What the engines domain needs. */
import type { Duplex } from 'node:stream'
import type { ClusterInfo } from '../../../contract/clusters'
import type { Target } from '../../../contract/engines'
import type { Log, SecretStore } from '../../../contract/ports'
import type { ReachCode as SshCode, RouteBreak } from '../../../contract/reach'
import type { Failure, Result } from '../../../core/base'
import type { ExpectedMember, NodeObservation } from '../../../core/observation'

/** The list of clusters on disk, of every kind. What an engine keeps of a cluster lies beside its name. */
export interface ClusterList {
  list(): readonly ClusterInfo[]
  nameTaken(name: string): boolean
  /** Null if nothing is kept of it, or no such cluster is listed. */
  recordOf(clusterId: string): unknown
  /** A cluster that is listed already keeps its name and its place. On failure what was kept before stays. */
  add(info: ClusterInfo, record: unknown): Result<null>
  remove(clusterId: string): Result<null>
}

/** The way to one member that only another host can reach. */
export interface Tunnel {
  /** As SSH knows the host. */
  readonly via: string
  /** A socket file of this machine. A connection to it leads to the member. */
  readonly file: string
  /** Why nobody gets through now. Null: nothing is known to be in the way. */
  readonly failure: TunnelFailure | null
  /** Returns the first hop that does not answer within `ms`; null if the host does. */
  findBreak(ms: number): Promise<RouteBreak | null>
  /** A connection to the member that needs no file. */
  dial(): Promise<Result<Duplex, SshCode>>
  close(): void
}
export interface TunnelFailure extends Failure<SshCode> {
  /** The host answers; only the member behind it does not. */
  readonly isBehindHost: boolean
}

/** Runs scripts of the POSIX shell on a host. */
export interface Shell {
  run(script: string): Promise<Result<{ readonly stream: Duplex }, SshCode>>
}

/** All ways through one host. */
export interface Tunnels {
  /** Connects to the host, or does nothing if it is connected. */
  reach(): Promise<Result<Shell, SshCode>>
  open(to: { readonly host: string; readonly port: number }): Tunnel
}

/** Null: the target's members are connected to from here. */
export const tunnelsTo = (
  { via, sshConfig }: Pick<Target, 'via' | 'sshConfig'>,
  { tunnels }: Pick<EnginesPorts, 'tunnels'>,
): Tunnels | null => (via === undefined ? null : tunnels(via, sshConfig ?? null))

export interface EnginesPorts {
  readonly secrets: SecretStore
  readonly clusters: ClusterList
  /** `sshConfig` null: the user's own. */
  readonly tunnels: (via: string, sshConfig: string | null) => Tunnels
  /** Console clock, milliseconds since 1970. */
  readonly nowMs: () => number
  readonly log: Log
  /** One member's word, as soon as it is there. */
  readonly onObservation: (observation: NodeObservation) => void
  /** The expected members changed, or one of them told its id. */
  readonly onExpected: (clusterId: string, expected: readonly ExpectedMember[]) => void
  readonly onAttached: (info: ClusterInfo) => void
  readonly onDetached: (clusterId: string) => void
}
