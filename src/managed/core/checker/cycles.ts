/**
 * Cycles in graphs of dependencies: strongly connected components after Tarjan (1972), and short cycles by
 * breadth-first search.
 */

interface GraphEdge {
  readonly from: number
  readonly to: number
  readonly kind: string
}
/** Adjacency lists: the outgoing edges of each node. */
type Graph<Edge> = readonly (readonly Edge[])[]

/** A shortest cycle through one member of the smallest component; null if the graph has no cycle. */
export function anyCycle<Edge extends GraphEdge>(graph: Graph<Edge>): Edge[] | null {
  const [members = []] = components(graph, () => true).sort((a, b) => a.length - b.length)
  const [start] = members
  return start === undefined ? null : shortestPath(graph, start, start, new Set(members), () => true)
}

/** Components of at least two members, with the edges that `follows` accepts. Iterative: graphs are deep. */
export function components<Edge extends GraphEdge>(
  graph: Graph<Edge>,
  follows: (kind: Edge['kind']) => boolean,
): number[][] {
  const size = graph.length
  const order = new Int32Array(size).fill(-1)
  const low = new Int32Array(size)
  const onStack = new Uint8Array(size)
  const nextEdge = new Int32Array(size)
  const stack: number[] = []
  const found: number[][] = []
  let count = 0
  const open = (node: number, path: number[]): void => {
    order[node] = low[node] = count++
    onStack[node] = 1
    stack.push(node)
    path.push(node)
  }
  const close = (node: number): void => {
    if (low[node] !== order[node]) return
    const members = stack.splice(stack.lastIndexOf(node))
    for (const each of members) onStack[each] = 0
    if (members.length > 1) found.push(members)
  }
  for (let root = 0; root < size; root++) {
    if ((order[root] as number) >= 0) continue
    const path: number[] = []
    for (open(root, path); path.length > 0;) {
      const node = path.at(-1) as number
      const edge = graph[node]?.[nextEdge[node] as number]
      if (edge === undefined) {
        path.pop()
        const parent = path.at(-1)
        if (parent !== undefined) low[parent] = Math.min(low[parent] as number, low[node] as number)
        close(node)
        continue
      }
      nextEdge[node] = (nextEdge[node] as number) + 1
      if (!follows(edge.kind)) continue
      if ((order[edge.to] as number) < 0) open(edge.to, path)
      else if (onStack[edge.to] === 1) low[node] = Math.min(low[node] as number, order[edge.to] as number)
    }
  }
  return found
}

/** Returns a shortest path within a component, of at most `edgesMax` edges; null if there is none. */
export function shortestPath<Edge extends GraphEdge>(
  graph: Graph<Edge>,
  from: number,
  to: number,
  within: ReadonlySet<number>,
  follows: (kind: Edge['kind']) => boolean,
  edgesMax = Infinity,
): Edge[] | null {
  const reachedBy = new Map<number, Edge | null>([[from, null]])
  let frontier = [from]
  for (let length = 0; frontier.length > 0 && length < edgesMax; length++) {
    const next: number[] = []
    for (const node of frontier) {
      for (const edge of graph[node] ?? []) {
        if (!follows(edge.kind) || !within.has(edge.to)) continue
        if (edge.to === to) return [...pathTo(reachedBy, node), edge]
        if (reachedBy.has(edge.to)) continue
        reachedBy.set(edge.to, edge)
        next.push(edge.to)
      }
    }
    frontier = next
  }
  return null
}

function pathTo<Edge extends GraphEdge>(reachedBy: ReadonlyMap<number, Edge | null>, node: number): Edge[] {
  const path: Edge[] = []
  for (let edge = reachedBy.get(node); edge !== undefined && edge !== null; edge = reachedBy.get(edge.from))
    path.push(edge)
  return path.reverse()
}
