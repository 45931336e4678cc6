/** Where a member runs: on an SSH host, on this machine, in a container or in a pod. `MemberHosts` chooses. */
import type { Deployment } from '#contract/deployment'
import type { Service } from '#contract/operation-settings'
import type { Result } from '#core/base'
import type { MemberHostState } from '#core/host'
import type { ScriptResult } from '#main/ssh'
import type { RawLog, Selection } from './log-source'

export interface LogRequest {
  readonly selection: Selection
  /** How far the member's clock is ahead, as its polls measure it. */
  readonly offsetMs: number
  readonly signal: AbortSignal
  /** Reads files and the journal with a script. One query's members take turns on each host. */
  readonly readOnHost: (service: Service) => Promise<RawLog[]>
}

/** A script with this line runs in the member's own container while that is running. */
export const BESIDE_SERVER = '# Beside the server:'
/** A script with this line accepts connections in place of the member, which must be stopped. */
export const IN_PLACE_OF_SERVER = '# In place of the server:'
/** Set for a script that cannot see the member's processes, unless the member is stopped. */
export const MEMBER_RUNS = 'QUORATE_MEMBER_RUNS'

export interface Command {
  /** A POSIX shell script, or the service's stop or start command. */
  readonly script: string
  readonly signal: AbortSignal
  /** Called once the place is reached. It gives the lines by which the script is found, so an abort spares that. */
  readonly prelude?: (() => Promise<string>) | undefined
}

/** What a container runs at each start. It may hold passwords. */
export interface Startup {
  /** The command and the scripts that it names, with the values of their variables. */
  readonly script: string
  readonly environment: ReadonlyMap<string, string>
  readonly workingDirectory: string
}

export type Definition = Omit<Deployment, 'launch'> & { readonly startup: Startup }

export interface Place {
  /** What sentences about the member's process call it: the host, the service or the pod. */
  readonly name: string
  /** Runs a script that changes nothing, where the member's files have the paths that the member reports. */
  read(script: string, signal: AbortSignal, charactersMax: number): Promise<Result<ScriptResult>>
  /** Reads the state of the member's process and volumes now. */
  state(clusterId: string, nodeId: string, signal?: AbortSignal): Promise<Result<MemberHostState>>
  /** The member's log, with what its supervisor says about its fate. Never rejects. */
  readLogs(request: LogRequest): Promise<RawLog[]>
  /** The host name that peers must be given, because the member's address changes. Null if the address lasts. */
  peerName(): Promise<Result<string | null>>
  /** Runs a command of an operation. Throws if its outcome is unknown. */
  run(command: Command, service: Service): Promise<ScriptResult>
  /** What decides how the member comes back. Null if it has no container. */
  definition(): Promise<Result<Definition | null>>
}
