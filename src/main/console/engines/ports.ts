/** The dependencies of the engines domain. */
import type { Duplex } from 'node:stream'
import type { ClusterInfo } from '#contract/clusters'
import { isControlPlane, takesAddressMap, type ConnectionErrorCode, type Route } from '#contract/engines'
import type { Log, SecretStore } from '#contract/ports'
import { isKubernetesAddress, joinHostPort, ok, splitHostPort, type Failure, type Result } from '#core/base'
import type { ExpectedMember, NodeObservation, ProgressFacts } from '#core/observation'
import type { ContainerTunnels, Daemons } from '#main/docker'
import type { Kubernetes, Login, PodReference, Scope } from '#main/kubernetes'
import type { Pace } from '../clusters/cadence'
import { intercept } from '../platform/seam'
import { mappedEndpoint, redirectTo } from './connection/address-map'

export type { PodReference }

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

/** A tunnel to a member that only another host can reach. */
export interface Tunnel {
  /** The SSH host, or the Kubernetes namespace. */
  readonly via: string
  /** The local Unix socket that forwards to the member. */
  readonly file: string
  /** The host:port to connect to directly, in place of `file`. */
  readonly redirect?: string
  /** Why the tunnel is failing now; null if no failure is known. */
  readonly failure: TunnelFailure | null
  /** Returns the first hop that does not respond within `ms`; null if the host responds. */
  findBrokenHop(ms: number): Promise<RouteFailure | null>
  /** Opens a stream to the member without the Unix socket. */
  dial(): Promise<Result<Duplex, ConnectionErrorCode>>
  /** Resets the connection to the host unless that responds, so that what is queued in it is never delivered. */
  discardUnsent?(): void
  close(): void
}
export interface TunnelFailure extends Failure<ConnectionErrorCode> {
  /** The SSH host or API server responds, but the member behind it does not. */
  readonly isBehindHost: boolean
  /** Nothing runs at the member's address. Default: whether the SSH server's reason says so. */
  readonly isRefused?: boolean
}
export interface RouteFailure extends Failure<ConnectionErrorCode> {
  /** The first hop that does not respond. */
  readonly host: string
}

/** Runs POSIX shell scripts on a host. */
export interface Shell {
  run(script: string): Promise<Result<{ readonly stream: Duplex }, ConnectionErrorCode>>
}

export type Destination = { readonly host: string; readonly port: number } | { readonly path: string }

/** All tunnels through one SSH host, or into one Kubernetes namespace or Compose project. */
export interface Tunnels {
  /** Connects to the host, unless it is already connected. Kubernetes offers no shell. */
  connectHost(): Promise<Result<Shell | null, ConnectionErrorCode>>
  /** Returns null if the address is connected to directly. */
  open(to: Destination): Tunnel | null
  /** Through port-forward: the pod at an address, according to the cache. */
  podAt?(to: { readonly host: string; readonly port: number }): PodReference | null
  /** Through port-forward: the context and namespace, once `connectHost` has resolved them. */
  readonly scope?: Scope | null
  /** Every address that leads to the same port now, first the one that lasts. Absent where addresses do not change. */
  aliasesOf?(endpoint: string): readonly string[]
  /** Set if the members run in containers. */
  readonly containers?: ContainerTunnels
  /** For a Kubernetes control plane: the settings and credentials of its context. */
  readonly login?: Login
}

/** `tunnels` lead through an SSH host, or are null for direct connections. */
function withAddressMap(tunnels: Tunnels | null, route: Route): Tunnels | null {
  if (!route.addressMap?.length) return tunnels
  return {
    connectHost: async () => tunnels?.connectHost() ?? ok(null),
    open: (to) => {
      const mapped = 'path' in to ? undefined : mappedEndpoint(route, joinHostPort(to.host, to.port))
      if (mapped === undefined) return tunnels?.open(to) ?? null
      return tunnels?.open(splitHostPort(mapped)) ?? redirectTo(mapped)
    },
  }
}

/** Chooses the way to a target's members. Returns null if they are connected to directly. */
export function tunnelsTo(
  route: Route,
  ports: Pick<EnginesPorts, 'tunnels' | 'kubernetes' | 'daemons'>,
): Tunnels | null {
  if (route.compose) return ports.daemons.tunnels(route, route.compose)
  const { via, sshConfig = null, kubeconfig = null, options } = route
  const open = (to: string): Tunnels =>
    isKubernetesAddress(to) ? ports.kubernetes.tunnels(to, kubeconfig) : ports.tunnels(to, sshConfig)
  const tunnels = via === undefined ? null : open(via)
  if (takesAddressMap(route)) return withAddressMap(tunnels, route)
  if (!isControlPlane(route)) return tunnels
  const login = intercept('kubeconfig', null, () => ports.kubernetes.login(options?.['context'] ?? '', kubeconfig))
  return {
    login,
    open: (to) => tunnels?.open(to) ?? null,
    connectHost: async () => {
      const credentials = await login.credentials()
      return credentials.ok ? (tunnels?.connectHost() ?? ok(null)) : credentials
    },
  }
}

/** Names that way in observations. */
export const pathOf = ({ via }: Route): 'direct' | 'ssh' | 'port-forward' =>
  via === undefined ? 'direct' : isKubernetesAddress(via) ? 'port-forward' : 'ssh'

export interface EnginesPorts {
  readonly secrets: SecretStore
  readonly clusters: ClusterList
  /** A null `sshConfig` means the user's own SSH configuration. */
  readonly tunnels: (via: string, sshConfig: string | null) => Tunnels
  readonly kubernetes: Pick<Kubernetes, 'contexts' | 'login' | 'tunnels'>
  readonly daemons: Pick<Daemons, 'tunnels'>
  /** Console clock, milliseconds since 1970. */
  readonly nowMs: () => number
  readonly log: Log
  /** True while the console, or the host through which it polls the cluster, is starved. */
  readonly isStarved?: (clusterId: string) => boolean
  /** Whether the last polls of an earlier console saw a certificate. */
  readonly hadCertificates?: (clusterId: string) => boolean
  /** Without it, every cluster is polled in every round. */
  readonly paceOf?: (clusterId: string) => Pace
  /** Called on a sign of trouble that no observation shows yet. */
  readonly onSuspicion?: (clusterId: string) => void
  readonly onPoll?: (observation: NodeObservation, facts: ProgressFacts | undefined) => void
  /** Called with each member's observation as soon as it arrives. */
  readonly onObservation: (observation: NodeObservation) => void
  /** Called when the expected members change, or one of them reports its id. */
  readonly onExpected: (clusterId: string, expected: readonly ExpectedMember[]) => void
  /** The verb `remove` has taken a member off the list. Throws if its settings cannot be dropped. */
  readonly onRetired?: (clusterId: string, memberId: string) => void
  /** Called when a cluster goes on with a password or certificate that was locked, missing or different before. */
  readonly onNewCredentials?: (clusterId: string) => void
  readonly onAttached: (info: ClusterInfo) => void
  readonly onDetached: (clusterId: string) => void
}
