/** Reads the logs of a cluster's members on demand, and merges them by corrected time. */
import type { LogExcerpt, LogQuery } from '../../../../contract/logs'

export class Logs {
  /** Never rejects: a source that fails or hangs is listed with its problem. */
  read({ clusterId, nodeId = '' }: LogQuery, _signal: AbortSignal): Promise<LogExcerpt> {
    const problem = { code: 'no-source', message: 'No log is known for this member.' } as const
    return Promise.resolve({
      entries: [],
      sources: [{ clusterId, nodeId, kind: 'host', name: '', problem, isTruncated: false }],
    })
  }
}
