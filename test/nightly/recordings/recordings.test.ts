/** Makes the shipped recordings. The check reads what the last staging kept, so it can run alone. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { gunzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { RECORDING_EXTENSION, SHIPPED_RECORDINGS } from '#contract/recordings'
import { cacheDirectory, inRoot } from '#scripts/setup/places.mjs'
import { PASSWORD } from '../../bed'
import { canBoot } from '../../bed/systemd'
import type { WriteReport } from '../../integration/engines/support/operations-writer'
import { temporaryFolder } from '../../integration/support/folders'
import { run } from '../../integration/support/quorate'
import { SCENES } from './scenes'
import { PACE, RECORDING, stage } from './stage'

const IS_UPDATE = process.env['RECORDINGS'] === 'update'
const TARGET = inRoot(IS_UPDATE ? 'resources' : 'test-results', 'recordings')
const BYTES_MAX = 1_000_000 / SHIPPED_RECORDINGS.length
const OF_THIS_MACHINE = /\/(tmp|root|run\/(data|home|services))\/|quorate-(bed|bundle|engines)/
/** The writer learns of a recovery only at its next attempt. */
const WRITER_DELAY_MS = PACE.retryMs + 2 * PACE.writeMs

const folderOf = (name: string): string => path.join(cacheDirectory(), 'recordings', name)

async function quorate(data: string, ...argv: readonly string[]) {
  const { code, stdout, stderr } = await run(...argv, '--json', '--data', data)
  expect(code, stdout + stderr).toBe(0)
  return JSON.parse(stdout)
}

describe.runIf(canBoot())('recordings', () => {
  // One at a time: three stacks starve their consoles on two cores.
  test.for(SHIPPED_RECORDINGS)('stage %s', { timeout: 900_000 }, (name) => stage(SCENES[name], folderOf(name)))

  test.for(SHIPPED_RECORDINGS)('check %s', async (name) => {
    const file = path.join(folderOf(name), RECORDING)
    const writer: WriteReport = JSON.parse(readFileSync(path.join(folderOf(name), 'writer.json'), 'utf8'))
    const content = readFileSync(file)
    const { title, loss, writes } = (await quorate(temporaryFolder(), 'open', file)).incident
    const { downtime } = writes
    console.log(title, downtime, writer, `${content.length} bytes`)
    expect(loss?.count ?? 0).toBeGreaterThanOrEqual(writer.lost)
    // Each client may have had a commit in flight, which was never acknowledged.
    expect(loss?.count ?? 0).toBeLessThanOrEqual(writer.lost && writer.lost + PACE.clients)
    expect(downtime.atLeastMs).toBeLessThanOrEqual(writer.longestPauseMs)
    expect(downtime.atMostMs).toBeGreaterThanOrEqual(writer.longestPauseMs - WRITER_DELAY_MS)

    const text = gunzipSync(content).toString()
    expect(text.includes('"lostCommits"'), 'it lists the lost commits').toBe(writer.lost > 0)
    expect(OF_THIS_MACHINE.exec(text)?.[0]).toBeUndefined()
    expect([inRoot(), cacheDirectory(), PASSWORD].filter((each) => text.includes(each))).toEqual([])
    if (IS_UPDATE) expect(text.includes('"isUntimed"'), 'the console was starved').toBe(false)
    expect(content.length).toBeLessThan(BYTES_MAX)
    mkdirSync(TARGET, { recursive: true })
    writeFileSync(path.join(TARGET, name + RECORDING_EXTENSION), content)
  })
})
