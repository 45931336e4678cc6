/**
 * The recordings of earlier releases open whole. A file in `data/` that is named after a version was shipped with that
 * release, and one that is named after a commit was exported by it. Never replace them.
 */
import { globSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { ANOMALY_EVENT_KIND } from '#contract/history'
import type { LocalizedMessage } from '#core/observe'
import { formatInEnglish } from '#console/engines/messages'
import type { Entry } from '#console/recordings/format/entries'
import { readRecording } from '#console/recordings/format/file'
import { runHere } from './support/command-here'
import { eventsOf, startConsole, value } from './support/console'
import { conclusionOf, OPEN_FAILOVER } from './support/stored-failovers'

const DATA = path.join(import.meta.dirname, 'data')
const PLACEHOLDER = /\{\w+\}/

function messagesIn(part: unknown): LocalizedMessage[] {
  if (typeof part !== 'object' || part === null) return []
  return 'key' in part && 'parameters' in part ? [part as LocalizedMessage] : Object.values(part).flatMap(messagesIn)
}

test.each(globSync('*.qrec', { cwd: DATA }))('%s', async (name) => {
  const file = readFileSync(path.join(DATA, name))
  const entries: Entry[] = []
  value(await readRecording(file, (entry) => entries.push(entry)))
  const [_header, ...lines] = gunzipSync(file).toString().trimEnd().split('\n')
  expect(entries.length, 'no entry is skipped').toBe(lines.length)
  const unworded = messagesIn(entries).filter((message) => {
    const text = formatInEnglish(message)
    return text.includes(message.key) || PLACEHOLDER.test(text)
  })
  expect.soft(unworded).toEqual([])

  const { client, service } = await startConsole()
  const { clusters, incidentId, toMs } = value(
    await client.call('recordings.open', { name, content: file.toString('base64') }),
  )
  const served = { event: 0, operation: 0 }
  for (const { id: clusterId } of clusters) {
    // Anomalies are listed only on request.
    for (const kinds of [[], [ANOMALY_EVENT_KIND]])
      served.event += (await eventsOf(client, { clusterId, kinds })).length
    served.operation += value(await client.call('operations.list', { clusterId })).length
    const { observations, expected } = value(await client.call('history.moment', { clusterId, atMs: toMs }))
    expect(observations).toHaveLength(expected.length)
  }
  for (const [kind, count] of Object.entries(served))
    expect.soft(count, kind).toBe(entries.filter(([each]) => each === kind).length)
  expect(value(await client.call('incidents.evidence', { incidentId })).members).not.toEqual([])

  const shown = await runHere('incidents', 'show', incidentId, '--evidence', '--data', service.dataDirectory)
  expect(shown).toMatchObject({ code: 0, stdout: expect.not.stringMatching(/undefined|NaN|\{\w+\}/) })
})

test('the incident in a recording of c565a59c reads as before', async () => {
  const name = 'c565a59c.qrec'
  const { client } = await startConsole()
  const content = readFileSync(path.join(DATA, name), 'base64')
  const { incidentId } = value(await client.call('recordings.open', { name, content }))
  expect(conclusionOf(value(await client.call('incidents.get', { incidentId })))).toMatchObject(OPEN_FAILOVER)
})
