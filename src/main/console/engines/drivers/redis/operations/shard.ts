/** What the switchover and the failover of a Redis Cluster shard share. */
import { t } from '#core/base'
import { askOrFail, askOrNull } from '#console/operations/members'
import { OperationError, type Condition, type Step, type VerbRequest } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { isFailing, parseNodes, slotOwners, type ClusterNode } from '../cluster'
import { parseString } from '../fields'
import { isPrimary } from '../info'
import { follows, SETTLE_TIMEOUT_MS } from './aftermath'
import type { RedisContext, RedisControl } from './control'
import type { Member } from './group'
import { holdsForAll } from './members'

/** Redis gives up a manual failover after this time. */
export const MANUAL_FAILOVER_MS = 5_000
const WATCH = { timeoutMs: MANUAL_FAILOVER_MS + 1_000, intervalMs: 10 }

/** A node learns the new role of another only from that node's next ping. */
export const GOSSIP = { timeoutMs: 5_000, intervalMs: 100 }

const AWAIT_ELECTION = t`Check the candidate’s log. After an election, a shard may have to wait four times cluster-node-timeout for the next one.`

export const readNodes = async (control: RedisControl): Promise<ClusterNode[]> =>
  parseNodes(parseString(await control.read('cluster', 'nodes')))

export const primariesVote = (candidate: Member, primary: Member, all: readonly Member[]): Condition<RedisControl> => ({
  code: 'primaries-vote',
  text: t`A majority of the primaries can vote for the candidate`,
  timeoutMs: 10_000,
  async check(context) {
    const owners = slotOwners(await askOrFail(context, candidate, readNodes))
    const voters = all.filter(({ id }) => owners.some((node) => node.id === id && !isFailing(node)))
    const countVotes = async (): Promise<number> => {
      const views = await Promise.all(voters.map((voter) => askOrNull(context, voter, readNodes)))
      return views.filter((nodes) =>
        nodes?.some((node) => node.id === candidate.id && node.primaryId === primary.id && !isFailing(node)),
      ).length
    }
    const votes = await retry(countVotes, (count) => count <= owners.length / 2, GOSSIP)
    if (votes > owners.length / 2) return null
    return {
      message: t`Only ${votes} of the ${owners.length} primaries are responding and recognize ${candidate.name} as a working replica of ${primary.name}.`,
      advice: t`Bring the primaries back, and check the cluster bus.`,
    }
  },
})

/** OK means only that the failover has begun. Throws an OperationError if Redis gives it up. */
export async function failOver(context: RedisContext, candidate: Member, ...options: readonly string[]): Promise<void> {
  const control = context.control(candidate.id)
  await control.send('cluster', 'failover', ...options)
  if (
    isPrimary(
      await retry(
        () => control.info(),
        (info) => !isPrimary(info),
        WATCH,
      ),
    )
  )
    return
  throw new OperationError(
    { message: t`${candidate.name} was not elected within 5 s, and Redis has given up.`, advice: AWAIT_ELECTION },
    { hadNoEffect: true },
  )
}

export const isPromoted = async (context: RedisContext, { id }: Member): Promise<boolean> =>
  isPrimary(await context.control(id).info())

export const settleShard = (
  candidate: Member,
  { replicas, others }: { readonly replicas: readonly Member[]; readonly others: readonly Member[] },
  request: VerbRequest,
): Step<RedisControl> => ({
  id: 'settle',
  memberId: null,
  title: t`Wait until the nodes assign the slots to ${candidate.name}`,
  command: '',
  timeoutMs: SETTLE_TIMEOUT_MS,
  isSafePoint: true,
  async isDone(context) {
    const info = await context.control(candidate.id).info()
    if (!isPrimary(info))
      throw new OperationError({ message: t`${candidate.name} has lost the slots again.`, advice: AWAIT_ELECTION })
    const results = await Promise.all([
      holdsForAll(context, request, [...replicas, ...others], async (control) =>
        slotOwners(await readNodes(control)).some(({ id }) => id === candidate.id),
      ),
      holdsForAll(context, request, replicas, async (control) => follows(await control.info(), info)),
    ])
    return results.every(Boolean)
  },
})
