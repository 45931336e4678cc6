/** `pause` and `resume`: Patroni's maintenance mode. Both work without a leader. */
import type { Explanation } from '#contract/plans'
import { OperationError, text } from '#console/operations/verb'
import type { ClusterSnapshot, Condition, Step, Verb } from '#console/operations/verb'
import { waitUntil } from '#console/platform/time/wait'
import { lockHolderOf } from '../responses'
import { formatChange, mayChange, namesOf, rejection } from './control'
import type { Change, Member, PatroniContext, PatroniControl } from './control'
import { CHECK_TIMEOUT_MS, leads, membersOf, othersRespond, readCluster, readStatuses, without } from './members'

/** A member notices the change in its next loop. */
const NOTICE = { timeoutMs: 90_000, intervalMs: 100 }
/** Remembers that Patroni has rejected every request. It would reject the needless undo too. */
const REJECTED = 'configure-rejected'

interface Facts {
  /** It receives the request. */
  readonly recipient: Member
  readonly responding: readonly Member[]
}

const patchFor = (isPaused: boolean): Change => ({
  method: 'PATCH',
  path: '/config',
  body: { pause: isPaused || null },
})

/** True if at least one member reports on it, and all that do agree. */
function allReport({ moment }: ClusterSnapshot, isPaused: boolean): boolean {
  const reports = moment.observations.flatMap(({ extras }) => extras?.['paused'] ?? [])
  return reports.length > 0 && reports.every((each) => each === isPaused)
}

async function inspect(context: PatroniContext, snapshot: ClusterSnapshot): Promise<Facts> {
  const members = membersOf(snapshot)
  const statuses = await readStatuses(context, members)
  const responding = members.filter(({ id }) => statuses.has(id))
  const recipient = await Promise.any(
    responding.map(async (member) => {
      await context.control(member.id).cluster()
      return member
    }),
  ).catch(() => {
    throw new OperationError({
      message: text('No member can read the store.', '没有成员能读取配置存储。'),
      advice: text('Check Patroni and its store.', '请检查 Patroni 及其配置存储。'),
    })
  })
  return { recipient, responding }
}

/** Once resumed, Patroni promotes a standby if nobody holds the lock, and rewinds any primary without it. */
async function whyNotResumable(context: PatroniContext, members: readonly Member[]): Promise<Explanation | null> {
  const [statuses, cluster] = await Promise.all([readStatuses(context, members), readCluster(context, members)])
  const holder = lockHolderOf(cluster)?.name
  const primaries = members.filter(({ id }) => [statuses.get(id)].some((status) => status && leads(status)))
  if (primaries.length > 1 || primaries.some(({ name }) => holder !== undefined && name !== holder))
    return {
      message: text(
        `A primary runs without the lock (primaries: ${namesOf(primaries)}). Patroni would rewind it, and erase its writes.`,
        `有主节点在未持有锁的情况下运行（主节点：${namesOf(primaries)}）。Patroni 会将其回退并抹掉其写入。`,
      ),
      advice: text('Save its writes and stop its PostgreSQL first.', '请先保存其写入并停止其 PostgreSQL。'),
    }
  const silent = namesOf(members.filter(({ id }) => !statuses.has(id)))
  if (silent === '' || primaries.some(({ name }) => name === holder)) return null
  throw new OperationError({
    message: text(
      `No primary is seen with the lock, and Patroni on ${silent} does not respond. A primary may still run there, and Patroni would promote a second one.`,
      `未看到持有锁的主节点，且 ${silent} 上的 Patroni 没有响应。那里可能仍有主节点在运行，而 Patroni 会再提升一个。`,
    ),
    advice: text(
      `Start Patroni on ${silent} first. If you are sure that no PostgreSQL runs there, use patronictl resume.`,
      `请先启动 ${silent} 上的 Patroni。如确定那里没有 PostgreSQL 在运行，可使用 patronictl resume。`,
    ),
  })
}

