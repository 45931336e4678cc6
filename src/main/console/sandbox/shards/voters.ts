/** Which nodes vote in the configuration group. The others are its learners. Pure. */
import type { ShardNode } from '../../../../core/shards'

const [VOTERS, VOTERS_OF_MANY] = [3, 5]

/**
 * Chooses different zones first, then the nodes that vote already, then those that answer. A silent learner comes last.
 */
export function votersAmong(
  nodes: readonly ShardNode[],
  voting: readonly string[] = [],
  silent: readonly string[] = [],
): readonly string[] {
  const chosen: ShardNode[] = []
  const costOf = ({ id, zone }: ShardNode): number => {
    const [isLearner, isSilent] = [!voting.includes(id), silent.includes(id)]
    const neighbours = chosen.filter((each) => zone !== null && each.zone === zone).length
    return 100 * Number(isLearner && isSilent) + 4 * neighbours + 2 * Number(isLearner) + Number(isSilent)
  }
  while (chosen.length < Math.min(nodes.length, nodes.length < VOTERS_OF_MANY ? VOTERS : VOTERS_OF_MANY)) {
    chosen.push(
      nodes
        .filter((each) => !chosen.includes(each))
        .reduce((best, each) => (costOf(each) < costOf(best) ? each : best)),
    )
  }
  return chosen.map(({ id }) => id)
}
