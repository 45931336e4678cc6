import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { appendFileSync, cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import Database from 'better-sqlite3'
import { expect, onTestFinished, test } from 'vitest'
import { toJson } from '#core/base'
import { bodyOf, decodeSegment, encodeHead, encodeSegment } from '#console/clusters/history/observation-codec'
import { observed } from '#console/clusters/history/recorded.fixture'
import { Journal } from '#console/operations/journal'
import { setInterceptor } from '#console/platform/seam'
import { storedIn } from '../bed/nemesis/repairs/leaks'
import { connectDeck } from '../tapes/adapters'
import { runHere } from './support/command-here'
import { startConsole, value } from './support/console'
import { unpackDataDirectory } from './support/data-directories'
import { temporaryFolder } from './support/folders'
import { run } from './support/quorate'

test('the password that 6c0e9b00 saved with an incident shows neither in its evidence nor in its report', async () => {
  const behindMs = Date.now() - Date.parse('2026-12-31T08:20Z')
  const { client } = await startConsole(unpackDataDirectory('6c0e9b00'), { nowMs: () => Date.now() - behindMs })
  const incidentId = 'postgres-8ce0ce48ed79-mybaly0d-3'
  const evidence = toJson(value(await client.call('incidents.evidence', { incidentId })))
  const { html } = value(await client.call('incidents.report', { incidentId, language: 'en' }))
  expect(evidence).toContain('The failed archive command was: curl')
  expect((evidence + html).match(/.{0,80}planted-sesame/g)).toBeNull()
})

const SECRET = /planted.sesame/
const QUOTE = 'It ran mysql --password=planted-sesame'

/** Returns the files whose bytes have the secret, and the tables that have it in a compressed value. */
function placesOfSecret(directory: string): string[] {
  const copy = temporaryFolder()
  cpSync(directory, copy, { recursive: true, filter: (file) => !statSync(file).isSocket() })
  return storedIn(copy).flatMap(({ where, text }) => (SECRET.test(text) ? where.replace(/.*table |\/\w+/, '') : []))
}

/** Adds what releases before 0.7 wrote to the places where 6c0e9b00 has no secret. Returns the audit log's head. */
function plantSecrets(folder: string): string {
  const [sequence, previous] = readFileSync(path.join(folder, 'audit.head'), 'utf8').trim().split(' ')
  const fields = { atMs: 1, caller: 'me', action: 'operations.ended', clusterId: null, clusterName: null }
  const entry = { sequence: Number(sequence) + 1, ...fields, details: { failure: QUOTE }, outcome: 'failed' }
  const body = JSON.stringify(entry).slice(0, -1)
  const head = hash('sha256', previous + body)
  appendFileSync(path.join(folder, 'audit.log'), `${body},"hash":"${head}"}\n`)
  writeFileSync(path.join(folder, 'audit.head'), `${entry.sequence} ${head}\n`)

  const name = readdirSync(path.join(folder, 'operations')).find((each) => each.startsWith('4f7d8d61')) ?? ''
  Journal.read(path.join(folder, 'operations', name)).journal.append({
    type: 'reported',
    atMs: 1,
    result: { en: QUOTE },
  })
  writeFileSync(path.join(folder, 'notices.json'), JSON.stringify([{ key: 'k', parameters: { reason: QUOTE } }]))

  const db = new Database(path.join(folder, 'history.db'))
  const records = [
    { atMs: 1, patch: toJson([{ ...bodyOf(observed('n1', 1)), reason: QUOTE }]) },
    { atMs: 2, patch: toJson({ reason: [`${QUOTE}2`] }) },
  ]
  db.prepare('INSERT INTO segment VALUES (-1, -1, 1, ?, ?)').run(Number.MAX_SAFE_INTEGER, encodeSegment(records))
  for (const some of [records, records.slice(1)])
    db.prepare('INSERT INTO observation_head VALUES (NULL, -1, 1, ?)').run(encodeHead(some))
  const insert = db.prepare(`INSERT INTO event VALUES (NULL, ?, NULL, NULL, 'k', 'info', ?, ?)`)
  insert.run(Date.now(), JSON.stringify({ key: 'k', parameters: { detail: QUOTE } }), QUOTE)
  // Only free pages have this one.
  insert.run(0, '', QUOTE.repeat(1_000))
  db.exec('DELETE FROM event WHERE at_ms = 0').close()
  return head
}

async function backUp(folder: string): Promise<string> {
  const [file, unpacked] = [path.join(temporaryFolder(), 'backup.tgz'), temporaryFolder()]
  expect(await run('backup', file, '--data', folder)).toMatchObject({ code: 0 })
  execFileSync('tar', ['-xzf', file, '-C', unpacked])
  return unpacked
}

const verify = async (folder: string, head: string): Promise<unknown> =>
  JSON.parse((await runHere('audit', 'verify', '--head', head, '--json', '--data', folder)).stdout)

test('a backup has no secret of an earlier release, even before the upgrade', async () => {
  const folder = unpackDataDirectory('6c0e9b00')
  const head = plantSecrets(folder)
  const before = placesOfSecret(folder)
  expect(before).toEqual(
    expect.arrayContaining([
      'audit.log',
      'document',
      'history.db',
      'notices.json',
      'observation_head',
      'operations.journal',
      'segment',
    ]),
  )
  const unpacked = await backUp(folder)
  expect(placesOfSecret(unpacked)).toEqual([])
  expect(await verify(unpacked, head)).toMatchObject({ intact: true, redaction: { isAfterHead: true } })
  expect(placesOfSecret(folder)).toEqual(before)

  const db = new Database(path.join(unpacked, 'history.db'))
  const segment = db.prepare('SELECT data FROM segment WHERE id = -1').pluck().get()
  db.close()
  expect(decodeSegment('c', 'n1', segment)).toMatchObject([
    { atMs: 1 },
    { atMs: 2, reason: 'It ran mysql --password=?' },
  ])
})

test('a backup has none of the names and statements that eb12da35f kept whole', async () => {
  const folder = unpackDataDirectory('eb12da35f')
  expect(placesOfSecret(folder)).toContain('activity')
  expect(placesOfSecret(await backUp(folder))).toEqual([])
})

test('the restore of an older backup brings no secret back', async () => {
  const [older, restored] = [unpackDataDirectory('6c0e9b00'), temporaryFolder()]
  const head = plantSecrets(older)
  const files = ['format.json', 'clusters.json', 'audit.head', 'audit.log', 'history.db']
  const manifest = { format: 3, version: '0.6.0', createdAtMs: 1, files }
  writeFileSync(path.join(older, 'quorate-backup.json'), JSON.stringify(manifest))
  execFileSync('tar', ['--format=ustar', '-czf', 'backup.tgz', 'quorate-backup.json', ...files], { cwd: older })
  expect(await runHere('restore', path.join(older, 'backup.tgz'), '--data', restored)).toMatchObject({ code: 0 })
  expect(placesOfSecret(restored)).toEqual([])
  expect(await verify(restored, head)).toMatchObject({ intact: true })
})

test('the upgrade rewrites the records, and later backups leave out the free pages too', async () => {
  const folder = unpackDataDirectory('6c0e9b00')
  const head = plantSecrets(folder)
  connectDeck({ isLive: false, exchange: () => new Promise(() => undefined) })
  onTestFinished(() => setInterceptor(null))
  const behindMs = Date.now() - Date.parse('2026-12-31T08:20Z')
  const { client } = await startConsole(folder, { nowMs: () => Date.now() - behindMs })
  const db = new Database(path.join(folder, 'history.db'), { readonly: true })
  onTestFinished(() => void db.close())
  await expect.poll(() => db.prepare(`SELECT 1 FROM document WHERE key = 'redaction'`).get()).toBeDefined()

  expect(placesOfSecret(folder).filter((place) => !place.startsWith('history.db'))).toEqual([])
  expect(placesOfSecret(await backUp(folder))).toEqual([])
  expect(await verify(folder, head)).toMatchObject({ intact: true })
  const evidence = await client.call('incidents.evidence', { incidentId: 'postgres-8ce0ce48ed79-mybaly0d-3' })
  expect(toJson(evidence)).toContain('The failed archive command was: curl')
})
