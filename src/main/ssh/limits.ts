export const SSH_LIMITS = {
  /** For the TCP connection. */
  connectTimeoutMs: 10_000,
  /** From the connection to the server's key. */
  handshakeTimeoutMs: 15_000,
  /** After this long a change of the SSH configuration counts. */
  settingsAgeMaxMs: 5_000,
  /** Between the beginnings of two key exchanges, or two look-ups. A host takes about as much processor time. */
  turnEveryMs: 20,
  /** For each answer of the server while the user is logged in. The time in which a person is asked does not count. */
  loginTimeoutMs: 15_000,
  /** For a person to touch a security key. Keys themselves wait for half a minute. */
  touchTimeoutMs: 60_000,
  /** For a program or a tunnel to begin. */
  channelTimeoutMs: 15_000,
  /** What a server may send before its key is known to be right. OpenSSH's own greeting and key exchange take 2 KB. */
  handshakeBytesMax: 256 * 1024,
  /** What a server may send on a channel that nobody reads. One that keeps to its window sends at most half of it. */
  unreadBytesMax: 8 * 1024 * 1024,
  /** Requests of a server within `rekeyLookEveryMs`, or while it reads no answers. OpenSSH sends a few a minute. */
  requestsMax: 1_000,
  /** For a sign of life after sleep or a change of network. */
  checkTimeoutMs: 3_000,
  keepaliveEveryMs: 15_000,
  /** Both transports end a connection when one more is missed: after 45 s without an answer. */
  keepalivesMissedMax: 2,
  /** New session keys after this long, or this much data (RFC 4253, section 9). */
  rekeyEveryMs: 60 * 60_000,
  rekeyEveryBytes: 1024 ** 3,
  rekeyLookEveryMs: 10_000,
  /** Servers end a login after six tries (MaxAuthTries); some are kept for passwords. */
  keysOfferedMax: 5,
  secretTriesMax: 3,
  keyFileBytesMax: 64 * 1024,
  /** As OpenSSH (AGENT_MAX_LEN). */
  agentBytesMax: 256 * 1024,
  complaintsCharactersMax: 2_000,
} as const
