/**
 * What an engine is to the console: a description of itself, and connections to single members. Each engine has a
 * folder beside this file, and a line in `table.ts`. Whatever holds for all engines (who the members are, which of them
 * are silent, certificates, diagnosis) is done here for them.
 */
import type { EngineDescription, ProbeStep, Target } from '../../../contract/engines'
import type { NodeObservation } from '../../../core/observation'
import type { Exported } from './exported'
import type { AtHand } from './at-hand'
import type { KnownMember } from './membership'
import type { TlsMaterial } from './pem'
import type { Tunnel, Tunnels } from './ports'
import type { Trouble } from './trouble'
import type { Trail } from './went-back'

/** What the console knows of an observation, and the member that answers does not. */
export type About = Pick<NodeObservation, 'clusterId' | 'nodeId' | 'name' | 'atMs' | 'source'>

export interface Answer {
  /**
   * The engine's own id of the cluster that the member belongs to; any constant if the engine has none. Null if the
   * member cannot tell it now.
   */
  readonly clusterId: string | null
  /**
   * Null if the member does not tell who it is. Its endpoint then stands for it, unless it names `members`: these are
   * asked in its place.
   */
  readonly memberId: string | null
  /** The members as this one knows them; null if it does not tell. */
  readonly members: readonly KnownMember[] | null
  /**
   * Endpoints at which further members may answer. Each is tried, and shown only once a member of this cluster has
   * answered there.
   */
  readonly hints?: readonly string[]
  /** If the engine has hearsay: the endpoints among `members` and `hints` that no mere client can have made up. */
  readonly vouchesFor?: readonly string[]
  /**
   * Resolves once the member may have heard of further members, or a large page has come; in seconds at most. A first
   * look waits for that, and asks again.
   */
  readonly moreToTell?: Promise<void>
  /** What runs there, if the name and version of the engine do not say enough, as in one of its modes. */
  readonly label?: string
  /**
   * The ids of known members whose place this one has taken, as a node does that returns without its data. They leave
   * the list.
   */
  readonly replaces?: readonly string[]
  /** The engine's own name for the cluster, which the attach dialog suggests. */
  readonly clusterName?: string
  /** If several groups take writes: the one that holds the canary's key. */
  readonly canaryGroupId?: string
  /** `members` are only those that it could name so far. Nobody is dropped on that word. */
  readonly namesSome?: true
  /**
   * `members` were read in an earlier round. The member is asked again at once, with a new `known`, unless another
   * member has just read the same.
   */
  readonly repeatsMembers?: true
  /**
   * If the engine counts the changes of its list. A list of another version is another list, even of the same members.
   */
  readonly membersVersion?: string
  /** If the engine has no id for a cluster. Left out while the member cannot tell what it holds. */
  readonly trail?: Trail
  readonly said: Omit<NodeObservation, keyof About>
}
export type AskOutcome =
  | { readonly ok: true; readonly answer: Answer }
  | { readonly ok: false; readonly trouble: Trouble }

/** How a member is spoken to. */
export interface Access {
  readonly tls: TlsMaterial | null
  readonly auth: Target['auth']
  readonly dbAuth?: Target['dbAuth']
  /** Null: the member is connected to from here. */
  readonly tunnel: Tunnel | null
  /** Opens ways to further ports of the member's host. */
  readonly tunnels?: Tunnels
  readonly options?: Target['options']
}

/** A connection to one member, at its own endpoint. */
export interface Member {
  /**
   * Never throws. `known` are the members so far, each with every address at which it was found. It is a new array
   * whenever a member should read its list again.
   */
  ask(timeoutMs: number, known: readonly KnownMember[]): Promise<AskOutcome>
  close(): void
}

/** Who answered the greeting. `silent`: nobody did, as at a port that speaks something else. */
export type Greeting =
  | { readonly kind: 'expected' | 'expects-tls' | 'silent' }
  | { readonly kind: 'http' | 'other'; readonly what: string }

/** What a port is expected to be, and how it is recognised. */
export interface Expected extends EngineDescription {
  /**
   * What members answer without authentication, and what the answer says if it is this engine. It is a `path` to ask
   * for over HTTP, or bytes to `send` as Latin-1: none if the member speaks first.
   */
  readonly greeting: ({ readonly path: string } | { readonly send: string }) & { readonly pattern: RegExp }
  /** Further schemes that mean the same as `id://`. */
  readonly otherSchemes?: readonly string[]
  /** The engine's own names for parameters of an address: each stands for one of the `fields` or `options`. */
  readonly synonyms?: Readonly<Record<string, string>>
  /** Loads what reads pasted texts, and finds the engine on a host. */
  atHand?(): Promise<{ readonly AT_HAND: AtHand }>
  /** Members are polled at a management port, which may be closed while they serve clients. */
  readonly isSidePort?: true
  /** No user gets in without a password. */
  readonly needsPassword?: true
  /**
   * Any client can make the members name an address. So passwords go only to hosts that are vouched for (`vouched.ts`).
   */
  readonly hasHearsay?: true
  /** A connection begins in plain text, and the driver turns it into TLS. */
  readonly startsPlain?: true
  /** Members are asked at most this often, whatever the settings say. */
  readonly intervalMsMin?: number
  /** What members export to Prometheus by themselves. Left out: nothing. */
  readonly exported?: Exported
}

export interface Engine extends Expected {
  /** Loads what speaks to members, client libraries included: most runs of the command line need no engine. */
  driver(): Promise<Driver>
}

export interface Driver {
  readonly connect: (endpoint: string, access: Access) => Member
  /** The steps of a probe once the transport stands: authentication, status, members. Never throws. */
  readonly examine: (endpoint: string, access: Access, greeting: Greeting, deadlineMs: number) => Promise<Examined>
  /**
   * Connects and logs in with `access.auth`, the canary's own login, or throws. `endpoint` and `clientAddress` are the
   * leader's.
   */
  readonly openCanary?: (
    leader: { readonly endpoint: string; readonly clientAddress: string | undefined },
    access: Access,
  ) => Promise<CanaryConnection>
  /** If the engine keeps its lock in a store: a key there whose value proves that the store is this cluster's. */
  readonly storeKeys?: (engineClusterId: string) => { readonly key: string; readonly value: string } | null
  /** If the engine can be such a store. Null if the key is missing or cannot be read. Never throws. */
  readonly readKey?: (endpoint: string, access: Access, key: string) => Promise<string | null>
}

export interface CanaryConnection {
  /**
   * Writes once, and waits without a timeout while the commit is blocked. Resolves to null once the engine has
   * confirmed the write, or to the engine's own error if it refuses writes. Throws for a login, grant or connection
   * error, for a missing table, and if the member says that it no longer leads.
   */
  write(): Promise<string | null>
  close(): void
}

export interface Examined {
  readonly steps: readonly ProbeStep[]
  readonly outcome: AskOutcome
}
