/** Why a maintenance is refused or stops, and what approvers read. Pure. */
import type { Translations } from '#contract/engines'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { formatDuration } from '#core/observe'
import { joined, OperationError, text } from '../operations/verb'

const HOSTS_LISTED_MAX = 20

export const INTERRUPTED: Explanation = {
  message: text('The console that ran it has stopped, or is no longer active.', '执行它的控制台已停止或不再是主用。'),
  advice: text(
    'Start or end the maintenance again: both go on from here.',
    '请再次开始或结束维护：两者都会从当前状态继续。',
  ),
}
export const SUPERSEDED: Explanation = { message: text('The maintenance is being ended.', '正在结束维护。') }
export const TIMED_OUT: Explanation = { message: text('The host was not back in time.', '主机未能按时恢复。') }
export const NOT_SHARED: Explanation = {
  message: text('The reservation did not reach the other servers.', '预留未能同步到其他服务器。'),
  advice: text('Check their shared store, and try again.', '请检查它们的共享存储，然后重试。'),
}

export const explain = (error: unknown): Explanation =>
  error instanceof OperationError ? error.explanation : { message: text(String(error), String(error)) }

export const endAgain = (host: string): Translations =>
  text(
    `End the maintenance again later. If ${host} will not return, release it by force (--force).`,
    `请稍后再次结束维护。如果 ${host} 不会恢复，请强制释放（--force）。`,
  )

export function noSuchHost(name: string, known: readonly string[]): Refusal {
  const names = known.slice(0, HOSTS_LISTED_MAX).join(', ')
  return {
    code: 'bad-argument',
    message: text(`No member or proxy is known to run on ${name}.`, `没有已知的成员或代理运行在 ${name} 上。`),
    advice: names
      ? text(`Known hosts include: ${names}.`, `已知的主机包括：${names}。`)
      : text('Give the members their hosts first.', '请先为成员指定主机。'),
  }
}

export const busyWith = (host: string): Refusal => ({
  code: 'busy',
  message: text(`The maintenance of ${host} is starting or ending.`, `${host} 的维护正在开始或结束。`),
  advice: text('Wait until that has finished.', '请等待其完成。'),
})

export const notStored = (why: string): Refusal => ({
  code: 'journal-failed',
  message: text(`The reservation cannot be stored. ${why}`, `无法保存预留。${why}`),
})

export const confirmationNeeded = (names: readonly string[]): Refusal => ({
  code: 'confirmation-needed',
  message: text(
    `The host has members of critical clusters: ${names.join(', ')}.`,
    `该主机上有关键集群的成员：${names.join('、')}。`,
  ),
  advice: text('Confirm each with its name: --confirm NAME.', '请逐一输入集群名称以确认（--confirm 名称）。'),
})

export function approvalNeeded(pending: readonly { readonly id: string; readonly clusterName: string }[]): Refusal {
  const names = pending.map(({ clusterName }) => clusterName).join(', ')
  const commands = pending.map(({ id }) => `quorate approve ${id}`).join('; ')
  return {
    code: 'approval-needed',
    message: text(`A change of ${names} needs the approval of somebody else.`, `变更 ${names} 需要其他人批准。`),
    advice: text(`Repeat the request after they have run: ${commands}`, `请在对方运行以下命令后重试：${commands}`),
  }
}

export const startSummary = (host: string, forMs: number, stop: boolean, waive: readonly string[]): Translations =>
  joined(
    text(
      `${host} hands over, and goes into maintenance for ${formatDuration(forMs)}.`,
      `${host} 将完成交接并进入维护，时长 ${formatDuration(forMs)}。`,
    ),
    stop ? text('Its members are stopped.', '其成员将被停止。') : undefined,
    waive.length > 0 ? text(`Waived: ${waive.join(', ')}.`, `已豁免：${waive.join('、')}。`) : undefined,
  )

export const endSummary = (host: string): Translations =>
  text(`The members on ${host} are started after its maintenance.`, `维护结束后将启动 ${host} 上的成员。`)
