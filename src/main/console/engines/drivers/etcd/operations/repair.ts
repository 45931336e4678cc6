/** `start` and `rejoin`. A member that has lost its data must not vote under its old ID, so it returns as a learner. */
import type { Refusal } from '#contract/operations'
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { commandFailure } from '#console/operations/command-failure'
import { inPlaceOfServer } from '#console/operations/deployment'
import { planCopy } from '#console/operations/repair/replace-data'
import type {
  Locator,
  Rejoin,
  RejoinPart,
  Repair,
  RepairHook,
  StartPart,
  Target,
} from '#console/operations/repair/hook'
import { directoryOf, fieldsOf, readHost, survey, type Survey } from '#console/operations/repair/host'
import { repairOf, useRejoin } from '#console/operations/repair/request'
import { foreignConfiguration, unknownConfiguration } from '#console/operations/repair/start-role'
import { HOST_TIMEOUT_MS, provenCondition, replacesData, startStep, stopStep } from '#console/operations/repair/steps'
import type { StartReader } from '#console/operations/restart/hook'
import { responds } from '#console/operations/restart/readiness'
import { joined, t } from '#core/base'
import { OperationError } from '#console/operations/verb'
import { decimalId, type EtcdMember } from '../protocol'
import { hasCaughtUp, hasPeerUrl, promotion, whyNoRoom } from './add'
import type { EtcdContext, EtcdControl } from './control'
import {
  canJoinScript,
  flagsScript,
  HAS_DATA,
  hostOf,
  joinScript,
  parseFlags,
  proofOf,
  type Flags,
} from './first-start'
import { factsOf } from '#console/operations/member-facts'
import { FACTS } from './facts'
import { changeMembership, CHECK_TIMEOUT_MS, listMembers, permitted, votersOf, memberOf, whyTooFew } from './members'
import type { EtcdCondition, EtcdStep, Member } from './members'

/** Two WAL files, which are allocated in advance. */
const WAL_BYTES = 128_000_000
const LAUNCHED = 'launched'

interface Facts {
  readonly own: EtcdMember
  readonly members: readonly EtcdMember[]
  readonly version: string
  readonly bytes: number
  /** Null for a running member that keeps its data. */
  readonly files: { readonly flags: Flags; readonly survey: Survey; readonly hasData: boolean } | null
}

const readFlags = async (context: EtcdContext, repair: Repair): Promise<Flags> =>
  parseFlags(
    repair.service.deployment?.launch.options ??
      (await context.shell(repair.member.id, `${PRIVILEGES}\n${flagsScript(repair)}`)).output,
  )

export const readStart: StartReader<EtcdControl> = async (context, cluster, { memberId, rejoins }) => {
  const repair = repairOf(cluster, { member: memberId, waive: [] })
  if (rejoins || 'code' in repair) return {}
  const flags = await readFlags(context, repair)
  return flags['force-new-cluster'] === 'true' ? { bootstrapsBy: '--force-new-cluster' } : {}
}

function targetOf(repair: Repair, flags: Flags, proof: string): Target {
  const [folder, configured] = [factsOf(repair, FACTS).binDir[0]?.value, flags['data-dir']]
  const prelude = folder === undefined ? '' : `PATH=${shellQuote(folder)}:$PATH`
  return { ...repair, directory: directoryOf(repair, configured), configured, proof, prelude }
}

const hasData = async (context: EtcdContext, target: Target): Promise<boolean> =>
  fieldsOf(await readHost(context, target, `! is_marked && ${HAS_DATA}`))['hasData'] === 'yes'

const BY_HAND = t`Remove the member, empty its directories, and add it again.`
const REPLACE_CONTAINER = t`If the member still has its data, start it. Otherwise apply the operation remove, empty its volume, and apply add. While that waits, start the container with --initial-cluster-state=existing.`

export const locate: Locator<EtcdControl> = async (context, repair) => {
  const own = (await context.control(repair.leader.id).members()).find(({ ID }) => ID === repair.member.id)
  if (!own?.name) throw new OperationError({ message: t`${repair.member.name} has never started.`, advice: BY_HAND })
  const flags = await readFlags(context, repair)
  return targetOf(repair, flags, proofOf(own, flags))
}

