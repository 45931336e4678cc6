/**
 * Where things lie below the home folder of the user on a host. The entrance, the keeper and the console agree on it
 * here.
 */
export const REMOTE_PLACES = {
  /** Everything of Quorate. Nobody but its owner may enter. */
  root: '.quorate',
  /** One folder for each version of the program, named by what it holds. */
  programs: 'programs',
  /** One folder for each Node that a console brought, because the host had none that fits. */
  node: 'node',
  /** The folders of clusters. */
  clusters: 'clusters',
  keeper: 'keeper.js',
  agent: 'agent.js',
  /** In the root: consoles of all versions share one keeper, or two processes would run one member. */
  socket: 'keeper.sock',
  log: 'keeper.log',
} as const

/** Whether the agent `name` belongs to the folder of a cluster or member. */
export const isWithin = (folder: string, name: string): boolean => `${name}/`.startsWith(`${folder}/`)
