/** What the commands about alerts share: the way to the records, and how rows and times are written. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { Command } from 'commander'
import type { ClusterInfo } from '../../../contract/clusters'
import { fail, ok, type Result } from '../../../core/base'
import { inWords } from '../../console/words'
import type { ConsoleClient } from '../../../wire/client'
import { reachRecords } from '../console-here'
import { EXIT } from '../exit-codes'
import { dataOption } from '../fault-command'
import { failed, inForm, printable, printed, type Outcome } from '../outcome'
import { columns } from '../table'

/** A console that is suspended takes the connection, and never answers. */
const ANSWER_TIMEOUT_MS = 10_000

export interface Records {
  readonly client: ConsoleClient
  /** False if no console runs, so that nobody watches the clusters. */
  readonly isLive: boolean
  /** The cluster that was named; null if none was. */
  readonly clusterId: string | null
  readonly nameOf: (clusterId: string | null) => string | null
  /** Adds a line to standard error, also with --json. */
  readonly warn: (text: string) => void
}

type Work = (records: Records) => Promise<Result<Outcome>>

export const recordsCommand = (name: string, description: string, dataDirectory: string): Command =>
  new Command(name)
    .description(description)
    .option('--json', 'for programs (docs/json.md)')
    .addOption(dataOption(dataDirectory))

function choose(
  clusters: readonly Pick<ClusterInfo, 'id' | 'name'>[],
  name: string | undefined,
): Result<string | null> {
  if (name === undefined) return ok(null)
  const found = clusters.find((each) => each.id === name) ?? clusters.find((each) => each.name === name)
  return found
    ? ok(found.id)
    : fail(
        'not-found',
        `There is no cluster called ${name}.`,
        clusters.length === 0 ? 'There is none at all.' : `There are: ${clusters.map((each) => each.name).join(', ')}.`,
      )
}

async function inFolder(
  folder: string,
  cluster: string | undefined,
  work: Work,
  warn: Records['warn'],
): Promise<Result<Outcome>> {
  const reached = await reachRecords(folder)
  if (!reached.ok) return reached
  const { client, release, isLive } = reached.value
  try {
    const listed = await client.call('clusters.list', {}, { timeoutMs: ANSWER_TIMEOUT_MS })
    if (!listed.ok)
      return fail(
        listed.error.code,
        listed.error.message,
        `The console on ${folder} may hang or be suspended. Resume it or end it, then try again.`,
      )
    const detached = await client.call('engines.detached', {}, { timeoutMs: ANSWER_TIMEOUT_MS })
    const known = [...listed.value, ...(detached.ok ? detached.value.toReversed() : [])]
    const chosen = choose(known, cluster)
    const result = chosen.ok
      ? await work({
          client,
          isLive,
          warn,
          clusterId: chosen.value,
          nameOf: (clusterId) => known.find(({ id }) => id === clusterId)?.name ?? clusterId,
        })
      : chosen
    // Afterwards: damage may show only when the history is read.
    const status = await client.call('system.status', {}, { timeoutMs: ANSWER_TIMEOUT_MS })
    for (const { severity, sentence } of status.ok ? status.value.notices : [])
      if (severity !== 'info') warn(inWords(sentence))
    return result
  } finally {
    await release()
  }
}

/**
 * Only a command that `adds` something makes a data folder that is missing. The others read an empty one in its place.
 */
export async function onRecords(
  command: Command,
  cluster: string | undefined,
  work: Work,
  { adds = false } = {},
): Promise<Outcome> {
  // Options that a command shares with its parent are read by the parent.
  const { data, json } = command.optsWithGlobals<{ data: string; json?: boolean }>()
  const isMissing = !existsSync(data)
  const warnings = isMissing ? [`No data folder was found at ${data}.`] : []
  const empty = isMissing && !adds ? mkdtempSync(path.join(tmpdir(), 'quorate-empty-')) : null
  try {
    const result = await inFolder(empty ?? data, cluster, work, (text) => void warnings.push(text))
    const outcome = inForm(result.ok ? result.value : failed(result.error), json)
    return { ...outcome, stderr: warnings.map((text) => `! ${oneLine(text)}\n`).join('') + (outcome.stderr ?? '') }
  } finally {
    if (empty !== null) rmSync(empty, { recursive: true, force: true })
  }
}

export const wordsOfKey = (key: string): string => inWords({ key, parameters: {} })

/** A line break in a member's words could pass for another row. */
export const oneLine = (text: string): string => printable(text.replace(/\s+/g, ' '))

export const said = (text: string, document: object): Result<Outcome, never> =>
  ok(printed(oneLine(text), EXIT.ok, document))

export const table = (
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  none: string,
  document: object,
): Outcome =>
  printed(rows.length === 0 ? none : columns([headings, ...rows.map((row) => row.map(oneLine))]), EXIT.ok, document)

/** 2026-03-01 03:12:08, in the time zone of this machine. */
export const localTime = (atMs: number): string =>
  new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace('T', ' ')
