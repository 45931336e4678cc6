/**
 * Judges a plan by how its members' containers are defined. The definitions are part of the plan's snapshot, and a
 * plan is not applied once they have changed, so one judgement covers all steps.
 */
import { guardOf, isOnVolume, mountedDirectoryOf, mountOf, type Deployment } from '#contract/deployment'
import { factOf } from '#contract/member-facts'
import type { Explanation } from '#contract/plans'
import { joined, t, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { commandFailure } from '../command-failure'
import { ofKind } from '../effects'
import { addressOf } from '../repair/address'
import { noContainer } from '../repair/host'
import { leaderFor } from '../repair/leader'
import { lastReports } from '../repair/start-role'
import { HOST_TIMEOUT_MS } from '../repair/steps'
import { responds } from '../restart/readiness'
import { memberName, OperationError, type ClusterSnapshot, type Condition, type Procedure } from '../verb'
import { runsCommand } from './step-effects'

type Planned = Pick<Procedure<unknown>, 'steps' | 'candidate'>

/** What a plan does to one member. */
interface Fate {
  readonly id: string
  readonly deployment: Deployment
  readonly directory: string | undefined
  readonly stops: boolean
  readonly starts: boolean
  /** Afterwards, another member leads it. */
  readonly follows: boolean
  /** The member that the plan makes the leader of its group, or makes another follow. */
  readonly leaderId: string | undefined
}

function fatesOf({ steps, candidate }: Planned, cluster: ClusterSnapshot): Fate[] {
  const effects = steps.flatMap((step) => step.effects ?? [])
  const [chosenId] = [
    candidate?.memberId,
    ...ofKind(effects, 'follows').map(({ leaderId }) => leaderId),
    ...ofKind(effects, 'stops').flatMap(({ successors = {} }) => Object.values(successors)),
    steps.find(({ promotes }) => promotes)?.memberId,
  ].flatMap((id) => id ?? [])
  const reportOf = (id: string | undefined) => lastReports(cluster).find(({ nodeId }) => nodeId === id)
  const groupOf = (id: string | undefined) => reportOf(id)?.groups.find(({ rule }) => rule === 'primary')?.groupId
  return Object.entries(cluster.services).flatMap(([id, service]) => {
    const { deployment } = service
    if (deployment === undefined) return []
    const runs = (kind: 'stop' | 'start'): boolean =>
      steps.some((step) => step.memberId === id && runsCommand(step, kind, cluster))
    const leaderId = [undefined, groupOf(chosenId)].includes(groupOf(id)) ? chosenId : undefined
    return {
      id,
      deployment,
      directory: factOf(service, 'dataDir', { report: reportOf(id) }),
      stops: runs('stop'),
      starts: runs('start'),
      follows: (leaderId ?? leaderFor(cluster, id)?.id ?? id) !== id,
      leaderId,
    }
  })
}

function storageOf({ deployment, directory }: Fate): 'volume' | 'memory' | 'layer' {
  const { mounts } = deployment
  if (directory === undefined) return mounts.some(({ path }) => isOnVolume(deployment, path)) ? 'volume' : 'layer'
  if (isOnVolume(deployment, directory)) return 'volume'
  return mountOf(deployment, directory)?.kind === 'memory' ? 'memory' : 'layer'
}

const edit = ({ name, file }: Deployment, change: Translations): Translations =>
  file === null ? t`Recreate the container ${name}, and ${change}.` : t`In the service ${name} of ${file}, ${change}.`

const volumeEdit = ({ deployment, directory = 'DATA_DIRECTORY' }: Fate): Translations =>
  edit(deployment, t`mount a volume, with a copy of the data: \`${deployment.name}-data:${directory}\``)

const guardEdit = ({ deployment, directory = '' }: Fate): Translations =>
  edit(deployment, t`replace the data only \`${guardOf(deployment.launch, directory)}\``)

/** Returns the edit after which a member starts in its role under `leaderId`, or null if it does already. */
export function roleEdit(
  cluster: ClusterSnapshot,
  memberId: string,
  leaderId: string | undefined,
): Translations | null {
  const deployment = cluster.services[memberId]?.deployment
  const leader = cluster.services[leaderId ?? '']?.deployment
  if (!deployment?.launch.role || leader === undefined || leaderId === undefined) return null
  const { source, setting, asPrimary, asReplica } = deployment.launch.role
  const leads = memberId === leaderId
  if (leads ? source === null : leader.aliases.some((each) => each === source)) return null
  const wanted = (leads ? asPrimary : asReplica)
    .replace('{host}', leader.peerName ?? leader.name)
    .replace('{port}', addressOf(cluster, leaderId).port)
  if (setting === '') return edit(deployment, t`add \`${wanted}\` to the server’s arguments`)
  return edit(deployment, wanted === '' ? t`remove \`${setting}\`` : t`replace \`${setting}\` with \`${wanted}\``)
}

/** The harms of stopping, starting or promoting the member. */
function harmsOf(fate: Fate, cluster: ClusterSnapshot): Explanation[] {
  const { id, deployment, stops, starts, follows, leaderId } = fate
  const { name, launch } = deployment
  const isCycled = stops || starts
  const harms = [
    stops &&
      deployment.isRemovedOnStop && {
        message: t`The container ${name} was started with --rm, so stopping it deletes it and its anonymous volumes.`,
        advice: t`Replace the container with one that uses a named volume and is started without --rm.`,
      },
    isCycled &&
      storageOf(fate) === 'memory' && {
        message: t`${name}’s data is on a tmpfs, so the member would come back empty.`,
        advice: volumeEdit(fate),
      },
    // A replica that only restarts copies its source again, as its owner intends.
    launch.erasesDespite !== undefined &&
      (leaderId === id || (isCycled && (!follows || leaderId !== undefined))) && {
        message: t`${name}’s container command deletes its data at every start, including the writes that only this member has.`,
        advice: guardEdit(fate),
      },
    launch.copiesDespite !== undefined &&
      (isCycled || leaderId === id) && {
        message: t`${name}’s container command waits for a data copy that requires an empty directory, so the server would never start again.`,
        advice: guardEdit(fate),
      },
    // A role that is only the server's default is left to the engine's conditions.
    isCycled &&
      follows &&
      launch.role?.source === null &&
      launch.role.setting !== '' && {
        message: t`${name} is configured with ${launch.role.setting}, so it would start as a second primary.`,
        advice: joined(
          roleEdit(cluster, id, leaderId ?? leaderFor(cluster, id)?.id) ?? undefined,
          t`Wait until another member is the primary, then recreate the container without starting it.`,
        ),
      },
  ]
  return harms.filter((each) => each !== false)
}

function whyUnnamed({ id, leaderId, deployment: { name, peerName } }: Fate): Explanation[] {
  if (id !== leaderId || peerName !== null) return []
  return [
    {
      message: t`The other members could follow ${name} only by its IP address, which may be reassigned to another container.`,
      advice: t`Connect the containers to a user-defined network.`,
    },
  ]
}

/** An entrypoint would make a new, empty primary of a member that has lost its volume. */
function hasDataCondition({ id, deployment }: Fate, cluster: ClusterSnapshot): Condition<unknown>[] {
  const { name, launch } = deployment
  const service = cluster.services[id]
  const directory = mountedDirectoryOf(deployment)
  if (!service || !launch.initialisesWithout || !directory) return []
  const command = `[ -e ${shellQuote(`${directory}/${launch.initialisesWithout}`)} ] || echo missing`
  return [
    {
      code: 'data-present',
      text: t`${name}’s entrypoint will find the existing data`,
      command,
      canWaive: true,
      timeoutMs: HOST_TIMEOUT_MS,
      async check(context) {
        const result = await context.shell(id, command)
        if (result.exitCode !== 0) throw new OperationError(commandFailure({ name, service }, result))
        if (!result.output.includes('missing')) return null
        return {
          message: t`${directory} holds no database, so the entrypoint of ${name} would create an empty one and run it as a primary.`,
          advice: t`Restore the member’s volume, or rejoin the member. If the member was the primary, fail over before you rejoin it.`,
        }
      },
    },
  ]
}

/** Empty unless the plan acts on a member in a container. */
export function deploymentConditions(plan: Planned, verb: string, cluster: ClusterSnapshot): Condition<unknown>[] {
  const fates = fatesOf(plan, cluster).filter(({ id, stops, starts, leaderId }) => stops || starts || id === leaderId)
  const removed = Object.entries(cluster.services).filter(
    ([id, { daemon, deployment }]) =>
      daemon && !deployment && plan.steps.some((step) => step.memberId === id && runsCommand(step, 'start', cluster)),
  )
  if (fates.length + removed.length === 0) return []
  const repoints = verb === 'rejoin' || plan.steps.some(({ promotes }) => promotes)
  const [reason = null] = [
    ...removed.map(([id]) => noContainer(memberName(cluster, id))),
    ...fates.filter(({ deployment }) => repoints || deployment.launch.role).flatMap(whyUnnamed),
    ...(verb === 'failover' ? [] : fates.flatMap((fate) => harmsOf(fate, cluster))),
  ]
  const returning = fates.filter(({ id, starts }) => starts && verb !== 'rejoin' && !responds(cluster.moment, id))
  return [
    {
      code: 'containers-come-back',
      text: t`Each container restarts with its data and in the correct role`,
      check: () => reason,
    },
    ...returning.flatMap((fate) => hasDataCondition(fate, cluster)),
  ]
}

function warningsOf(fate: Fate, verb: string): Translations[] {
  const { id, deployment, directory, stops, starts, leaderId } = fate
  const { name, repairVolume } = deployment
  const isRepaired = verb === 'rejoin' && stops
  const warnings = [
    (stops || starts || id === leaderId) &&
      storageOf(fate) === 'layer' &&
      joined(
        t`${name}’s data is outside any volume, so recreating its container will erase the data.`,
        volumeEdit(fate),
      ),
    stops && !starts && deployment.file !== null && t`The next \`compose up\` will start ${name} again.`,
    stops &&
      (!starts || isRepaired) &&
      deployment.startsAtBoot &&
      joined(
        t`${name} will also start whenever its container runtime starts.`,
        edit(deployment, t`replace \`${'restart: always'}\` with \`${'restart: unless-stopped'}\``),
      ),
    isRepaired && t`Do not start ${name} until the repair has finished. A plain \`compose up\` would start it.`,
    isRepaired &&
      deployment.mounts.some(({ path }) => path === directory) &&
      t`${repairVolume.path} is the volume ${repairVolume.name}, which is retained until you remove it.`,
  ]
  return warnings.filter((each) => each !== false)
}

/** The edits without which the next start of a container undoes the plan. */
export function roleEdits(plan: Planned, cluster: ClusterSnapshot): Translations[] {
  const edits = fatesOf(plan, cluster).flatMap(({ id, leaderId }) => roleEdit(cluster, id, leaderId) ?? [])
  const fixed = t`The containers’ definitions hard-code their roles, so a restart or \`compose up\` would undo this change. Make these edits afterwards:`
  return edits.length > 0 ? [fixed, ...edits] : []
}

/** What would not survive a recreation, each with its edit. A failover restores writes, so its harms only warn. */
export function deploymentWarnings(plan: Planned, verb: string, cluster: ClusterSnapshot): Translations[] {
  const fates = fatesOf(plan, cluster)
  const harms = verb === 'failover' ? fates.flatMap((fate) => harmsOf(fate, cluster)) : []
  return [
    ...harms.map(({ message, advice }) => joined(message, advice)),
    ...fates.flatMap((fate) => warningsOf(fate, verb)),
    ...roleEdits(plan, cluster),
  ]
}
