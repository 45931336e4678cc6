/** Takes over those of MariaDB's rules and metrics that hold for MySQL too, in MySQL's terms. */
import type { Translations } from '#contract/engines'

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

export function inOwnTerms<Texts extends Readonly<Record<string, string>>>(
  translations: Translations<Texts>,
): Translations<Texts> {
  const reword = (texts: Texts): Texts =>
    Object.fromEntries(
      Object.entries(texts).map(([key, text]) => [key, TERMS.reduce((now, [from, to]) => now.replace(from, to), text)]),
    ) as Texts
  return { en: reword(translations.en), 'zh-CN': reword(translations['zh-CN']) }
}
