/** Longest wait of a channel before it dials a dead member again. */
export const RECONNECT_BACKOFF_MS_MAX = 1_000
/** Quickest allowed by an etcd server is 5 s (--grpc-keepalive-min-time); only sent while a call is open. */
export const KEEPALIVE_MS = 10_000
export const KEEPALIVE_TIMEOUT_MS = 3_000
/** Deadlines missed in a row after which the connection is taken for dead and dialled again. */
export const TIMEOUTS_UNTIL_REDIAL = 3
/** An Authenticate call is a Raft proposal: it is not repeated more often than this while it fails. */
export const AUTHENTICATE_RETRY_MS = 5_000
export const AUTHENTICATE_TIMEOUT_MS = 4_000
/** Why a connection fails is looked into once in this time per endpoint. */
export const DIAGNOSIS_EVERY_MS = 10_000
/** /metrics is read at most this often. Every fourth round is 2 s at the usual interval. */
export const METRICS_EVERY_MS = 1_500
export const METRICS_TIMEOUT_MS = 3_000
/** Of the wanted metrics; etcd 3.4 has about 80. */
export const METRIC_LINES_MAX = 2_000
