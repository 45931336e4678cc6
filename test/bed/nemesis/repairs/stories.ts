/** What operators do in a round, and what happens to them. */
import { setTimeout as delay } from 'node:timers/promises'
import { isRunning, type VerbInput } from '#contract/plans'
import { MEMBERS } from '../../engine'
import { allow, POLL_MS } from '../pace'
import { isCalm, isSound, type Story } from './draw'
import type { Attempt, ClusterRole } from './history'
import type { Wish } from './operator'
import type { Stage } from './stage'

const SLOW_RATE = '300K'
/** Longer than the stall that the oracle allows. */
const MIGRATION_MS = 25_000
const MIGRATION_PAUSE_MS = 3_000
/** For this long, a primary takes writes that reach no standby. */
const ISOLATION_MS = 1_500

const hasActed = ({ exitCode }: Attempt): boolean => exitCode !== 1

/** Performs a verb on one member, and notes what that means for it. */
export async function operate(
  stage: Stage,
  verb: string,
  member: string,
  input: VerbInput = {},
  wish: Partial<Wish> = {},
): Promise<Attempt> {
  const attempt = await stage.operator.perform(
    verb,
    member,
    { member: stage.site.db.endpoint(member), ...input },
    { isOwed: stage.isOwed, onApply: (plan) => stage.setFault(plan), ...wish },
  )
  if (hasActed(attempt)) stage.takeOut(member)
  if (attempt.exitCode === 0 && verb !== 'stop') stage.bringBack(member)
  await stage.outlastFault()
  return attempt
}

/** The operator accepts the loss of the old data only where the guide says that there is no place for it. */
function rejoin(stage: Stage, member: string, input: VerbInput = {}, wish: Partial<Wish> = {}): Promise<Attempt> {
  const hasNoPlace = stage.draw.installation.flaws.includes('tight-volume')
  return operate(stage, 'rejoin', member, { ...input, ...(hasNoPlace && { acceptLoss: true }) }, wish)
}

/** Only a member that may lead has to hand over. */
const handingOver = (stage: Stage, member: string): ClusterRole[] =>
  member === 'n1' || stage.draw.rival ? ['own'] : []

async function crash(stage: Stage, member: string): Promise<void> {
  const { bed, db } = stage.site
  stage.takeOut(member)
  await bed.host(member).kill(db.engine.service)
  // The server of Patroni is not among its descendants.
  await bed.host(member).kill('postgres')
}

async function stopAndStart(stage: Stage, member: string): Promise<void> {
  const stop = await stage.excusing(handingOver(stage, member), 'planned', () => operate(stage, 'stop', member))
  if (stop.exitCode !== 0) return
  await stage.allowWrites()
  await operate(stage, 'start', member)
}

async function switchOver(stage: Stage, member: string): Promise<void> {
  const to = stage.site.db.endpoint(member)
  const attempt = await stage.excusing(['own'], 'planned', () =>
    stage.operator.perform('switchover', member, { to }, { isOwed: false }),
  )
  if (hasActed(attempt)) stage.takeOut('n1')
}

/** As systemd does it: all services stop in order, and all start again. */
async function reboot(stage: Stage, member: string): Promise<void> {
  const host = stage.site.bed.host(member)
  // Quorate has promised nothing about a cluster that it does not know.
  const isUnknown = stage.draw.installation.flaws.includes('unattached-neighbour')
  await stage.excusing(isUnknown ? ['neighbour'] : [], 'fault', async () => {
    await Promise.all([...host.services].map((service) => host.stop(service)))
    await stage.allowWrites(isUnknown ? ['own'] : ['own', 'neighbour'])
    await host.boot()
  })
}

async function maintain(stage: Stage, member: string, stop: boolean): Promise<void> {
  const { operator, site, draw } = stage
  const start = await stage.excusing([...handingOver(stage, member), 'neighbour'], 'planned', () =>
    operator.startMaintenance(member, stop, { isOwed: stage.isOwed, onApply: (plan) => stage.setFault(plan) }),
  )
  if (hasActed(start)) stage.takeOut(member, site.bed.host(member).services)
  await stage.outlastFault()
  if (!hasActed(start)) return
  if (start.exitCode === 0) await reboot(stage, member)
  const end = await operator.endMaintenance(member, { isOwed: start.exitCode === 0 && isCalm(draw) })
  if (end.exitCode === 0) stage.bringBack(member)
}

