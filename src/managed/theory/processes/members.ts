/**
 * Checks for theory scenarios on real processes: a cluster's composition, and its members' validation, life cycle and
 * rolling restart. The supervisor is the part of the console that starts the processes and injects the faults.
 */
import { isUnknown, knownOr } from '#core/observation'
import { PROTOCOL_NAMES, PROTOCOLS } from '../../core/protocols'
import { fail, history, pass, undecided } from '../checks/observed'
import { seconds, type Text } from '../text'
import type { LinkEnds } from './plan'
import {
  responsesIn,
  arrow,
  leaderIn,
  pairsOf,
  rttOf,
  runningIn,
  resultOf,
  type Comparison,
  type TabularResult,
} from './record-queries'
import type { RecordedEvent, RunRecord, ConsoleSnapshot } from './record'
import { describeStep, text } from './describe'

interface Element {
  readonly set: string
  readonly name: Text
  readonly nodeIds: readonly string[]
}

const element = (set: string, name: string | Text, ...nodeIds: readonly string[]): Element => ({
  set,
  name: typeof name === 'string' ? text(name, name) : name,
  nodeIds,
})
const link = (ends: LinkEnds): Element => element('C', arrow(ends), ends.from, ends.to)
const down = (id: string): Element => element('F', text(`${id} is down`, `${id} 已停止工作`), id)
const SERVICE = element('S', text('key-value store', '键值存储'))

function slow({ from, to }: LinkEnds): Element {
  const ids = [from, to].sort()
  return element('F', text(`${ids.join(' – ')} is slow`, `${ids.join(' – ')} 变慢`), ...ids)
}

function supervisorElements(snapshot: ConsoleSnapshot, slowFromMs: number): readonly Element[] {
  const { processes, protocol, hasLoad, linkFaults } = snapshot
  return [
    ...processes.map(({ nodeId }) => element('N', nodeId, nodeId)),
    ...pairsOf(runningIn(snapshot)).map(link),
    ...(hasLoad ? [SERVICE] : []),
    element('P', protocol),
    ...processes.flatMap(({ nodeId, state }) => (state === 'running' ? [] : [down(nodeId)])),
    ...linkFaults.filter(({ latencyMs }) => latencyMs >= slowFromMs).map(slow),
  ]
}

/** The elements of the five sets according to the members' responses alone. */
function observedElements(snapshot: ConsoleSnapshot, slowFromMs: number): readonly Element[] {
  const responses = responsesIn(snapshot)
  const groups = responses.flatMap((each) => each.groups)
  const ids = [...new Set(groups.flatMap(({ members }) => knownOr(members, []).map(({ id }) => id)))]
  const links = responses.flatMap(({ nodeId: from, links: own }) =>
    own.flatMap(({ peerId: to, connected }) => (connected === true ? [{ from, to }] : [])),
  )
  return [
    ...ids.map((id) => element('N', id, id)),
    ...links.map(link),
    ...(responses.some(({ extras }) => Number(extras['clients']) > 0) ? [SERVICE] : []),
    ...PROTOCOL_NAMES.filter((name) =>
      groups.some(({ fence }) => !isUnknown(fence) && fence.kind === PROTOCOLS[name].epoch),
    ).map((name) => element('P', name)),
    ...ids.filter((id) => !responses.some(({ nodeId }) => nodeId === id)).map(down),
    ...links.filter((ends) => (rttOf(snapshot, ends) ?? 0) >= slowFromMs).map(slow),
  ]
}

