/** A setup in progress. It lives in memory: whatever it achieves is saved at once, through the usual calls. */
import type { ConsoleContract } from '#contract/console'
import type { AttachedProject } from '#contract/containers'
import type { CallName, InputOf, OutputOf } from '#contract/define'
import type { Target } from '#contract/engines'
import type { ServiceProposal } from '#contract/hosts'
import type { EntrySuggestion, SetupChoice, SetupHost, SetupOptionId, SetupRequest } from '#contract/setup'
import type { Failure, Result, Translations } from '#core/base'
import type { CallContext } from '#wire/handlers'
import type { ClustersModule } from '../clusters/module'
import type { DiagnosisModule } from '../diagnosis/module'
import type { Engine } from '../engines'
import type { EngineSetup } from '../engines/engine'
import type { EnginesModule } from '../engines/module'
import type { HostName } from '../hosts/member-hosts'
import type { HostsModule } from '../hosts/module'
import type { OperationsModule } from '../operations/module'
import type { PlatformModule } from '../platform/module'

export interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly engines: EnginesModule
  readonly diagnosis: DiagnosisModule
}

/** Calls the console as the user, through the guard. */
export type Call = <Name extends CallName<ConsoleContract>>(
  name: Name,
  input: InputOf<ConsoleContract[Name]>,
) => Promise<Result<OutputOf<ConsoleContract[Name]>>>

export type Unattached = AttachedProject['failed'][number]

/** A cluster that could be set up. */
export interface Candidate extends SetupChoice {
  readonly engine: Engine
  /** Its name, unless the engine has one for it. */
  readonly name: string
  /** For each server that was found, the ways to reach it, best first. */
  readonly servers: readonly (readonly Target[])[]
  /** Set if it is attached. */
  readonly clusterId?: string
  /** Set if it is in containers, and could not be attached with the others. */
  readonly unattached?: Unattached
  /** The SSH host on which it was found, with its configuration file there. */
  readonly origin?: HostName & { readonly configFile?: string }
}

/** What root must change on a host. */
export interface Permissions {
  readonly login: string
  /** The missing line that lets repairs run any command as the server's user. It amounts to root. */
  readonly asOwner: readonly string[]
  /** The other lines that operations lack. */
  readonly sudoers: readonly string[]
  readonly groups: readonly string[]
  /** Creates the directory in which repairs save lost writes, if its owner may be unable to. */
  readonly directoryCommand: string | null
  /** The commands that let the SSH user find and read the logs, without any right to run something else. */
  readonly readingCommands: readonly string[]
}

export interface Reading extends ServiceProposal {
  readonly clusterId: string
  readonly host: string
  readonly permissions: Permissions | null
}

export interface Session {
  readonly id: string
  readonly owner: string
  readonly request: SetupRequest
  candidates: readonly Candidate[]
  chosen: Candidate | null
  clusterId: string | null
  /** The clusters that this setup has attached. */
  readonly attached: Set<string>
  /** The hosts that the user is being asked about. */
  asked: readonly SetupHost[]
  /** By suggested host: the name under which it may be read, or null if the user has skipped it. */
  readonly approvals: Map<string, string | null>
  /** The addresses of presumed members that the user has been asked about. */
  readonly presumed: Set<string>
  readings: readonly Reading[]
  suggestedEntries: readonly EntrySuggestion[]
  /** Of the latest attempt at each. */
  readonly problems: Record<'login' | 'members' | 'store' | 'apply', readonly Failure[]>
  readonly appliedOptions: Set<SetupOptionId>
  /** The statements of the grants that have been tried, and are not planned again. */
  readonly triedGrants: Set<string>
  /** The logins that earlier setups on this console have created for the cluster. */
  createdLogins: ReadonlySet<string>
  readonly resetLogins: Set<string>
  /** Why optional grants failed, by their statements. */
  readonly skippedGrants: Map<string, Translations>
  /** Why the new monitoring login will not outlast a restart of its server. */
  unsavedLogin: Translations | null
  /** The user has allowed the passwords that the containers were given. */
  usesContainerPasswords: boolean
  /** The latest plan that was applied left operations off. */
  watchesOnly: boolean
  /** That plan included what amounts to root. */
  grantsRoot: boolean
  isApplied: boolean
}

/** What one step works with. */
export interface Step extends Needs, CallContext {
  readonly session: Session
  readonly call: Call
  /** The same for each setup of a cluster until the console exits, so that a copied script stays valid. */
  readonly generatedPassword: (user: string) => string
}

export const setupOf = async (engine: Engine | null | undefined): Promise<EngineSetup | undefined> =>
  (await engine?.loadSetup?.())?.SETUP

export const failuresOf = (...results: readonly Result<unknown>[]): Failure[] =>
  results.flatMap((each) => (each.ok ? [] : [each.error]))

/** The cluster and its store, as far as their settings can be changed here. */
export function clustersOf({ session: { clusterId }, engines, clusters }: Step) {
  const ids = clusterId === null ? [] : [clusterId, engines.dependencies.dependencyOf(clusterId) ?? '']
  return ids.flatMap((id) => clusters.registry.get(id) ?? []).filter((each) => !each.isDeclared && !each.isManaged)
}
