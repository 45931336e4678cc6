/**
 * File layout under the user's home folder on a host, shared by the bootstrap script, the host daemon and the console.
 */
export const REMOTE_PATHS = {
  /** Owner-only root of all Quorate files. */
  root: '.quorate',
  /** One folder per program version, named by content hash. */
  programs: 'programs',
  /** One folder per Node binary that a console installed because the host had no suitable one. */
  node: 'node',
  /** Parent of the cluster folders. */
  clusters: 'clusters',
  keeper: 'keeper.js',
  agent: 'agent.js',
  /**
   * In the root, because consoles of all versions must share one daemon; otherwise two processes could run the same
   * member.
   */
  socket: 'keeper.sock',
  log: 'keeper.log',
} as const

/** Returns true if the agent `name` belongs to the given cluster or member folder. */
export const isWithin = (folder: string, name: string): boolean => `${name}/`.startsWith(`${folder}/`)
