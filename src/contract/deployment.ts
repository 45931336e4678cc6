/** How a member's container is defined, which decides how it comes back. Stored with plans, so it holds no secret. */

/** The role that a container's definition gives its server at every start. */
export interface DefinedRole {
  /** The host name that it follows. Null for a primary, and empty if it is unknown. */
  readonly source: string | null
  /** As the definition has it. Empty if the role is the server's default. */
  readonly setting: string
  /** What to write instead, with the primary's `{host}` and `{port}`. */
  readonly asReplica: string
  readonly asPrimary: string
}

/** What a driver reads from a container's command and environment. */
export interface Launch {
  /** The parts of them that the driver would otherwise look for in a start command. */
  readonly options: string
  readonly dataDirectory?: string
  readonly role?: DefinedRole
  /** The setting with which the entrypoint forms a new cluster at every start. Null if it is known to join one. */
  readonly bootstrapsBy?: string | null
  /** The entrypoint creates a new database if the data directory lacks this file. */
  readonly initialisesWithout?: string
  /** The command deletes the data at every start, and should do so only if the directory lacks this file. */
  readonly erasesDespite?: string
  /** The same for a command that waits for a copy, which fails while the data is there. */
  readonly copiesDespite?: string
}

/** Returns the test under which alone a container's command may replace the data. */
export const guardOf = ({ erasesDespite, copiesDespite }: Launch, directory: string): string =>
  `if [ ! -s ${directory}/${String(erasesDespite ?? copiesDespite)} ]`

export interface Mount {
  readonly path: string
  /** `shared`: another container of the project mounts it too. `memory`: a stop erases it. */
  readonly kind: 'own' | 'shared' | 'read-only' | 'memory'
}

export interface Deployment {
  /** Its service in the Compose file, or else its container. */
  readonly name: string
  /** Null without Compose. */
  readonly file: string | null
  /** The name that peers must be given. Null if they can reach it only by its address, which changes. */
  readonly peerName: string | null
  /** All names that lead to it. */
  readonly aliases: readonly string[]
  readonly mounts: readonly Mount[]
  /** Its restart policy starts it with the daemon, even after a stop. */
  readonly startsAtBoot: boolean
  readonly isRemovedOnStop: boolean
  /** How long a stop waits before it kills the server. */
  readonly stopTimeoutMs: number
  /** Holds a repair's files if the data directory has no room beside it, because it is a whole volume. */
  readonly repairVolume: { readonly name: string; readonly path: string }
  readonly launch: Launch
}

/** Undefined if the path is in the container's own layer, which a recreation discards. */
export const mountOf = ({ mounts }: Pick<Deployment, 'mounts'>, path: string): Mount | undefined =>
  mounts
    .filter((mount) => `${path}/`.startsWith(`${mount.path}/`))
    .sort((one, other) => other.path.length - one.path.length)[0]

export function isOnVolume(deployment: Pick<Deployment, 'mounts'>, path: string): boolean {
  const kind = mountOf(deployment, path)?.kind
  return kind === 'own' || kind === 'shared'
}

/** Undefined unless the definition names a data directory on a volume. */
export function mountedDirectoryOf(deployment: Deployment | undefined): string | undefined {
  const directory = deployment?.launch.dataDirectory
  return deployment && directory && isOnVolume(deployment, directory) ? directory : undefined
}
