/** What must hold before any server is written to, with or without Patroni. */
import { listed, listedNames, t } from '#core/base'
import type { Review } from '#console/operations/set/hook'
import { needsRestart } from '#console/operations/set/judgement'
import {
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Context,
  type Reason,
} from '#console/operations/verb'
import type { PostgresControl } from '../control'
import { onHost, raisedSessionMemory, whyNoSessionMemory, whyNoStart } from './fits'
import { changedRows, objectionsTo, type Change } from './limits'
import { readLoaded, whyOtherEdits, type Scope } from './other-edits'
import { resetStatement } from './read'
import { amountOf } from './values'

const TIMEOUT_MS = 30_000
/** Unless they are set, the server sizes these by shared_buffers. */
const SIZED_BY_BUFFERS = ['wal_buffers', 'commit_timestamp_buffers', 'subtransaction_buffers', 'transaction_buffers']

export interface Access<Control> {
  inDatabase<Value>(
    context: Context<Control>,
    memberId: string,
    work: (control: PostgresControl) => Promise<Value>,
  ): Promise<Value>
  staleTest?(context: Context<Control>, memberId: string): Promise<NonNullable<Scope['isStale']>>
}

/** The further names under which the result of a run would report the change. */
export const alsoChanged = (names: readonly string[]): string[] =>
  names.flatMap((name) => (name === 'shared_buffers' ? SIZED_BY_BUFFERS : []))

/** A member that definitely fails comes before one that is unknown, and so could be waived. */
async function firstOf(checks: readonly Promise<Reason | null>[]): Promise<Reason | null> {
  const reasons = await Promise.all(checks.map((check) => check.catch(() => null)))
  return reasons.find(Boolean) ?? Promise.all(checks).then(() => null)
}

/** The checks on a host only read, so they need no host commands. */
const readableIn = (cluster: ClusterSnapshot, { readable }: Context<unknown>): ClusterSnapshot => ({
  ...cluster,
  services: { ...readable, ...cluster.services },
})

export function reviewOf<Control>(
  access: Access<Control>,
  cluster: ClusterSnapshot,
  changes: readonly Change[],
): Review<Control> {
  const restarted = changes.filter(needsRestart)
  const names = changes.flatMap(({ facts }) => facts.rows.map(({ name }) => name))
  // A hand-over reloads every member.
  const reloaded = cluster.moment.expected.filter(
    ({ id }) => restarted.length > 0 || changes.some((each) => each.memberId === id),
  )
  const isReadable = (id: string): boolean => id in cluster.services || cluster.readableIds?.includes(id) === true
  const onlyNamed: Condition<Control> = {
    code: 'no-other-edits',
    text: t`No other edit will be applied along with these settings`,
    canWaive: true,
    timeoutMs: TIMEOUT_MS,
    check: (context) =>
      firstOf(
        reloaded.map(async ({ id: memberId, name }) => {
          const scope: Scope = {
            member: name,
            names,
            restarts: restarted.some((each) => each.memberId === memberId),
            onHost: isReadable(memberId)
              ? (facts, script) => onHost(context, readableIn(cluster, context), { memberId, name, facts }, script)
              : null,
            ...(access.staleTest && { isStale: await access.staleTest(context, memberId) }),
          }
          return access.inDatabase(context, memberId, (control) => whyOtherEdits(control, scope))
        }),
      ),
  }
  const starts: Condition<Control> = {
    code: 'starts-with-values',
    text: t`Every member can start with the new values, and has the memory for them`,
    canWaive: true,
    timeoutMs: TIMEOUT_MS,
    check: (context) =>
      firstOf(
        restarted.map(async (each) =>
          whyNoStart(context, cluster, each, await access.inDatabase(context, each.memberId, readLoaded)),
        ),
      ),
  }
  const memory: Condition<Control> = {
    code: 'session-memory',
    text: t`Every host has the memory that one session may take`,
    canWaive: true,
    onlyWarns: true,
    timeoutMs: TIMEOUT_MS,
    check: (context) => firstOf(changes.map((each) => whyNoSessionMemory(context, readableIn(cluster, context), each))),
  }
  const scoped = changes[0]?.facts.scoped ?? []
  const notOverridden: Condition<Control> = {
    code: 'not-overridden',
    text: t`No role or database overrides the new values`,
    canWaive: true,
    check() {
      throw new OperationError({
        message: t`Some roles or databases have their own value of ${listed([...new Set(scoped.map(({ name }) => name))])}, and their sessions would keep it.`,
        advice: t`To remove those values, run on the primary: ${scoped.map(resetStatement).join(' ')}`,
      })
    },
  }
  const unseen = reloaded.flatMap(({ id, name }) => (isReadable(id) ? [] : name)).join(', ')
  return {
    objections: objectionsTo(cluster, changes),
    amountOf(name, value) {
      const row = changes[0]?.facts.rows.find((each) => each.name === name)
      return row ? amountOf(row, value) : NaN
    },
    conditions: [
      onlyNamed,
      ...(restarted.length > 0 ? [starts] : []),
      ...(changes.some((each) => raisedSessionMemory(each).length > 0) ? [memory] : []),
      ...(scoped.length > 0 ? [notOverridden] : []),
    ],
    warnings: [
      ...(changes.flatMap(changedRows).some(({ name }) => name === 'shared_buffers')
        ? [t`Unless wal_buffers is set, PostgreSQL will resize it along with shared_buffers.`]
        : []),
      ...(unseen
        ? [
            t`The reload will also apply any edit of pg_hba.conf on ${listedNames(unseen)}, which Quorate cannot check without host access.`,
          ]
        : []),
    ],
  }
}
