/** Plays a scene under a writer, and keeps its recording with what the writer saw. */
import { cpSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect } from 'vitest'
import { untilRecovery, type Incident } from '#contract/incidents'
import { Bed, PATIENCE_MS, type BedConsole } from '../../bed'
import { isHealthy } from '../../bed/causes/prepare'
import { describeIncidents } from '../../bed/causes/verdict'
import { Cgroup } from '../../bed/systemd/machine'
import { Writer, type WriteReport } from '../../integration/engines/support/operations-writer'
import { operate } from '../../bed/causes/steps'
import type { Scene } from './scenes'
import { deployStack, HOSTS, type Stack } from './stack'

export const PACE = { clients: 2, writeMs: 120, retryMs: 300, reconnectMs: Infinity }
export const RECORDING = 'incident.qrec'
/** Before the fault and after the repair, so that charts show the normal state. */
const CALM_MS = { before: 30_000, after: 12_000 }
const POLL = { timeout: 2 * PATIENCE_MS, interval: 500 }

const incidentsOf = (quorate: BedConsole): Promise<readonly Incident[]> =>
  quorate.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 20 })

/** Runs the advised operations, and returns what is left to do. */
async function repair(stack: Stack): Promise<string[]> {
  const left = []
  for (const { untilMs, judgement } of (await incidentsOf(stack.quorate)).map(untilRecovery))
    if (untilMs === null) left.push((judgement.nextStep && (await operate(stack, judgement.nextStep))) ?? 'It is open.')
  return left
}

async function play(stack: Stack, scene: Scene): Promise<WriteReport> {
  const { db, quorate } = stack
  const writer = new Writer(db.store(), PACE)
  const writeFor = (durationMs: number) =>
    expect.poll(() => writer.writes.at(-1)?.atMs, POLL).toBeGreaterThan(performance.now() + durationMs)
  const isUnfolded = async () => (await incidentsOf(quorate)).some(({ judgement }) => scene.isUnfolded(judgement))
  try {
    await quorate.start()
    await expect.poll(() => isHealthy(stack), POLL).toBe(true)
    await writeFor(CALM_MS.before)
    console.log('The fault begins.')
    await scene.begin(stack, writeFor)
    await expect.poll(isUnfolded, POLL).toBe(true)
    console.log(describeIncidents(await incidentsOf(quorate)))
    await expect.poll(() => repair(stack), POLL).toEqual([])
    await writeFor(CALM_MS.after)
    return await writer.finish()
  } finally {
    await writer.stop()
    console.log(await incidentsOf(quorate).then(describeIncidents, String))
  }
}

/** Exports while the hosts still run, because the lost commits are read on the former primary's. */
async function exportIncident({ db, quorate }: Stack, { cause }: Scene): Promise<string> {
  const { incidents } = JSON.parse((await quorate.succeed('incidents')).stdout)
  expect(incidents).toMatchObject([{ rootCause: { kind: cause }, toRepair: [] }])
  const file = path.join(db.bed.directory, RECORDING)
  await quorate.succeed('incidents', 'export', incidents[0].id, file)
  return file
}

/** Replaces `folder` with `RECORDING` and `writer.json`. */
export async function stage(scene: Scene, folder: string): Promise<void> {
  rmSync(folder, { recursive: true, force: true })
  const cgroup = new Cgroup()
  try {
    await using bed = await Bed.start([...HOSTS, 'app', 'console'], { sshUser: 'plain' })
    const stack = await deployStack(bed, cgroup, scene.cluster)
    const report = await play(stack, scene)
    cpSync(await exportIncident(stack, scene), path.join(folder, RECORDING))
    writeFileSync(path.join(folder, 'writer.json'), JSON.stringify(report))
  } finally {
    await cgroup.remove()
  }
}
