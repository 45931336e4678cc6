/** The checks of the theory scenarios on sharded clusters: consistent hashing, atomic commit and sagas. */
import { isUnfinished } from '#core/observation/slots'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, undecided, type CheckResult } from '../checks/observed'
import type { Finding, Reason, Step } from '../finding'
import { joined, seconds } from '../text'
import type { Lock, ShardCheck, ShardRecording } from './types'

/** The maximum number of steps shown as evidence. */
const STEPS_MAX = 5
const COMMA = { en: ', ', zh: '，' }

const formatCount = (count: number): string => Math.round(count).toLocaleString('en')
const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0)
const lastSteps = (steps: readonly Step[]): Reason =>
  trace(steps.slice(-STEPS_MAX).map(({ atMs, text }) => ({ atMs, text })))
const heldMs = ({ fromMs, untilMs }: Lock, { durationMs }: ShardRecording): number => (untilMs ?? durationMs) - fromMs
const responseStep = ({ answeredAtMs, label, answer }: ShardRecording['requests'][number]): Step =>
  step(answeredAtMs, `${label.en}: ${answer.en}.`, `${label.zh}：${answer.zh}。`)

function evenLoad({ quiescentFrames }: ShardRecording, times: number): CheckResult {
  const loads = quiescentFrames.flatMap(({ atMs, groups }) => {
    const all = sum(groups.map(({ keys }) => keys))
    return all === 0
      ? []
      : groups.map(({ id, keys }) => ({
          atMs,
          id,
          keys,
          all,
          groups: groups.length,
          ratio: (keys * groups.length) / all,
        }))
  })
  const over = loads.find(({ ratio }) => ratio > times)
  if (loads.length === 0) return undecided('the groups hold no keys', '各组都没有键')
  if (over === undefined) {
    const most = Math.max(...loads.map(({ ratio }) => ratio)).toFixed(2)
    return pass(
      `before and after each change, no group holds over ${most} times the mean`,
      `每次变更前后，最满的组至多是平均值的 ${most} 倍`,
    )
  }
  const [keys, all, mean, ratio] = [
    formatCount(over.keys),
    formatCount(over.all),
    formatCount(over.all / over.groups),
    over.ratio.toFixed(1),
  ]
  return fail(
    `group ${over.id} holds ${keys} of ${all} keys, ${ratio} times the mean`,
    `第 ${over.id} 组保存了 ${all} 个键中的 ${keys} 个，是平均值的 ${ratio} 倍`,
    trace([
      step(
        over.atMs,
        `${over.groups} groups should hold about ${mean} keys each. Group ${over.id} holds ${keys}.`,
        `${over.groups} 个组本应各有约 ${mean} 个键，第 ${over.id} 组却有 ${keys} 个。`,
      ),
    ]),
  )
}

function fewMoves({ resizes, frames }: ShardRecording, times: number): CheckResult {
  if (frames.at(-1)?.moves.some(isUnfinished) === true) return undecided('a move has not ended', '有一次迁移尚未结束')
  if (resizes.length === 0) return undecided('no group was added or removed', '没有增加或移除任何组')
  const over = resizes.find(({ from, to, keys, moved }) => moved > (times * keys) / Math.max(from, to))
  const { en, zh } = joined(
    (over ? [over] : resizes).map(({ from, to, moved, movedByModulo }) => ({
      en: `from ${from} to ${to} groups ${formatCount(moved)} keys move (modulo N: ${formatCount(movedByModulo)})`,
      zh: `从 ${from} 组变为 ${to} 组迁移了 ${formatCount(moved)} 个键（取模则要 ${formatCount(movedByModulo)} 个）`,
    })),
    COMMA,
  )
  if (over === undefined) return pass(en, zh)
  const bound = formatCount((times * over.keys) / Math.max(over.from, over.to))
  return fail(
    en,
    zh,
    trace([
      step(
        over.fromMs,
        `At most ${times} K/N = ${bound} keys should move.`,
        `迁移的键本应不超过 ${times} K/N = ${bound} 个。`,
      ),
    ]),
  )
}

