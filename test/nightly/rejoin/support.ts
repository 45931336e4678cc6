import { expect } from 'vitest'
import type { WritesOnHost } from '#contract/lost-writes'
import { PATIENCE_MS, type Site } from '../../bed'
import { until } from '../../integration/support/until'

/** Prints saved WAL without its page headers, which may split a key. */
export const READ_WAL = `cat pg_wal/???????????????????????? | perl -e '$/ = \\8192; print substr($_, unpack("x2 S", $_) & 2 ? 40 : 24) while <>' | tr -cs '0-9a-f-' ' '`

/** Waits until an incident has the lost writes in this state. */
export function untilOnIncident({ quorate }: Site, state: WritesOnHost['state']): Promise<WritesOnHost> {
  const list = async () =>
    (await quorate.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 20 })).flatMap(
      ({ lostWrites = [] }) => lostWrites,
    )
  return until(
    `lost writes that are ${state}`,
    PATIENCE_MS / 3,
    async () => (await list()).find(({ onHost }) => onHost?.state === state)?.onHost ?? false,
    async () => JSON.stringify(await list()),
  )
}

/** Every lost commit is listed with its time and the writer's table, and no key is. */
export async function expectListed(site: Site, state: WritesOnHost['state'], lost: readonly string[]): Promise<void> {
  const count = await until('a count', PATIENCE_MS, async () => (await untilOnIncident(site, state)).count ?? false)
  const all = await site.quorate.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 20 })
  const incidentId = all.find(({ lostWrites }) => lostWrites)?.id ?? ''
  const { commits } = await site.quorate.call('incidents.lostCommits', { incidentId })
  expect(commits.length).toBe(count)
  expect([...new Set(commits.map(({ tables }) => tables.join()))]).toEqual([
    expect.stringMatching(/^[a-z_]+\.[a-z_.]+$/),
  ])
  expect(commits.filter(({ atMs }) => Math.abs(Date.now() - Number(atMs)) > 600_000)).toEqual([])
  expect(lost.filter((key) => JSON.stringify(commits).includes(key))).toEqual([])
}
