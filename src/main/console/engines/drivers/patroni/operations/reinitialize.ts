import { repairOf } from '../../../../operations/repair/request'
import { text, type Step, type Verb } from '../../../../operations/verb'
import { formatChange, mayChange, rejection, type Change, type Member, type PatroniControl } from './control'
import { blocksCommits, canBeSpared, downtimeWarnings, hasRestarted } from './downtime'
import { rejoinStep, rememberStart, whyNotSpare } from './downtime'
import { inspectRescue, planRescue, type Rescue } from './files'
import { inspectTopology, leaderUnchanged, toleranceWithoutOne, whyChanged, type Topology } from './members'

const COPY_TIMEOUT_MS = 3_600_000
const ACCEPTED = 'accepted'
/** Without `force`, Patroni interrupts no recovery or rewind. It always declines on the leader. */
const REQUEST: Change = { method: 'POST', path: '/reinitialize', body: {} }

const wipeStep = (member: Member): Step<PatroniControl> => ({
  id: 'reinitialize',
  memberId: member.id,
  title: text(`Delete the data of ${member.name}, and start a new copy`, `删除 ${member.name} 的数据并开始重新复制`),
  command: formatChange(REQUEST),
  isPointOfNoReturn: true,
  isDone: async (context) => context.recall(ACCEPTED) !== undefined || hasRestarted(context, member),
  async send(context) {
    await rememberStart(context, member)
    const answer = await context.control(member.id).send(REQUEST)
    if (answer.status === 200 || answer.reason.startsWith('reinitialize already')) context.remember(ACCEPTED, 'yes')
    // A gateway's error says nothing about the request.
    else if (![502, 504].includes(answer.status)) throw rejection(member, answer)
  },
})

export const REINITIALIZE: Verb<PatroniControl, Topology & { readonly rescue?: Rescue }> = {
  id: 'reinitialize',
  title: text('Reinitialize', '重新初始化'),
  description: text(
    'Deletes the data of a standby through Patroni, and copies it again.',
    '由 Patroni 删除一个备库的数据并重新复制。',
  ),
  risk: 'can-lose-data',
  inputs: { member: 'required', saveTo: 'optional' },
  async inspect(context, snapshot, request) {
    const [{ topology }, repair] = [await inspectTopology(context, snapshot), repairOf(snapshot, request)]
    const isAstray = topology.standbys.some(({ id, isStreaming }) => id === request.member && !isStreaming)
    return 'code' in repair || !isAstray ? topology : { ...topology, rescue: await inspectRescue(context, repair) }
  },
  plan(snapshot, request, topology) {
    const [{ leader }, { member }, repair] = [topology, request, repairOf(snapshot, request)]
    if ('code' in repair && request.saveTo !== undefined) return repair
    const rescue =
      'code' in repair || !topology.rescue ? null : planRescue(repair, topology.rescue, request.saveTo === undefined)
    const standby = topology.standbys.find(({ id }) => id === member)
    if (standby === undefined)
      return {
        code: 'conditions-not-met',
        message: text(
          `${leader.name} is the primary, and only a standby can be reinitialized.`,
          `${leader.name} 是主节点，而只有备库可以重新初始化。`,
        ),
        advice: text('Choose a standby, or switch over first.', '请选择一个备库，或先执行主备切换。'),
      }
    const { name, isStreaming } = standby
    if (isStreaming && blocksCommits(topology, standby))
      return {
        code: 'conditions-not-met',
        message: text(
          `With synchronous_mode_strict and no other standby, commits would wait until ${name} is copied.`,
          `开启了 synchronous_mode_strict 且没有其他备库，提交会一直等到 ${name} 复制完成。`,
        ),
        advice: text('Add a standby first, or turn that setting off.', '请先添加备库，或关闭该设置。'),
      }
    const { during, after } = toleranceWithoutOne(snapshot)
    const wipe = wipeStep(standby)
    return {
      summary: text(
        `The data directory of ${name} is deleted, and copied again from the cluster.`,
        `删除 ${name} 的数据目录，并从集群重新复制。`,
      ),
      tolerates: { during: isStreaming ? during : after, after },
      loss: text(
        `Whatever only ${name} holds, such as writes from its time as a primary that never reached ${leader.name}.`,
        `仅存在于 ${name} 上的数据，例如它作为主节点期间未到达 ${leader.name} 的写入。`,
      ),
      undo: text(
        'None. Copy the data directory first if you may need it.',
        '无法撤销。如可能还需要该数据目录，请先复制一份。',
      ),
      warnings: [...downtimeWarnings(topology, standby), ...(rescue?.warnings ?? [])],
      conditions: [
        mayChange([standby]),
        leaderUnchanged(topology),
        canBeSpared(topology, standby),
        ...(rescue?.conditions ?? []),
      ],
      steps: [...(rescue?.steps ?? []), wipe, rejoinStep(topology, standby, () => leader, COPY_TIMEOUT_MS)],
      guard: async (context, { id }) =>
        id === wipe.id
          ? ((await whyChanged(context, topology)) ?? whyNotSpare(context, topology, leader, standby))
          : null,
    }
  },
}
