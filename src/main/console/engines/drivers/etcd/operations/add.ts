/**
 * The verbs `add` and `promote`. A member joins as a learner, so that it counts toward the quorum only once it runs and
 * has caught up.
 */
import type { Translations } from '#contract/engines'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { isUnknown, type ClusterMoment } from '#core/observation'
import { OperationError, text, type Procedure, type Verb } from '#console/operations/verb'
import { waitUntil } from '#console/platform/time/wait'
import { isUnstarted } from '../availability'
import { decimalId, type EtcdMember } from '../protocol'
import type { EtcdContext, EtcdControl } from './control'
import {
  changeMembership,
  CHECK_TIMEOUT_MS,
  findLeader,
  LEADERLESS,
  leaderOf,
  listMembers,
  majorityOf,
  memberOf,
  noCandidate,
  permitted,
  toleratedBy,
  votersOf,
  whyTooFew,
  type EtcdCondition,
  type EtcdStep,
  type Member,
} from './members'

const START_TIMEOUT_MINUTES = 30
const CATCH_UP_TIMEOUT_MS = 30 * 60_000
/** A learner is caught up if it reaches the leader's index in this time. */
const CATCHING_UP = { timeoutMs: 2_000, intervalMs: 200 }
const PEER_URL = /^https?:\/\/(?:\[[\da-f:.]+\]|[\w.-]+):[1-9]\d*$/i

const plainUrl = (url: string): string => url.replace(/\/$/, '')
export const hasPeerUrl = (url: string) => (member: EtcdMember) =>
  member.peerURLs.some((each) => plainUrl(each).toLowerCase() === url.toLowerCase())
