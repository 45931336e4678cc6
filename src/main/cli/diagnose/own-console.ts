/** A console on a directory of its own, which is removed afterwards. It has no receivers, canary or routes. */
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import * as v from 'valibot'
import { CLUSTERS_FILE, LEGACY_RECORDS_FILE, MARKER_FILE } from '#console/platform/data-directory/format'
import { processTerminal } from '../../terminal/prompts'
import { NO_LOG, openEmbeddedConsole } from '../console-connection'
import { callsOf, type Calls } from '../context'
import { abort, must } from '../outcome'
import type { Request } from './request'

const registrySchema = v.looseObject({ clusters: v.array(v.looseObject({ id: v.string() })) })

/** Takes over the approved SSH commands and daemons, and one attached cluster with the keys to its secrets. */
function seed(directory: string, from: string, clusterId: string | null): void {
  for (const name of [
    'allowed-commands.json',
    'allowed-daemons.json',
    ...(clusterId === null ? [] : [MARKER_FILE, LEGACY_RECORDS_FILE, 'secret-keys.json']),
  ])
    if (existsSync(path.join(from, name))) copyFileSync(path.join(from, name), path.join(directory, name))
  if (clusterId === null) return
  const stored = v.parse(registrySchema, JSON.parse(readFileSync(path.join(from, CLUSTERS_FILE), 'utf8')))
  const clusters = stored.clusters.filter(({ id }) => id === clusterId)
  writeFileSync(path.join(directory, CLUSTERS_FILE), JSON.stringify({ ...stored, clusters }))
}

export async function withOwnConsole<Value>(
  { context: { flags }, stop }: Request,
  clusterId: string | null,
  use: (calls: Calls) => Promise<Value>,
): Promise<Value> {
  const interrupted = new Promise((resolve) => stop().addEventListener('abort', resolve))
  const dataDirectory = mkdtempSync(path.join(tmpdir(), 'quorate-diagnose-'))
  try {
    seed(dataDirectory, flags.data, clusterId)
    const { client, release } = must(
      await openEmbeddedConsole({ dataDirectory, mode: 'full', log: NO_LOG, notify: () => undefined }),
    )
    if (flags.allowCommands)
      client.open('hosts.questions', {}, (questions) => {
        for (const { id, kind } of questions)
          if (kind === 'commands' || !processTerminal().answers)
            void client.call('hosts.answer', { questionId: id, answer: kind === 'commands' ? '' : null })
      })
    const cancelled = interrupted.then(() => abort('cancelled', 'The diagnosis was interrupted.'))
    return await Promise.race([use(callsOf(client)), cancelled]).finally(release)
  } finally {
    rmSync(dataDirectory, { recursive: true, force: true, maxRetries: 3 })
  }
}
