/** Selects the voters of the configuration group. All other nodes are its learners. Pure. */
import type { ShardNode } from '#managed/core/shards'

const [VOTERS, VOTERS_LARGE_CLUSTER] = [3, 5]

/** Prefers distinct zones, then current voters, then responding nodes. An unresponsive learner comes last. */
export function selectVoters(
  nodes: readonly ShardNode[],
  voting: readonly string[] = [],
  unresponsive: readonly string[] = [],
): readonly string[] {
  const chosen: ShardNode[] = []
  const costOf = ({ id, zone }: ShardNode): number => {
    const [isLearner, isUnresponsive] = [!voting.includes(id), unresponsive.includes(id)]
    const neighbours = chosen.filter((each) => zone !== null && each.zone === zone).length
    return 100 * Number(isLearner && isUnresponsive) + 4 * neighbours + 2 * Number(isLearner) + Number(isUnresponsive)
  }
  while (chosen.length < Math.min(nodes.length, nodes.length < VOTERS_LARGE_CLUSTER ? VOTERS : VOTERS_LARGE_CLUSTER)) {
    chosen.push(
      nodes
        .filter((each) => !chosen.includes(each))
        .reduce((best, each) => (costOf(each) < costOf(best) ? each : best)),
    )
  }
  return chosen.map(({ id }) => id)
}