const labelOf = ({ ID, name }: EtcdMember): string => name || ID
const shellWord = (word: string): string => (/^[\w.:/=,-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`)

/** Returns the command that starts the new member. Words in capitals are for the user to replace. */
function startCommand(members: readonly EtcdMember[], peerUrl: string): string {
  const others = members.filter((each) => !hasPeerUrl(peerUrl)(each))
  const entries = others.flatMap((each) => each.peerURLs.map((url) => `${labelOf(each)}=${url}`))
  return [
    'etcd --name NAME --data-dir EMPTY_DIRECTORY --initial-cluster-state existing',
    `--initial-cluster ${shellWord([...entries, `NAME=${peerUrl}`].join(','))}`,
    `--initial-advertise-peer-urls ${shellWord(peerUrl)}`,
    '--listen-peer-urls PEER_LISTEN_URL --listen-client-urls CLIENT_LISTEN_URL --advertise-client-urls CLIENT_URL',
  ].join(' ')
}

/** Returns the learner's applied index. If the console cannot poll it, what the leader has replicated to it must do. */
function positionOf({ observations }: ClusterMoment, id: string): bigint {
  const groups = observations.flatMap(({ nodeId, reachability, groups: own }) =>
    reachability === 'ok' ? own.map((group) => ({ nodeId, ...group })) : [],
  )
  const position =
    groups.find(({ nodeId }) => nodeId === id)?.log.applied ??
    groups.flatMap(({ peers }) => peers).find((peer) => peer.id === id)?.position
  return position === undefined || isUnknown(position) ? -1n : position.value
}

export async function hasCaughtUp(context: EtcdContext, voters: readonly Member[], id: string): Promise<boolean> {
  const leader = await findLeader(context, voters)
  // It appends an entry, so that a learner that is down falls behind even in an idle cluster.
  await leader.send('roleList')
  const { raftIndex } = await leader.status()
  const hasReached = async (): Promise<boolean> => positionOf((await context.observe()).moment, id) >= raftIndex
  return waitUntil(hasReached, { ...CATCHING_UP, signal: context.signal })
}

/** Throws an OperationError if somebody has removed it. */
async function findMember(
  context: EtcdContext,
  voters: readonly Member[],
  matches: (member: EtcdMember) => boolean,
): Promise<EtcdMember> {
  const found = (await listMembers(context, voters)).find(matches)
  if (found !== undefined) return found
  throw new OperationError({
    message: text('The learner has been removed.', '该学习者已被移除。'),
    advice: text('Add it again, with an empty data directory.', '请清空其数据目录后重新添加。'),
  })
}

const votersReady = (voters: readonly Member[]) =>
  ({
    code: 'voters-ready',
    text: text('All voters respond, and are caught up', '所有投票成员均有响应且已追上'),
    timeoutMs: CHECK_TIMEOUT_MS,
    check: (context) => whyTooFew(context, voters, voters.length),
  }) satisfies EtcdCondition

/** What `add` and `promote` share. `learner` is null while it has no ID. */
export function promotion(
  voters: readonly Member[],
  learner: Member | null,
  matches: (member: EtcdMember) => boolean,
): Required<Pick<Procedure<EtcdControl>, 'steps' | 'guard' | 'tolerates' | 'warnings'>> {
  const [memberId, count] = [learner?.id ?? null, voters.length + 1]
  const even = text(
    `${count} voters tolerate no more failures than ${voters.length}. Add or remove one more afterwards.`,
    `${count} 个投票成员能容忍的故障并不比 ${voters.length} 个多。之后请再添加或移除一个。`,
  )
  return {
    tolerates: { during: toleratedBy(voters.length), after: toleratedBy(count) },
    warnings: count % 2 === 0 ? [even] : [],
    steps: [
      {
        id: 'catch-up',
        memberId,
        title: text('Wait until the learner has caught up', '等待学习者追上'),
        command: '',
        timeoutMs: CATCH_UP_TIMEOUT_MS,
        advice: text(
          'Check its log, its disk, and that Quorate can reach its client URL.',
          '请检查它的日志和磁盘，并确认 Quorate 能访问它的客户端 URL。',
        ),
        isDone: async (context) => hasCaughtUp(context, voters, (await findMember(context, voters, matches)).ID),
      },
      {
        id: 'promote',
        memberId,
        title: text('Promote the learner to a voter', '将学习者提升为投票成员'),
        command: `etcdctl member promote ${memberId ?? 'ID'}`,
        isPointOfNoReturn: true,
        async send(context) {
          const { ID } = await findMember(context, voters, matches)
          await changeMembership(context, voters, 'memberPromote', { ID: decimalId(ID) })
        },
        isDone: async (context) => !(await findMember(context, voters, matches)).isLearner,
      },
    ],
    async guard(context, { id }) {
      if (id !== 'promote') return null
      const { ID } = await findMember(context, voters, matches)
      return (await whyLearnerBehind(context, voters, ID)) ?? whyTooFew(context, voters, majorityOf(count) - 1)
    },
  }
}

async function whyLearnerBehind(
  context: EtcdContext,
  voters: readonly Member[],
  id: string,
): Promise<Explanation | null> {
  if (await hasCaughtUp(context, voters, id)) return null
  return {
    message: text('The learner does not run, or has not caught up.', '学习者未在运行，或尚未追上。'),
    advice: text('Check its log, and try again once it has caught up.', '请检查其日志，待它追上后重试。'),
  }
}

function joiningSteps(
  voters: readonly Member[],
  peerUrl: string,
  howToStart: Translations,
  command: string,
): EtcdStep[] {
  const matches = hasPeerUrl(peerUrl)
  return [
    {
      id: 'add-learner',
      memberId: null,
      title: text(`Add ${peerUrl} as a learner`, `将 ${peerUrl} 添加为学习者`),
      command: `etcdctl member add NAME --learner --peer-urls ${shellWord(peerUrl)}`,
      changesTopology: true,
      send: (context) => changeMembership(context, voters, 'memberAdd', { peerURLs: [peerUrl], isLearner: true }),
      isDone: async (context) => (await listMembers(context, voters)).some(matches),
      async undo(context) {
        const added = (await listMembers(context, voters)).find(matches)
        if (added === undefined) return
        if (!added.isLearner)
          throw new OperationError({
            message: text(`${labelOf(added)} already votes.`, `${labelOf(added)} 已是投票成员。`),
            advice: text('Keep it, or plan its removal.', '请保留它，或生成移除计划。'),
          })
        await changeMembership(context, voters, 'memberRemove', { ID: decimalId(added.ID) })
      },
    },
    {
      id: 'start',
      memberId: null,
      title: text('Wait until you have started the new member', '等待你启动新成员'),
      command,
      timeoutMs: START_TIMEOUT_MINUTES * 60_000,
      advice: text(
        'Check its log and its peer URL, empty its data directory, and add it again.',
        '请检查它的日志和 peer URL，清空其数据目录，然后重新添加。',
      ),
      send: async (context) => context.report(howToStart),
      isDone: async (context) => !isUnstarted(await findMember(context, voters, matches)),
    },
  ]
}

/** A learner with this peer URL is no obstacle: the operation takes it over. */
export function whyNoRoom(members: readonly EtcdMember[], peerUrl: string): Explanation | null {
  const own = members.find(hasPeerUrl(peerUrl))
  if (own?.isLearner === false)
    return {
      message: text(`${peerUrl} belongs to the voter ${labelOf(own)}.`, `${peerUrl} 属于投票成员 ${labelOf(own)}。`),
      advice: text('To replace that member, remove it first.', '如需替换该成员，请先移除它。'),
    }
  const learner = members.find(({ isLearner }) => isLearner)
  if (own !== undefined || learner === undefined) return null
  return {
    message: text(
      `${labelOf(learner)} is a learner, and etcd allows only one by default.`,
      `${labelOf(learner)} 是学习者，而 etcd 默认只允许一个。`,
    ),
    advice: text('Promote or remove it first.', '请先提升或移除它。'),
  }
}

export const ADD: Verb<EtcdControl, readonly EtcdMember[]> = {
  id: 'add',
  title: text('Add member', '添加成员'),
  description: text(
    'Adds a learner, waits until you have started it, and promotes it once it has caught up.',
    '添加一个学习者，等待你启动它，并在它追上后将其提升。',
  ),
  risk: 'none',
  inputs: { peerUrl: 'required' },
  inspect: async (context, cluster) => (leaderOf(cluster) === undefined ? [] : listMembers(context, votersOf(cluster))),
  plan(cluster, request, members): Procedure<EtcdControl> | Refusal {
    const [peerUrl, leader, voters] = [plainUrl(request.peerUrl ?? ''), leaderOf(cluster), votersOf(cluster)]
    if (!PEER_URL.test(peerUrl) || !URL.canParse(peerUrl))
      return {
        code: 'bad-argument',
        message: text(
          'A peer URL is http:// or https://, a host and a port.',
          'peer URL 由 http:// 或 https://、主机和端口组成。',
        ),
        advice: text('For example: --peer-url https://10.0.0.4:2380', '例如：--peer-url https://10.0.0.4:2380'),
      }
    if (leader === undefined) return LEADERLESS
    const command = startCommand(members, peerUrl)
    const howToStart = text(
      `Start the new member within ${START_TIMEOUT_MINUTES} minutes, with the TLS and quota settings of the others: ${command}`,
      `请在 ${START_TIMEOUT_MINUTES} 分钟内启动新成员，TLS 和配额设置与其他成员保持一致：${command}`,
    )
    const scheme = peerUrl.slice(0, peerUrl.indexOf('/')).toLowerCase()
    const otherScheme = text(`No other peer URL begins with ${scheme}.`, `其他成员的 peer URL 都不以 ${scheme} 开头。`)
    const isUsual = members.some(({ peerURLs }) => peerURLs.some((url) => url.startsWith(scheme)))
    const { steps, warnings, ...procedure } = promotion(voters, null, hasPeerUrl(peerUrl))
    return {
      ...procedure,
      summary: text(
        `${peerUrl} joins as a learner, and votes once you have started it and it has caught up.`,
        `${peerUrl} 将以学习者身份加入，在你启动它且它追上之后成为投票成员。`,
      ),
      undo: text(
        'Until the promotion, cancelling removes the learner. Afterwards, remove the member.',
        '提升之前，取消操作会移除该学习者；之后请移除该成员。',
      ),
      warnings: [...warnings, ...(isUsual ? [] : [otherScheme])],
      conditions: [
        votersReady(voters),
        {
          code: 'room-for-learner',
          text: text(
            'No voter has this peer URL, and there is no other learner',
            '没有投票成员使用此 peer URL，且没有其他学习者',
          ),
          check: async (context) => whyNoRoom(await listMembers(context, voters), peerUrl),
        },
        permitted(leader),
      ],
      steps: [...joiningSteps(voters, peerUrl, howToStart, command), ...steps],
    }
  },
}

export const PROMOTE: Verb<EtcdControl> = {
  id: 'promote',
  title: text('Promote learner', '提升学习者'),
  description: text('Makes a learner that has caught up a voter.', '将已追上的学习者提升为投票成员。'),
  risk: 'none',
  inputs: { member: 'required' },
  whyNot: ({ moment }) =>
    moment.expected.some(({ voter }) => !voter) ? null : { message: text('There is no learner.', '没有学习者。') },
  plan(cluster, request): Procedure<EtcdControl> | Refusal {
    const [learner, leader, voters] = [memberOf(cluster, request.member), leaderOf(cluster), votersOf(cluster)]
    const { name } = learner
    if (learner.voter)
      return noCandidate(
        text(`${name} already votes.`, `${name} 已是投票成员。`),
        text('Name a learner.', '请指定一个学习者。'),
      )
    if (leader === undefined) return LEADERLESS
    return {
      ...promotion(voters, learner, ({ ID }) => ID === learner.id),
      summary: text(`${name} becomes a voter.`, `${name} 将成为投票成员。`),
      undo: text('A voter cannot become a learner again. It can be removed.', '投票成员无法再变回学习者，只能被移除。'),
      conditions: [
        {
          code: 'learner-ready',
          text: text(`${name} runs, and has caught up`, `${name} 正在运行且已追上`),
          timeoutMs: CHECK_TIMEOUT_MS,
          check: (context) => whyLearnerBehind(context, voters, learner.id),
        },
        votersReady(voters),
        permitted(leader),
      ],
    }
  },
}
