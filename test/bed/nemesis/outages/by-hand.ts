/**
 * What the obedient operator does for each step by hand. The table goes by the key of the step's sentence, since one
 * code can have several wordings. An entry does what its sentence says, and takes no precaution that it does not name.
 */
import { MEMBERS } from '../../engine'
import type { Stage } from './stage'

/** `member` is the one that the step names. */
type Instruction = (stage: Stage, member: string) => Promise<unknown>

const onlyLook: Instruction = async () => undefined
const awaitOperation: Instruction = async (stage) => stage.endCopy?.()
const repairHostsAndNetwork: Instruction = (stage) => stage.heal()
const allowWrites: Instruction = ({ kit, site }, member) => kit.setReadOnly(site.db, member, false)
const start: Instruction = ({ site }, member) => site.bed.host(member).start(site.db.engine.service)
const copyAside: Instruction = async (stage, member) => stage.account(await stage.heldBy(member), 'saved')

async function primaryBeside(stage: Stage, member: string): Promise<string> {
  const others = (await stage.site.db.claimants()).filter((each) => each !== member)
  if (others.length === 0) throw new Error(`There is no primary that ${member} could follow.`)
  return stage.furthestOf(others)
}

const follow: Instruction = async (stage, member) =>
  stage.kit.follow(stage.site.db, member, await primaryBeside(stage, member))

const copyAndFollow: Instruction = async (stage, member) => {
  await copyAside(stage, member)
  await follow(stage, member)
}

const copyAndRebuild: Instruction = async (stage, member) => {
  await copyAside(stage, member)
  await stage.kit.rebuild(stage.site.db, member, await primaryBeside(stage, member))
}

const isolate: Instruction = async (stage, member) => {
  await stage.site.bed.reject('app', member, { port: stage.site.db.engine.port })
  await copyAside(stage, member)
}

const stopCopy: Instruction = async (stage, member) => {
  stage.lastHeld.set(member, await stage.heldBy(member))
  await stage.site.bed.host(member).stop(stage.site.db.engine.service)
}

/** What a sentence can put before its step. One that rejects keeps the operator from going on. */
export const PRECAUTIONS: Readonly<Record<string, Instruction>> = {
  'step.first.sets-back': async ({ keptDown }, member) => keptDown.add(member),
  'step.first.own-writes': copyAside,
  'step.first.second-primary': isolate,
  'step.first.role': copyAside,
  'step.first.failed': onlyLook,
  'step.first.operation': awaitOperation,
  'step.first.missing': onlyLook,
  'step.first.unlisted': onlyLook,
  async 'step.first.data'(stage, member) {
    const furthest = await stage.furthestOf([member, ...stage.running()])
    if (furthest !== member) throw new Error(`The files of ${member} hold less than ${furthest} does.`)
  },
}

export const BY_HAND: Readonly<Record<string, Instruction>> = {
  'step.await-failover': onlyLook,
  'step.await-writes': onlyLook,
  'step.await-catch-up': onlyLook,
  'step.await-logs': onlyLook,
  'step.await-files': onlyLook,
  'step.unblock-start': onlyLook,
  'step.restore-holder': start,
  'step.await-end': onlyLook,
  'step.check-directly': onlyLook,
  'step.await-operation': awaitOperation,
  'step.keep-down': onlyLook,
  'step.unblock-repair': onlyLook,
  'step.read-log': onlyLook,
  'step.check-replication': onlyLook,
  'advice.route.empty': onlyLook,
  'step.reach-member': repairHostsAndNetwork,
  'step.check-route': repairHostsAndNetwork,
  'step.repair-network': repairHostsAndNetwork,
  'step.resume-process': repairHostsAndNetwork,
  'step.lift-read-only': allowWrites,
  'step.raise-memory-limit': allowWrites,
  'step.start-by-hand': start,
  'step.start-primary': start,
  'step.start-beside-primary': follow,
  'step.rebuild-by-hand': copyAndRebuild,
  'step.save-writes': copyAndRebuild,
  'step.isolate-member': isolate,
  'step.isolate-standby': isolate,
  'step.stop-copy': stopCopy,
  async 'step.isolate-copy'(stage, member) {
    await isolate(stage, member)
    await stopCopy(stage, member)
  },
  'step.rejoin-by-hand': copyAndFollow,
  async 'step.promote-by-hand'(stage, member) {
    await stage.kit.promote(stage.site.db, member)
    stage.account(await stage.missingOn([member]), 'stated')
    for (const other of stage.running()) if (other !== member) await stage.kit.follow(stage.site.db, other, member)
  },
  async 'step.restore-members'(stage) {
    await stage.heal()
    for (const member of MEMBERS) if (!stage.keptDown.has(member)) await start(stage, member)
  },
  async 'step.ask-manager'(stage) {
    const { db } = stage.site
    if ((await db.claimants()).length === 0) await stage.kit.promote(db, await stage.furthestOf(stage.running()))
  },
}
