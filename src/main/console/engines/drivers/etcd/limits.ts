/** Maximum backoff before a channel reconnects to a dead member. */
export const RECONNECT_BACKOFF_MS_MAX = 1_000
/**
 * An etcd server allows 5 s at the shortest (--grpc-keepalive-min-time). Pings are sent only while a call is in flight.
 */
export const KEEPALIVE_MS = 10_000
export const KEEPALIVE_TIMEOUT_MS = 3_000
/** Consecutive missed deadlines after which the connection is considered dead and is reopened. */
export const TIMEOUTS_BEFORE_RECONNECT = 3
/** Minimum interval between failing Authenticate calls, each of which is a Raft proposal. */
export const AUTHENTICATE_RETRY_MS = 5_000
export const AUTHENTICATE_TIMEOUT_MS = 4_000
/** Minimum interval between diagnoses of a failing connection, per endpoint. */
export const DIAGNOSIS_INTERVAL_MS = 10_000
/** Minimum interval between scrapes of /metrics. Every fourth poll is 2 s at the default poll interval. */
export const METRICS_INTERVAL_MS = 1_500
export const METRICS_TIMEOUT_MS = 3_000
/** Limit on the matching lines of one scrape; etcd 3.4 has about 80. */
export const METRIC_LINES_MAX = 2_000
