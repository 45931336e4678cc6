/** What can trigger a function. */
import { bySurface, t, type Translations } from '#core/base'

export interface TriggerDescription {
  readonly text: Translations
  /** The kinds of recorded events that it stands for. */
  readonly kinds: readonly string[]
}

const trigger = (text: Translations, ...kinds: string[]): TriggerDescription => ({ text, kinds })

export const TRIGGERS = {
  'leader.changed': trigger(t`The leader has changed in a failover or a switchover`, 'leader-elected'),
  'leader.lost': trigger(t`The cluster has lost its leader`, 'leader-lost'),
  'quorum.lost': trigger(t`The cluster has lost its quorum`, 'quorum-lost'),
  'quorum.regained': trigger(t`The cluster has a quorum again`, 'quorum-regained'),
  'election.started': trigger(t`A member has started an election`, 'election-started'),
  'epoch.changed': trigger(t`A new epoch has begun`, 'epoch-changed'),
  'member.down': trigger(t`A member has stopped responding`, 'node-down'),
  'member.up': trigger(t`A member is responding again`, 'node-up'),
  'member.added': trigger(t`A member has joined`, 'member-added'),
  'member.removed': trigger(t`A member has left`, 'member-removed'),
  'role.changed': trigger(t`A member’s role has changed`, 'role-changed'),
  'version.changed': trigger(t`A member’s version has changed`, 'version-changed'),
  'link.down': trigger(t`A link between members is down`, 'link-down'),
  'link.up': trigger(t`A link between members is up`, 'link-up'),
  'alarm.raised': trigger(t`The engine has raised an alarm`, 'alarm-raised', 'misbehaviour'),
  'alarm.cleared': trigger(t`The engine has cleared an alarm`, 'alarm-cleared'),
  'data.lost': trigger(t`Acknowledged writes were lost`, 'data-lost'),
  'alert.fired': trigger(t`An alert has fired`, 'alert-fired'),
  'alert.resolved': trigger(t`An alert has resolved`, 'alert-resolved'),
  'alert.acknowledged': trigger(t`An alert was acknowledged`, 'alert-acknowledged'),
  'incident.opened': trigger(t`An incident has begun`),
  'incident.resolved': trigger(t`An incident has ended`),
  'operation.before': trigger(t`Runs before an operation; a failure vetoes the operation`),
  'operation.paused': trigger(t`Runs while writes are paused, within the pause limit`),
  'operation.after': trigger(t`Runs at the end of an operation, whatever its outcome`),
  'operation.started': trigger(t`An operation has started, and does not wait for the function`),
  'operation.ended': trigger(t`An operation has ended, and does not wait for the function`, 'operation-ended'),
  'route.changed': trigger(
    t`A route or discovery name now points to different members`,
    'route-moved',
    'route-emptied',
    'name-moved',
  ),
  schedule: trigger(t`The function’s cron schedule is due`),
  http: trigger(
    bySurface(
      t`A call through the HTTP API, or \`quorate function call\``,
      t`A call through the HTTP API, or from the command line`,
    ),
  ),
} as const
export type Trigger = keyof typeof TRIGGERS
export const TRIGGER_NAMES = Object.keys(TRIGGERS) as Trigger[]

/** These run as steps of an operation, which waits for them. */
export const STEP_TRIGGERS = ['operation.before', 'operation.paused', 'operation.after'] as const satisfies Trigger[]
export const isStepTrigger = (trigger: Trigger): boolean => STEP_TRIGGERS.some((each) => each === trigger)
