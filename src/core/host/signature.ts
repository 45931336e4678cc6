/** How an engine's process is recognised on a host, and where it keeps its files. Each driver has one. */

export interface ProcessSignature {
  /** Shell patterns for its process names as the kernel reports them, at most 15 characters. */
  readonly programs: readonly string[]
  /** Must match the command line, if other software runs a program of the same name. */
  readonly command?: RegExp
  /** The same program runs on hosts that are no members. */
  readonly isAlsoAgent?: true
  /** Shell patterns for the usual paths of its configuration files. */
  readonly files: readonly string[]
  /**
   * Extracts the port that Quorate needs from a command line, or from the lines of a file that contain "port" or
   * "listen".
   */
  readonly port: RegExp
  /** For a server that opens its client port only once it has joined or recovered: its default ports. */
  readonly whileJoining?: { readonly clientPort: number; readonly peerPorts: readonly number[] }
  readonly layout?: ProcessLayout
}

/** Its settings are its command line, and the lines of its configuration that name a port, a directory or a log. */
export interface ProcessLayout {
  /** Matches the names of its systemd units. Another unit counts only if the process is its main one. */
  readonly units?: RegExp
  /** Its working directory is the data directory. */
  readonly worksInData?: true
  /** Extracts the data directory from the path of an open file. */
  readonly dataFile?: RegExp
  /** These two extract a path from its settings. */
  readonly dataDir?: RegExp
  readonly logFile?: RegExp
  /** This and the next three locate the files of a server that is not running. Extracts a directory of logs. */
  readonly logDir?: RegExp
  /** The relative path of a file that every data directory has, and that a running server writes. */
  readonly dataMarker?: string
  /** The configuration files in the data directory. */
  readonly filesInData?: readonly string[]
  /** The data directory of its official container image. */
  readonly imageDataDir?: string
  /** If it has open logs that match, its others only repeat them, or list requests. */
  readonly mainLogs?: RegExp
  /** Returns what follows from its settings by the conventions of a package. */
  readonly packaged?: (settings: string) => { readonly logFile: string; readonly control: string } | null
  /** The database server that it starts, which holds the data. */
  readonly server?: ProcessSignature
  /** Matches the command line of a server that a manager of this kind has started. */
  readonly serverMark?: RegExp
}