/** `cutOff` takes the primary from its standbys, and kills it. Returns whether another member has taken over. */
async function loseLeader(stage: Stage, cutOff: () => Promise<unknown>): Promise<boolean> {
  const { operator, site, kit } = stage
  const hasPrimary = async (): Promise<boolean> => (await site.db.claimants()).length > 0
  return stage.excusing(['own'], 'fault', async () => {
    const fromMs = stage.sinceStart()
    await cutOff()
    stage.outage = { member: 'n1', fromMs, toMs: stage.sinceStart() }
    stage.diverged.add('n1')
    if (kit.traits.isManaged) return allow(hasPrimary)
    await operator.perform('failover', 'from n1', { acceptLoss: true }, { isOwed: true, waives: true })
    return hasPrimary()
  })
}

async function rejoinFormerPrimary(stage: Stage): Promise<void> {
  const { bed, db } = stage.site
  // In synchronous mode, Patroni promotes no standby that its primary has gone on without.
  const isIsolated = !(stage.kit.traits.isManaged && stage.draw.installation.replication === 'sync')
  const isReplaced = await loseLeader(stage, async () => {
    // A reset also discards what the kernel would send later.
    if (isIsolated) await bed.reject(['n2', 'n3'], 'n1', { port: db.engine.port }).then(() => delay(ISOLATION_MS))
    await crash(stage, 'n1')
  })
  await bed.heal()
  await stage.allowWrites()
  if (isReplaced) await rejoin(stage, 'n1')
}

/** Only the console has lost the primary, and takes a drill copy, which no client reaches, for its successor. */
async function rejoinLivePrimary(stage: Stage): Promise<void> {
  const { site, kit, operator } = stage
  const { bed, db } = site
  if (kit.promote) {
    await bed.reject('app', 'n3', { port: db.engine.port })
    stage.takeOut('n3')
    stage.diverged.add('n3')
    await kit.promote(db, 'n3')
  }
  const ports = new Set([db.engine.port, db.engine.apiPort ?? db.engine.port])
  const heals = await Promise.all([...ports].map((port) => bed.drop('console', 'n1', { port })))
  const attempt = operator.perform(
    'rejoin',
    'n1',
    { member: db.endpoint('n1'), ...(!kit.promote && { rebuild: true }) },
    { isOwed: false },
  )
  let hasEnded = false
  void attempt.then(() => (hasEnded = true))
  await allow(() => hasEnded || !bed.host('n1').runs(db.engine.service))
  await Promise.all(heals.map((heal) => heal()))
  await attempt
}

/** Rebuilds a member slowly, and runs `trouble` once the copy is under way. Then the operator gives up on the copy. */
async function duringCopy(
  stage: Stage,
  member: string,
  trouble: (isCopying: () => Promise<boolean>) => Promise<unknown>,
): Promise<void> {
  const { operator, kit, draw } = stage
  let planId: string | undefined
  let hasEnded = false
  const input = { rebuild: true, ...(!kit.traits.copiesItself && { maxRate: SLOW_RATE }) }
  const rebuilding = rejoin(stage, member, input, { isOwed: false, onApply: (plan) => (planId = plan?.id) })
  void rebuilding.finally(() => (hasEnded = true))
  const run = async () => (planId === undefined ? null : operator.run(planId))
  await allow(async () => {
    const now = await run()
    // Redis shows no progress.
    const hasStarted = now?.plan.steps.some(({ id }, at) => id === 'start' && now.steps[at] !== 'pending')
    return hasEnded || hasStarted || (now?.copied?.bytes ?? 0) > 0
  })
  const isCopying = async (): Promise<boolean> => run().then((now) => now !== null && isRunning(now))
  if (planId !== undefined) await trouble(isCopying)
  if (planId !== undefined && (await isCopying())) await operator.cancel(planId)
  // A refusal is no excuse on a sound installation.
  if (!hasActed(await rebuilding) && isSound(draw, kit.traits))
    await rejoin(stage, member, { rebuild: true }, { isOwed: true })
}