function noReadMisses({ violations, answered }: ShardRecording): CheckResult {
  const lost = violations.find(({ invariant }) => invariant === 'Nothing Lost')
  if (lost)
    return fail(
      'a key that was written is missing',
      '一个已写入的键不见了',
      trace([step(lost.atMs, lost.message, '已写入的键读不到了。')]),
    )
  return answered === 0
    ? undecided('no read was answered', '没有读请求得到答复')
    : pass(`none of ${formatCount(answered)} reads misses its key`, `${formatCount(answered)} 次读取无一落空`)
}

function allOrNone(recording: ShardRecording, wanted: number): CheckResult {
  const { committed, aborted, mixed } = recording.transactions
  const last = recording.requests.filter(({ is }) => is === 'last')
  if (committed + aborted + mixed === 0 || last.length === 0 || last.some(({ values }) => values.length === 0))
    return undecided('the accounts could not be read after a transfer', '转账之后未能读到各账户')
  if (mixed === 0 && recording.requests.some(({ is, outcome }) => is === 'first' && outcome !== 'committed'))
    return undecided('the accounts were not filled for certain', '无法确定各账户是否已存入初始金额')
  const total = sum(last.map(({ values }) => Number(values[0])))
  if (mixed > 0 || total !== wanted) {
    const { en, zh } = joined(
      last.map(({ answer }) => answer),
      COMMA,
    )
    const sinceMs = recording.requests.findLast(({ is }) => is === undefined)?.askedAtMs ?? 0
    return fail(
      `a transfer is half done: ${en}, which makes ${total} and should make ${wanted}`,
      `一笔转账只做了一半：${zh}，合计 ${total}，本应是 ${wanted}`,
      lastSteps([
        ...recording.steps.filter(({ is, atMs }) => (is === 'fault' || is === 'outcome') && atMs >= sinceMs),
        step(Math.max(...last.map(({ answeredAtMs }) => answeredAtMs)), `Clients read ${en}.`, `客户端读到 ${zh}。`),
      ]),
    )
  }
  const { en, zh } = seconds(Math.max(0, ...recording.locks.map((lock) => heldMs(lock, recording))))
  return pass(
    `all groups agree on each transfer (${committed} committed, ${aborted} aborted), the accounts add up to ${total}, and the longest lock lasted ${en}`,
    `各组对每笔转账的结果一致（${committed} 笔提交，${aborted} 笔中止），账户合计仍是 ${total}，最长的一次锁定持续了 ${zh}`,
  )
}

/** A group that is down itself cannot unlock, so only the locks of the others count. */
function neverBlocks(recording: ShardRecording, withinMs: number): CheckResult {
  const isDown = ({ group, fromMs, untilMs }: Lock): boolean =>
    recording.outages.some(
      (outage) =>
        outage.kind === 'down' &&
        outage.group === group &&
        outage.fromMs < (untilMs ?? Infinity) &&
        (outage.untilMs ?? Infinity) > fromMs,
    )
  const [longest] = recording.locks
    .filter((lock) => !isDown(lock))
    .sort((one, other) => heldMs(other, recording) - heldMs(one, recording))
  if (longest === undefined) return undecided('no group that runs has locked a key', '运行中的组都没有锁过键')
  const { en, zh } = seconds(heldMs(longest, recording))
  if (heldMs(longest, recording) <= withinMs)
    return pass(`a group that runs waits for at most ${en}`, `运行中的组最多等待 ${zh}`)
  return fail(
    `group ${longest.group} runs, and yet keeps its keys locked for ${en}`,
    `第 ${longest.group} 组一直在运行，却把键锁了 ${zh}`,
    lastSteps(recording.steps.filter(({ atMs }) => atMs >= longest.fromMs && atMs <= (longest.untilMs ?? Infinity))),
  )
}

