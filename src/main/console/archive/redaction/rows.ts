/** Rewrites the rows of the databases that quote a member, a host or a client. */
import { setImmediate } from 'node:timers/promises'
import { redactFields, redactParameter } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import type { Sqlite } from '../../clusters/history/database'
import { CAPTURES, FINGERPRINTS, REVISIONS } from '../../clusters/history/documents'
import { redactHead, redactSegment } from '../../clusters/history/observation-codec'
import type { Capture } from '../../diagnosis/causes/capture'
import { hideCustomValues, type Fingerprint } from '../../diagnosis/changes/fingerprint'
import { redactSavedEntry } from '../../diagnosis/logs/redact'
import { ENGINES } from '../../engines/driver-table'
import type { EngineLogs } from '../../engines/log-format'
import { formatInEnglish } from '../../engines/messages'
import { inCompressed, inJson, inPacked, withRedacted, type Rewrite } from './json'

interface Column {
  readonly table: string
  readonly name: string
  /** Default: `rowid`. */
  readonly key?: string
  readonly where?: string
  readonly rewrite: Rewrite<string | Buffer>
  /** Another column that follows from it. */
  readonly derived?: readonly [name: string, of: (value: string) => string]
}

/** What was left of a string that ended too early, at an escaped quote: it touches a word or a backslash. */
const MISREAD_STRING = /\?\p{L}|\p{L}{2}\?|\\\?/u

const withoutMisreadStrings = <Value>(value: Value): Value =>
  JSON.parse(JSON.stringify(value), (key, each: unknown) =>
    key === 'statement' && typeof each === 'string' && MISREAD_STRING.test(each) ? each.replace(/\?[^]*/, '?') : each,
  ) as Value

const redactClients = <Value>(value: Value): Value =>
  redactFields(withoutMisreadStrings(value), ['application', 'user', 'statement', 'waitsFor', 'holds'])

function redactCapture({ members, formation, ...rest }: Capture, formats: ReadonlyMap<string, EngineLogs>): unknown {
  const line = formation?.found?.line
  const formatOf = (engine = ''): Pick<EngineLogs, 'quoting' | 'redactField'> => formats.get(engine) ?? {}
  return {
    ...rest,
    members: members.map((member) => ({
      ...redactFields(member, ['counters', 'unread']),
      lines: member.lines.map((each) => redactSavedEntry(each, formatOf(member.engine))),
      sessions: redactClients(member.sessions ?? null),
    })),
    formation: line
      ? { ...formation, found: { ...formation.found, line: redactSavedEntry(line, formatOf(members[0]?.engine)) } }
      : formation,
  }
}

function redactFingerprint(fingerprint: Fingerprint): Fingerprint {
  const isSetting = ({ kind }: { readonly kind: string }): boolean => kind === 'parameter' || kind === 'saved'
  hideCustomValues(fingerprint)
  for (const { entries } of fingerprint.members.flatMap(({ sections }) => Object.values(sections)).filter(isSetting))
    for (const entry of entries) entry[1] = redactParameter(...entry)
  for (const change of fingerprint.journal.filter(isSetting))
    for (const side of ['from', 'to'] as const) change[side] &&= redactParameter(change.name, change[side])
  return fingerprint
}

/** Their decoders skip a corrupt blob too. */
const inBlob =
  (redact: (data: Uint8Array) => Buffer | null): Rewrite<Buffer> =>
  (stored) => {
    try {
      return stored instanceof Uint8Array ? redact(stored) : null
    } catch {
      return null
    }
  }

function columnsFor(formats: ReadonlyMap<string, EngineLogs>): Column[] {
  const ofMessages = withRedacted('parameters', 'localized')
  const ofIncident = withRedacted('parameters', 'localized', 'message')
  const document = (scope: string, rewrite: Column['rewrite']): Column => ({
    table: 'document',
    name: 'value',
    key: 'key',
    where: `scope = '${scope}'`,
    rewrite,
  })
  return [
    {
      table: 'event',
      name: 'sentence',
      rewrite: inJson(ofMessages),
      derived: ['words', (sentence) => formatInEnglish(JSON.parse(sentence) as LocalizedMessage)],
    },
    { table: 'alert', name: 'state', key: 'id', rewrite: inJson(ofMessages) },
    { table: 'alert_transition', name: 'state', rewrite: inJson(ofMessages) },
    { table: 'incident', name: 'state', rewrite: inJson(ofIncident) },
    document(REVISIONS, inPacked(ofIncident)),
    document(
      CAPTURES,
      inPacked((capture) => redactCapture(capture as Capture, formats)),
    ),
    document(
      FINGERPRINTS,
      inPacked((fingerprint) => redactFingerprint(fingerprint as Fingerprint)),
    ),
    ...['data', 'digest'].map((name) => ({ table: 'activity', name, rewrite: inCompressed(redactClients) })),
    { table: 'observation_head', name: 'data', rewrite: inBlob(redactHead) },
    { table: 'segment', name: 'data', rewrite: inBlob(redactSegment) },
    {
      table: 'deliveries',
      name: 'event',
      rewrite: inJson(withRedacted('message', 'parameters', 'failure', 'results')),
    },
  ]
}

/**
 * Takes the history or the functions' database. It yields before each row, which it then reads and writes at once, so
 * a console on this thread may use the file meanwhile. Throws on a disk error, or once `signal` has aborted.
 */
export async function redactRows(db: Sqlite, signal?: AbortSignal): Promise<void> {
  const tables = db.prepare('SELECT name FROM sqlite_schema').pluck().all()
  const hasCaptures = tables.includes('document') && db.prepare('SELECT 1 FROM document WHERE scope = ?').get(CAPTURES)
  const formats = new Map<string, EngineLogs>()
  for (const engine of hasCaptures ? ENGINES : [])
    if (engine.loadLogs) formats.set(engine.id, (await engine.loadLogs()).LOGS)
  for (const { table, name, key = 'rowid', where = 'true', rewrite, derived } of columnsFor(formats)) {
    if (!tables.includes(table)) continue
    const row = `WHERE ${where} AND ${key} = ?`
    const select = db.prepare(`SELECT ${name} FROM ${table} ${row}`).pluck()
    const update = db.prepare(`UPDATE ${table} SET ${name} = ?${derived ? `, ${derived[0]} = ?` : ''} ${row}`)
    for (const id of db.prepare(`SELECT ${key} FROM ${table} WHERE ${where}`).pluck().all()) {
      await setImmediate(undefined, { signal })
      const value = rewrite(select.get(id))
      if (value !== null) update.run(value, ...(derived ? [derived[1](String(value))] : []), id)
    }
  }
}
