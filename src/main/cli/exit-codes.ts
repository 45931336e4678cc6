/** Exit codes, documented in every --help and in docs/reference/json.md. A number never changes its meaning. */
export const EXIT = {
  /** Success. For observe: the cluster is quorate. */
  ok: 0,
  /**
   * observe: writes continue or may continue, but the state is at-risk, starting, unknown or behind; or writes are
   * partial or unknown.
   */
  atRisk: 1,
  /**
   * data: nothing was changed or found, because of a value mismatch, a missing value, a limit, or a lock that another
   * client holds.
   */
  refused: 1,
  /** check: the history is not linearizable. */
  notLinearizable: 1,
  /** audit verify: the log was changed or cut. */
  notIntact: 1,
  /** check: the time budget ran out before a verdict. */
  inconclusive: 2,
  /** Usage error: unknown command, option or argument. check uses `unreadable` instead. */
  usage: 2,
  /** No member of the target or no host responded, or no console runs on the data directory. */
  unreachable: 3,
  /** observe: writes have stopped: no-quorum, stopped, or refused by the engine. */
  noQuorum: 4,
  /** apply: the operation stopped half way, with writes stopped. */
  writesStopped: 4,
  /** A certificate, key, user or password was rejected, or the endpoint is not the expected service. */
  rejected: 5,
  /** The console rejected the command or could not execute it. */
  failed: 6,
  /** check: usage error, or the file is not a history. */
  unreadable: 7,
  /** data: the operation may have taken effect, or still may. */
  unknownOutcome: 8,
  /** data lock: the lock was lost while the command ran. */
  lockLost: 9,
} as const
export type ExitCode = (typeof EXIT)[keyof typeof EXIT]

export const EXIT_CODES_HELP = `
Exit codes:
  0  success; status, observe: healthy and accepting writes
  1  status, observe: at risk, starting or unknown, or only some groups accept writes
  2  usage error
  3  no response from any member or host, or no console is running
  4  status, observe: writes are rejected: no quorum, stopped, full or read-only
  5  a certificate, key, user or password was rejected, or another engine responds
  6  the console could not execute the command
  impact, plan, apply, check, data and probe have their own exit codes: see their --help`
