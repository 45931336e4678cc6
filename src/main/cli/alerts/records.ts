/** What the commands about alerts share: the way to the records, and how rows and times are written. */
import { Command } from 'commander'
import type { ClusterInfo } from '../../../contract/clusters'
import { fail, ok, type Result } from '../../../core/base'
import type { ConsoleClient } from '../../../wire/client'
import { reachRecords } from '../console-here'
import { EXIT } from '../exit-codes'
import { dataOption } from '../fault-command'
import { failed, inForm, printable, printed, type Outcome } from '../outcome'
import { columns } from '../table'

export interface Records {
  readonly client: ConsoleClient
  /** False if no console runs, so that nobody watches the clusters. */
  readonly isLive: boolean
  /** The cluster that was named; null if none was. */
  readonly clusterId: string | null
  readonly nameOf: (clusterId: string | null) => string | null
}

export const recordsCommand = (name: string, description: string, dataDirectory: string): Command =>
  new Command(name).description(description).option('--json', 'for programs (docs/json.md)').addOption(dataOption(dataDirectory))

function choose(clusters: readonly ClusterInfo[], name: string | undefined): Result<string | null> {
  if (name === undefined) return ok(null)
  const found = clusters.find((each) => each.id === name) ?? clusters.find((each) => each.name === name)
  return found ? ok(found.id) : fail('not-found', `There is no cluster called ${name}.`, clusters.length === 0 ? 'There is none at all.' : `There are: ${clusters.map((each) => each.name).join(', ')}.`)
}

export async function onRecords(command: Command, cluster: string | undefined, work: (records: Records) => Promise<Result<Outcome>>): Promise<Outcome> {
  // Options that a command shares with its parent are read by the parent.
  const { data, json } = command.optsWithGlobals<{ data: string; json?: boolean }>()
  const end = (result: Result<Outcome>): Outcome => inForm(result.ok ? result.value : failed(result.error), json)
  const reached = await reachRecords(data)
  if (!reached.ok) return end(reached)
  const { client, release, isLive } = reached.value
  try {
    const listed = await client.call('clusters.list', {})
    if (!listed.ok) return end(listed)
    const chosen = choose(listed.value, cluster)
    return end(chosen.ok ? await work({ client, isLive, clusterId: chosen.value, nameOf: (clusterId) => listed.value.find(({ id }) => id === clusterId)?.name ?? clusterId }) : chosen)
  } finally {
    await release()
  }
}

/** A line break in a member's words could pass for another row. */
const oneLine = (text: string): string => printable(text.replace(/\s+/g, ' '))

export const said = (text: string, document: object): Result<Outcome, never> => ok(printed(oneLine(text), EXIT.ok, document))

export const table = (headings: readonly string[], rows: readonly (readonly string[])[], none: string, document: object): Outcome =>
  printed(rows.length === 0 ? none : columns([headings, ...rows.map((row) => row.map(oneLine))]), EXIT.ok, document)

/** 2026-03-01 03:12:08, in the time zone of this machine. */
export const localTime = (atMs: number): string => new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace('T', ' ')
