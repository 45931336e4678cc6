import { TIMEOUT_BOUNDS_MS } from '#core/foresight'

/** The timeout for one poll of one member, until one has been learnt. */
export const POLL_TIMEOUT_MS = TIMEOUT_BOUNDS_MS.initial
/** The timeout for the connection test of one endpoint, all steps together. */
export const CONNECTION_TEST_TIMEOUT_MS = 5_000
/** For an endpoint that has passed the connection test. It may be slow, and the only one that can name the members. */
export const FIRST_POLL_TIMEOUT_MS = 2 * CONNECTION_TEST_TIMEOUT_MS
/**
 * A request that is outstanding for this long is aborted, and its connection closed. No other request is sent until
 * then.
 */
export const ABANDON_AFTER_MS = 15_000
/** The most that a member may send in one poll, unless its driver allows more. */
export const POLL_RESPONSE_BYTES_MAX = 4 * 1024 * 1024
/** The limits of one response outside of polling. */
export const BULK_RESPONSE_MAX = { bytes: 32 * 1024 * 1024, packets: 25_000 } as const
/** The retry interval for a hinted endpoint at which no member responded. */
export const HINT_RETRY_MS = 20_000
/** The maximum number of polling rounds in which initial discovery follows the members' lists and hints. */
export const DISCOVERY_ROUNDS_MAX = 8
export const CHAIN_LENGTH_MAX = 8
export const PEM_BYTES_MAX = 256 * 1024
/** The maximum number of members and endpoints that are polled per cluster. */
export const MEMBERS_MAX = 64
/** How many ids of removed members are retained, so that a stale member list cannot add them again. */
export const REMOVED_MAX = 64
/** The maximum number of clusters in a configuration file. */
export const CLUSTERS_MAX = 2_000
