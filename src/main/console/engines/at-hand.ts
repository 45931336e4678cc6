/** What people have at hand of an engine, and how it shows on a host. Each engine says so in a file of this name. */
import type { Result } from '../../../core/base'
import type { ReachCode } from '../../../contract/engines'
import type { Setting, Tool } from './pasted'
import type { Tunnels } from './ports'

/** What an engine leaves on a host. */
export interface Traces {
  /** Names of its processes as the kernel tells them, at most 15 characters; patterns of the shell. */
  readonly programs: readonly string[]
  /** What its command line holds, if others run such a program too. */
  readonly command?: RegExp
  /** Where its configuration usually lies; patterns of the shell. */
  readonly files: readonly string[]
  /** Finds the port that Quorate needs in a command line, or in those lines of a file that hold "port" or "listen". */
  readonly port: RegExp
}

export interface AtHand {
  readonly traces: Traces
  readonly tool?: Tool
  /**
   * Schemes of another port of the engine, which its applications use. Only host and credentials are taken from such an
   * address.
   */
  readonly applicationSchemes?: readonly string[]
  /** In `scheme://word@host` the word is the password. */
  readonly hasLonePassword?: true
  /** Reads a configuration file. Null if the text is not for this engine. */
  readonly readFile?: (text: string) => readonly Setting[] | null
  /** Takes a setting apart that may hold several. */
  readonly unfold?: (setting: Setting) => readonly Setting[]
  /** Looks the members' addresses up in the `store` that a file names. */
  readonly locate?: (text: string, tunnels: Tunnels | null) => Promise<Result<readonly string[], ReachCode>>
}
