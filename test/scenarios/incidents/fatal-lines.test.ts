/**
 * Each row of `fatal-lines/ENGINE.tsv` has a kind of cause, the engine's source file that has the message, and a log
 * entry that was written from its format string. Where the source was not at hand, it names the binary.
 */
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { causeByKind, START_FAILURES, stepInFiles, stepOfCause } from '#core/observe/causes'
import { recognise, type Line } from '#console/diagnosis/causes/lines'
import { entriesOf } from '#console/diagnosis/logs/entries'
import { engineOf } from '#console/engines'
import type { CauseTable, LineRule } from '#console/engines/cause-table'
import { EXPLAINED as ETCD } from '#console/engines/drivers/etcd/explanations'
import { EXPLAINED as KAFKA } from '#console/engines/drivers/kafka/explanations'
import { EXPLAINED as MONGODB } from '#console/engines/drivers/mongodb/explanations'
import { EXPLAINED as MYSQL } from '#console/engines/drivers/mysql-family/explanations'
import { EXPLAINED as PATRONI } from '#console/engines/drivers/patroni/explanations'
import { EXPLAINED as POSTGRES } from '#console/engines/drivers/postgres/explanations'
import { EXPLAINED as REDIS } from '#console/engines/drivers/redis/explanations'

const TABLES: readonly (readonly [engines: readonly string[], rules: readonly LineRule[]])[] = [
  [['postgres'], POSTGRES],
  [['patroni'], PATRONI],
  [['mariadb', 'mysql'], MYSQL],
  [['redis'], REDIS],
  [['mongodb'], MONGODB],
  [['etcd'], ETCD],
  [['kafka'], KAFKA],
]

const rowsOf = (engine: string) =>
  readFileSync(new URL(`fatal-lines/${engine}.tsv`, import.meta.url), 'utf8')
    .trimEnd()
    .split('\n')
    .map((row) => {
      const [kind = '', source = '', text = ''] = row.split('\t')
      return { engine, kind, source, text: text.replaceAll(String.raw`\n`, '\n') }
    })

async function linesOf(engine: string, text: string, table?: CauseTable): Promise<Line[]> {
  const { loadLogs, loadCauses } = engineOf({ engine }) ?? {}
  const [format = { parsers: [] }, causes] = [(await loadLogs?.())?.LOGS, (await loadCauses?.())?.CAUSES]
  const lines = text.split('\n').map((each) => ({ atMs: 1, text: each }))
  const entries = await entriesOf(
    { kind: 'file', lines, isTruncated: false, offsetMs: 0 },
    { clusterId: 'c', nodeId: 'n', program: engine, format },
    { sinceMs: 0, untilMs: 2, grep: '', limit: 10 },
  )
  return entries.map((entry) => recognise(entry, table ?? causes))
}

describe.each(TABLES)('%s', (engines, rules) => {
  const rows = engines.flatMap(rowsOf)

  test.each(rows)('$kind, by $source: $text', async ({ engine, kind, text }) => {
    expect((await linesOf(engine, text)).map((line) => line.kind)).toEqual([kind])
    if (kind !== 'peer-lost' && kind !== 'routine') expect(stepInFiles({ kind, sentence: { key: '' } })).toBeDefined()
  })

  test('every pattern has a row', async () => {
    // The mark tells which rule has matched.
    const table = {
      lines: rules.map(([kind, match, options], at): LineRule => [kind, match, { ...options, by: `${at}` }]),
    }
    const found = await Promise.all(rows.map(({ engine, text }) => linesOf(engine, text, table)))
    const matched = new Set(found.flat().map(({ by }) => Number(by)))
    expect(rules.filter((_rule, at) => !matched.has(at)).map(([, match]) => String(match))).toEqual([])
  })

  test('the advice that a console gives has no condition', () => {
    const live = rules.flatMap(([kind, , { advice } = {}]) => (causeByKind(kind)?.repair ? [] : (advice?.en ?? [])))
    expect(live.filter((text) => /\b(if|unless|otherwise)\b/i.test(text))).toEqual([])
  })
})

test('only log files advise a repair, since a console vets its own', () => {
  const advice = { en: 'Empty it.', 'zh-CN': 'Empty it.' }
  for (const kind of ['other-cluster', 'state-lost', 'unsafe-bootstrap', 'corrupt', 'diverged', 'rewind-failed']) {
    const link = { kind, sentence: { key: `diagnosis.${kind}` }, advice }
    expect([stepInFiles(link)?.text, stepOfCause(link)?.text === advice]).toEqual([advice, false])
  }
})

const PREFIX = '2026-05-02 08:00:00.000 UTC [77] '

test.each([
  [
    'postgres',
    `${PREFIX}ERROR:  database files are incompatible with server\n${PREFIX}CONTEXT:  PL/pgSQL function f() line 1 at RAISE`,
  ],
  ['postgres', `${PREFIX}ERROR:  could not access file "x": No such file or directory\n${PREFIX}STATEMENT:  LOAD 'x'`],
  ['postgres', `${PREFIX}FATAL:  role "x: database files are incompatible with server" does not exist`],
  ['postgres', `${PREFIX}FATAL:  could not access file "$libdir/plugins/x": No such file or directory`],
  [
    'mariadb',
    `2026-05-02  8:00:00 9 [Warning] Access denied for user 'WSREP: Will never receive state'@'h' (using password: NO)`,
  ],
  ['etcd', '{"level":"error","msg":"x","error":"no key \\"a: member 1 has already been bootstrapped\\""}'],
  ['etcd', '2026-05-02 08:00:00.000000 N | auth: authentication failed, invalid password for user wal: file not found'],
  ['mongodb', '{"s":"I","c":"COMMAND","id":51803,"msg":"Slow query","attr":{"errMsg":"UPGRADE PROBLEM"}}'],
  ['kafka', '[2026-05-02 08:00:00,000] INFO Creating topic x: Invalid cluster.id in (kafka.zk.AdminZkClient)'],
])('a client’s text proves no cause in %s: %s', async (engine, text) => {
  const kinds = (await linesOf(engine, text)).map(({ kind }) => kind)
  expect(kinds.filter((kind) => [...START_FAILURES, 'corrupt', 'transfer-failed'].includes(kind ?? ''))).toEqual([])
})
