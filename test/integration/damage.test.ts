/**
 * Damage to the log of one member of three, and then the loss of another. No acknowledged write may be missing in
 * silence: it is there, or the member says that its log is damaged. `DAMAGE_CASES=1000` draws more cases,
 * `DAMAGE_SEED=7 DAMAGE_CASES=1` runs one alone.
 */
import fs from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { seededRandom, type Random } from '#core/base'
import { testCluster } from './support/cluster'
import { damageLog } from './support/damage'
import { copyLiveFolder, temporaryFolder } from './support/folders'
import { LogGroup } from './support/log-group'
import { progress, writersOn } from './support/soundness'

const CASES = Number(process.env['DAMAGE_CASES'] ?? 100)
const FIRST_SEED = Number(process.env['DAMAGE_SEED'] ?? 1)
const PROCESS_CASES = 5
const CASE_TIMEOUT_MS = 10_000

const IDS = ['n1', 'n2', 'n3']
type Outcome = { readonly told: string | null; readonly story: string }

async function load(group: LogGroup, random: Random): Promise<void> {
  for (let burst = random.integer(2, 8); burst > 0; burst -= 1) {
    await group.propose(random.integer(1, 6), random.integer(0, 500))
    await group.turns(random.integer(0, 20))
  }
}

/** Nobody cuts the power here, so what the kernel holds is enough, and a case takes a tenth of the time. */
function flushNothing(): void {
  const flushes = [
    vi.spyOn(fs, 'fsyncSync').mockReturnValue(undefined),
    vi.spyOn(fs, 'fdatasyncSync').mockReturnValue(undefined),
    vi.spyOn(fs, 'fsync').mockImplementation((_fd, done) => {
      setImmediate(done, null)
    }),
    vi.spyOn(fs, 'fdatasync').mockImplementation((_fd, done) => {
      setImmediate(done, null)
    }),
  ]
  onTestFinished(() => {
    for (const flush of flushes) flush.mockRestore()
  })
}

async function runCase(folder: string, seed: number): Promise<Outcome> {
  const random = seededRandom(seed)
  const group = new LogGroup(folder, IDS, seed)
  const victim = IDS[random.integer(0, 3)] as string
  const [behind, lost] =
    random.next() < 0.5 ? IDS.filter((id) => id !== victim) : IDS.filter((id) => id !== victim).reverse()
  for (const id of IDS) expect(await group.start(id)).toBeNull()
  await load(group, random)
  const older = path.join(folder, 'older')
  copyLiveFolder(group.directoryOf(victim), older)
  // Without this one, what follows is on two disks only: one is damaged, and the other is lost.
  const isBehind = random.next() < 0.8
  if (isBehind) await group.kill(behind as string)
  await load(group, random)
  await group.killAll()
  const damage = damageLog(group.directoryOf(victim), { older, other: group.directoryOf(lost as string) }, random)
  const story = `${damage} of ${victim}; ${lost} is lost${isBehind ? `, ${behind} was behind` : ''}`
  expect(await group.start(behind as string), story).toBeNull()
  const told = await group.start(victim)
  if (told === null) expect(await group.missing(), `seed ${seed}: ${story}`).toEqual([])
  await group.killAll()
  return { told, story }
}

test(
  `${CASES} drawn cases in one process: no acknowledged write is missing in silence`,
  async () => {
    flushNothing()
    const folder = temporaryFolder()
    let told = 0
    for (let seed = FIRST_SEED; seed < FIRST_SEED + CASES; seed += 1) {
      const own = path.join(folder, String(seed))
      const outcome = await runCase(own, seed)
      if (outcome.told !== null) told += 1
      if (CASES === 1) console.log(`${outcome.story}: ${outcome.told ?? 'no write is missing'}`)
      fs.rmSync(own, { recursive: true })
    }
    console.log(`${CASES} cases: ${told} times the member refused, ${CASES - told} times the damage had cost nothing`)
  },
  CASES * CASE_TIMEOUT_MS,
)

test('an older copy of a whole folder is told by a leader that remembers', async () => {
  flushNothing()
  const folder = temporaryFolder()
  const group = new LogGroup(folder, IDS, 1)
  for (const id of IDS) expect(await group.start(id)).toBeNull()
  await group.propose(3, 100)
  const leader = await group.leader()
  const follower = IDS.find((id) => id !== leader?.id) as string
  const directory = group.directoryOf(follower)
  const older = path.join(folder, 'older')
  copyLiveFolder(directory, older)
  await group.propose(3, 100)
  expect(await group.missing()).toEqual([])
  await group.kill(follower)
  fs.rmSync(directory, { recursive: true })
  fs.renameSync(older, directory)
  expect(await group.start(follower)).toBeNull()
  for (let ticks = 0; ticks < 10; ticks += 1) await group.tick()
  expect([...group.forgetful]).toEqual([follower])
  await group.killAll()
})

/** The same with processes. Null if the damage had cost nothing, else why the member refuses. */
async function runProcesses(seed: number): Promise<Outcome> {
  const random = seededRandom(seed)
  const cluster = await testCluster(3)
  const { writers } = await writersOn(cluster)
  await progress(writers, 20)
  const older = temporaryFolder()
  copyLiveFolder(cluster.plan.directoryOf('n2'), older)
  await cluster.agent('n3').kill()
  await progress(writers, 100)
  await Promise.all(writers.map((writer) => writer.stop()))
  await cluster.killAll()
  const story = damageLog(cluster.plan.directoryOf('n2'), { older, other: cluster.plan.directoryOf('n1') }, random)
  await cluster.start('n3')
  const agent = cluster.launch('n2')
  const failure = await Promise.race([agent.ready().then(() => null), agent.exited.then(() => agent.failure())])
  if (failure === null)
    expect((await Promise.all(writers.map((writer) => writer.check()))).flat(), `seed ${seed}: ${story}`).toEqual([])
  // The identity file may be the one that was damaged.
  else expect(['log-corrupt', 'wrong-folder'], story).toContain(failure?.code)
  await cluster.killAll()
  return { told: failure?.message ?? null, story }
}

test(`${PROCESS_CASES} drawn cases with real processes`, async () => {
  const outcomes: Outcome[] = []
  for (let seed = 1; seed <= PROCESS_CASES; seed += 1) outcomes.push(await runProcesses(seed))
  console.log(outcomes.map(({ told, story }) => `${story}: ${told ?? 'no write is missing'}`).join('\n'))
  expect(outcomes.filter(({ told }) => told !== null).length).toBeGreaterThan(0)
})