async function inspect(context: EtcdContext, repair: Rejoin): Promise<Facts> {
  const { cluster, member, leader, request } = repair
  const [members, { version, dbSize }] = [
    await context.control(leader.id).members(),
    await context.control(leader.id).status(),
  ]
  const own = members.find(({ ID }) => ID === member.id)
  if (!own?.name) throw new OperationError({ message: t`${member.name} has never started.`, advice: BY_HAND })
  const known = { own, members, version, bytes: Number(dbSize) + WAL_BYTES }
  if (responds(cluster.moment, member.id) && !request.rebuild) return { ...known, files: null }
  const flags = await readFlags(context, repair)
  if (members.some(({ ID, name }) => ID !== own.ID && name === flags['name']))
    throw foreignConfiguration(repair, `--name=${flags['name']}`)
  const unsupported = flags['wal-dir']?.includes('/')
    ? '--wal-dir'
    : flags['force-new-cluster'] === 'true' && '--force-new-cluster'
  if (unsupported) throw new OperationError({ message: t`${member.name} runs with ${unsupported}.`, advice: BY_HAND })
  const shell = repair.service.deployment && (await context.shell(member.id, 'echo'))
  if (shell && shell.exitCode !== 0)
    throw new OperationError({
      ...commandFailure({ ...member, service: repair.service }, shell),
      advice: REPLACE_CONTAINER,
    })
  const target = targetOf(repair, flags, proofOf(own, flags))
  return { ...known, files: { flags, survey: await survey(context, target), hasData: await hasData(context, target) } }
}

/** Its place is found by its peer URL, since its ID changes. */
function membership(own: EtcdMember, rest: readonly Member[]) {
  const matches = hasPeerUrl(own.peerURLs[0] ?? '')
  const find = async (context: EtcdContext): Promise<EtcdMember | undefined> =>
    (await listMembers(context, rest)).find(matches)
  const remove = (context: EtcdContext, id: string): Promise<void> =>
    changeMembership(context, rest, 'memberRemove', { ID: decimalId(id) })
  const add = (context: EtcdContext): Promise<void> =>
    changeMembership(context, rest, 'memberAdd', { peerURLs: own.peerURLs, isLearner: true })
  const steps: EtcdStep[] = [
    {
      id: 'remove',
      memberId: null,
      title: t`Remove ${own.name}`,
      command: `etcdctl member remove ${own.ID}`,
      isPointOfNoReturn: true,
      send: (context) => remove(context, own.ID),
      isDone: async (context) => (await find(context))?.ID !== own.ID,
    },
    {
      id: 'add-learner',
      memberId: null,
      title: t`Add ${own.name} as a learner`,
      command: `etcdctl member add ${own.name} --learner --peer-urls ${own.peerURLs.join()}`,
      isSafePoint: true,
      send: add,
      isDone: async (context) => (await find(context)) !== undefined,
    },
  ]
  /** A second try starts empty again, so it needs an ID that has acknowledged nothing. */
  async function renew(context: EtcdContext): Promise<string> {
    const learner = await find(context)
    if (learner?.isLearner === false)
      throw new OperationError({ message: t`${own.name} is already a voter.`, advice: BY_HAND })
    if (learner !== undefined && context.recall(LAUNCHED) === learner.ID) await remove(context, learner.ID)
    if ((await find(context)) === undefined) await add(context)
    context.remember(LAUNCHED, (await find(context))?.ID ?? '')
    return ''
  }
  return { matches, find, steps, renew }
}

/** A temporary container has the member's names, but another IP address. */
function onAllAddresses({ peerURLs }: EtcdMember, flags: Flags): Flags {
  const urls = peerURLs.map((url) => url.replace(/\/\/[^:]+/, '//0.0.0.0'))
  return { ...flags, 'listen-peer-urls': [...new Set(urls)].join() }
}

