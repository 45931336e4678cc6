export const SSH_LIMITS = {
  /** Timeout for the TCP connection. */
  connectTimeoutMs: 10_000,
  /** Timeout from the TCP connection until the server presents its key. */
  handshakeTimeoutMs: 15_000,
  /** Cache lifetime of resolved settings. Changes to the SSH configuration take effect after it. */
  settingsAgeMaxMs: 5_000,
  /** Interval between the starts of two key exchanges, or of two lookups. One host takes about this much CPU time. */
  turnEveryMs: 20,
  /** Timeout for each server response during authentication. Time spent prompting the user does not count. */
  loginTimeoutMs: 15_000,
  /** Timeout for the user to touch a security key. The keys themselves wait for 30 s. */
  touchTimeoutMs: 60_000,
  /** Timeout for starting a program or opening a tunnel. */
  channelTimeoutMs: 15_000,
  /** Bytes that a server may send before its key is verified. OpenSSH's banner and key exchange take 2 KB. */
  handshakeBytesMax: 256 * 1024,
  /**
   * Bytes that a server may send on a channel that is not being read. A server that respects its window sends at most
   * half of this.
   */
  unreadBytesMax: 8 * 1024 * 1024,
  /**
   * Server requests allowed per `rekeyLookEveryMs`, or while the server reads no responses. OpenSSH sends a few per
   * minute.
   */
  requestsMax: 1_000,
  /** Timeout for the liveness check after sleep or a network change. */
  checkTimeoutMs: 3_000,
  /** While an operation waits for a script: the interval of pings, and the silence before a liveness check. */
  probeEveryMs: 1_000,
  probeTimeoutMs: 5_000,
  keepaliveEveryMs: 15_000,
  /** Both transports close a connection when one more keepalive is missed: after 45 s without a response. */
  keepalivesMissedMax: 2,
  /** Session keys are renegotiated after this time, or this much data (RFC 4253, section 9). */
  rekeyEveryMs: 60 * 60_000,
  rekeyEveryBytes: 1024 ** 3,
  rekeyLookEveryMs: 10_000,
  /** Servers disconnect after six attempts (MaxAuthTries); some are reserved for passwords. */
  keysOfferedMax: 5,
  secretTriesMax: 3,
  keyFileBytesMax: 64 * 1024,
  /** Same as OpenSSH (AGENT_MAX_LEN). */
  agentBytesMax: 256 * 1024,
  stderrCharactersMax: 2_000,
} as const
