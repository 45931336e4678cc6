/** Real etcd members with a small quota and a steady writer: is the alarm within the range forecast half way there? */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { OutlookItem } from '#contract/outlook'
import type { ConsoleClient } from '#wire/client'
import { EtcdTestCluster } from '#test/integration/support/etcd-cluster'
import { startConsole } from '../fleet/own-console'
import { atEnd, cleanUp, value } from '../fleet/stage'

const QUOTA_BYTES = 16 * 1024 * 1024
const VALUE_KIBIBYTES = [40, 48, 56, 64, 80]
const WRITE_EVERY_MS = 250
const WRITES_MAX = 2_000

async function fill(client: ConsoleClient, kibibytes: number): Promise<object> {
  const etcd = await EtcdTestCluster.start({ members: 1, quotaBytes: QUOTA_BYTES })
  atEnd(() => etcd.close())
  const target = { engine: 'etcd', endpoints: etcd.endpoints, tls: null, auth: null }
  const { id: clusterId } = value(await client.call('engines.attach', { name: `etcd ${kibibytes}`, target }))
  const body = JSON.stringify({ key: btoa('key'), value: Buffer.alloc(kibibytes * 1024).toString('base64') })
  const startMs = Date.now()
  let made: OutlookItem | undefined
  for (let count = 1; count <= WRITES_MAX; count++) {
    const response = await fetch(`http://${etcd.endpoints[0]}/v3/kv/put`, { method: 'POST', body })
    if ((await response.text()).includes('database space exceeded')) break
    if (made === undefined && count * kibibytes * 1024 >= QUOTA_BYTES / 2)
      [made] = value(await client.call('outlook.list', { clusterId, atMs: null, isComplete: true }))
    await sleep(startMs + count * WRITE_EVERY_MS - Date.now())
  }
  const alarmMs = Date.now()
  if (made?.forecast.kind !== 'expected') return { holds: false, forecast: made?.forecast.kind }
  const { earliestMs, latestMs } = made.forecast
  const seconds = (atMs: number | null): number | null => atMs && Math.round((atMs - startMs) / 100) / 10
  return {
    holds: earliestMs <= alarmMs && alarmMs <= (latestMs ?? Infinity),
    rangeSeconds: [seconds(earliestMs), seconds(latestMs)],
    alarmSeconds: seconds(alarmMs),
  }
}

export async function measureEtcdQuota(): Promise<object[]> {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-foresight-'))
  atEnd(() => rmSync(folder, { recursive: true, force: true }))
  const { client } = await startConsole(folder)
  return Promise.all(VALUE_KIBIBYTES.map((kibibytes) => fill(client, kibibytes))).finally(cleanUp)
}
