/**
 * Fixed limits and timeouts of a PBFT replica. Configurable ones are in `MachineLimits`.
 *
 * A _status_ is the heartbeat, which summarises what its sender has. A _statement_ is a pre-prepare, prepare, commit or
 * checkpoint. A _pin_ retains a snapshot, and the log after it, for a replica that is fetching it.
 */

/** Request identities that are remembered after execution, as part of the checkpointed state. */
export const REQUEST_WINDOW = 4096
/** Requests of one source (this node's clients, or one other replica) that wait for execution. */
export const REQUESTS_PER_SOURCE_MAX = 4096
/** Total size of one source's pending requests. */
export const REQUEST_BYTES_PER_SOURCE_MAX = 16 * 1024 * 1024
/** Items of one batch. */
export const BATCH_ITEMS_MAX = 4096
/** Frames of future views buffered per sender. */
export const FUTURE_FRAMES_MAX = 64
/** Total size of one sender's buffered frames. */
export const FUTURE_BYTES_MAX = 1024 * 1024
/** Latest checkpoint messages retained per sender. */
export const CHECKPOINTS_PER_SENDER_MAX = 3
/**
 * Checkpoint snapshots that may await the disk, each a full copy of the state. At this limit a replica stops
 * participating until one is written.
 */
export const CHECKPOINTS_UNWRITTEN_MAX = 4
/** Sequence numbers after the last executed one that a status message describes. */
export const STATUS_SLOTS_MAX = 64
/** Batches from different views retained per sequence number. */
export const BATCHES_PER_SEQUENCE_MAX = 16
/** Bound on the estimated worst-case size of a new-view message. */
export const NEW_VIEW_BYTES_MAX = 384 * 1024
/** The largest default checkpoint interval, in sequence numbers. */
export const CHECKPOINT_INTERVAL_MAX = 64
/** Batches that the primary may have in flight. */
export const PIPELINE_MAX = 16
/** How often the view-change timeout can double. */
export const DOUBLINGS_MAX = 6
/** The base of the view-change timeout, in election timeouts. */
export const TIMEOUT_ELECTIONS = 2
/**
 * A doubled timeout shrinks to no less than this many commit times. A commit time is two message delays and a request
 * needs four: the rest is margin.
 */
export const TIMEOUT_COMMITS_MIN = 4
/** Timeouts for which a source's oldest request may wait while others execute, before the primary is suspected. */
export const STARVATION_TIMEOUTS = 4
/** Election timeouts after which a request is abandoned with an unknown outcome. */
export const REQUEST_ELECTIONS_MAX = 200
/** A statement is sent again when a status shows it missing after this many heartbeats. */
export const RETRANSMIT_HEARTBEATS = 2
/**
 * Multiplies the retransmission interval of a request. Each copy is hashed and verified, so frequent copies of a large
 * request would leave busy replicas no time to order it.
 */
export const retransmitFactor = (bytes: number): number => 1 + Math.floor(bytes / (32 * 1024))
/** Heartbeats without progress until a state transfer switches source. Doubles with each abandoned transfer. */
export const TRANSFER_STALL_HEARTBEATS = 6
/** How often the stall timeout can double. It is low, because a source may have crashed. */
export const TRANSFER_STALL_DOUBLINGS_MAX = 4
/**
 * Deadline for a whole state transfer, because a Byzantine source may trickle chunks. Doubles with each abandoned
 * transfer.
 */
export const TRANSFER_HEARTBEATS_MAX = 128
/** How often the transfer deadline can double. */
export const TRANSFER_DOUBLINGS_MAX = 16
/** Heartbeats without a fetch until a pinned snapshot expires: the longest time that a replica waits for its source. */
export const PIN_HEARTBEATS = TRANSFER_STALL_HEARTBEATS * 2 ** TRANSFER_STALL_DOUBLINGS_MAX
/** Entries that the log keeps beyond its usual limit for replicas that fetch a snapshot. */
export const PINNED_ENTRIES_MAX = 16_384
/** Bytes of the batches of those entries. */
export const PINNED_BYTES_MAX = 64 * 1024 * 1024
/**
 * A fetch response may always be this large, however small batches are. At one batch per round trip, a replica would
 * never catch up with a busy group.
 */
export const FETCH_BYTES_MIN = 64 * 1024
/** Outstanding snapshot chunk requests. */
export const CHUNKS_OUTSTANDING_MAX = 4
/** Chunks that a received snapshot may have. */
export const SNAPSHOT_CHUNKS_MAX = 65_536
/** A signature on the wire, in bytes. */
export const SIGNATURE_BYTES_MAX = 128
/** Size of the nonce in `ask-view` and `tell-view`. */
export const NONCE_BYTES_MAX = 64
/** Trace entries retained for the simulator's invariants. */
export const TRACE_MAX = 8192
/** Misbehaviour reports remembered for deduplication. */
export const REPORTS_REMEMBERED = 256
export const DIGEST_BYTES = 32
/** Sequence numbers and views are below this, so that sums stay safe integers. */
export const NUMBER_MAX = 2 ** 48
/** An unreachable view. As `votesFromView`, it prevents a replica from voting at all. */
export const VIEW_NEVER = NUMBER_MAX - 1
