import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import type { ClusterReport } from '#contract/report/gather'
import { CLUSTER, OperatedConsole } from '../../integration/engines/support/operations'
import { PostgresCluster } from '../../integration/engines/support/postgres'
import { postgresInstalled } from '../../integration/engines/support/postgres-operated'
import { inProcess } from './support'

const PATIENCE = { timeout: 40_000, interval: 1_000 }
const TOLERANCE_MS = 3_000

test.skipIf(!postgresInstalled())('the report has a failover as it happened, also without a console', async () => {
  const db = await PostgresCluster.start({ standbys: 1, isSynchronous: false })
  onTestFinished(() => db.close())
  const quorate = await OperatedConsole.start({ target: db.target() })
  let commands = inProcess(quorate)
  const report = async (...flags: string[]): Promise<ClusterReport> =>
    JSON.parse((await commands.succeed('report', CLUSTER, ...flags)).stdout).clusters[0]
  const lasts = (state: 'upMs' | 'downMs', ms: number, since = new Date().toISOString()) =>
    expect.poll(async () => (await report('--since', since)).availability?.[state], PATIENCE).toBeGreaterThan(ms)
  await lasts('upMs', 2_000)
  await db.set('p2', { primary_conninfo: '' })
  await db.untilTrue('p2', 'not exists (select from pg_stat_wal_receiver)')
  await db.sql('p1', `insert into notes select 'lost' from generate_series(1, 1000)`)
  await lasts('upMs', 2_000)

  await db.servers.kill('p1')
  const killedAtMs = Date.now()
  await lasts('downMs', 8_000)
  await db.sql('p2', 'select pg_promote()')
  const outageMs = Date.now() - killedAtMs
  await expect.poll(async () => (await report()).lostWrites, PATIENCE).not.toEqual([])
  await quorate.stop()
  commands = quorate
  const stoppedAt = new Date().toISOString()

  const file = quorate.file('')
  const { availability, unread, findings, operations } = await report('--html', file)
  expect(Math.abs((availability?.downMs ?? 0) - outageMs)).toBeLessThan(TOLERANCE_MS)
  expect({ unread, operations }).toEqual({ unread: {}, operations: [] })
  expect(findings).not.toEqual([])
  expect(readFileSync(file, 'utf8')).toContain('writes lost')
  expect((await report('--since', stoppedAt)).availability).toMatchObject({ ratio: null, downMs: 0 })
  for (const since of ['soon', '2999-01-01'])
    expect((await inProcess(quorate).cli('report', '--since', since)).code).toBe(2)
})