function plan(repair: Rejoin, { own, members, version, bytes, files }: Facts): RejoinPart<EtcdControl> | Refusal {
  const [{ cluster, member, leader, request }, { name }] = [repair, repair.member]
  if (request.maxRate !== undefined) return { code: 'bad-argument', message: t`etcd cannot limit the rate of a copy.` }
  const rest = votersOf(cluster).filter(({ id }) => id !== member.id)
  const place = membership(own, rest)
  const promoting = promotion(rest, null, place.matches)
  const promote = promoting.steps.map((step) => (step.id === 'catch-up' ? { ...step, id: 'learn' } : step))
  if (files === null || (files.hasData && !request.rebuild))
    return {
      summary: t`${name} still has its data, and will follow ${leader.name}.`,
      steps: files === null ? [] : [startStep(repair)],
    }
  const { deployment } = repair.service
  const unnamed = own.peerURLs.find((url) => deployment?.aliases.includes(hostOf(url)) === false)
  if (unnamed !== undefined)
    return {
      code: 'not-offered',
      message: t`A temporary container cannot join in place of ${name}, because ${unnamed} does not use a name of its container.`,
      advice: REPLACE_CONTAINER,
    }
  const { flags } = files
  if (
    own.peerURLs.some((url) => url.startsWith('https')) &&
    !flags['peer-cert-file'] &&
    flags['peer-auto-tls'] !== 'true'
  )
    return { code: 'conditions-not-met', ...unknownConfiguration(repair).explanation }
  const target = targetOf(repair, flags, proofOf(own, flags))
  const copy = planCopy<EtcdControl>(target, files.survey, {
    bytes,
    script: inPlaceOfServer(repair.service, joinScript(own, members, deployment ? onAllAddresses(own, flags) : flags)),
    secrets: place.renew,
  })
  const othersReady = {
    code: 'voters-ready',
    text: t`The other voters are caught up, and there is no other learner`,
    timeoutMs: CHECK_TIMEOUT_MS,
    check: async (context) =>
      (await whyTooFew(context, rest, rest.length)) ??
      whyNoRoom(
        (await listMembers(context, rest)).filter(({ ID }) => ID !== own.ID),
        own.peerURLs[0] ?? '',
      ),
  } satisfies EtcdCondition
  const command = canJoinScript(
    version,
    flags,
    members.find(({ ID }) => ID === leader.id),
  )
  const canJoin: EtcdCondition = {
    code: 'can-join',
    text: t`${name}’s host has etcd and its certificates, and can reach ${leader.name}`,
    command,
    timeoutMs: HOST_TIMEOUT_MS,
    check: (context) => readHost(context, target, command).then(() => null),
  }
  // With authentication, a learner cannot be polled.
  const isUp = async (context: EtcdContext): Promise<boolean> =>
    (await readHost(context, target, 'users')).trim() !== ''
  return {
    summary: joined(
      t`${name} will be removed, re-added as a learner, and then promoted.`,
      files.hasData ? t`A rebuild was requested.` : t`The member’s data is missing or incomplete.`,
      copy.space,
    ),
    ...(copy.loss && { loss: copy.loss }),
    conditions: [provenCondition(target), othersReady, permitted(memberOf(cluster, leader.id)), canJoin],
    steps: [
      stopStep(target),
      ...place.steps.map((step) => (step.id === 'remove' ? { ...step, effects: replacesData(target) } : step)),
      ...copy.steps,
      { ...startStep(target, isUp), isSafePoint: true },
      ...promote,
    ],
    guard: async (context, step) =>
      step.id === 'remove'
        ? ((await othersReady.check(context)) ?? canJoin.check(context))
        : promoting.guard(context, step),
    hasCaughtUp: async (context) => hasCaughtUp(context, rest, (await place.find(context))?.ID ?? ''),
  }
}

export const repairHook: RepairHook<EtcdControl, Facts, { readonly isEmptied: boolean }> = {
  start: {
    async inspect(context, repair) {
      try {
        const flags = await readFlags(context, repair)
        const isNew = !memberOf(repair.cluster, repair.member.id).endpoint
        return {
          isEmptied:
            !isNew && !flags['wal-dir']?.includes('/') && !(await hasData(context, targetOf(repair, flags, ''))),
        }
      } catch {
        // A start erases nothing, so it needs no access to the files.
        return { isEmptied: false }
      }
    },
    plan: (repair, { isEmptied }): StartPart<EtcdControl> | Refusal =>
      isEmptied
        ? {
            code: 'conditions-not-met',
            message: t`${repair.member.name} has lost its data, and must not vote under its old ID.`,
            advice: useRejoin(repair),
          }
        : {},
  },
  rejoin: { inspect, plan },
}