/** The supervisor and the members agree on the nodes (N), links (C), services (S), protocols (P) and faults (F). */
export function fiveSets(record: RunRecord, snapshot: ConsoleSnapshot, slowFromMs: number): TabularResult {
  const [listed, seen] = [supervisorElements(snapshot, slowFromMs), observedElements(snapshot, slowFromMs)]
  const all = [...new Map([...listed, ...seen].map((each) => [each.name.en, each])).values()]
  // Faults come first: they explain the other differences.
  const lines = [...'FNCSP']
    .flatMap((letter) => all.filter(({ set }) => set === letter))
    .map(({ set, name: { en, zh }, nodeIds }): Comparison => {
      const [isListed, isSeen] = [listed, seen].map((among) => among.some(({ name }) => name.en === en))
      const error =
        isListed === isSeen
          ? null
          : isSeen
            ? text(
                `the members show “${en}” in ${set}, and the supervisor’s list misses it`,
                `节点表明 ${set} 中有“${zh}”，监管者的清单却漏掉了它`,
              )
            : text(
                `the supervisor lists “${en}” in ${set}, and no member shows it`,
                `监管者的清单在 ${set} 中列有“${zh}”，却没有节点能证实`,
              )
      return { cells: [set, { en, zh }, isListed ? '✓' : '–', isSeen ? '✓' : '–'], nodeIds, error }
    })
  const sizes = [...'NCSPF']
    .map((letter) => `|${letter}| = ${all.filter(({ set }) => set === letter).length}`)
    .join(', ')
  return resultOf(
    record,
    [
      text('Set', '集合'),
      text('Element', '元素'),
      text('The supervisor lists it', '监管者的清单'),
      text('The members show it', '节点的答复'),
    ],
    lines,
    text(
      `the members and the supervisor give the same five sets, with ${sizes}`,
      `节点和监管者给出的五个集合完全相同，${sizes}`,
    ),
  )
}

/** The field that the validation error must name. */
const FIELDS = { id: 'nodeId', address: 'host.name', port: 'port' } as const

export function rejectsInvalidMembers(record: RunRecord): TabularResult {
  const lines = record.executedSteps.flatMap(({ step, atMs, refusal }): Comparison[] => {
    if (step.do !== 'offer') return []
    const [field, request] = [FIELDS[step.flaw], describeStep(step)]
    const isRefused = refusal?.code === 'invalid-input' && refusal.message.includes(field)
    return [
      {
        cells: [
          request,
          isRefused ? text(`refused: ${field}`, `已拒绝：${field}`) : (refusal?.code ?? text('accepted', '被接受')),
        ],
        nodeIds: [],
        atMs,
        error: isRefused
          ? null
          : text(`a bad member was not refused for its ${field}`, `一个无效节点没有因为 ${field} 而被拒绝`),
      },
    ]
  })
  if (lines.length === 0) return undecided('no bad member was offered', '没有提交任何无效节点')
  return resultOf(
    record,
    [text('Request', '请求'), text('Answer', '答复')],
    lines,
    text(`${lines.length} bad members were refused with the reason`, `${lines.length} 个无效节点都被拒绝并说明了原因`),
  )
}

const FAILED = text('failed', '故障')
/** For each process state: its name in the theory, its legal successors, and the events that can cause it. */
const LIFE_CYCLE: Readonly<
  Record<string, { readonly name: Text; readonly next: readonly string[]; readonly causes: readonly string[] }>
> = {
  stopped: { name: text('inactive', '非活跃'), next: ['starting'], causes: ['event.node-stop'] },
  starting: {
    name: text('recovering', '恢复中'),
    next: ['running', 'stopped', 'killed', 'failed'],
    causes: ['event.members-add', 'event.node-start'],
  },
  running: {
    name: text('active', '活跃'),
    next: ['stopped', 'killed', 'failed'],
    causes: ['event.node-answers', 'event.node-up'],
  },
  killed: { name: FAILED, next: ['starting'], causes: ['event.node-kill', 'event.node-ended'] },
  failed: { name: FAILED, next: ['starting'], causes: ['event.node-ended'] },
}
const CAUSES: Readonly<Record<string, Text>> = {
  'event.members-add': text('it was added', '被添加'),
  'event.node-start': text('it was started', '被启动'),
  'event.node-stop': text('it was stopped', '被停止'),
  'event.node-kill': text('it was killed', '被终止'),
  'event.node-ended': text('it ended by itself', '自行退出'),
  'event.node-answers': text('it answers', '开始应答'),
  'event.node-up': text('it answers again', '恢复应答'),
}

