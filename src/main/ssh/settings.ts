/** How OpenSSH would reach a host: what its configuration says once every file, pattern and token has been applied. */
export interface HostSettings {
  /** What the user wrote: a name of the configuration, or an address. */
  readonly name: string
  /** Where to connect, as the last jump host sees it. */
  readonly address: string
  readonly port: number
  readonly user: string
  /**
   * Jump hosts from near to far, each `[user@]name[:port]`. Their own settings are looked up by name, as for any host.
   */
  readonly via: readonly string[]
  /**
   * A command that stands for the connection, with its tokens expanded. OpenSSH gives it to the user's shell, with
   * `exec` in front. It runs only if the user agreed to it.
   */
  readonly proxyCommand: string | null
  /** The name under which the host's key is remembered, in place of its address. */
  readonly hostKeyAlias: string | null
  /** Private keys in the order in which they are tried. Some of them may not exist. */
  readonly identityFiles: readonly string[]
  /** Only the files above are offered, even if the agent holds more keys. */
  readonly identitiesOnly: boolean
  /** The agent's socket; null: there is none, or it is not to be used. */
  readonly identityAgent: string | null
  readonly certificateFiles: readonly string[]
  /** Files with known host keys: the first one is written to. */
  readonly userKnownHostsFiles: readonly string[]
  readonly globalKnownHostsFiles: readonly string[]
  /** `ask`: a new key is shown and asked about. A changed key is refused whatever stands here. */
  readonly strictHostKeyChecking: 'yes' | 'ask' | 'accept-new' | 'no'
  readonly hashKnownHosts: boolean
  /** Further keys that the host proves to have are remembered too. */
  readonly updateHostKeys: boolean
  /** The configuration has its own list of algorithms for the host. Only then may the system's `ssh` use a weak one. */
  readonly namesAlgorithms: boolean
  /**
   * Why only the system's own `ssh` can connect, as an option's name: `GSSAPIAuthentication`, `PKCS11Provider`. Null:
   * nothing needs it.
   */
  readonly needsSystemSsh: string | null
}
