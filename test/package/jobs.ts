/** What every kind of package must do once it is installed. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { etcdInstalled, EtcdTestCluster } from '../integration/support/etcd-cluster'
import { FULL_DISK_LOG } from '../integration/support/full-disk-log'

const PATIENCE = { timeout: 60_000, interval: 250 }

/** Runs the installed command, and resolves whatever its exit code. */
export type Quorate = (...words: string[]) => Promise<{ code: unknown; stdout: string; stderr: string }>

/** Writes to the running console's local cluster, kills the leader, and reads the value from the next one. */
export async function expectFailover(quorate: Quorate): Promise<void> {
  const leader = async (): Promise<unknown> =>
    JSON.parse((await quorate('observe', 'Local cluster', '--json')).stdout).summary?.leaderId
  await expect.poll(() => quorate('data', 'put', 'greeting', 'hello'), PATIENCE).toMatchObject({ code: 0 })
  let first: unknown
  await expect.poll(async () => (first = await leader()), PATIENCE).toBeTypeOf('string')
  expect(await quorate('cluster', 'fault', 'kill', String(first))).toMatchObject({ code: 0 })
  await expect.poll(leader, PATIENCE).toSatisfy((next) => typeof next === 'string' && next !== first)
  await expect.poll(async () => (await quorate('data', 'get', 'greeting')).stdout, PATIENCE).toMatch(/^hello/)
}

/** Diagnoses a log file, and an etcd that has already lost a member. The command must be able to write to `folder`. */
export async function expectDiagnoses(quorate: Quorate, folder: string): Promise<void> {
  async function diagnose(...words: string[]): Promise<unknown> {
    const { code, stdout, stderr } = await quorate('diagnose', ...words, '--json')
    expect(code, stdout + stderr).toBe(1)
    return JSON.parse(stdout)
  }
  const log = path.join(folder, 'pg1.log')
  writeFileSync(log, FULL_DISK_LOG, { mode: 0o644 })
  expect(await diagnose('--logs', log)).toMatchObject({ incidents: [{ rootCause: { kind: 'disk-full' } }] })

  if (!etcdInstalled()) return
  const etcd = await EtcdTestCluster.start({ members: 3 })
  onTestFinished(() => etcd.close())
  const follower = (await etcd.byRank()).at(-1)?.name ?? ''
  await etcd.kill(follower)
  const recording = path.join(folder, 'diagnosis.qrec')
  expect(await diagnose(`etcd://${etcd.endpoints.join()}`, '--for', '3s', '--save', recording)).toMatchObject({
    incidents: expect.arrayContaining([expect.objectContaining({ title: expect.stringContaining(follower) })]),
    recording,
  })
}
