import * as v from 'valibot'
import { redactDocument } from '../../../../../core/base'
import { jsonObject, severityOf, textOf, type EngineLogs, type LogParser } from '../../log-format'
import type { MongoControl } from './operations/control'

/** These components log clients' documents under many names. */
const DATA_COMPONENT = /^(COMMAND|WRITE|QUERY|INDEX|TXN|SHARDING|MIGRATE)/
/** Their `doc` names the client's application and driver. */
const HANDSHAKE_COMPONENT = /^(NETWORK|ACCESS)/
const DATA_ATTRIBUTE =
  /command|cmd|query|filter|request$|doc(ument)?$|oplogEntry|^(op|o2?|CRUD|key|keyValue|_id|obj|record)$/i

const parse: LogParser = (text) => {
  const { s, c, id, msg, attr } = jsonObject(text) ?? {}
  if (typeof msg !== 'string' || typeof c !== 'string') return null
  const holdsData = (name: string, value: unknown): boolean =>
    typeof value === 'object'
      ? name !== 'error' && (DATA_COMPONENT.test(c) || DATA_ATTRIBUTE.test(name))
      : typeof value === 'string' &&
        DATA_ATTRIBUTE.test(name) &&
        !/^(command|cmd)/.test(value.includes('{') ? '' : name)
  const fields = Object.entries<unknown>({ ...(attr as object) }).map(([name, value]): [string, unknown] => [
    name,
    value !== null && !(name === 'doc' && HANDSHAKE_COMPONENT.test(c)) && holdsData(name, value)
      ? JSON.stringify(redactDocument(value)).replaceAll('"', '')
      : value,
  ])
  return { message: msg, severity: severityOf(s), code: textOf(id), fields: Object.fromEntries(fields) }
}

const replySchema = v.object({ log: v.array(v.string()), totalLinesWritten: v.unknown() })

export const LOGS: EngineLogs<MongoControl> = {
  parsers: [parse],
  quoting: 'backslash',
  async serve(control, { sinceMs }) {
    const { log, totalLinesWritten } = v.parse(replySchema, await control.read({ getLog: 'global' }))
    const lines = log.map((text) => ({ atMs: Date.parse(/"\$date":"([^"]+)"/.exec(text)?.[1] ?? '') || null, text }))
    return { lines, isTruncated: Number(totalLinesWritten) > log.length && (lines[0]?.atMs ?? 0) > sinceMs }
  },
}
