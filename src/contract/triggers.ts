/** What can trigger a function. */
import type { Translations } from './engines'

export interface TriggerDescription {
  readonly text: Translations
  /** The kinds of recorded events that it stands for. */
  readonly kinds: readonly string[]
}

const trigger = (en: string, chinese: string, ...kinds: string[]): TriggerDescription => ({
  text: { en, 'zh-CN': chinese },
  kinds,
})

export const TRIGGERS = {
  'leader.changed': trigger(
    'Another member leads, after a failover or a switchover',
    '故障转移或切换后，由另一个成员领导',
    'leader-elected',
  ),
  'leader.lost': trigger('The cluster has lost its leader', '集群失去领导者', 'leader-lost'),
  'quorum.lost': trigger('The cluster has lost its quorum', '集群失去法定人数', 'quorum-lost'),
  'quorum.regained': trigger('The cluster has a quorum again', '集群恢复法定人数', 'quorum-regained'),
  'election.started': trigger('A member has started an election', '成员发起选举', 'election-started'),
  'epoch.changed': trigger('A new epoch has begun', '新纪元开始', 'epoch-changed'),
  'member.down': trigger('A member has stopped responding', '成员停止响应', 'node-down'),
  'member.up': trigger('A member responds again', '成员恢复响应', 'node-up'),
  'member.added': trigger('A member has joined', '成员加入', 'member-added'),
  'member.removed': trigger('A member has left', '成员离开', 'member-removed'),
  'role.changed': trigger('A member has another role', '成员的角色改变', 'role-changed'),
  'version.changed': trigger('A member runs another version', '成员的版本改变', 'version-changed'),
  'link.down': trigger('A link between members is down', '成员之间的链路中断', 'link-down'),
  'link.up': trigger('A link between members is up', '成员之间的链路恢复', 'link-up'),
  'alarm.raised': trigger('The engine has raised an alarm', '引擎发出警报', 'alarm-raised', 'misbehaviour'),
  'alarm.cleared': trigger('The engine has cleared an alarm', '引擎解除警报', 'alarm-cleared'),
  'data.lost': trigger('Acknowledged writes are lost', '已确认的写入丢失', 'data-lost'),
  'alert.fired': trigger('An alert has fired', '告警触发', 'alert-fired'),
  'alert.resolved': trigger('An alert has resolved', '告警恢复', 'alert-resolved'),
  'alert.acknowledged': trigger('An alert was acknowledged', '告警已确认', 'alert-acknowledged'),
  'incident.opened': trigger('An incident has begun', '事故开始'),
  'incident.resolved': trigger('An incident is over', '事故结束'),
  'operation.before': trigger('The first step of an operation; a failure vetoes it', '操作的第一步；失败即否决该操作'),
  'operation.paused': trigger('A step while writes are paused, within the budget', '写入暂停期间的一步，计入暂停上限'),
  'operation.after': trigger('The last step of an operation, whatever its outcome', '操作的最后一步，无论结果如何'),
  'operation.started': trigger('An operation has started; it does not wait for this', '操作已开始；操作不等待此函数'),
  'operation.ended': trigger(
    'An operation has ended; it does not wait for this',
    '操作已结束；操作不等待此函数',
    'operation-ended',
  ),
  'route.changed': trigger(
    'A route or a name leads to other members',
    '路由或名称指向其他成员',
    'route-moved',
    'route-emptied',
    'name-moved',
  ),
  schedule: trigger('A time of its cron schedule', '到达 cron 计划的时间'),
  http: trigger(
    'A call through the HTTP API, or `quorate function call`',
    '通过 HTTP API 或 quorate function call 调用',
  ),
} as const
export type Trigger = keyof typeof TRIGGERS
export const TRIGGER_NAMES = Object.keys(TRIGGERS) as Trigger[]

/** These run as steps of an operation, which waits for them. */
export const STEP_TRIGGERS = ['operation.before', 'operation.paused', 'operation.after'] as const satisfies Trigger[]
export const isStepTrigger = (trigger: Trigger): boolean => STEP_TRIGGERS.some((each) => each === trigger)
