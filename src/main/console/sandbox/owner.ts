/** What the domain, each cluster in it, and each node is given by its owner. */
import type { Behaviour, FromAgent, LinkRule, NodeStart, ToAgent } from '../../../contract/agent'
import type { LoadSample, LoadState } from '../../../contract/load'
import type { SandboxState } from '../../../contract/sandbox'
import type { Log } from '../../../contract/ports'
import type { Result } from '../../../core/base'
import type { MemberKind } from '../../../core/machine'
import type { NodeObservation } from '../../../core/observation'
import type { Folder, Host, HostCode } from '../hosts'
import type { ClusterFile, HostOf, Placed } from './cluster-file'

/** Returns the name of what a member fails together with; null if there is nothing. */
type ZoneOf = (clusterId: string, member: Placed) => string | null

export interface SandboxOptions {
  /** Holds one folder for each cluster. */
  readonly directory: string
  readonly hostOf: HostOf
  readonly zoneOf: ZoneOf
  readonly log: Log
  /** Console clock, milliseconds since 1970. */
  readonly nowMs: () => number
  /** One node's word, or its silence. */
  readonly onObservation: (observation: NodeObservation) => void
  readonly onState: (state: SandboxState) => void
  /** Nodes came or went. */
  readonly onMembers: (clusterId: string) => void
  readonly onLoadState: (state: LoadState) => void
  readonly onLoadSample: (clusterId: string, sample: LoadSample) => void
}

export interface ClusterOptions {
  readonly file: ClusterFile
  /** The cluster's own folder, on the console's machine. */
  readonly home: Folder
  readonly hostOf: HostOf
  readonly zoneOf: ZoneOf
  readonly log: Log
  readonly nowMs: () => number
  readonly onState: (clusterId: string) => void
  readonly onObservation: (observation: NodeObservation) => void
  /** Nodes came or went, or are members of another kind: the file is to be written. */
  readonly onNodes: () => void
  /** Writes the file as it is now. */
  readonly write: () => Promise<Result<null, HostCode>>
  /** Takes over what another console has made of the cluster. Returns whether there was anything. */
  readonly follow: () => Promise<boolean>
  /** Resolves once the other consoles can see what was changed, or after a while. */
  readonly published: () => Promise<void>
  /** Returns all clusters of this console. */
  readonly clusters: () => readonly ClusterFile[]
}

export interface NodeOptions {
  /** What it is started with; asked for at every start. Who and where it is stays the same. */
  readonly start: () => NodeStart
  /** Where it runs. */
  readonly host: Host
  readonly log: Log
  readonly nowMs: () => number
  /** Its cluster was running when this console found it. */
  readonly wasRunning: boolean
  /** The state, the pid or the reason changed. */
  readonly onState: () => void
  /** Every message of its process. */
  readonly onMessage: (message: FromAgent) => void
  /** What kind of member it is, as far as is remembered. */
  readonly member: () => MemberKind
  /** The rules that hold for it now; asked for at every start. */
  readonly linkRules: () => readonly LinkRule[]
  /** What it does to the others, where it may lie; asked for at every start. */
  readonly behaviour: () => Behaviour
  /** The others go on without it: it must not start again. */
  readonly isLost: () => boolean
  /** Its host ended and is back. Returns whether the node is still wanted there. */
  readonly mayReturn: () => Promise<boolean>
  /** Where the members of the cluster are now; asked for at every start. */
  readonly addresses: () => Omit<Extract<ToAgent, { kind: 'members' }>, 'kind'>
}

export interface OwnedCluster {
  /** As it is now; `options.file` is how it was found. */
  readonly file: ClusterFile
  readonly options: ClusterOptions
}
