/** Strangers at the ports of loaded clusters. STRANGERS_SECONDS=600 makes each story last that long. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { variants } from '../../variants'
import { buildStranger } from '../support/agent-bundle'
import { CALM_TIMING } from '../support/agent-process'
import { reignOf, testCluster, waitForLeader } from '../support/cluster'
import { temporaryFolder } from '../support/folders'
import { freePorts } from '../support/ports'
import { expectSound, progress, total, writersOn } from '../support/soundness'

const SECONDS = Number(process.env['STRANGERS_SECONDS'] ?? 9)
/** Only the long run, which has the machine to itself, can judge throughput. The short one demands progress. */
const IS_MEASURED = process.env['STRANGERS_SECONDS'] !== undefined
/** Connections a second, to the members in turn. */
const RATE = 60
/**
 * Each round has a turn with strangers at the cluster, and one with them at ports of no cluster. The number of rounds
 * is fixed, whatever they show, and the median round is judged: a stall of the machine spoils one round, in either
 * direction.
 */
const ROUNDS = 9
const NOBODY = 65_534
/** Of the writes that there are with the strangers elsewhere. */
const SHARE_MIN = 0.8

let stranger = ''
beforeAll(async () => {
  stranger = await buildStranger()
})

/** What another user may run: root becomes one, everybody else stays who they are. */
function foreignProgram(): {
  readonly node: string
  readonly script: string
  readonly as: { readonly uid?: number; readonly gid?: number }
} {
  const folder = temporaryFolder()
  fs.chmodSync(folder, 0o755)
  const script = path.join(folder, 'stranger.mjs')
  fs.copyFileSync(stranger, script)
  if (process.getuid?.() !== 0) return { node: process.execPath, script, as: {} }
  const as = { uid: NOBODY, gid: NOBODY }
  if (spawnSync(process.execPath, ['-e', '0'], as).status === 0) return { node: process.execPath, script, as }
  const node = path.join(folder, 'node')
  fs.copyFileSync(process.execPath, node)
  return { node, script, as }
}

function launch(argv: readonly string[], { node, as }: ReturnType<typeof foreignProgram>): ChildProcess {
  const child = spawn(node, argv, { ...as, cwd: os.tmpdir(), stdio: ['pipe', 'pipe', 'inherit'] })
  onTestFinished(() => {
    child.kill('SIGKILL')
  })
  return child
}

const LISTENER =
  'for (const port of process.argv.slice(1)) net.createServer((socket) => socket.on("error", () => {}).resume()).listen(port, "127.0.0.1"); process.stdin.resume().on("end", () => process.exit())'

const CLUSTERS = [
  ['raft', 3],
  ['paxos', 3],
  ['pbft', 4],
] as const

test.each(IS_MEASURED ? CLUSTERS : variants(...CLUSTERS))(
  '%s: strangers are told nothing, change nothing, and cost little',
  async (protocol, size) => {
    const cluster = await testCluster(size, { protocol, timing: CALM_TIMING })
    const { writers } = await writersOn(cluster)
    await progress(writers, 100)
    const before = await waitForLeader(cluster)
    const program = foreignProgram()
    const elsewhere = await freePorts(size)
    launch(['-e', LISTENER, ...elsewhere.map(String)], program)
    const members = cluster.plan.members.map(({ nodeId }) => nodeId)
    /** Writes that were acknowledged while a stranger was busy at these ports. */
    const during = async (ports: readonly number[]): Promise<number> => {
      const child = launch([program.script, JSON.stringify({ ports, members, perSecond: RATE })], program)
      let said = ''
      child.stdout?.on('data', (chunk: Buffer) => {
        said += chunk.toString()
      })
      const ended = new Promise((resolve) => {
        child.once('close', resolve)
      })
      const begun = total(writers)
      await new Promise((resolve) => {
        setTimeout(resolve, (SECONDS * 1000) / (2 * ROUNDS))
      })
      const written = total(writers) - begun
      child.stdin?.end()
      await ended
      expect(JSON.parse(said)).toMatchObject({ told: [] })
      return written
    }
    const ports = cluster.plan.members.map(({ port }) => port)
    const shares: number[] = []
    for (let round = 0; round < ROUNDS; round++) {
      // Neither is always the later one, which meets the larger state.
      if (round % 2 === 0) shares.push((await during(ports)) / (await during(elsewhere)))
      else {
        const undisturbed = await during(elsewhere)
        shares.push((await during(ports)) / undisturbed)
      }
    }
    const measured = `${protocol}: writes with strangers, as a share of those without: ${shares.map((share) => share.toFixed(2)).join(', ')}`
    console.log(measured)
    const isEnough = (share: number): boolean => (IS_MEASURED ? share >= SHARE_MIN : share > 0)
    expect(shares.filter(isEnough).length, measured).toBeGreaterThan(ROUNDS / 2)
    expect(cluster.running.size).toBe(size)
    const after = await cluster.observeAll()
    for (const observation of after)
      expect(reignOf(observation)).toMatchObject({ leaderId: before.nodeId, term: before.term })
    expect(after.every(({ extras }) => Number(extras['strangersRefused']) > 0)).toBe(true)
    await expectSound(cluster, writers)
  },
  (SECONDS + 280) * 1000,
)
