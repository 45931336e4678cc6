/** Describes the steps of a theory scenario on real processes in English and Chinese, and estimates their durations. */
import { PROTOCOLS } from '../../core/protocols'
import { joined, type Text } from '../text'
import type { RequestStep, WaitCondition, ProcessSide, ProcessStep, MemberRef } from './plan'

export const text = (en: string, zh: string): Text => ({ en, zh })
export const percent = (share: number): string => `${Math.round(share * 100)} %`

const describeMember = (member: MemberRef): Text =>
  member === 'new' ? text('the new member', '新节点') : text(member, ` ${member} `)

function describeCondition(condition: WaitCondition): Text {
  switch (condition.is) {
    case 'whole':
      return text('all members take part', '所有节点都正常参与')
    case 'silent':
      return text(
        `${describeMember(condition.node).en} is seen to be silent`,
        `观测到${describeMember(condition.node).zh}不再应答`,
      )
    case 'led':
      return text('a member leads', '有节点担任领导者')
    case 'served':
      return text('clients are served', '客户端得到服务')
    case 'replicating':
      return text('the log is being copied', '日志正在复制')
    case 'lagging':
      return text(`${describeMember(condition.node).en} falls behind`, `${describeMember(condition.node).zh}开始落后`)
    case 'level':
      return text('all members hold the same data', '所有节点的数据相同')
    case 'slow':
      return text('the delay is measured', '测出延迟')
    case 'measured':
      return text('the measurements have settled', '测量值稳定下来')
    case 'counted':
      return condition.what === 'missing'
        ? text('gaps are counted', '数出缺口')
        : text('doubles are counted', '数出重复')
    case 'issue':
      return text(`the issue ${condition.key} appears`, `出现健康问题 ${condition.key}`)
    case 'only':
      return condition.keys.length === 0
        ? text('no issue is left', '不再有健康问题')
        : text('there is no other', '没有其他问题')
  }
}

function describeRequest({ client, f, keys, at }: RequestStep): Text {
  return text(
    `${client} ${f}s ${keys.join(', ')}${at === undefined ? '' : ` at ${at}`}`,
    `${client} ${at === undefined ? '' : `在 ${at} `}${f === 'write' ? '写入' : '读取'} ${keys.join('、')}`,
  )
}

const FLAWS = {
  id: text('an empty id', '节点 ID 为空'),
  address: text('an empty address', '节点地址为空'),
  port: text('port 0', '端口为 0 '),
} as const

export function describeStep(step: ProcessStep): Text {
  const { en, zh } = describeMember('node' in step ? step.node : '')
  switch (step.do) {
    case 'look': {
      const states = joined(step.until.map(describeCondition), text(' and ', '，并且'))
      return text(`Wait until ${states.en}`, `等到${states.zh}`)
    }
    case 'kill':
      return text(`Kill ${en}`, `终止${zh}`)
    case 'stop':
      return text(`Stop ${en}`, `停止${zh}`)
    case 'start':
      return text(`Start ${en} again`, `重新启动${zh}`)
    case 'freeze':
      return text(`Freeze ${en} behind the supervisor’s back`, `绕过监管者冻结${zh}`)
    case 'lead':
      return text(`Let ${en} lead`, `让${zh}担任领导者`)
    case 'remove':
      return text(`Remove ${en}`, `移除${zh}`)
    case 'add':
      return text('Add a member', '添加一个节点')
    case 'heal':
      return text('Heal all faults', '修复所有故障')
    case 'load':
      return text('Start clients that write and read', '启动不断读写的客户端')
    case 'write-on':
      return text('Ann starts to write, and goes on to the end', 'Ann 开始写入，一直写到最后')
    case 'raise-option':
      return text('Give all members a new option', '给所有节点设置一个新选项')
    case 'stop-all':
      return text('Stop all members at once', '同时停止所有节点')
    case 'start-all':
      return text('Start all members', '启动所有节点')
    case 'slow':
      return text(
        `Delay messages from ${step.from} to ${step.to} by ${step.latencyMs} ms`,
        `把 ${step.from} 发往 ${step.to} 的消息延迟 ${step.latencyMs} 毫秒`,
      )
    case 'lose':
      return text(
        `Lose ${percent(step.share)} of the messages from ${step.from} to ${step.to}`,
        `丢弃 ${step.from} 发往 ${step.to} 的 ${percent(step.share)} 的消息`,
      )
    case 'double':
      return text(
        `Double ${percent(step.share)} of the messages from ${step.from} to ${step.to}`,
        `重复 ${step.from} 发往 ${step.to} 的 ${percent(step.share)} 的消息`,
      )
    case 'cut':
      return step.isOneWay
        ? text(`Cut the link from ${step.from} to ${step.to}`, `切断从 ${step.from} 到 ${step.to} 的链路`)
        : text(`Cut the link between ${step.from} and ${step.to}`, `切断 ${step.from} 与 ${step.to} 之间的链路`)
    case 'partition': {
      const groups = step.groups.map((group) => group.join(' ')).join(' | ')
      return text(`Partition the network: ${groups}`, `制造网络分区：${groups}`)
    }
    case 'offer':
      return text(`Ask for a member with ${FLAWS[step.flaw].en}`, `提交一个${FLAWS[step.flaw].zh}的请求`)
    case 'rules': {
      const codes = step.codes.join(', ')
      if (step.isOff) return text(`Switch off the rule ${codes}`, `关闭规则 ${codes}`)
      return step.limit === undefined
        ? text('Let alerts end as soon as their cause does', '让告警随原因消失而立即结束')
        : text(`Set the limit of ${codes} to ${percent(step.limit)}`, `把 ${codes} 的阈值设为 ${percent(step.limit)}`)
    }
    case 'resolve':
      return step.isPinned
        ? text('Ann uses the addresses that she got first', 'Ann 使用最初得到的地址')
        : text('Ann looks up the primary and the replicas', 'Ann 查询主节点和副本')
    case 'ask':
      return describeRequest(step)
    case 'alter':
      return step.text
  }
}

const STEP_DURATIONS_MS: Readonly<Partial<Record<ProcessStep['do'], number>>> = {
  look: 700,
  start: 300,
  add: 500,
  heal: 300,
  load: 300,
  partition: 400,
  cut: 400,
  'raise-option': 1_500,
  'start-all': 500,
}
const DEFAULT_DURATION_MS = 100
const START_DURATION_MS = 1_500
/** The client timeout for a request that is allowed to fail. */
export const SHORT_TIMEOUT_MS = 700

export interface Stage {
  readonly text: Text
  readonly takesMs: number
}

/** For each side: the start of its cluster, then its steps. */
export const stagesOf = (sides: readonly ProcessSide[]): readonly Stage[] =>
  sides.flatMap(({ cluster: { protocol, nodes }, steps }) => [
    {
      text: text(
        `Start ${nodes} processes: ${PROTOCOLS[protocol].title}`,
        `启动 ${nodes} 个进程：${PROTOCOLS[protocol].title}`,
      ),
      takesMs: START_DURATION_MS,
    },
    ...steps.map((step) => {
      const { en, zh } = describeStep(step)
      return {
        text: text(en, zh.trim()),
        takesMs:
          step.do === 'ask' && step.mayFail === true
            ? SHORT_TIMEOUT_MS
            : (STEP_DURATIONS_MS[step.do] ?? DEFAULT_DURATION_MS),
      }
    }),
  ])
