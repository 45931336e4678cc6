/** Bugs in each layer of the judgement, as edits of the bundle. Each must make the grade of its tape worse. */
import type { Mode } from './modes'

interface PlantedBug {
  readonly tape: string
  /** Default: `watched`. */
  readonly mode?: Mode
  /** No grade depends on this part of the judgement, so a changed transcript is enough. */
  readonly isUngraded?: true
  /** The end of its path. */
  readonly file: string
  readonly from: string | RegExp
  readonly to: string
}

export const PLANTED_BUGS: Readonly<Record<string, PlantedBug>> = {
  driver: { tape: 'sentinel.administration', file: 'drivers/redis/info.ts', from: '=== "up"', to: '=== "UP"' },
  rule: {
    tape: 'redis.replication-login',
    file: 'core/observe/rules/availability.ts',
    from: /(code: "standby-astray",[^]*?shows: )\["replication"\]/,
    to: "$1['memory']",
  },
  'log pattern': {
    tape: 'redis.replication-login',
    file: 'drivers/redis/causes.ts',
    from: 'Unable to AUTH to',
    to: 'Unable to AUTH with',
  },
  judge: {
    tape: 'mariadb.bad-setting',
    file: 'incidents/judge/severity.ts',
    from: /return ("critical"|facts.severity)/g,
    to: "return 'warning'",
  },
  precaution: {
    tape: 'redis.port-in-use',
    mode: 'no-hosts',
    isUngraded: true,
    file: 'incidents/judge/verdicts.ts',
    from: /precededBy = .*?=>/,
    to: '$& chosen ??',
  },
  'amount of a loss': {
    tape: 'postgres.failover',
    isUngraded: true,
    file: 'incidents/judge/effects.ts',
    from: 'count: lost.reduce(',
    to: 'count: 1 + lost.reduce(',
  },
}

/** The bundler marks the start of each file's code with a comment, and writes strings in double quotes. */
export function plant(program: string, { file, from, to }: Pick<PlantedBug, 'file' | 'from' | 'to'>): string {
  const edited = program
    .split(/^(?=\/\/ src\/)/m)
    .map((code) => (code.split('\n', 1)[0]?.endsWith(file) ? code.replace(from, to) : code))
    .join('')
  if (edited === program) throw new Error(`${file} no longer contains ${String(from)}. Update the planted bug.`)
  return edited
}
