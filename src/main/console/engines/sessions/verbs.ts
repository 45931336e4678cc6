/** The verbs `cancel` and `terminate`. Viewers can read plans, so no statement enters one. */
import { bySurface, t, type Translations } from '#core/base'
import type { Explanation, VerbDescription } from '#contract/plans'
import { SESSION_VERBS, type SessionVerb } from '#contract/sessions'
import { formatDuration } from '#core/observe'
import { memberName, OperationError, type ClusterSnapshot, type Context, type Verb } from '../../operations/verb'
import { retry } from '../../platform/time/wait'
import type { EngineSessions, RawSession, SessionIdentity, SessionServer } from './driver'
import { cleanName, isBusy, refOf, whyRefused } from './listed'

const UNTIL_ENDED = { timeoutMs: 10_000, intervalMs: 200 }
/** A pool hands its connections on, so a plan for a lasting transaction holds only for that one. */
const LASTING_MS = 1_000

const OPERATOR_LOGIN = { kind: 'command', name: 'cluster operator' } as const
const SET_OPERATOR = bySurface(
  t`Keep the monitoring login read-only. Enter a separate login with that privilege in the Settings tab, or run: quorate cluster operator CLUSTER --user USER --password-file FILE`,
  t`Keep the monitoring login read-only. Enter a separate login with that privilege.`,
  OPERATOR_LOGIN,
)

const DESCRIPTIONS: Readonly<Record<SessionVerb, Pick<VerbDescription, 'title' | 'description' | 'risk'>>> = {
  cancel: {
    title: t`Cancel a query`,
    description: t`Cancels a session’s running statement, and keeps its connection open.`,
    risk: 'none',
  },
  terminate: {
    title: t`Terminate a session`,
    description: t`Terminates a session, which rolls back its transaction and releases its locks.`,
    risk: 'can-lose-data',
  },
}
const LOOK_AGAIN = t`List the member’s sessions again, and make a new plan.`

interface Target extends SessionIdentity {
  readonly who: string
  readonly transactionMs: number | null
}

function targetOf(session: RawSession): Target {
  const { id, identity, state, statementId = null, transactionId = null, transactionMs = null } = session
  const isLasting = state === 'idle-in-transaction' || (transactionMs ?? 0) >= LASTING_MS
  const login = [session.user, session.client].map(cleanName).filter(Boolean).join('@')
  const who = [cleanName(session.application), login].filter(Boolean).join(', ')
  return { id, identity, statementId, transactionId: isLasting ? transactionId : null, transactionMs, who }
}

const serverOf = (context: Context<unknown>, { moment }: ClusterSnapshot, member: string): SessionServer<unknown> => ({
  control: context.control(member),
  clientAddress: moment.observations.find(({ nodeId }) => nodeId === member)?.clientAddress,
})

function lossOf({ transactionMs }: Target): Translations {
  if (transactionMs === null) return t`Any work that the session has not committed.`
  const age = formatDuration(Math.max(0, transactionMs))
  return t`The uncommitted work of the session’s transaction, which began ${age} ago.`
}

const sessionVerb = (verb: SessionVerb, engine: EngineSessions): Verb<unknown, Target | null> => ({
  id: verb,
  ...DESCRIPTIONS[verb],
  inputs: { member: 'required', session: 'required' },
  async inspect(context, cluster, { member = '', session = '' }) {
    const [id = '', fingerprint] = session.split('@')
    const [found] = (await engine.read(serverOf(context, cluster, member), id)).sessions
    return found && (fingerprint === undefined || refOf(found) === session) ? targetOf(found) : null
  },
  plan(cluster, { member = '', session = '' }, target) {
    const name = memberName(cluster, member)
    if (target === null)
      return {
        code: 'no-candidate',
        message: t`${name} has no session ${session}. It may have ended.`,
        advice: LOOK_AGAIN,
      }
    const { id, who } = target
    /** Finds the session, if it is still at the work that was planned to end. */
    const find = async (context: Context<unknown>): Promise<RawSession | undefined> =>
      (await engine.read(serverOf(context, cluster, member), id)).sessions.find(
        (now) =>
          now.identity === target.identity &&
          (verb === 'cancel'
            ? Math.abs((now.statementId ?? 0) - (target.statementId ?? 0)) <= (engine.statementIdSlack ?? 0)
            : target.transactionId === null || target.transactionId === now.transactionId),
      )
    const gone: Explanation = {
      message: t`Session ${id} has ended, or has moved on to other work.`,
      advice: LOOK_AGAIN,
    }
    const refusalOf = (now: RawSession | undefined): Explanation | null => {
      const message = now && whyRefused(verb, now)
      return message ? { message } : null
    }
    const goesOn = (now: RawSession | undefined): boolean =>
      now !== undefined && !now.isEnding && (verb === 'terminate' || isBusy(now))
    const label = who ? `${id} (${who})` : id
    const title =
      verb === 'cancel' ? t`Cancel the query of session ${label} on ${name}` : t`Terminate session ${label} on ${name}`
    const { canLose } = cluster.derivation.margin
    return {
      summary: t`${title}.`,
      tolerates: { during: canLose, after: canLose },
      ...(verb === 'terminate' && { loss: lossOf(target) }),
      undo: t`None. The client will get an error, and may try again.`,
      conditions: [
        {
          code: 'same-session',
          text: t`The session is unchanged, and is still doing the same work`,
          check: async (context) => ((await find(context)) ? null : gone),
        },
        {
          code: 'session-can-end',
          text: t`The session belongs to a client, and is not waiting for a standby`,
          check: async (context) => refusalOf(await find(context)),
        },
        {
          code: 'privileges',
          text: t`The login has permission to signal the session`,
          async check(context) {
            const now = await find(context)
            if (now === undefined || refusalOf(now)) return null
            const denial = await engine.whyDenied(serverOf(context, cluster, member), verb, now)
            if (denial === null) return null
            const { advice = '' } = denial
            return {
              ...denial,
              advice: cluster.lacksOperator ? SET_OPERATOR : bySurface(advice, advice, OPERATOR_LOGIN),
            }
          },
        },
      ],
      steps: [
        {
          id: verb,
          memberId: member,
          title,
          command: engine.command(verb, target),
          isPointOfNoReturn: true,
          // With `isDone`, a session that ignores the signal would leave the run unknown, and hold up other operations.
          async send(context) {
            const now = await find(context)
            if (now === undefined) return context.report(gone.message)
            const refusal = refusalOf(now)
            if (refusal) throw new OperationError(refusal, { hadNoEffect: true })
            await engine.end(serverOf(context, cluster, member), verb, now, context)
            const after = await retry(() => find(context).catch(() => now), goesOn, UNTIL_ENDED)
            if (goesOn(after))
              throw new OperationError({
                message: t`Session ${id} was signalled, but Quorate could not confirm that it stopped.`,
                advice: LOOK_AGAIN,
              })
            if (after?.isEnding) context.report(t`The session will hold its locks until its rollback finishes.`)
          },
        },
      ],
    }
  },
})

export const sessionVerbs = (engine: EngineSessions): Verb<unknown>[] =>
  SESSION_VERBS.map((verb) => sessionVerb(verb, engine))
