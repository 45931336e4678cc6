/** Rows with a secret, as earlier releases wrote them. */
import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import type { AlertState } from '#contract/health'
import { toJson } from '#core/base'
import { bodyOf, decodeRecords } from './observation-codec'
import { ALL_EVENTS, observed } from './recorded.fixture'
import { MIGRATIONS } from './schema'
import { Stores } from './stores'

const change = {
  key: 'event.parameter-changed',
  parameters: { name: 'n1', parameter: 'archive_command', from: "''", to: 'curl -u backup:sesame -T %p' },
}
const detail = `Incorrect integer value: 'sesame' for column v`

test('events, alerts and incidents are redacted when they are read, and a search finds no secret', () => {
  const db = new Database(':memory:')
  db.exec(MIGRATIONS.join(''))
  const { events, alerts, incidents } = new Stores(db)
  const insert = db.prepare(`INSERT INTO event VALUES (1, 1, 'c', 'n1', 'parameter-changed', 'info', ?, ?)`)
  insert.run(JSON.stringify(change), change.parameters.to)
  const times = { clusterId: 'c', sinceMs: 1, untilMs: null, resolvedAtMs: null }
  const alert = { id: 'a', phase: 'firing', issueKey: 'k', sentence: { key: 'k', parameters: { detail } }, ...times }
  alerts.save(alert as unknown as AlertState, 1)
  const incident = { id: 'i', changedFirst: [{ sentence: change }], ...times }
  incidents.save(incident)

  const read = [events.list(ALL_EVENTS, null, 9), alerts.open(), incidents.get('i')].map((each) => toJson(each))
  expect(read).toEqual(['curl -u ? -T %p', 'value: ? for', 'curl -u ? -T %p'].map((it) => expect.stringContaining(it)))
  expect(events.list({ ...ALL_EVENTS, text: 'backup:ses' }, null, 9).events).toEqual([])
})

test('the translations of parameters are kept, and redacted as their English is', () => {
  const db = new Database(':memory:')
  db.exec(MIGRATIONS.join(''))
  const { events, alerts, incidents } = new Stores(db)
  const quoting = (reason) => ({
    key: 'k',
    parameters: { reason },
    localized: { reason: { en: reason, 'zh-CN': `失败：${reason}` } },
  })
  const sentence = quoting(detail)
  db.prepare(`INSERT INTO event VALUES (1, 1, 'c', 'n1', 'k', 'info', ?, '')`).run(JSON.stringify(sentence))
  const record = { id: 'i', clusterId: 'c', sinceMs: 1, untilMs: null, resolvedAtMs: null, sentence }
  alerts.save({ ...record, phase: 'firing', issueKey: 'k' }, 1)
  incidents.save(record)

  for (const read of [events.list(ALL_EVENTS, null, 9).events[0], alerts.open()[0], incidents.get('i')])
    expect(read.sentence).toEqual(quoting('Incorrect integer value: ? for column v'))
})

test('observations are redacted when they are read', () => {
  const body = { ...bodyOf(observed('n1', 1)), readings: [{ rule: 'mariadb.sql-stopped', detail }] }
  expect(decodeRecords('c', 'n1', [{ atMs: 1, patch: toJson([body]) }])).toMatchObject([
    { readings: [{ detail: 'Incorrect integer value: ? for column v' }] },
  ])
})
