/** The steps of a removal that all engines share. */
import type { ControlledService } from '#contract/operation-settings'
import { t, TextError, type Translations } from '#core/base'
import { isDown } from '#core/observation'
import { retry } from '../../platform/time/wait'
import { stopAndStart } from '../restart/member-steps'
import { observationOf } from '../restart/readiness'
import { OperationError, type Step } from '../verb'
import { forgetCommand, whyBack } from './absence'
import type { Retirement, Roster } from './hook'

/** Supervisors restart a process within seconds. */
const RETURN_WAIT = { timeoutMs: 8_000, intervalMs: 500 }
/** A manager lists a dead member until its lease has run out. */
const UNLISTED_WAIT = { timeoutMs: 120_000, intervalMs: 500 }
const STOP_SENT = 'stop-sent'

/** The command may outlive the console. The gate would refuse a second one: it cannot judge the member any more. */
const sentOnce = <Control>(stop: Step<Control>, memberId: string): Step<Control> => ({
  ...stop,
  async isDone(context) {
    if (await stop.isDone?.(context)) return true
    if (context.recall(STOP_SENT) === undefined) return false
    return isDown(observationOf((await context.observe()).moment, memberId)?.reachability)
  },
  async send(context) {
    context.remember(STOP_SENT, 'yes')
    await stop.send?.(context)
  },
})

/** Nothing that the member needs is dropped until it has stayed down. A container's restart policy is known instead. */
export function stopSteps<Control>(retirement: Retirement, service: ControlledService): Step<Control>[] {
  const { cluster, member, isUp } = retirement
  const options = { memberId: member.id, service, prefix: '', pausesWrites: false, afterStart: [] }
  const [plain] = stopAndStart<Control>(cluster, options)
  const stop = isUp ? sentOnce(plain, member.id) : plain
  const watch: Step<Control> = {
    id: 'stays-down',
    memberId: member.id,
    title: t`Check that ${member.name} stays down`,
    command: '',
    async send(context) {
      const { signal } = context
      const reason = await retry(
        () => whyBack(context, member),
        (found) => found === null,
        { ...RETURN_WAIT, signal },
      )
      if (reason !== null) throw new OperationError(reason)
    },
  }
  return service.deployment ? [stop] : [stop, watch]
}

export const forgetStep = <Control>(
  { cluster, member: { id, name } }: Retirement,
  roster: Roster,
  reminders: readonly Translations[],
): Step<Control> => ({
  id: 'forget',
  memberId: null,
  title: t`Remove ${name} from the list of members`,
  command: forgetCommand(cluster, name),
  timeoutMs: UNLISTED_WAIT.timeoutMs + 30_000,
  async send(context) {
    const forget = (): Promise<string | null> => context.observe().then(() => roster.forget(id))
    const lister = await retry(forget, (found) => found !== null, { ...UNLISTED_WAIT, signal: context.signal })
    if (lister !== null) throw new TextError(t`${lister} still lists ${name} as a member.`)
    for (const reminder of reminders) context.report(reminder)
  },
})