/** The added member makes only legal state transitions, and each has its own recorded event as a cause. */
export function lifeCycle(record: RunRecord): TabularResult {
  const id = record.executedSteps.find(({ step }) => step.do === 'add')?.nodeId ?? null
  const listed = record.lists.flatMap(({ atMs, processes }) =>
    processes.flatMap(({ nodeId, state }) => (nodeId === id ? [{ atMs, state }] : [])),
  )
  // It is listed as stopped before its first start, which is not a transition.
  const states = listed.filter(({ state }, i) => state !== (listed[i - 1]?.state ?? 'stopped'))
  if (id === null || states.length === 0) return undecided('no member joined', '没有节点加入')
  const unused = new Set<RecordedEvent>(record.events.filter(({ nodeId }) => nodeId === id))
  const lines = states.map(({ atMs, state }, i): Comparison => {
    const [before, { name = text(state, state), causes = [] } = {}] = [
      LIFE_CYCLE[states[i - 1]?.state ?? 'stopped'],
      LIFE_CYCLE[state],
    ]
    const cause = [...unused].find(({ key }) => causes.includes(key))
    if (cause) unused.delete(cause)
    const error =
      before?.next.includes(state) !== true
        ? text(
            `${id} went from ${before?.name.en ?? '?'} to ${name.en}, which is not allowed`,
            `${id} 从“${before?.name.zh ?? '?'}”变为“${name.zh}”，这是不允许的`,
          )
        : cause
          ? null
          : text(
              `${id} became “${name.en}”, and no event gives a cause`,
              `${id} 变为“${name.zh}”，却没有任何事件给出原因`,
            )
    return {
      cells: [seconds(atMs - record.first.moment.atMs), id, name, CAUSES[cause?.key ?? ''] ?? '–'],
      nodeIds: [id],
      atMs,
      error,
    }
  })
  return resultOf(
    record,
    [text('Time', '时间'), text('Member', '节点'), text('State', '状态'), text('Cause', '原因')],
    lines,
    text(
      `all ${lines.length} changes of ${id} were allowed, and each has a cause`,
      `${id} 的 ${lines.length} 次状态变化都合法，且各有原因`,
    ),
  )
}

export function noFailedWrite({ operations }: RunRecord): TabularResult {
  const writes = operations.filter(({ f }) => f === 'write')
  const failed = writes.filter(({ outcome }) => outcome !== 'ok')
  const [first] = failed
  if (first)
    return fail(
      `writes stopped, and ${String(first.process)} gave up`,
      `写入停止，${String(first.process)} 只好放弃`,
      history(failed.slice(0, 3), first),
    )
  return writes.length === 0
    ? undecided('nobody wrote', '没有任何写入')
    : pass(`all ${writes.length} writes were acknowledged`, `${writes.length} 次写入全部得到确认`)
}

/** Every member is restarted, and a majority runs at all times. */
export function quorumMaintained(record: RunRecord): TabularResult {
  const { first, lists } = record
  const needed = Math.floor(first.processes.length / 2) + 1
  const leader = leaderIn(first)
  const restarts = runningIn(first)
    .map((id) => {
      const away = lists.filter((list) => !runningIn(list).includes(id))
      return {
        id,
        fromMs: away[0]?.atMs ?? Infinity,
        backMs: lists.find((list) => list.atMs >= (away.at(-1)?.atMs ?? Infinity) && runningIn(list).includes(id))
          ?.atMs,
        fewest: Math.min(...away.map((list) => runningIn(list).length)),
      }
    })
    .sort((one, other) => one.fromMs - other.fromMs)
  const lines = restarts.map(({ id, fromMs, backMs, fewest }): Comparison => {
    if (backMs === undefined)
      return { cells: [id, '–', '–', '–'], nodeIds: [id], error: text(`${id} was not restarted`, `${id} 没有被重启`) }
    return {
      cells: [
        id === leader ? text(`${id} (led at first)`, `${id}（起初的领导者）`) : id,
        seconds(fromMs - first.moment.atMs),
        seconds(backMs - first.moment.atMs),
        String(fewest),
      ],
      nodeIds: [id],
      atMs: fromMs,
      error:
        fewest >= needed
          ? null
          : text(
              `while ${id} was down, only ${fewest} of the members ran, and a quorum is ${needed}`,
              `${id} 停机期间只有 ${fewest} 个节点在运行，而法定人数是 ${needed}`,
            ),
    }
  })
  const order = restarts.map(({ id }) => id)
  return resultOf(
    record,
    [
      text('Member', '节点'),
      text('Stopped', '停止'),
      text('Back', '恢复'),
      text('Fewest running meanwhile', '其间最少运行数'),
    ],
    lines,
    text(
      `${order.join(', ')} were restarted in turn, and at least ${needed} always ran`,
      `${order.join('、')} 依次重启，始终至少有 ${needed} 个节点在运行`,
    ),
  )
}
