/** Takes over those of MariaDB's rules and metrics that hold for MySQL too, in MySQL's terms. */
import { compose, type Translations } from '#core/base'

const TERMS: readonly (readonly [RegExp, string])[] = [
  [/SHOW ALL SLAVES STATUS/g, 'SHOW REPLICA STATUS'],
  [/CHANGE MASTER/g, 'CHANGE REPLICATION SOURCE'],
  [/slave_parallel_threads/g, 'replica_parallel_workers'],
  [/SLAVE/g, 'REPLICA'],
  [/slave/g, 'replica'],
  [/MASTER/g, 'SOURCE'],
  [/Master/g, 'Source'],
  [/master/g, 'source'],
]

export const ownName = (name: string): `mysql.${string}` => `mysql.${name.slice(name.indexOf('.') + 1)}`

export const inOwnTerms = (text: Translations): Translations =>
  compose([text], ([wording = '']) => TERMS.reduce((now, [from, to]) => now.replace(from, to), wording))
