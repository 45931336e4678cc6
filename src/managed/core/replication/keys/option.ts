/**
 * The `conflicts` option of the quorum and multi-primary protocols, each of which sets its own default. Members store
 * the same versions under either policy, so an existing cluster can switch.
 */
export const CONFLICTS_OPTION = {
  kind: 'choice',
  choices: ['last-write', 'siblings'],
  notation: 'conflicts',
  changes: 'stopped',
  help: 'what becomes of writes that had not seen each other: the last one wins, or all are kept as siblings',
} as const
