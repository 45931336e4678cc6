/** The `bootstrap` of a replication group. */
import { remedy, t } from '#core/base'
import { isDown } from '#core/observation'
import { noResponse } from '#console/operations/members'
import type { Target } from '#console/operations/repair/hook'
import { readHost } from '#console/operations/repair/host'
import { lastReportOf, type Preparation } from '#console/operations/repair/start-role'
import { provenCondition, startStep } from '#console/operations/repair/steps'
import { responds } from '#console/operations/restart/readiness'
import { untilUnitSettles } from '#console/operations/restart/transition'
import { OperationError, type ClusterSnapshot, type Step } from '#console/operations/verb'
import { waitUntil } from '#console/platform/time/wait'
import { permitted } from '../../mysql-family/operations/accounts'
import { bootstrapOf, repairFor } from '../../mysql-family/operations/bootstrap'
import type { SqlContext, SqlControl } from '../../mysql-family/operations/control'
import { fence, readInstallation, targetOf, type Installation } from '../../mysql-family/operations/installation'
import {
  observationOf,
  queryColumn,
  readColumn,
  respondsIn,
  stateOrNull,
  type Member,
} from '../../mysql-family/operations/state'
import { formatSet, parseGtidSet, subtract, union } from '../gtid'
import { MYSQL_REPLICATION } from './dialect'
import { BOOTSTRAP_OFF, insideGroup, isOnline, joinGroup, LEAVE_TIMEOUT_MS, leaveGroup, wasGroup } from './group-join'
import { GROUP_PRIVILEGES } from './group-switchover'
import { MYSQL_REPAIR } from './repair'
import { readState } from './state'

const FORM = ['SET GLOBAL group_replication_bootstrap_group = ON', 'START GROUP_REPLICATION']
/** Certified, and applied once the group runs again. */
const RECEIVED = `SELECT RECEIVED_TRANSACTION_SET FROM performance_schema.replication_connection_status
  WHERE CHANNEL_NAME = 'group_replication_applier'`
/** The start command's own wait is shorter. */
const START_TIMEOUT_MS = 180_000

interface Facts {
  readonly seeds: number
  /** Null unless it has to be made to start read-only. */
  readonly installation: Installation | null
}

async function readPosition(context: SqlContext, member: Member): Promise<string> {
  const control = context.control(member.id)
  const received = await readColumn(control, RECEIVED).catch(() => queryColumn(control, RECEIVED))
  return formatSet(union(...[...received, (await readState(context, member)).executed].map(parseGtidSet)))
}

const countSeeds = async (context: SqlContext, member: Member): Promise<number> =>
  (await readState(context, member)).server.group_replication_group_seeds.split(',').length

/** A server that its host is starting already is waited for. It is then made read-only like any other that responds. */
const unlessStarting = (target: Target, step: Step<SqlControl>): Step<SqlControl> =>
  step.id === 'fence'
    ? {
        ...step,
        async send(context) {
          const isUp = async (): Promise<boolean> => responds((await context.observe()).moment, target.member.id)
          const wait = { timeoutMs: START_TIMEOUT_MS, intervalMs: 1_000, signal: context.signal }
          await untilUnitSettles(context, target.member.id, target.service)
          await waitUntil(async () => (await isUp()) || (await readHost(context, target, 'users')).trim() === '', wait)
          if (!(await isUp())) await step.send?.(context)
        },
      }
    : step

/** With `mayFail`, a server that does not start is left out. */
function starting(
  cluster: ClusterSnapshot,
  member: Member,
  { installation }: Facts,
  mayFail: boolean,
): Preparation<SqlControl> {
  const repair = repairFor(cluster, member)
  const target = installation && targetOf(MYSQL_REPAIR, repair, installation)
  const fenced = target && fence(MYSQL_REPAIR, target, installation)
  const start = startStep<SqlControl>(repair)
  const failed = `start-failed ${member.id}`
  return {
    conditions: fenced ? [provenCondition<SqlControl>(target), ...fenced.conditions] : [],
    steps: [
      ...(fenced ? fenced.steps.map((step) => unlessStarting(target, step)) : []),
      {
        ...start,
        timeoutMs: START_TIMEOUT_MS,
        isDone: async (context) => context.recall(failed) !== undefined || (await start.isDone?.(context)) === true,
        send: async (context) =>
          start.send?.(context).catch((error: unknown) => {
            if (!mayFail) throw error
            context.remember(failed, 'yes')
          }),
      },
    ],
  }
}

export const BOOTSTRAP = bootstrapOf<Facts>({
  isGroup: wasGroup,
  inside: insideGroup,
  wayBack: t`Rejoin the member with ${remedy.flag('--rebuild')}. Its unreplicated writes may then exist only in the old data, so make sure that the old data is not deleted.`,
  includes: (position, other) => subtract(parseGtidSet(other), parseGtidSet(position)).size === 0,
  async inspect(context, cluster, member) {
    if (respondsIn(cluster, member)) {
      await readPosition(context, member)
      return { seeds: await countSeeds(context, member), installation: null }
    }
    if (!isDown(observationOf(cluster, member)?.reachability)) throw noResponse(member.name)
    const repair = repairFor(cluster, member)
    await context.shell(member.id, 'true')
    // A plugin that starts with the server keeps it read-only.
    const isFenced = lastReportOf(repair)?.extras['group_replication_start_on_boot'] === true
    return { seeds: 0, installation: isFenced ? null : await readInstallation(context, MYSQL_REPAIR, repair) }
  },
  participant(cluster, member, facts, { acceptLoss = false }) {
    const { id, name } = member
    const { conditions, steps } = respondsIn(cluster, member)
      ? { conditions: [permitted([[member, [...GROUP_PRIVILEGES, 'SYSTEM_VARIABLES_ADMIN']]])], steps: [] }
      : starting(cluster, member, facts, acceptLoss)
    const isUp = async (context: SqlContext): Promise<boolean> =>
      (await stateOrNull(context, MYSQL_REPLICATION, member, 10_000)) !== null
    return {
      seeds: facts.seeds,
      conditions,
      steps,
      settle: {
        id: 'leave',
        memberId: id,
        title: t`Stop ${name}’s attempts to join its group`,
        command: `${BOOTSTRAP_OFF}\nSTOP GROUP_REPLICATION\nSET GLOBAL super_read_only = 1`,
        timeoutMs: LEAVE_TIMEOUT_MS,
        changesTopology: true,
        async send(context) {
          if (!(await isUp(context))) return
          if (!acceptLoss && (await countSeeds(context, member)) > cluster.moment.expected.length)
            throw new OperationError({
              message: t`The number of group seeds on ${name} exceeds the number of members that Quorate knows about.`,
              advice: t`Attach the other members too, or plan again with ${remedy.flag('--accept-loss')}.`,
            })
          await leaveGroup(context, member)
        },
      },
      position: async (context) => ((await isUp(context)) ? readPosition(context, member) : null),
      lead: {
        command: [...FORM, BOOTSTRAP_OFF].join('\n'),
        async send(context) {
          const control = context.control(id)
          try {
            if (!(await isOnline(context, member))) await control.change(context, ...FORM)
          } finally {
            await control.change(context, BOOTSTRAP_OFF)
          }
        },
        // With the flag left on, its next join would form a second group.
        isDone: async (context) =>
          (await isOnline(context, member)) &&
          (await readColumn(context.control(id), 'SELECT @@group_replication_bootstrap_group'))[0] === '0',
      },
      join: joinGroup(member),
    }
  },
})
