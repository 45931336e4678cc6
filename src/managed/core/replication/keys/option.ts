/**
 * The option `conflicts` of both kinds, which differ in its default. Members keep the same versions under either rule,
 * so the rule can change.
 */
export const CONFLICTS_OPTION = {
  kind: 'choice',
  choices: ['last-write', 'siblings'],
  notation: 'conflicts',
  changes: 'stopped',
  help: 'what becomes of writes that had not seen each other: the last one wins, or all are kept as siblings',
} as const
