/** The effective OpenSSH settings of a host, after all files, patterns and tokens have been applied. */
export interface HostSettings {
  /** The name that the user entered: a host alias or an address. */
  readonly name: string
  /** The address to connect to, as seen from the last jump host. */
  readonly address: string
  readonly port: number
  readonly user: string
  /** Jump hosts, nearest first, each as `[user@]name[:port]`. Their settings are resolved by name, as for any host. */
  readonly via: readonly string[]
  /**
   * The ProxyCommand, with its tokens expanded. OpenSSH passes it to the user's shell, prefixed with `exec`. It runs
   * only if the user has approved it.
   */
  readonly proxyCommand: string | null
  /** The name under which the host key is stored, instead of the address. */
  readonly hostKeyAlias: string | null
  /** Private key files in the order in which they are tried. Some may not exist. */
  readonly identityFiles: readonly string[]
  /** Only the files above are offered, even if the agent holds more keys. */
  readonly identitiesOnly: boolean
  /** The agent's socket, or null if there is none or it is disabled. */
  readonly identityAgent: string | null
  readonly certificateFiles: readonly string[]
  /** The user's known_hosts files. New keys are written to the first. */
  readonly userKnownHostsFiles: readonly string[]
  readonly globalKnownHostsFiles: readonly string[]
  /** `ask` prompts for an unknown key. A changed key is always rejected, whatever this value is. */
  readonly strictHostKeyChecking: 'yes' | 'ask' | 'accept-new' | 'no'
  readonly hashKnownHosts: boolean
  /** Whether additional keys that the host proves to own are saved too. */
  readonly updateHostKeys: boolean
  /**
   * Whether the configuration sets its own algorithm list for the host. Only then may the system's `ssh` use a weak
   * algorithm.
   */
  readonly namesAlgorithms: boolean
  /**
   * The option that requires the system's `ssh`, such as `GSSAPIAuthentication` or `PKCS11Provider`. Null if there is
   * none.
   */
  readonly needsSystemSsh: string | null
}
