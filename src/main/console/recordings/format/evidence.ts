/** The fields of an incident's evidence in a recording. An anonymized one has none. */
import * as v from 'valibot'
import { QUOTATION_LINKS } from '#contract/diagnosis'
import { LOG_SEVERITIES } from '#contract/logs'
import { SESSION_STATES, SESSION_VERBS } from '#contract/sessions'
import { all, fields, flag, number, text, time, translations } from './fields'

const optionalText = v.nullable(text)

const line = fields({
  ...all(text, 'id', 'clusterId', 'nodeId', 'source', 'program', 'message', 'detail'),
  atMs: time,
  pid: number,
  severity: v.nullable(v.picklist(LOG_SEVERITIES)),
  code: optionalText,
  fields: v.record(text, text),
})

const space = all(number, 'usedBytes', 'totalBytes')
const hostState = fields({
  atMs: time,
  process: text,
  volumes: v.array(fields({ mount: text, ...space })),
  memory: v.nullable(fields(space)),
})

/** It is drawn as so many indents. */
const depth = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(10_000))
const client = all(optionalText, 'user', 'application', 'client')
const states = fields(all(number, ...SESSION_STATES))
const session = {
  ...client,
  ...all(text, 'id', 'ref', 'kind'),
  ...all(optionalText, 'database', 'statement', 'waitsFor', 'holds'),
  ...all(number, 'stateMs', 'transactionMs'),
  state: v.picklist(SESSION_STATES),
  blockedBy: v.array(text),
  whyNot: fields(all(v.nullable(translations), ...SESSION_VERBS)),
}
const sessions = fields({
  atMs: time,
  ...all(number, 'connections', 'connectionsMax', 'oldestTransactionMs'),
  states,
  blocking: v.array(fields({ ...session, depth, blocks: number })),
  clients: v.array(fields({ ...client, total: number, states })),
  sessions: v.array(fields(session)),
  omitted: fields(all(number, 'blocking', 'clients', 'sessions')),
  source: text,
  notes: v.array(translations),
})

const savedMember = fields({
  ...all(text, 'clusterId', 'nodeId', 'name'),
  lines: v.array(line),
  hostStates: v.array(hostState),
  sessions: v.nullable(sessions),
})

const quotation = fields(
  { ...all(text, 'lineId', 'novelty'), count: v.number(), isLowerBound: flag, lastAtMs: time },
  { link: v.picklist(QUOTATION_LINKS) },
)

export const evidence = fields(
  { members: v.array(savedMember), unrecognisedIds: v.array(text) },
  { quotations: v.array(quotation) },
)

export const lostCommits = fields({
  commits: v.array(fields({ id: text, atMs: v.nullable(time), tables: v.array(text) })),
  total: v.number(),
  member: text,
  host: text,
})
