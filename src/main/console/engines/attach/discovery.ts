/** How an engine is recognised in pasted text and on a host. Each driver defines this in its own `discovery.ts`. */
import type { Result } from '#core/base'
import type { ProcessSignature } from '#core/host'
import type { ConnectionErrorCode } from '#contract/engines'
import type { ParsedSetting, CliTool } from './shell-parser'
import type { Tunnels } from '../ports'
import type { Pod } from '#main/kubernetes'

/** The processes, files and ports that identify an engine on a host. */
export interface HostSignature extends ProcessSignature {
  /** Extracts a socket file from a command line. If that names none, the engine's default is tried. */
  readonly socketFile?: RegExp
}

/** A login that an image creates from its environment. */
export interface ImageLogin {
  /** Applies if none of the `userVariables` is set. */
  readonly user: string
  readonly userVariables?: readonly string[]
  /** Variables, each also with the suffix _FILE, or flags of the command. */
  readonly passwords: readonly string[]
  /** The user is also tried without a password, in place of no login. */
  readonly mayBeEmpty?: true
}

/** The conventions of an engine's popular container images. */
export interface ImageConventions {
  /** The most privileged first. */
  readonly logins?: readonly ImageLogin[]
  readonly dbLogins?: readonly ImageLogin[]
  /** The target's options where the daemon vouches for who responds, so that the server need not prove it. */
  readonly trustingOptions?: Readonly<Record<string, string>>
  /** The ports to poll, best first. Empty if the container has none; undefined leaves it to `traces.port`. */
  readonly ports?: (environment: ReadonlyMap<string, string>, command: string) => readonly number[] | undefined
}

export interface EngineDiscovery {
  readonly traces: HostSignature
  readonly image?: ImageConventions
  /** Asks a member for its configuration file, where its process does not show that. It takes the driver's control. */
  readonly configFileOf?: (control: never) => Promise<string | undefined>
  /** The name of the operator's resource of which a pod is a member. It needs the engine's `resource`. */
  readonly resourceOfPod?: (pod: Pod) => string | undefined
  /** The kind of that resource. Its list adds the clusters that have no pod, such as hibernated ones. */
  readonly resourceKind?: { readonly group: string; readonly plural: string }
  readonly tool?: CliTool
  /**
   * Schemes of the engine's application port, which is not the polled one. Only host and credentials are taken from
   * such an address.
   */
  readonly applicationSchemes?: readonly string[]
  /** Parses a configuration file. Returns null if the text is not for this engine. */
  readonly readFile?: (text: string) => readonly ParsedSetting[] | null
  /** Splits a compound setting into its parts. */
  readonly expandSetting?: (setting: ParsedSetting) => readonly ParsedSetting[]
  /**
   * Looks up the member addresses in the coordination store (`store`) that a file names. Without `mayReadFiles`, it
   * reads no certificate or key that the file names.
   */
  readonly locate?: (
    text: string,
    tunnels: Tunnels | null,
    mayReadFiles: boolean,
  ) => Promise<Result<readonly string[], ConnectionErrorCode>>
}
