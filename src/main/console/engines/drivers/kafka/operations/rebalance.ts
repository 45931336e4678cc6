/** The verb `rebalance`: preferred leader elections, for one broker at a time. */
import { listFirstNames, t, TextError } from '#core/base'
import { observationOf } from '#console/operations/restart/readiness'
import { memberName, OperationError } from '#console/operations/verb'
import type { ClusterSnapshot, Context, Step, Verb } from '#console/operations/verb'
import { API_ERROR, errorName } from '../codec'
import { READ_TIMEOUT_MS } from './conditions'
import { GRANT_ADVICE, REQUEST_TIMEOUT_MS, type Control } from './control'
import { byTopic, explained, idOf, Reader } from './state'
import { electable } from './verdict'

const ALTER_BIT = 1 << 7
const PREFERRED = 0
/** As many as the controller's own balancing moves at once. */
const BATCH = 1_000
const HARMLESS: readonly number[] = [0, API_ERROR.ELECTION_NOT_NEEDED, API_ERROR.UNKNOWN_TOPIC_OR_PARTITION]
/** Until producers have found the new leaders. */
export const LEADER_MOVE = { expectedMs: 1_000 }

export async function mayElect(control: Control): Promise<boolean> {
  const response = await control.send('DESCRIBE_CLUSTER', { includeClusterAuthorizedOperations: true })
  return (response.clusterAuthorizedOperations & ALTER_BIT) !== 0
}

export function electStep(cluster: ClusterSnapshot, id: string, prefix: string): Step<Control> {
  const name = memberName(cluster, id)
  async function read(context: Context<Control>) {
    const state = await new Reader(context, cluster).state()
    if (!state.serving.has(id)) throw new TextError(t`${name} is not responding.`)
    return { source: state.source, partitions: electable(state, id) }
  }
  return {
    id: `${prefix}elect`,
    memberId: id,
    title: t`Elect ${name} for partitions where it is the preferred leader`,
    command: `ElectLeaders PREFERRED (partitions whose first replica is ${id})`,
    timeoutMs: 2 * READ_TIMEOUT_MS,
    changesTopology: true,
    isSafePoint: true,
    isDone: async (context) => (await read(context)).partitions.length === 0,
    async send(context) {
      const { source, partitions } = await read(context)
      for (let at = 0; at < partitions.length; at += BATCH) {
        const topicPartitions = byTopic(partitions.slice(at, at + BATCH))
        const request = { electionType: PREFERRED, topicPartitions, timeoutMs: REQUEST_TIMEOUT_MS }
        const { replicaElectionResults } = await context.control(source).send('ELECT_LEADERS', request)
        const failed = replicaElectionResults
          .flatMap(({ partitionResult }) => partitionResult)
          .find(({ errorCode }) => !HARMLESS.includes(errorCode))
        const code = failed && errorName(failed.errorCode)
        if (code) throw new OperationError({ message: t`An election failed: ${code}.` })
      }
      const list = listFirstNames(partitions.map(idOf))
      if (list) context.report(t`${name} is leading ${list} again.`)
    },
  }
}

interface Facts {
  readonly source: string
  readonly moves: readonly { readonly id: string; readonly count: number }[]
  /** The partitions whose preferred leader cannot lead. */
  readonly staying: string
}

export const REBALANCE: Verb<Control, Facts> = {
  id: 'rebalance',
  title: t`Rebalance leaders`,
  description: t`Returns each partition to its preferred leader, if that replica is in sync. No data moves.`,
  risk: 'pauses-writes',
  inputs: {},
  inspectTimeoutMs: READ_TIMEOUT_MS,
  async inspect(context, cluster) {
    const state = await new Reader(context, cluster).state().catch(explained)
    const ids = cluster.moment.expected.flatMap(({ id }) => (observationOf(cluster.moment, id)?.reservedHost ? [] : id))
    const moving = new Set(ids.flatMap((id) => electable(state, id)))
    const staying = state.partitions.filter((each) => each.leader !== each.replicas[0] && !moving.has(each))
    return {
      source: state.source,
      moves: ids.map((id) => ({ id, count: electable(state, id).length })).filter(({ count }) => count > 0),
      staying: listFirstNames(staying.map(idOf)),
    }
  },
  plan(cluster, _request, { source, moves, staying }) {
    const { canLose } = cluster.derivation.margin
    const shares = moves.map(({ id, count }) => `${memberName(cluster, id)} (${count})`).join(', ')
    const left = t`The preferred leader of ${staying} is down, out of sync or in maintenance, and will not be elected.`
    const denied = { message: t`The login lacks the Alter permission on the cluster.`, advice: GRANT_ADVICE }
    return {
      summary: shares
        ? t`Partitions will return to their preferred leaders: ${shares}.`
        : staying
          ? t`No leaders can be moved right now.`
          : t`Every partition already has its preferred leader.`,
      ...(shares ? { pause: LEADER_MOVE } : { risk: 'none' }),
      tolerates: { during: canLose, after: canLose },
      undo: t`This cannot be undone: partitions keep their new leaders.`,
      isPersistent: true,
      warnings: staying ? [left] : [],
      conditions: [
        {
          code: 'may-elect',
          text: t`The login is allowed to elect leaders`,
          check: async (context) => ((await mayElect(context.control(source))) ? null : denied),
        },
      ],
      steps: moves.map(({ id }, at) => electStep(cluster, id, `${at + 1}.`)),
    }
  },
}
