/** How long one member may take to answer one round of questions. */
export const OBSERVE_TIMEOUT_MS = 1_500
/** How long a probe may spend on one endpoint, all steps together. */
export const PROBE_TIMEOUT_MS = 5_000
/** A question that a member leaves open for this long is given up, with its connection. Until then no other is sent. */
export const ABANDON_AFTER_MS = 15_000
/** What a member may send for one round of questions, unless its driver allows more. */
export const ANSWER_BYTES_MAX = 4 * 1024 * 1024
/** An endpoint that a member hinted at, and at which no member answered, is tried again after this time. */
export const HINT_RETRY_MS = 20_000
/** Rounds in which a first look follows what members say of each other. */
export const DISCOVERY_ROUNDS_MAX = 8
export const CHAIN_LENGTH_MAX = 8
export const PEM_BYTES_MAX = 256 * 1024
/** Members and endpoints of one cluster that are asked. */
export const MEMBERS_MAX = 64
/** Ids of removed members that are remembered, so that a stale list does not bring them back. */
export const REMOVED_MAX = 64