function stepsFor(isPaused: boolean, members: readonly Member[], facts: Facts): Step<PatroniControl>[] {
  const { recipient, responding } = facts
  const reports = async (context: PatroniContext, { id }: Member, wanted: boolean): Promise<boolean> =>
    (await context.control(id).status()).pause === wanted
  const patch = async (context: PatroniContext, wanted: boolean): Promise<void> => {
    const answer = await context.control(recipient.id).send(patchFor(wanted))
    if (answer.status >= 400 && answer.status < 500) throw rejection(recipient, answer)
    if (answer.status !== 200) throw new Error(`${recipient.name} answers with the status ${answer.status}`)
  }
  return [
    {
      id: 'configure',
      memberId: recipient.id,
      title: text('Change the dynamic configuration', '更改动态配置'),
      command: formatChange(patchFor(isPaused)),
      isDone: (context) => reports(context, recipient, isPaused),
      async send(context) {
        const isFirst = context.recall(REJECTED) !== 'false'
        context.remember(REJECTED, 'false')
        await patch(context, isPaused).catch((error: unknown) => {
          if (isFirst && error instanceof OperationError && error.hadNoEffect) context.remember(REJECTED, 'true')
          throw error
        })
      },
      async undo(context) {
        if (context.recall(REJECTED) === 'true') return
        const unsafe = isPaused ? await whyNotResumable(context, members) : null
        if (unsafe !== null) throw new OperationError(unsafe)
        await patch(context, !isPaused)
        await waitUntil(() => reports(context, recipient, !isPaused), { ...NOTICE, signal: context.signal })
      },
    },
    {
      id: 'confirm',
      memberId: null,
      title: text(`Wait until it is in effect on ${namesOf(responding)}`, `等待其在 ${namesOf(responding)} 上生效`),
      command: '',
      timeoutMs: NOTICE.timeoutMs,
      advice: text('Check that every member reaches the store.', '请检查每个成员是否都能连接配置存储。'),
      isDone: async (context) =>
        (await Promise.all(responding.map((each) => reports(context, each, isPaused)))).every(Boolean),
    },
  ]
}

const conditionsFor = (members: readonly Member[], { recipient }: Facts): Condition<PatroniControl>[] => [
  mayChange([recipient]),
  othersRespond(
    without(members, recipient),
    text('A member learns of the change when it next reads the store.', '成员会在下次读取配置存储时得知此变更。'),
  ),
]

export const PAUSE: Verb<PatroniControl, Facts> = {
  id: 'pause',
  title: text('Pause Patroni', '暂停 Patroni'),
  description: text(
    'Turns automatic failover off for maintenance. Writes go on.',
    '为维护而关闭自动故障转移。写入不受影响。',
  ),
  risk: 'none',
  inputs: {},
  whyNot: (snapshot) =>
    allReport(snapshot, true) ? { message: text('Patroni is already paused.', 'Patroni 已处于暂停状态。') } : null,
  inspect,
  plan: (snapshot, _request, facts) => ({
    summary: text(
      'Patroni stops promoting standbys and restarting PostgreSQL.',
      'Patroni 不再提升备库，也不再重启 PostgreSQL。',
    ),
    tolerates: { during: 0, after: 0 },
    undo: text('Resume Patroni.', '恢复 Patroni。'),
    warnings: [
      text(
        'The pause never ends by itself. Until you resume, nothing replaces a primary that fails.',
        '暂停不会自行结束。在恢复之前，主节点故障后不会有成员接替。',
      ),
    ],
    conditions: conditionsFor(membersOf(snapshot), facts),
    steps: stepsFor(true, membersOf(snapshot), facts),
  }),
}

export const RESUME: Verb<PatroniControl, Facts> = {
  id: 'resume',
  title: text('Resume Patroni', '恢复 Patroni'),
  description: text('Turns automatic failover on again.', '重新开启自动故障转移。'),
  risk: 'none',
  inputs: {},
  whyNot: (snapshot) =>
    allReport(snapshot, false) ? { message: text('Patroni is not paused.', 'Patroni 未暂停。') } : null,
  inspect,
  plan(snapshot, _request, facts) {
    const members = membersOf(snapshot)
    const onePrimary: Condition<PatroniControl> = {
      code: 'no-unmanaged-primary',
      text: text('No primary runs outside the control of Patroni', '没有脱离 Patroni 管理的主节点'),
      timeoutMs: CHECK_TIMEOUT_MS,
      check: (context) => whyNotResumable(context, members),
    }
    return {
      summary: text('Patroni manages the cluster again.', 'Patroni 重新接管集群。'),
      tolerates: { during: snapshot.derivation.margin.canLose, after: null },
      undo: text('Pause Patroni.', '暂停 Patroni。'),
      warnings: [
        text(
          'Patroni starts every PostgreSQL that is stopped, and promotes a standby if there is no primary.',
          'Patroni 会启动所有已停止的 PostgreSQL；如果没有主节点，还会提升一个备库。',
        ),
      ],
      conditions: [...conditionsFor(members, facts), onePrimary],
      steps: stepsFor(false, members, facts),
      guard: async (context, { id }) => (id === 'configure' ? whyNotResumable(context, members) : null),
    }
  },
}