function doneOrUndone({ requests, steps }: ShardRecording): CheckResult {
  const saga = requests.find(({ outcome }) => outcome === 'done' || outcome === 'undone')
  const last = requests.find(
    ({ is, values, askedAtMs }) => is === 'last' && values.length > 0 && askedAtMs >= (saga?.answeredAtMs ?? 0),
  )
  if (saga === undefined || last === undefined)
    return undecided('the saga has not ended, or its keys could not be read', 'Saga 没有结束，或未能读到它的键')
  const [done = [], undone = []] = (['do', 'undo'] as const).map((wanted) =>
    steps.filter(({ is }) => is === wanted).map(({ keys }) => keys.join()),
  )
  if (saga.outcome === 'done' && undone.length === 0 && !last.values.includes(null))
    return pass(`all ${done.length} steps of the saga are done`, `Saga 的 ${done.length} 个步骤全部完成`)
  if (
    saga.outcome === 'undone' &&
    undone.join(' ') === done.toReversed().join(' ') &&
    last.values.every((value) => value === null)
  ) {
    return pass(
      `the saga undoes its ${done.length} finished steps in reverse order, and leaves nothing`,
      `Saga 按相反顺序补偿了已完成的 ${done.length} 个步骤，没有留下任何东西`,
    )
  }
  return fail(
    'the saga is neither done nor undone in reverse order',
    'Saga 既没有全部完成，也没有按相反顺序全部补偿',
    lastSteps([...steps.filter(({ is }) => is === 'do' || is === 'undo'), responseStep(last)]),
  )
}

/** Each read covers all keys of the saga in one transaction, so under isolation it finds all of them or none. */
function isolated({ requests, steps }: ShardRecording): CheckResult {
  const reads = requests.filter(({ is, values }) => is !== undefined && values.length > 0)
  if (reads.length === 0) return undecided('no read was answered', '没有读请求得到答复')
  const partial = reads.find(({ values }) => values.includes(null) && values.some((value) => value !== null))
  if (partial === undefined)
    return pass(`none of ${reads.length} reads sees it half done`, `${reads.length} 次读取都没有看到中间状态`)
  const isUndone = requests.some(({ outcome }) => outcome === 'undone')
  return fail(
    `a reader sees a saga half done (${partial.answer.en})${isUndone ? ' that is later undone' : ''}`,
    `读者看到了只做到一半的 Saga（${partial.answer.zh}）${isUndone ? '，而它随后被撤销了' : ''}`,
    lastSteps([...steps.filter(({ is, atMs }) => is === 'do' && atMs <= partial.answeredAtMs), responseStep(partial)]),
  )
}

const LABELS: Readonly<Record<ShardCheck['name'], ReturnType<typeof labels>>> = {
  'even-load': labels('even load', '负载均衡', 'uneven load', '负载不均'),
  'few-moves': labels('few keys move', '迁移的键很少', 'many keys move', '迁移的键太多'),
  'no-read-misses': labels('no read misses', '读取无一落空', 'a read misses', '有读取落空'),
  'all-or-none': labels('all or none', '要么全做，要么全不做', 'half done', '只做了一半'),
  'never-blocks': labels('no blocking', '不阻塞', 'blocked', '发生阻塞'),
  'done-or-undone': labels('done or undone', '全部完成或全部补偿', 'left half done', '停在了中途'),
  isolated: labels('nothing half done is seen', '没有看到中间状态', 'seen half done', '看到了中间状态'),
}

export function applyShardCheck(check: ShardCheck, recording: ShardRecording): CheckResult {
  switch (check.name) {
    case 'even-load':
      return evenLoad(recording, check.times)
    case 'few-moves':
      return fewMoves(recording, check.times)
    case 'no-read-misses':
      return noReadMisses(recording)
    case 'all-or-none':
      return allOrNone(recording, check.sum)
    case 'never-blocks':
      return neverBlocks(recording, check.withinMs)
    case 'done-or-undone':
      return doneOrUndone(recording)
    case 'isolated':
      return isolated(recording)
  }
}

/** The simulator continues after a violation or an exception. Such a run can refute a statement, but not confirm it. */
export function checkRecording(recording: ShardRecording, checks: readonly ShardCheck[]): readonly Finding[] {
  const findings = checks.map((check) =>
    findingOf(check.name, 0, applyShardCheck(check, recording), LABELS[check.name]),
  )
  const invariant = recording.violations[0]?.invariant
  if (invariant === undefined || findings.some(({ outcome }) => outcome === 'broken')) return findings
  return checks.map(({ name }) =>
    findingOf(
      name,
      0,
      undecided(`another check failed (${invariant})`, `另一项检查没有通过（${invariant}）`),
      LABELS[name],
    ),
  )
}
