/**
 * Shared by the alert, incident and event commands: access to the recorded history, and formatting of rows and times.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { Command } from 'commander'
import { fail, ok, oneLine, type Result } from '#core/base'
import { formatInEnglish } from '#console/engines/messages'
import type { ConsoleClient } from '#wire/client'
import { acquireConsoleOrHistory } from '../console-connection'
import { EXIT } from '../exit-codes'
import { dataOption, type ClusterFlags, jsonOption } from '../flags'
import { failed, printed, type Outcome } from '../outcome'
import { formatColumns } from '../columns'
import { findCluster } from '../find-cluster'
import { isDataMissing, isRemote } from '../running-console'
import { suggestSubcommand } from '../suggest-subcommand'

/** A suspended console accepts the connection but never responds. */
const RESPONSE_TIMEOUT_MS = 10_000

export interface HistoryContext {
  readonly client: ConsoleClient
  /** False if no console runs, so the clusters are not being monitored. */
  readonly isLive: boolean
  /** The cluster given on the command line; null if none was. */
  readonly clusterId: string | null
  readonly nameOf: (clusterId: string | null) => string | null
  /** Adds a line to standard error, also with --json. */
  readonly warn: (text: string) => void
}

type HistoryAction = (records: HistoryContext) => Promise<Result<Outcome>>

export const historyCommand = (name: string, description: string, dataDirectory: string): Command =>
  new Command(name).description(description).addOption(jsonOption()).addOption(dataOption(dataDirectory))

async function runInDataDirectory(
  folder: string,
  onlyReads: boolean,
  cluster: string | undefined,
  work: HistoryAction,
  warn: HistoryContext['warn'],
): Promise<Result<Outcome>> {
  const acquired = await acquireConsoleOrHistory(folder, onlyReads)
  if (!acquired.ok) return acquired
  const { client, release, isLive } = acquired.value
  try {
    const listed = await client.call('clusters.list', {}, { timeoutMs: RESPONSE_TIMEOUT_MS })
    if (!listed.ok && isRemote()) return listed
    if (!listed.ok)
      return fail(
        listed.error.code,
        listed.error.message,
        `The console on ${folder} may be hung or suspended. Resume or stop it, then try again.`,
      )
    const detached = await client.call('engines.detached', {}, { timeoutMs: RESPONSE_TIMEOUT_MS })
    const known = [...listed.value, ...(detached.ok ? detached.value.toReversed() : [])]
    const chosen = cluster === undefined ? ok(null) : findCluster(known, cluster)
    const result = chosen.ok
      ? await work({
          client,
          isLive,
          warn,
          clusterId: chosen.value?.id ?? null,
          nameOf: (clusterId) => known.find(({ id }) => id === clusterId)?.name ?? clusterId,
        })
      : chosen
    // Checked last, because corruption may be detected only when the history is read.
    const status = await client.call('system.status', {}, { timeoutMs: RESPONSE_TIMEOUT_MS })
    for (const { severity, sentence } of status.ok ? status.value.notices : [])
      if (severity !== 'info') warn(formatInEnglish(sentence))
    return result
  } finally {
    await release()
  }
}

interface HistoryOptions {
  /** Creates a missing data directory. Other commands read an empty temporary one. */
  readonly adds?: boolean
  /** Migrates an older data directory. */
  readonly savesChanges?: boolean
  /** The cluster, if it was given as an argument. */
  readonly argument?: string | undefined
}

/** Warns if the data directory is missing. Unless the command `adds`, `work` then gets an empty temporary one. */
export async function inDataDirectory(
  data: string,
  adds: boolean,
  work: (folder: string, warn: HistoryContext['warn']) => Promise<Outcome>,
): Promise<Outcome> {
  const isMissing = isDataMissing(data)
  const warnings = isMissing ? [`No data directory was found at ${data}.`] : []
  const empty = isMissing && !adds ? mkdtempSync(path.join(tmpdir(), 'quorate-empty-')) : null
  try {
    const outcome = await work(empty ?? data, (text) => void warnings.push(text))
    return { ...outcome, stderr: warnings.map((text) => `! ${oneLine(text)}\n`).join('') + (outcome.stderr ?? '') }
  } finally {
    if (empty !== null) rmSync(empty, { recursive: true, force: true })
  }
}

/** Runs `work` on the history. */
export async function withHistory(
  command: Command,
  work: HistoryAction,
  { adds = false, savesChanges = adds, argument }: HistoryOptions = {},
): Promise<Outcome> {
  // Options that a command shares with its parent are parsed by the parent.
  const { data, cluster = argument } = command.optsWithGlobals<ClusterFlags>()
  return inDataDirectory(data, adds, async (folder, warn) => {
    const result = await runInDataDirectory(folder, !savesChanges, cluster, work, warn)
    const suggestion = !result.ok && result.error.code === 'not-found' ? suggestSubcommand(command) : null
    return result.ok
      ? result.value
      : failed(
          suggestion === null
            ? result.error
            : {
                code: 'usage',
                message: `There is no subcommand or cluster called ${cluster ?? ''}.`,
                hint: suggestion,
              },
        )
  })
}

export const messageOutcome = (text: string, document: object): Result<Outcome, never> =>
  ok(printed(oneLine(text), EXIT.ok, document))

export const tableOutcome = (
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  none: string,
  document: object,
): Outcome => printed(rows.length === 0 ? none : formatColumns([headings, ...rows]), EXIT.ok, document)

/** Formats a time as 2026-03-01 03:12:08, in the local time zone. */
export const localTime = (atMs: number): string =>
  new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace('T', ' ')
