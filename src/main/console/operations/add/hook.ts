/** What an engine gives to `add`, and what the verb needs of the console. */
import type { ReportedFiles, Service } from '#contract/operation-settings'
import type { Refusal } from '#contract/operations'
import type { Explanation, VerbDescription } from '#contract/plans'
import type { Translations } from '#core/base'
import type { Foreseen, Joined } from '../afterwards/outcome'
import type { Rejoin, Target } from '../repair/hook'
import type { ClusterSnapshot, Condition, Context, Step } from '../verb'

export type MemberFiles = Pick<ReportedFiles, 'dataDir' | 'configFile'>

/** The console's records of one cluster. Each change resolves to why it was not made, or null. */
export interface Registrar {
  /** Returns the name of another cluster that has a member at one of these endpoints. */
  otherClusterAt(endpoints: readonly string[]): string | undefined
  /** Polls this endpoint from now on. */
  addEndpoint(endpoint: string): Promise<Translations | null>
  setService(memberId: string, service: Service): Translations | null
  forget(memberId: string): Promise<Translations | null>
}

/** One addition. Its `cluster` lists the newcomer as `member`, so that it can use the scripts of a repair. */
export interface Join extends Rejoin {
  /** The paths that all members share. They apply where nothing else names the newcomer's. */
  readonly usual: MemberFiles
  /** The IP addresses of its host, at any of which the polls may find it. */
  readonly addresses: readonly string[]
  readonly registrar: Registrar
}

/** `Sheet` is that of the readiness checks. */
export interface AddPart<Control, Sheet = unknown> {
  readonly summary: Translations
  /** What a rollback removes. */
  readonly undo: Translations
  readonly warnings: readonly Translations[]
  readonly conditions: readonly Condition<Control>[]
  /** The wait until it has caught up, and its entry in the console's records, are added. */
  readonly steps: readonly Step<Control>[]
  /** Describes it for the judgement of the cluster afterwards. It may complete the sheets of the members. */
  foresee(context: Context<Control>, joined: Joined<Sheet>): Promise<Foreseen<Sheet>>
  /** It runs only once it has its copy, so it is judged again before it is listed, while a rollback can remove it. */
  readonly isJudgedLast?: true
  /** They are saved with its host commands. */
  readonly files: MemberFiles
  /** True once it has applied a position read from the leader during this call. Throws while it makes no progress. */
  hasCaughtUp(this: void, context: Context<Control>): Promise<boolean>
  /** Asked once it has made no progress for too long. */
  whyStalled?(this: void, context: Context<Control>): Promise<Explanation | null>
  /** For a server that asks for copy after copy. It is stopped as soon as `why` says that none will succeed. */
  readonly futility?: {
    readonly target: Target
    why(this: void, context: Context<Control>): Promise<Explanation | null>
  }
  /** Removes the run's own files from the host, after a success. */
  cleanUp?(this: void, context: Context<Control>): Promise<unknown>
}

/** Facts are stored with the plan, and `plan` is pure, as for a verb. An OperationError of `inspect` refuses. */
export interface AddHook<Control, Facts = unknown> {
  /** Beyond the address, the host, its commands and its paths. */
  readonly inputs?: VerbDescription['inputs']
  whyNot?(cluster: ClusterSnapshot): Explanation | null
  /** What the definition of a new container needs, so that it replicates from this host. */
  inContainer(leaderHost: string): Translations
  inspect(context: Context<Control>, join: Join): Promise<Facts>
  plan(join: Join, facts: Facts): AddPart<Control> | Refusal
}
