/** Brings about one event, grades it, and keeps the evidence of a miss. */
import { cpSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { MEMBERS, PATIENCE_MS, type Host } from '../bed'
import { allow } from '../bed/nemesis/pace'
import type { Draw } from './draw'
import type { Estate } from './estate'
import { EVENTS, type EstateEvent, type Scene } from './events'
import { describeProxied, grade, type Facts } from './grade'
import { Operator } from './operator'
import type { Verdict } from './score'
import { experienceOf, outagesOf } from './truth'

export const RESULTS = 'test-results/estate'
const OVERLOAD = /Polls are delayed|Quorate is overloaded/

function sceneOf(estate: Estate, leaders: string, { victim, cluster }: Draw): Scene {
  const leader = estate.bed.host(leaders)
  const [one, other] = estate.databases.orders.hosts.filter((host) => host !== leader) as [Host, Host]
  if (victim === 'leaders') return { estate, cluster, leader, victim: leader, others: [one, other] }
  return { estate, cluster, leader, victim: one, others: [other, leader] }
}

/** Lets the event happen in the drawn mode of the console, which runs again afterwards. */
async function stage(scene: Scene, { kind, mode, restartMs }: Draw, operator: Operator): Promise<Facts['diagnoses']> {
  const { estate } = scene
  const close = (): Promise<void> => estate.quorate.host.stop('quorate')
  const isClosed = mode === 'closed' || mode === 'diagnose'
  async function restart(): Promise<void> {
    await delay(restartMs)
    await close()
    await estate.quorate.start()
  }
  if (isClosed) await close()
  await Promise.all([EVENTS[kind].happen(scene), mode === 'restarted' && restart()])
  if (!isClosed) return null
  await allow(() => estate.isWriting, PATIENCE_MS)
  const diagnoses = mode === 'diagnose' ? await operator.diagnose() : null
  await estate.quorate.start()
  return diagnoses
}

/** Saves these values as JSON, with every service's log and the console's data. */
function keep({ bed, quorate }: Estate, { seed, kind }: Draw, values: Record<string, unknown>): void {
  const folder = path.join(RESULTS, `${seed}-${kind}`)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  for (const [name, value] of Object.entries(values))
    writeFileSync(path.join(folder, `${name}.json`), JSON.stringify(value, null, 2))
  for (const host of bed.hosts)
    for (const service of host.services)
      writeFileSync(path.join(folder, `${host.name}.${service}.log`), host.log(service))
  const filter = (file: string): boolean => statSync(file, { throwIfNoEntry: false })?.isSocket() === false
  cpSync(quorate.dataDirectory, path.join(folder, 'data'), { recursive: true, filter })
}

async function observe(scene: Scene, draw: Draw, fromMs: number): Promise<Verdict> {
  const { estate } = scene
  const event: EstateEvent = EVENTS[draw.kind]
  const operator = new Operator(estate, fromMs)
  await estate.entryPoint.setPoolMode(draw.poolMode)
  await delay(draw.momentMs)
  const beganMs = Date.now()
  const diagnoses = await stage(scene, draw, operator)
  const endedMs = Date.now()
  await operator.followSteps()
  const proxiedLog = estate.proxied.logSince(fromMs)
  const applications = await Promise.all(
    [...estate.applications].map(async ([cluster, application]) => {
      const log = application.logSince(fromMs)
      const allWrites = cluster === 'orders' ? [...log, ...proxiedLog] : log
      return { cluster, log, lost: await application.countLost(allWrites).catch(() => null) }
    }),
  )
  const truth = {
    culprit: event.culprit?.(scene) ?? null,
    experiences: applications.map(({ cluster, log, lost }) => experienceOf(cluster, log, lost)),
    proxied: { address: estate.entryPoint.address, ...outagesOf(proxiedLog) },
    names: Object.fromEntries(MEMBERS.map((host) => [host, estate.namesOf(host)])),
    isWhole: await estate.isWhole(),
  }
  const [incidents, report] = await Promise.all([operator.incidents(), operator.report()])
  const received = { pages: estate.pagesSince(fromMs), incidents, report, diagnoses }
  const facts = { ...draw, ...truth, ...received }
  const failures = grade(facts)
  const summary = { ...draw, beganMs, endedMs, ...truth, steps: operator.journal, failures }
  if (failures.length > 0) keep(estate, draw, { summary, applications, proxiedLog, ...received })
  return {
    failures,
    note: describeProxied(facts),
    wasOverloaded: received.pages.some(({ text }) => OVERLOAD.test(text)),
  }
}

/** `leaders` is the host of all leaders. Rejects if the event could not be brought about or read. */
export async function playRound(estate: Estate, leaders: string, draw: Draw): Promise<Verdict> {
  const fromMs = Date.now()
  try {
    return await observe(sceneOf(estate, leaders, draw), draw, fromMs)
  } catch (error) {
    keep(estate, draw, { summary: { ...draw, error: String(error) }, pages: estate.pagesSince(fromMs) })
    throw error
  }
}
