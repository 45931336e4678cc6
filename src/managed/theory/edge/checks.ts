/**
 * The checks of the edge computing model (site.ts). They compare what the centre stored with what the agent measured.
 */
import { diff } from '#core/base'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding, Step } from '../finding'
import type { EdgeRecord } from './site'

const ALERT_WITHIN_SECONDS = 15
export const SENT_SHARE_MAX = 0.5

const at = (second: number, en: string, zh: string): Step => step(1_000 * second, en, zh)

const cutSteps = ({ cut }: EdgeRecord): readonly Step[] =>
  cut.toSecond === cut.fromSecond
    ? []
    : [at(cut.fromSecond, 'The link is cut.', '链路中断。'), at(cut.toSecond, 'The link is back.', '链路恢复。')]

const inOrder = (steps: readonly Step[]) => trace(steps.toSorted((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0)))

function historyIsComplete(record: EdgeRecord): CheckResult {
  const { samples, history, gaps, duplicates } = record
  const wrong = history.find(
    ({ second, sample }, index) =>
      second <= (history[index - 1]?.second ?? -1) || diff(samples[second], sample) !== undefined,
  )
  if (wrong)
    return fail(
      `the sample of second ${wrong.second} is altered, repeated or out of order`,
      `第 ${wrong.second} 秒的样本被改动、重复或乱序`,
      trace([at(wrong.arrivedAtSecond, 'The centre stores it.', '中心保存了该样本。')]),
    )
  const missing = samples.length - history.length
  if (missing === 0)
    return pass(
      `the centre has all ${samples.length} samples, once and in order (repeated pages discarded: ${duplicates})`,
      `中心按顺序收到了全部 ${samples.length} 个样本，且各只有一份（丢弃了 ${duplicates} 个重复的数据页）`,
    )
  const reported = gaps.reduce((sum, { fromSecond, toSecond }) => sum + toSecond - fromSecond, 0)
  return fail(
    `${missing} samples are lost, and the centre reports ${reported} of them as a gap`,
    `丢失了 ${missing} 个样本，中心把其中 ${reported} 个报告为缺口`,
    inOrder([
      ...cutSteps(record),
      ...gaps.map(({ fromSecond, toSecond }) =>
        at(
          fromSecond,
          `The next ${toSecond - fromSecond} samples are dropped from the full buffer before they can be sent.`,
          `随后的 ${toSecond - fromSecond} 个样本还没发出，就因缓冲区已满被丢弃。`,
        ),
      ),
    ]),
  )
}

function alertsInTime(record: EdgeRecord): CheckResult {
  const { failedAtSecond, alertedAtSecond } = record
  const steps = [...cutSteps(record), at(failedAtSecond, 'The leader fails.', '领导者故障。')]
  if (alertedAtSecond === null) return fail('nobody is alerted', '没有发出告警', inOrder(steps))
  const seconds = alertedAtSecond - failedAtSecond
  const clause = [`the alert fires ${seconds} s after the leader fails`, `领导者故障 ${seconds} 秒后触发告警`] as const
  return seconds <= ALERT_WITHIN_SECONDS
    ? pass(...clause)
    : fail(...clause, inOrder([...steps, at(alertedAtSecond, 'The alert fires.', '触发告警。')]))
}

function filters({ sentBytes, rawBytes }: EdgeRecord): CheckResult {
  const percent = Math.round((100 * sentBytes) / rawBytes)
  const clause = [`the link carries ${percent} % of the raw bytes`, `链路传输的字节数是原始数据的 ${percent}%`] as const
  if (sentBytes <= SENT_SHARE_MAX * rawBytes) return pass(...clause)
  const text = {
    en: `${sentBytes} bytes are sent for ${rawBytes} bytes of samples.`,
    zh: `${rawBytes} 字节的样本共发送了 ${sentBytes} 字节。`,
  }
  return fail(...clause, trace([{ atMs: null, text }]))
}

export const checkEdge = (record: EdgeRecord): readonly Finding[] => [
  findingOf(
    'keeps-history',
    0,
    historyIsComplete(record),
    labels('history whole', '历史完整', 'samples lost', '样本丢失'),
  ),
  findingOf('alerts-in-time', 0, alertsInTime(record), labels('alert in time', '告警及时', 'alert late', '告警延误')),
  findingOf('filters', 0, filters(record), labels('filtered', '已过滤', 'not filtered', '未过滤')),
]
