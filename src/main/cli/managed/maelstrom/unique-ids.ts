/** Generates ids that are unique across nodes and across restarts of this node. */
import { randomBytes } from 'node:crypto'
import type { OpenWorkload } from './workload'

const START_BYTES = 8

export const openUniqueIds: OpenWorkload = ({ nodeId }) => {
  const start = randomBytes(START_BYTES).toString('hex')
  let count = 0
  return {
    request: (body, respond) => {
      if (body.type !== 'generate') return false
      respond({ type: 'generate_ok', id: `${nodeId}-${start}-${++count}` })
      return true
    },
    receive: () => undefined,
    stop: () => undefined,
  }
}
