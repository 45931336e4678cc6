/** Plans the change of a group's primary, which the group carries out itself. */
import * as v from 'valibot'
import { remedy, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { leaderOf } from '#core/observe'
import { stalledLast } from '#console/operations/stalled-members'
import { memberName, type ClusterSnapshot, type Procedure } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { permitted } from '../../mysql-family/operations/accounts'
import { quote, type SqlContext, type SqlControl } from '../../mysql-family/operations/control'
import { membersOf, noCandidate } from '../../mysql-family/operations/layout'
import type { Member } from '../../mysql-family/operations/state'
import { CATCH_UP, LAGS } from '../../mysql-family/operations/switchover'
import { REPLAN } from '../../mysql-family/operations/takeover'
import { isOnlinePrimary } from '../group'
import { countOf, subtract } from '../gtid'
import { groupSchema, QUERIES, type GroupRow } from '../responses'
import { executedBy, queryOn, readState } from './state'

export const GROUP_PRIVILEGES = ['GROUP_REPLICATION_ADMIN']
const PAUSE_EXPECTED_MS = 1_500
/** What the election itself takes of the pause. */
const ELECTION_SECONDS = 2
const TRANSACTION_SECONDS_MAX = 10

export const isGroup = ({ moment }: ClusterSnapshot): boolean =>
  moment.observations.some(({ extras }) => 'member_state' in extras)

export const readGroup = async (context: SqlContext, member: Member): Promise<GroupRow[]> =>
  v.parse(groupSchema, await queryOn(context, member)(QUERIES.group))

async function whyNotReady(context: SqlContext, primary: Member, candidate: Member): Promise<Explanation | null> {
  const rows = await readGroup(context, candidate)
  const unready = rows.find(({ MEMBER_STATE }) => MEMBER_STATE !== 'ONLINE')
  if (unready !== undefined) {
    const what = `${unready.MEMBER_HOST}:${unready.MEMBER_PORT}`
    return {
      message: t`${what} is ${unready.MEMBER_STATE}, and a group changes its primary only while all members are ONLINE.`,
      advice: t`Wait until the member is ONLINE or has been expelled.`,
    }
  }
  if (rows.find(isOnlinePrimary)?.MEMBER_ID !== primary.id)
    return { message: t`${primary.name} is no longer the primary.`, advice: REPLAN }
  const target = await executedBy(context, primary)
  const countBehind = async () => countOf(subtract(target, await executedBy(context, candidate)))
  const behind = await retry(countBehind, (count) => count > 0n, CATCH_UP)
  if (behind === 0n) return null
  return {
    message: t`${candidate.name} is lagging: it is missing ${behind} of the primary’s transactions.`,
    advice: LAGS,
  }
}

export function planGroupSwitchover(
  cluster: ClusterSnapshot,
  to: string | undefined,
  warnings: readonly Translations[],
): Procedure<SqlControl> | Refusal {
  const observationOf = (id: string) => cluster.moment.observations.find(({ nodeId }) => nodeId === id)
  const queueOf = ({ id }: Member): number => observationOf(id)?.metrics?.['mysql.applier-queue'] ?? Infinity
  const online = membersOf(cluster).filter(({ id }) => observationOf(id)?.extras['member_state'] === 'ONLINE')
  const primary = online.find(({ id }) => id === leaderOf(cluster.derivation))
  if (primary === undefined)
    return noCandidate(t`No primary is responding.`, t`Wait for the election, or bring a majority of the members back.`)
  const candidate = stalledLast(
    cluster.moment,
    online.toSorted((a, b) => queueOf(a) - queueOf(b)),
  ).find(({ id }) => id !== primary.id && id === (to ?? id))
  if (candidate === undefined) {
    const name = memberName(cluster, to ?? '')
    return noCandidate(
      to === undefined
        ? t`No secondary is ONLINE.`
        : to === primary.id
          ? t`${name} is already the primary.`
          : t`${name} is not ONLINE.`,
      t`The candidate must be a responding secondary that is ONLINE.`,
    )
  }
  const [{ id, name }, { canLose }] = [candidate, cluster.derivation.margin]
  function statement(pauseMs: number): string {
    const seconds = Math.max(1, Math.min(TRANSACTION_SECONDS_MAX, Math.floor(pauseMs / 1_000) - ELECTION_SECONDS))
    return `SELECT group_replication_set_as_primary(${quote(id)}, ${seconds})`
  }
  return {
    summary: t`${name} becomes the primary, and ${primary.name} a secondary.`,
    candidate: { memberId: id, why: to === undefined ? t`This secondary has the fewest transactions to apply.` : null },
    tolerates: { during: canLose, after: canLose },
    pause: { expectedMs: PAUSE_EXPECTED_MS },
    undo: t`Switch back to ${primary.name}.`,
    warnings: [
      ...warnings,
      t`Once started, the change cannot be stopped, regardless of ${remedy.flag('--max-pause')}.`,
    ],
    conditions: [
      {
        code: 'candidate-ready',
        text: t`All members are ONLINE, and ${name} has caught up`,
        check: (context) => whyNotReady(context, primary, candidate),
      },
      permitted([[candidate, GROUP_PRIVILEGES]]),
    ],
    steps: [
      {
        id: 'set-primary',
        memberId: id,
        title: t`Make ${name} the primary`,
        command: statement(PAUSE_EXPECTED_MS),
        commandWith: statement,
        pausesWrites: true,
        resumesWrites: true,
        isPointOfNoReturn: true,
        timeoutMs: 120_000,
        advice: t`Check which member is primary now, and read its log.`,
        send: (context) => context.control(id).change(context, statement(context.pauseLeftMs())),
        isDone: async (context) =>
          (await readGroup(context, candidate)).find(isOnlinePrimary)?.MEMBER_ID === id &&
          !(await readState(context, candidate)).server.read_only,
      },
      {
        id: 'settle',
        memberId: null,
        title: t`Wait until the others follow ${name}`,
        command: '',
        isSafePoint: true,
        isDone: async (context) => leaderOf((await context.observe()).derivation) === id,
      },
    ],
    guard: async (context, step) => (step.id === 'set-primary' ? whyNotReady(context, primary, candidate) : null),
  }
}
