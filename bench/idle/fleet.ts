/** Real Redis clusters of three members, with one write a second each, for consoles that are already running. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { connectToConsole } from '#console/command-socket'
import { present } from '#core/base'
import { until } from '#test/integration/support/until'
import { atEnd, TIMEOUT_MS, value } from '../fleet/stage'
import { REAL } from '../observe/real'

export { cleanUp } from '../fleet/stage'

/** Returns the addresses of the primaries. */
export async function startFleet(count: number): Promise<string[]> {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-idle-'))
  atEnd(() => rmSync(folder, { recursive: true, force: true }))
  const clusters = await Promise.all(Array.from({ length: count }, () => REAL.redis(folder)))
  const timer = setInterval(() => clusters.forEach(({ write }) => write()), 1_000)
  atEnd(() => clearInterval(timer))
  return clusters.map(({ leader }) => leader)
}

/** Returns a function that gives the summaries of the clusters that are not healthy, and so not quiet. */
export async function attachFleet(data: string, primaries: readonly string[]): Promise<() => Promise<string[]>> {
  const client = present((await connectToConsole(data)) ?? undefined, 'the console runs')
  atEnd(() => client.close())
  for (const [at, endpoint] of primaries.entries()) {
    const input = { name: `cache ${at + 1}`, target: { engine: 'redis', endpoints: [endpoint], tls: null, auth: null } }
    await until(`${input.name} to be attached`, TIMEOUT_MS, async () => (await client.call('engines.attach', input)).ok)
  }
  return async () =>
    value(await client.call('clusters.status', {}))
      .clusters.filter(({ section }) => section !== 'well')
      .map(({ summary }) => summary.sentence)
}