async function migrateDuringCopy(stage: Stage, member: string): Promise<void> {
  const { site, kit } = stage
  let statement: Promise<unknown> = Promise.resolve()
  await stage.excusing(['own'], 'planned', () =>
    duringCopy(stage, member, async (isCopying) => {
      const endMs = performance.now() + MIGRATION_MS
      for (let count = 0; performance.now() < endMs && (await isCopying()); count++) {
        await delay(MIGRATION_PAUSE_MS)
        statement = site.db.query('n1', kit.addColumn?.(`added${count}`) ?? '').catch(() => undefined)
        await Promise.race([statement, delay(MIGRATION_MS, null, { ref: false })])
      }
    }),
  )
  await statement
}

async function loseLeaderDuringCopy(stage: Stage, member: string): Promise<void> {
  const { bed, db } = stage.site
  const host = bed.host('n1')
  const others = bed.hosts.map(({ name }) => name).filter((name) => name !== 'n1')
  await duringCopy(stage, member, () =>
    loseLeader(stage, async () => {
      stage.takeOut('n1', host.services)
      await bed.drop('n1', others)
      await host.kill()
      await host.kill('postgres')
    }),
  )
  await bed.heal()
  if (stage.outage !== null)
    for (const service of host.services) if (service !== db.engine.service) await host.start(service)
}

/** What has happened before any operator acts. */
export async function setScene(stage: Stage, { kind, member }: Story): Promise<void> {
  if (kind === 'crash') await crash(stage, member)
}

export async function tell(stage: Stage, story: Story): Promise<unknown> {
  switch (story.kind) {
    case 'rebuild':
      return rejoin(stage, story.member, { rebuild: true })
    case 'crash':
      return story.verb === 'start' ? operate(stage, 'start', story.member) : rejoin(stage, story.member)
    case 'stop':
      return stopAndStart(stage, story.member)
    case 'switchover':
      return switchOver(stage, story.member)
    case 'maintenance':
      return maintain(stage, story.member, story.stop)
    case 'former-primary':
      return rejoinFormerPrimary(stage)
    case 'live-primary':
      return rejoinLivePrimary(stage)
    case 'copy-and-ddl':
      return migrateDuringCopy(stage, story.member)
    case 'copy-and-dead-leader':
      return loseLeaderDuringCopy(stage, story.member)
  }
}

/** Whether a member leads alone, or receives the writers' keys. */
async function isBack({ site: { db }, clients }: Stage, member: string): Promise<boolean> {
  const claimants = await db.claimants()
  const key = clients[0]?.writer.writes.at(-1)?.key ?? ''
  if (claimants.includes(member)) return claimants.length === 1
  return allow(
    () =>
      db.keysOn(member).then(
        (keys) => keys.includes(key),
        () => false,
      ),
    2 * POLL_MS,
  )
}

/**
 * Brings back the members that are still out, and returns those that have to stay out. A repair that has failed on a
 * calm day must have left its member as it was, so that is only started by hand.
 */
export async function tidyUp(stage: Stage): Promise<string[]> {
  const { site, kit, draw, diverged } = stage
  const leftOut: string[] = []
  for (const member of MEMBERS.filter((each) => stage.out.has(each))) {
    const host = site.bed.host(member)
    if (!(await isBack(stage, member)) && (diverged.has(member) || !isCalm(draw))) {
      const wish = { isOwed: isSound(draw, kit.traits), waives: true }
      if ((await operate(stage, 'rejoin', member, { acceptLoss: true }, wish)).exitCode !== 0 && diverged.has(member)) {
        await host.stop(site.db.engine.service)
        leftOut.push(member)
        continue
      }
    }
    await host.boot()
  }
  return leftOut
}
