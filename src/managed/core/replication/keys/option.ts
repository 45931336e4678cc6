/**
 * The `conflicts` option of the quorum and multi-primary protocols, each of which sets its own default. Members store
 * the same versions under either policy, so an existing cluster can switch.
 *
 * An option's `notation` is its command-line name, and `changes` says whether changing it takes a rolling restart or a
 * stopped cluster.
 */
export const CONFLICTS_OPTION = {
  kind: 'choice',
  choices: ['last-write', 'siblings'],
  notation: 'conflicts',
  changes: 'stopped',
  help: 'what becomes of writes that had not seen each other: the last one wins, or all are kept as siblings',
} as const
